package io.holdfast.examples.executablejar;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.CurrentJob;
import io.holdfast.lock.spring.DistributedJob;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Profile;
import org.springframework.context.event.ContextStartedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import reactor.core.publisher.Mono;

/**
 * Jobs with regular, late and repeated calls. The repeated call needs two instances in turn: the
 * test stops the first instance during a run, and the second instance repeats that run.
 *
 * <p>The bean is lazy, so that the schedules begin only when {@link Calls} is ready for them.
 */
@Lazy
class ProbedJobs {

  private static final String CRON = "#{@jobCalls.cron()}";
  private static final String LATE = "late";

  private final Calls calls;

  ProbedJobs(Calls calls) {
    this.calls = calls;
  }

  @Scheduled(fixedRate = 1_000)
  @DistributedJob
  public void regular() {
    calls.regular.run();
  }

  @Scheduled(cron = CRON, zone = "UTC")
  @DistributedJob(name = LATE, catchUp = "1h")
  public void late() {
    calls.late.run();
  }

  /** The second instance must start within the catchUp time, and then waits a tenth of it. */
  @Scheduled(cron = CRON, zone = "UTC")
  @DistributedJob(catchUp = "2m", repeatIfCutOff = true)
  public void repeated() throws InterruptedException {
    Instant time = CurrentJob.scheduledTime().orElseThrow();
    if (calls.isFirstInstance) {
      calls.journal.add("cut off", time);
      calls.running.complete(time);
      Thread.sleep(Long.MAX_VALUE);
    } else if (time.equals(calls.time)) {
      calls.repeated.run();
    }
  }

  /** A subscriber must not wait for the lock, so the run starts on one of Reactor's threads. */
  @EventListener(ContextStartedEvent.class)
  @Scheduled(cron = "-")
  @DistributedJob
  public Mono<Void> atStartup() {
    return Mono.fromRunnable(calls.atStartup);
  }

  /** Creates the jobs, and waits for their calls. */
  @Lazy
  @Component("jobCalls")
  @Profile("threads")
  public static final class Calls {

    private final ConfigurableApplicationContext context;
    private final Journal journal;
    private final Probe regular;
    private final Probe late;
    private final Probe repeated;
    private final Probe atStartup;
    private final CompletableFuture<Instant> running = new CompletableFuture<>();
    private final boolean isFirstInstance;

    /** The scheduled time of the run that is cut off. */
    private volatile Instant time;

    Calls(ConfigurableApplicationContext context, Journal journal) {
      this.context = context;
      this.journal = journal;
      this.regular = new Probe(journal, "job: regular call");
      this.late = new Probe(journal, "job: late call");
      this.repeated = new Probe(journal, "job: repeated call");
      this.atStartup = new Probe(journal, "job: reactive listener");
      List<Journal.Event> cutOff = journal.events("cut off");
      this.isFirstInstance = cutOff.isEmpty();
      this.time = isFirstInstance ? Instant.EPOCH : Instant.parse(cutOff.get(0).detail());
    }

    /** Returns a schedule that has one time in each hour, and is the same on both instances. */
    public String cron() {
      OffsetDateTime utc = time.atOffset(ZoneOffset.UTC);
      return "%s %s * * * *".formatted(utc.getSecond(), utc.getMinute());
    }

    void probe(LockClient locks) {
      if (isFirstInstance) {
        Lease held = locks.lock(LATE).acquireAsync().toCompletableFuture().join();
        time = Instant.now().plusSeconds(5);
        context.getBean(ProbedJobs.class);
        running.join();
        LockSupport.parkNanos(Duration.ofSeconds(1).toNanos()); // The other job is due, too.
        held.close();
        late.await();
      } else {
        context.getBean(ProbedJobs.class);
        repeated.await();
      }
      regular.await();
      context.publishEvent(new ContextStartedEvent(context));
      atStartup.await();
      probeScheduler();
    }

    /** A follow-up call can start a thread of the pool, on which any later call may run. */
    private void probeScheduler() {
      Thread.getAllStackTraces().keySet().stream()
          .filter(thread -> thread.getName().startsWith("scheduling-"))
          .forEach(new Probe(journal, "job: threads of the scheduler")::report);
    }
  }
}
