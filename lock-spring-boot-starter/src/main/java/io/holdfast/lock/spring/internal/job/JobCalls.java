package io.holdfast.lock.spring.internal.job;

import io.holdfast.lock.spring.DistributedJob;
import io.holdfast.lock.spring.internal.call.CallLease;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.event.ApplicationContextEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.AnnotatedElementUtils;

/**
 * Tells the scheduled calls of one job from its direct calls. A direct call runs on every instance
 * that makes it, so one that looks like a scheduled call is logged as an error. Thread-safe.
 */
final class JobCalls implements ScheduledCall.Source {

  private static final Logger LOG = LoggerFactory.getLogger(DistributedJob.class.getName());

  /** Limits the calls that are kept while advice holds them all back. */
  private static final int MAX_EXPECTED = 16;

  private final Job job;
  private final AtomicBoolean hasLoggedError = new AtomicBoolean();

  /** The calls of timers that may not have reached the lock yet, the latest first. */
  private final Deque<TimerCall> expected = new ConcurrentLinkedDeque<>();

  /** The last call whose run has failed, which advice may retry. */
  private final AtomicReference<@Nullable TimerCall> failed = new AtomicReference<>();

  JobCalls(Job job) {
    this.job = job;
  }

  private boolean runsAtStartup() {
    EventListener listener =
        AnnotatedElementUtils.findMergedAnnotation(job.method().method(), EventListener.class);
    return listener != null && Stream.of(listener.classes()).anyMatch(JobCalls::isLifecycleEvent);
  }

  /**
   * Each instance gets these. An event of the application may reach only one, and must not be lost.
   */
  private static boolean isLifecycleEvent(Class<?> event) {
    return ApplicationContextEvent.class.isAssignableFrom(event)
        || event.getName().startsWith("org.springframework.boot.");
  }

  void expect(TimerCall call) {
    expected.addFirst(call);
    expected.removeIf(other -> other != call && other.hasArrived());
    if (expected.size() > MAX_EXPECTED) {
      expected.pollLast();
    }
  }

  @Override
  public boolean isScheduledElsewhere() {
    return TimerCall.current(job) == null && !expected.isEmpty();
  }

  @Override
  public @Nullable ScheduledCall current(@Nullable CallLease outer, boolean isOfScheduler) {
    for (CallLease call = outer; call != null; call = call.outer()) {
      if (call.find(Job.class) != null) {
        return null; // The calls that a running job makes are direct calls.
      }
    }
    TimerCall call = TimerCall.current(job);
    if (call != null && (call.isNamed() || !isCalledByAnotherScheduledMethod())) {
      call.arrive();
      return scheduled(call);
    }
    JobCaller caller = isOfScheduler ? JobCaller.SCHEDULER : JobCaller.of(job.declared());
    if (caller == JobCaller.EVENT && runsAtStartup()) {
      return (ScheduledCall.Waiting) job::startAsListener;
    }
    checkDirectCall(caller);
    return null;
  }

  /** The stack does not show who has called a publisher. */
  private boolean isCalledByAnotherScheduledMethod() {
    return !job.declared().executionModel().isPublisher()
        && JobCaller.of(job.declared()) == JobCaller.SCHEDULED_METHOD;
  }

  @Override
  public @Nullable ScheduledCall moved() {
    for (TimerCall call : expected) {
      if (call.arrive()) {
        return scheduled(call);
      }
    }
    TimerCall retried = failed.getAndSet(null);
    return retried == null ? null : scheduled(retried);
  }

  private ScheduledCall scheduled(TimerCall call) {
    return transactions -> call.start(job, transactions, () -> failed.set(call));
  }

  private void checkDirectCall(JobCaller caller) {
    if (caller == JobCaller.SCHEDULER || caller == JobCaller.REPEATING_TASK) {
      logError(
          "a scheduler calls it through a task that Holdfast does not know as the job's. Schedule"
              + " it with @Scheduled, or as a ScheduledMethodRunnable in a SchedulingConfigurer"
              + " with a cron expression, a fixed rate or a fixed delay instead of another Trigger,"
              + " and let no wrapper pass the task to another thread");
    } else if (caller == JobCaller.OTHER) {
      for (TimerCall call : expected) {
        call.ifLost(() ->
            logError(
                "its scheduled call has not reached the lock, and a call on another thread"
                    + " has. If advice changes the thread, give it an order above"
                    + " holdfast.lock.annotation.order, so that it runs inside the lock"));
      }
    }
  }

  private void logError(String cause) {
    if (!hasLoggedError.getAndSet(true)) {
      LOG.error(
          "@DistributedJob on {}: job '{}' runs on every instance, because {}",
          job.method(),
          job.name(),
          cause);
    }
  }
}
