package io.holdfast.lock.spring.core.job;

import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.spring.DistributedJob;
import io.holdfast.lock.spring.LockAssert;
import io.holdfast.lock.spring.autoconfigure.LockAnnotationAutoConfiguration;
import io.holdfast.lock.spring.autoconfigure.LockAutoConfiguration;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.lock.spring.internal.job.DistributedJobs;
import io.holdfast.lock.spring.internal.job.JobReport;
import io.holdfast.lock.spring.internal.job.JobReport.Result;
import io.holdfast.server.embedded.InMemoryRedis;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import reactor.core.publisher.Mono;

/** Instances with hourly jobs, whose schedulers and server run in virtual time. */
abstract class VirtualJobs {

  static final Duration HOUR = Duration.ofHours(1);
  static final Duration MINUTE = Duration.ofMinutes(1);
  static final Duration AT_ONCE = Duration.ZERO;

  final List<InMemoryRedis> servers =
      Stream.generate(InMemoryRedis::start).limit(this instanceof OnQuorum ? 3 : 1).toList();
  final VirtualSchedulers time = new VirtualSchedulers(servers);
  private final List<ConfigurableApplicationContext> instances = new ArrayList<>();
  final Work work = new Work();

  /** Marks a subclass that runs its tests on three masters. */
  interface OnQuorum {}

  /** What the jobs of all instances do. */
  final class Work implements Supplier<CompletableFuture<?>> {
    final List<Instant> runs = new CopyOnWriteArrayList<>();
    volatile Supplier<CompletableFuture<?>> body = () -> CompletableFuture.completedFuture(null);

    @Override
    public CompletableFuture<?> get() {
      runs.add(time.now());
      return body.get();
    }

    /** Makes the next run do something else. */
    void once(Runnable action) {
      Supplier<CompletableFuture<?>> usual = body;
      body =
          () -> {
            body = usual;
            action.run();
            return usual.get();
          };
    }
  }

  abstract static class Base {
    final Supplier<CompletableFuture<?>> work;

    Base(Supplier<CompletableFuture<?>> work) {
      this.work = work;
    }
  }

  static class Cron extends Base {
    Cron(Supplier<CompletableFuture<?>> work) {
      super(work);
    }

    @Scheduled(cron = "${job.cron:0 0 * * * *}", zone = "${job.zone:UTC}")
    @DistributedJob(name = "${job.name:job}", maxHold = "${job.max-hold:1d}")
    public int run() {
      LockAssert.assertHeld();
      work.get().join();
      return 1;
    }
  }

  static class Rate extends Base {
    Rate(Supplier<CompletableFuture<?>> work) {
      super(work);
    }

    @Scheduled(fixedRate = 1, timeUnit = HOURS)
    @DistributedJob
    public void run() {
      work.get().join();
    }
  }

  static class Delay extends Base {
    Delay(Supplier<CompletableFuture<?>> work) {
      super(work);
    }

    @Scheduled(fixedDelayString = "${job.delay:60}", timeUnit = MINUTES)
    @DistributedJob("job")
    public void run() {
      work.get().join();
    }
  }

  static class OfMono extends Base {
    OfMono(Supplier<CompletableFuture<?>> work) {
      super(work);
    }

    @Scheduled(cron = "0 0 * * * *")
    @DistributedJob("job")
    public Mono<String> run() {
      return Mono.fromFuture(() -> work.get().thenApply(done -> "done"));
    }
  }

  /** Not a job, although its method has the name of one. */
  static class Caller {
    private final Cron job;

    Caller(Cron job) {
      this.job = job;
    }

    @Scheduled(cron = "0 0 * * * *")
    public void run() {
      job.run();
    }
  }

  @EnableScheduling
  @SpringBootConfiguration(proxyBeanMethods = false)
  static class Scheduling {}

  @AfterEach
  void stop() {
    instances.forEach(ConfigurableApplicationContext::close);
    servers.forEach(InMemoryRedis::close);
  }

  /** Returns the properties that name the servers. */
  Stream<String> address() {
    String uris = String.join(",", servers.stream().map(InMemoryRedis::uri).toList());
    return this instanceof OnQuorum
        ? Stream.of(
            "holdfast.lock.redlock.nodes=" + uris, "holdfast.lock.redlock.delayed-restart=no-node")
        : Stream.of("holdfast.lock.redis.uri=" + uris);
  }

  /** Returns the property that limits the wait for a server. */
  String timeout(String time) {
    return "holdfast.lock."
        + (this instanceof OnQuorum ? "redlock.node-timeout=" : "redis.request-timeout=")
        + time;
  }

  ConfigurableApplicationContext start(Class<?> job, String... properties) {
    return start(List.of(job), Duration.ZERO, properties);
  }

  ConfigurableApplicationContext start(List<Class<?>> beans, Duration skew, String... properties) {
    AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    instances.add(context);
    TestPropertyValues.of(LockFixture.longTimeouts())
        .and(address())
        .and(
            "holdfast.lock.key-prefix=holdfast",
            "holdfast.lock.owner=instance-" + instances.size(),
            "holdfast.lock.lease-time=12h") // Outlasts the jumps of the server's clock.
        .and(properties)
        .applyTo(context);
    context.registerBean(Work.class, () -> work);
    context.registerBean(TaskScheduler.class, () -> time.create(skew));
    context.registerBean(SimpleMeterRegistry.class, () -> new SimpleMeterRegistry());
    time.controlChecks(context);
    context.register(Scheduling.class);
    context.register(beans.toArray(Class<?>[]::new));
    context.register(LockAutoConfiguration.class, LockAnnotationAutoConfiguration.class);
    context.refresh();
    return context;
  }

  static JobReport report(ConfigurableApplicationContext instance) {
    return instance.getBean(DistributedJobs.class).reports().get(0);
  }

  static double count(ConfigurableApplicationContext instance, String meter, String... tag) {
    return instance.getBean(MeterRegistry.class).get(meter).tags(tag).functionCounter().count();
  }

  static void awaitResult(ConfigurableApplicationContext instance, Result result) {
    await()
        .untilAsserted(() ->
            assertThat(report(instance).lastRun())
                .isNotNull()
                .returns(result, JobReport.Run::result));
  }
}
