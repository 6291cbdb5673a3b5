package io.holdfast.lock.spring.core.job;

import static org.awaitility.Awaitility.await;

import io.holdfast.lock.spi.TimeSource;
import io.holdfast.lock.spring.internal.job.DistributedJobs;
import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.faults.ServerFault;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Delayed;
import java.util.concurrent.FutureTask;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.support.SimpleTriggerContext;
import org.springframework.test.util.ReflectionTestUtils;

/**
 * Schedulers whose time passes only when the test says so, together with that of a server. Tasks
 * run on the test's thread, but any thread may schedule them. Each step adds its real duration to
 * the server's clock, so tests use periods of hours. Time begins ten minutes after a full hour.
 */
final class VirtualSchedulers {

  private record Call(Instant at, long order, Scheduler scheduler, Runnable task) {}

  /** Keeps virtual times apart from real ones, also on a scheduler whose clock is late. */
  private static final Duration AHEAD = Duration.ofDays(2);

  private final List<InMemoryRedis> servers;
  private final Queue<Call> calls =
      new PriorityBlockingQueue<>(
          16, Comparator.comparing(Call::at).thenComparingLong(Call::order));
  private final List<RuntimeException> errors = new ArrayList<>();
  private final Set<Runnable> tasks = ConcurrentHashMap.newKeySet();
  private volatile Instant now = Instant.now();
  private boolean isExact;
  private long synchronizedNanos = System.nanoTime();
  private final AtomicLong order = new AtomicLong();

  VirtualSchedulers(List<InMemoryRedis> servers) {
    this.servers = servers;
    moveTo(now.truncatedTo(ChronoUnit.HOURS).plus(AHEAD).plus(Duration.ofMinutes(10)));
  }

  /**
   * Takes the real time off the server's clock before each task, for a test in which seconds count.
   */
  void excludeRealTime() {
    isExact = true;
  }

  Instant now() {
    return now;
  }

  /** Returns the exceptions that tasks have thrown. */
  List<RuntimeException> errors() {
    return errors;
  }

  /** Returns a scheduler whose clock is wrong by the skew. */
  Scheduler create(Duration skew) {
    return new Scheduler(skew);
  }

  /** Makes the checks of an application's jobs run in this time, too. */
  void controlChecks(GenericApplicationContext application) {
    Scheduler scheduler = create(Duration.ZERO);
    TimeSource timer =
        new TimeSource() {
          @Override
          public long nanoTime() {
            return System.nanoTime();
          }

          @Override
          public Cancellable schedule(Duration delay, Runnable check) {
            Call call = new Call(now.plus(delay), order.getAndIncrement(), scheduler, check);
            calls.add(call);
            return () -> calls.remove(call);
          }
        };
    application
        .getBeanFactory()
        .addBeanPostProcessor(
            new BeanPostProcessor() {
              @Override
              public Object postProcessAfterInitialization(Object bean, String name) {
                if (bean instanceof DistributedJobs) {
                  Object threads = ReflectionTestUtils.getField(bean, "threads");
                  ReflectionTestUtils.setField(threads, "timer", timer);
                }
                return bean;
              }
            });
  }

  /** Delays the next calls of a scheduler, as another task on its thread would. */
  void stall(TaskScheduler scheduler, Duration time) {
    for (Call call : List.copyOf(calls)) {
      if (call.scheduler.equals(scheduler) && calls.remove(call)) {
        calls.add(new Call(call.at.plus(time), call.order, call.scheduler, call.task));
      }
    }
  }

  /** Returns the tasks that have been scheduled. */
  Set<Runnable> tasks() {
    return tasks;
  }

  boolean hasCallWithin(Duration time) {
    return calls.stream().anyMatch(call -> call.at.isBefore(now.plus(time)));
  }

  /** Runs all calls that are due until then. */
  void advance(Duration time) {
    Instant end = now.plus(time);
    for (Call next = calls.peek(); next != null && !next.at.isAfter(end); next = calls.peek()) {
      if (calls.remove(next)) {
        moveTo(next.at);
        next.task.run();
      }
    }
    moveTo(end);
  }

  /** Advances in small steps, for calls that are scheduled when a reply of the server arrives. */
  void advanceUntil(Callable<Boolean> condition) {
    await()
        .atMost(Duration.ofSeconds(90))
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(10))
        .until(() -> {
          advance(Duration.ofMillis(100));
          return condition.call();
        });
  }

  private void moveTo(Instant time) {
    Duration real =
        Duration.ofNanos(System.nanoTime() - synchronizedNanos).truncatedTo(ChronoUnit.MILLIS);
    if (isExact && !real.isZero()) {
      servers.forEach(redis -> redis.inject(new ServerFault.ClockJump(real.negated())));
      synchronizedNanos += real.toNanos();
    }
    if (time.isAfter(now)) {
      servers.forEach(redis -> redis.advance(Duration.between(now, time)));
      now = time;
    }
  }

  /** The calls of one task. */
  private final class Series extends FutureTask<Void> implements ScheduledFuture<Void> {

    private final Scheduler scheduler;
    private final Supplier<Instant> next;
    private volatile Instant at;

    Series(Scheduler scheduler, Runnable task, Supplier<Instant> next) {
      super(task, null);
      this.scheduler = scheduler;
      this.next = next;
    }

    void plan(Instant time) {
      if (time != null && !scheduler.isClosed) {
        at = time.minus(scheduler.skew);
        calls.add(new Call(at, order.getAndIncrement(), scheduler, this));
      }
    }

    @Override
    public void run() {
      if (runAndReset()) {
        plan(next.get());
      }
    }

    /** Lets a failed assertion in a task fail the test. */
    @Override
    protected void setException(Throwable failure) {
      throw new AssertionError(failure);
    }

    @Override
    public long getDelay(TimeUnit unit) {
      return unit.convert(Duration.between(now, at));
    }

    @Override
    public int compareTo(Delayed other) {
      return Long.compare(getDelay(TimeUnit.MILLISECONDS), other.getDelay(TimeUnit.MILLISECONDS));
    }
  }

  /** The scheduler of one instance. */
  final class Scheduler implements TaskScheduler, AutoCloseable {

    private final Duration skew;
    private volatile boolean isClosed;

    private Scheduler(Duration skew) {
      this.skew = skew;
    }

    @Override
    public Clock getClock() {
      InstantSource source = () -> now.plus(skew);
      return source.withZone(ZoneOffset.UTC);
    }

    private ScheduledFuture<?> repeat(Runnable task, Instant first, Supplier<Instant> next) {
      if (first == null) {
        return null;
      }
      tasks.add(task);
      Runnable call =
          () -> {
            try {
              task.run();
            } catch (RuntimeException e) {
              errors.add(e);
            }
          };
      Series series = new Series(this, call, next);
      series.plan(first);
      return series;
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, Trigger trigger) {
      Supplier<Instant> next = () -> trigger.nextExecution(new SimpleTriggerContext(getClock()));
      return repeat(task, next.get(), next);
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, Instant start) {
      return repeat(task, start, () -> null);
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, Instant start, Duration period) {
      Instant[] planned = {startOf(start)};
      return repeat(task, planned[0], () -> planned[0] = planned[0].plus(period));
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, Duration period) {
      return scheduleAtFixedRate(task, Instant.now(), period);
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, Instant start, Duration delay) {
      return repeat(task, startOf(start), () -> getClock().instant().plus(delay));
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, Duration delay) {
      return scheduleWithFixedDelay(task, Instant.now(), delay);
    }

    /** Spring adds an initial delay to the real time. Holdfast uses the scheduler's clock. */
    private Instant startOf(Instant start) {
      if (start.isAfter(Instant.now().plus(AHEAD.dividedBy(2)))) {
        return start;
      }
      long minutes = Duration.between(Instant.now(), start.plusSeconds(30)).toMinutes();
      return getClock().instant().plus(Duration.ofMinutes(minutes));
    }

    @Override
    public void close() {
      isClosed = true;
      calls.removeIf(call -> call.scheduler == this);
    }
  }
}
