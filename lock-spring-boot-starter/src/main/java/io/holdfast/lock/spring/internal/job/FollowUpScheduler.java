package io.holdfast.lock.spring.internal.job;

import io.holdfast.lock.engine.runtime.ContextClassLoaders;
import io.holdfast.lock.spi.TimeSource.Cancellable;
import io.holdfast.lock.spring.DistributedJob;
import io.holdfast.lock.spring.internal.job.JobSchedule.Interval;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.task.TaskDecorator;
import org.springframework.scheduling.TaskScheduler;

/**
 * Runs the tasks of one {@link JobTimer} until its regular calls end. <i>Checks</i>, which read the
 * record or evaluate the condition, run on {@link JobThreads}. Calls and reports run on the
 * application's scheduler, so that they are treated like the regular calls:
 *
 * <ul>
 *   <li>Each is a periodic task that cancels itself. An executor drops periodic tasks at its
 *       shutdown, but stays alive for a delayed one. Tracing agents begin a new trace for a
 *       periodic task, but continue the current one in a delayed task.
 *   <li>It is submitted after the skipped call has returned, because a task decorator would copy
 *       the observation of that call.
 * </ul>
 *
 * <p>A condition may need the thread-local values of a call. So an evaluation passes through the
 * scheduler's decorator, and runs on the scheduler itself if that decorator is unknown.
 *
 * <p>Thread-safe.
 */
final class FollowUpScheduler {

  private static final Logger LOG = LoggerFactory.getLogger(DistributedJob.class.getName());

  /** A cancelled task can stay in the executor's queue for this long. */
  private static final Duration PERIOD = Duration.ofMinutes(1);

  /** The time after which a check that could not start is tried again. */
  private static final long BLOCKED_PAUSE_MILLIS = 1_000;

  private final TaskScheduler scheduler;
  private final JobThreads threads;
  private final @Nullable TaskDecorator decorator;
  private final JobTask job;
  private final Clock clock;

  /** A submission can start a thread of the scheduler, which inherits the submitter's loader. */
  private final @Nullable ClassLoader loader = ContextClassLoaders.forCode(FollowUpScheduler.class);

  /** The tasks that are scheduled or running. */
  private final Set<Task> tasks = ConcurrentHashMap.newKeySet();

  private volatile @Nullable Future<?> regular;
  private volatile boolean isCancelled;

  FollowUpScheduler(
      TaskScheduler scheduler, JobThreads threads, @Nullable TaskDecorator decorator, JobTask job) {
    this.scheduler = scheduler;
    this.threads = threads;
    this.decorator = decorator;
    this.job = job;
    this.clock = clockOf(scheduler, job);
  }

  /**
   * Only a trigger gets the clock of the scheduler behind Spring's router. This one never fires.
   */
  private static Clock clockOf(TaskScheduler scheduler, JobTask job) {
    CompletableFuture<Clock> clock = new CompletableFuture<>();
    try {
      Future<?> _ =
          scheduler.schedule(
              job.beside(() -> {}),
              context -> {
                clock.complete(context.getClock());
                return null;
              });
    } catch (RuntimeException e) {
      LOG.debug("The scheduler of {} has refused a trigger: {}", job, e.toString());
    }
    return clock.getNow(scheduler.getClock());
  }

  /** Runs no more tasks once the future of the regular calls is cancelled. */
  void endWith(@Nullable Future<?> regularCalls) {
    regular = regularCalls;
  }

  boolean isActive() {
    Future<?> future = regular;
    return future == null || !future.isCancelled();
  }

  private boolean isStopping() {
    return job.jobs().stream().anyMatch(Job::isStopping);
  }

  /** Returns a task that is not scheduled yet. The action receives that task. */
  Task newTask(Consumer<Task> action) {
    return newTask(action, rejected -> {});
  }

  /**
   * Returns a task that is not scheduled yet. Both callbacks receive that task.
   *
   * @param onRejected runs instead of the action if the scheduler does not accept the task
   */
  Task newTask(Consumer<Task> action, Consumer<Task> onRejected) {
    return new Task(action, onRejected);
  }

  /** Evaluates the condition, for an action of {@link Task#scheduleEvaluation}. */
  boolean isConditionTrue(Job ofJob) {
    return ofJob.condition().evaluateBetweenCalls(threads);
  }

  /** Cancels all tasks, and ignores later ones. */
  void cancel(boolean mayInterrupt) {
    isCancelled = true;
    tasks.forEach(task -> task.cancel(mayInterrupt));
  }

  /** An action that runs at most once. */
  final class Task {

    private final Consumer<Task> action;
    private final Consumer<Task> onRejected;
    private final AtomicBoolean mayRun = new AtomicBoolean(true);

    /** Completes when the task has run or is cancelled, with whether to interrupt it. */
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    private Task(Consumer<Task> action, Consumer<Task> onRejected) {
      this.action = action;
      this.onRejected = onRejected;
    }

    /** Schedules an action that neither calls the job nor waits for the application's code. */
    void scheduleCheck(long waitMillis) {
      BooleanSupplier start =
          () -> {
            action.accept(this);
            return true;
          };
      TimerCall.runOutside(() -> startTimer(waitMillis, start));
    }

    /** Schedules an action that evaluates the condition of the job, which may hang. */
    void scheduleEvaluation(Job ofJob, long waitMillis) {
      ConditionEvaluator condition = ofJob.condition();
      TaskDecorator known = decorator;
      if (!condition.hasCondition()) {
        scheduleCheck(waitMillis);
      } else if (known == null) {
        scheduleBesideCalls(waitMillis);
      } else {
        runOutsideCall(() -> decorateAndSchedule(known, condition, waitMillis));
      }
    }

    /** Decorates now, as a scheduler does, because a decorator may copy values of this thread. */
    private void decorateAndSchedule(
        TaskDecorator known, ConditionEvaluator condition, long waitMillis) {
      try {
        Runnable evaluation = known.decorate(job.beside(() -> action.accept(this)));
        startTimer(waitMillis, () -> tryEvaluate(condition, evaluation));
      } catch (RuntimeException e) {
        LOG.warn("Could not schedule an evaluation of the condition of {}: {}", job, e.toString());
        reject();
      }
    }

    private boolean tryEvaluate(ConditionEvaluator condition, Runnable evaluation) {
      return condition.tryStart(threads, () -> evaluateIfWanted(condition, evaluation));
    }

    /** Repeats the tests of {@link #check}, because the evaluation may have waited for a thread. */
    private void evaluateIfWanted(ConditionEvaluator condition, Runnable evaluation) {
      if (isStopping()) {
        checkLater(() -> tryEvaluate(condition, evaluation));
      } else if (isWanted()) {
        evaluation.run();
      }
    }

    private void startTimer(long waitMillis, BooleanSupplier tryStart) {
      if (register()) {
        Cancellable timer = threads.schedule(waitMillis, () -> check(tryStart));
        end().thenRun(timer::cancel);
      }
    }

    /**
     * Waits while the job has an evaluation in progress, and while the application is stopped. A
     * stopped application has no client, and may have stopped the beans of the condition.
     */
    private void check(BooleanSupplier tryStart) {
      boolean isBlocked = false;
      try {
        if (isWanted()) {
          isBlocked = isStopping() || !tryStart.getAsBoolean();
        }
      } finally {
        if (isBlocked) {
          checkLater(tryStart);
        } else {
          ended.complete(false);
        }
      }
    }

    private void checkLater(BooleanSupplier tryStart) {
      threads.schedule(BLOCKED_PAUSE_MILLIS, () -> check(tryStart));
    }

    private boolean isWanted() {
      return mayRun.get() && !isCancelled && isActive();
    }

    /** Schedules an action whose exception must reach the scheduler's error handler. */
    void scheduleReport() {
      scheduleBesideCalls(0);
    }

    private void scheduleBesideCalls(long waitMillis) {
      Instant time = clock.instant().plusMillis(waitMillis);
      runOutsideCall(() -> submit(job.beside(this::run), time, /* isDelay= */ false));
    }

    /** Schedules a call. With virtual threads, the calls of fixed delays share one thread. */
    void scheduleCall(JobSchedule schedule, long waitMillis) {
      Instant time = clock.instant().plusMillis(waitMillis);
      boolean isDelay = schedule instanceof Interval interval && interval.isDelay();
      runOutsideCall(() -> submit(job.as(this::run), time, isDelay));
    }

    private void runOutsideCall(Runnable submission) {
      TimerCall.runOutside(ContextClassLoaders.with(loader, submission));
    }

    private CompletionStage<Boolean> end() {
      return ended;
    }

    /**
     * Makes the task known to {@link FollowUpScheduler#cancel}. Returns false if it is too late.
     */
    private boolean register() {
      tasks.add(this);
      end().thenRun(() -> tasks.remove(this));
      return !isCancelled;
    }

    private void submit(Runnable runnable, Instant time, boolean isDelay) {
      if (!register()) {
        return;
      }
      try {
        Future<?> future =
            isDelay
                ? scheduler.scheduleWithFixedDelay(runnable, time, PERIOD)
                : scheduler.scheduleAtFixedRate(runnable, time, PERIOD);
        if (future != null) {
          end().thenAccept(future::cancel);
        }
      } catch (RejectedExecutionException stopping) {
        reject();
      } catch (RuntimeException e) {
        LOG.warn("Could not schedule a follow-up call of {}: {}", job, e.toString());
        reject();
      }
    }

    private void reject() {
      ended.complete(false);
      onRejected.accept(this);
    }

    private void run() {
      try {
        if (mayRun.getAndSet(false) && isActive()) {
          action.accept(this);
        }
      } finally {
        ended.complete(false);
      }
    }

    /** A running task that is not interrupted now can still be interrupted later. */
    void cancel(boolean mayInterrupt) {
      if (mayRun.getAndSet(false) || mayInterrupt) {
        ended.complete(mayInterrupt);
      }
    }
  }
}
