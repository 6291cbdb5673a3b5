package io.holdfast.lock.spring.internal.job;

import io.holdfast.lock.spring.internal.job.JobSchedule.Cron;
import io.holdfast.lock.spring.internal.job.JobSchedule.Interval;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Delayed;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.core.task.TaskDecorator;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.TriggerContext;
import org.springframework.scheduling.support.CronTrigger;
import org.springframework.util.ClassUtils;

/**
 * Passes the tasks of {@code @Scheduled} methods on to the application's scheduler, and gives those
 * of jobs a {@link JobTimer}. It changes no time.
 *
 * <p>Spring calls a scheduled method through its proxy like any other caller. Only the scheduler
 * sees which of the method's schedules has fired, and for which time.
 *
 * <p>Spring hides the method of a task, except in its {@code toString()}, which the actuator shows.
 * A wrapper may hide that, too. Such a task is taken for the task of each job that declares its
 * schedule and has no task by name, and its calls show which one it is.
 */
final class JobScheduler implements TaskScheduler {

  private static final Pattern CLASS_AND_METHOD = Pattern.compile("[\\p{L}\\p{N}_$.]+\\.[^.@/]+");

  private final TaskScheduler delegate;
  private final JobThreads threads;
  private final Function<Runnable, Optional<TaskDecorator>> decorators;
  private final Collection<Job> jobs;
  private final Set<Job> named = ConcurrentHashMap.newKeySet();
  private final Set<Job> scheduled = ConcurrentHashMap.newKeySet();
  private final Set<JobTimer> timers = ConcurrentHashMap.newKeySet();
  private volatile @Nullable String unknownTask;

  /**
   * Creates the wrapper of a scheduler.
   *
   * @param decorators finds the decorator of a task, as {@link TaskDecorators#of} does
   * @param jobs a live view, because a bean may be created at any time
   */
  JobScheduler(
      TaskScheduler delegate,
      JobThreads threads,
      Function<Runnable, Optional<TaskDecorator>> decorators,
      Collection<Job> jobs) {
    this.delegate = delegate;
    this.threads = threads;
    this.decorators = decorators;
    this.jobs = jobs;
  }

  TaskScheduler delegate() {
    return delegate;
  }

  /** Returns whether a task of the job has passed through this scheduler. */
  boolean hasScheduled(Job job) {
    return scheduled.contains(job);
  }

  /** Returns a task that has neither the name of a method nor the schedule of a job, if any. */
  @Nullable String unknownTask() {
    return unknownTask;
  }

  /** Ends the follow-up calls. Spring ends the regular ones. */
  void close() {
    timers.forEach(timer -> timer.cancel(/* mayInterrupt= */ false));
  }

  @Override
  public Clock getClock() {
    return delegate.getClock();
  }

  @Override
  public @Nullable ScheduledFuture<?> schedule(Runnable task, Trigger trigger) {
    if (!(trigger instanceof CronTrigger cron)) {
      // Its calls are direct calls, and the first one is logged as an error.
      scheduled.addAll(jobsWithoutTimer(task));
      return delegate.schedule(task, trigger);
    }
    JobTimer timer = timerOf(task, new Cron(cron, getClock().getZone()));
    if (timer == null) {
      return delegate.schedule(task, trigger);
    }
    ObservedTrigger observed = new ObservedTrigger(cron, getClock());
    ScheduledFuture<?> future =
        delegate.schedule(timer.task().as(() -> observed.call(timer)), observed);
    Clock clock = observed.clock();
    timer.begin(future, new Cron(cron, clock.getZone()), clock);
    return future == null ? null : new TimerFuture(future, timer);
  }

  @Override
  public ScheduledFuture<?> schedule(Runnable task, Instant startTime) {
    List<Job> found = jobsWithoutTimer(task);
    if (!found.isEmpty()) {
      throw found
          .get(0)
          .method()
          .invalid(
              "its @Scheduled has only an initial delay, so it has no period",
              "Add cron, fixedRate or fixedDelay, or use @DistributedLock for work at each start");
    }
    return delegate.schedule(task, startTime);
  }

  @Override
  public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, Instant start, Duration period) {
    return schedule(
        task,
        new Interval(period, false),
        marked -> delegate.scheduleAtFixedRate(marked, start, period));
  }

  @Override
  public ScheduledFuture<?> scheduleAtFixedRate(Runnable task, Duration period) {
    return schedule(
        task, new Interval(period, false), marked -> delegate.scheduleAtFixedRate(marked, period));
  }

  @Override
  public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, Instant start, Duration delay) {
    return schedule(
        task,
        new Interval(delay, true),
        marked -> delegate.scheduleWithFixedDelay(marked, start, delay));
  }

  @Override
  public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, Duration delay) {
    return schedule(
        task, new Interval(delay, true), marked -> delegate.scheduleWithFixedDelay(marked, delay));
  }

  private ScheduledFuture<?> schedule(
      Runnable task, Interval interval, Function<Runnable, ScheduledFuture<?>> scheduling) {
    JobTimer timer = timerOf(task, interval);
    if (timer == null) {
      return scheduling.apply(task);
    }
    ScheduledFuture<?> future =
        scheduling.apply(timer.task().as(() -> timer.callRegularly(interval, 0, getClock())));
    timer.begin(future, interval, getClock());
    return future == null ? future : new TimerFuture(future, timer);
  }

  /** Returns the jobs of a task whose schedule has no period that Holdfast could know. */
  private List<Job> jobsWithoutTimer(Runnable task) {
    String description = String.valueOf(task);
    if (!CLASS_AND_METHOD.matcher(description).matches()) {
      unknownTask = description;
    }
    return jobsNamed(description);
  }

  /** Returns a timer for the task; null if it is no job's. */
  private @Nullable JobTimer timerOf(Runnable task, JobSchedule schedule) {
    String description = String.valueOf(task);
    List<Job> byName = jobsNamed(description);
    if (!byName.isEmpty()) {
      named.addAll(byName);
      return timerOf(new JobTask(task, () -> byName, /* isNamed= */ true));
    }
    if (CLASS_AND_METHOD.matcher(description).matches()) {
      return null;
    }
    List<Job> bySchedule = jobs.stream().filter(job -> job.declares(schedule)).toList();
    if (bySchedule.isEmpty()) {
      unknownTask = description;
      return null;
    }
    // The task with a job's name may still follow.
    Supplier<List<Job>> unnamed =
        () -> bySchedule.stream().filter(job -> !named.contains(job)).toList();
    return unnamed.get().isEmpty()
        ? null
        : timerOf(new JobTask(task, unnamed, /* isNamed= */ false));
  }

  private JobTimer timerOf(JobTask task) {
    scheduled.addAll(task.jobs());
    for (JobTimer old : List.copyOf(timers)) {
      if (!old.isActive() && timers.remove(old)) {
        // Its bean has been destroyed, for example by a refresh.
        old.cancel(/* mayInterrupt= */ false);
      }
    }
    TaskDecorator decorator = decorators.apply(task.runnable()).orElse(null);
    JobTimer timer = new JobTimer(new FollowUpScheduler(delegate, threads, decorator, task), task);
    timers.add(timer);
    return timer;
  }

  /**
   * Returns the jobs that a task of this name may call. Its class is the one that declares the
   * method, which several jobs can share, or that of the proxy for a reactive method.
   */
  private List<Job> jobsNamed(String description) {
    int dot = description.lastIndexOf('.');
    String className = description.substring(0, Math.max(0, dot));
    return jobs.stream()
        .filter(job -> job.method().method().getName().equals(description.substring(dot + 1)))
        .filter(job -> className.contains(".$Proxy") || isA(job.method().type(), className))
        .toList();
  }

  private static boolean isA(@Nullable Class<?> type, String className) {
    return type != null
        && (className.equals(type.getName())
            || className.startsWith(type.getName() + ClassUtils.CGLIB_CLASS_SEPARATOR)
            || isA(type.getSuperclass(), className)
            || List.of(type.getInterfaces()).stream().anyMatch(each -> isA(each, className)));
  }

  /** The future of the regular calls, whose cancellation applies to the follow-up calls, too. */
  private record TimerFuture(ScheduledFuture<?> regular, JobTimer timer)
      implements ScheduledFuture<Object> {

    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
      boolean isCancelled = regular.cancel(mayInterruptIfRunning);
      timer.cancel(mayInterruptIfRunning);
      return isCancelled;
    }

    @Override
    public boolean isCancelled() {
      return regular.isCancelled();
    }

    @Override
    public boolean isDone() {
      return regular.isDone();
    }

    @Override
    public Object get() throws InterruptedException, ExecutionException {
      return regular.get();
    }

    @Override
    public Object get(long timeout, TimeUnit unit)
        throws InterruptedException, ExecutionException, TimeoutException {
      return regular.get(timeout, unit);
    }

    @Override
    public long getDelay(TimeUnit unit) {
      return regular.getDelay(unit);
    }

    @Override
    public int compareTo(Delayed other) {
      return regular.compareTo(other instanceof TimerFuture future ? future.regular : other);
    }
  }

  /**
   * Remembers the times that a cron trigger has returned. A thread pool requests the next time
   * after a call has ended. A scheduler with virtual threads requests it while the call begins, so
   * the call may belong to either of the last two times.
   */
  private static final class ObservedTrigger implements Trigger {

    private final CronTrigger trigger;
    private Clock clock;

    /** The latest time, and whether a call has taken it. */
    private long latest;

    private boolean isTaken = true;

    /** The time before it, if no call has taken it. */
    private long pending = JobRecord.NONE;

    ObservedTrigger(CronTrigger trigger, Clock clock) {
      this.clock = clock;
      this.trigger = trigger;
    }

    @Override
    public @Nullable Instant nextExecution(TriggerContext context) {
      Instant next = trigger.nextExecution(context);
      if (next != null) {
        observe(next.toEpochMilli(), context.getClock());
      }
      return next;
    }

    private synchronized void observe(long next, Clock schedulersClock) {
      clock = schedulersClock;
      pending = isTaken ? JobRecord.NONE : latest;
      latest = next;
      isTaken = false;
    }

    synchronized Clock clock() {
      return clock;
    }

    void call(JobTimer timer) {
      Clock current = clock();
      timer.callRegularly(
          new Cron(trigger, current.getZone()), takeTime(current.millis()), current);
    }

    private synchronized long takeTime(long now) {
      // A pending time is outdated once the next has come: its call was rejected or is very late.
      isTaken = pending == JobRecord.NONE || now >= latest;
      long time = isTaken ? latest : pending;
      pending = JobRecord.NONE;
      return time;
    }

    @Override
    public String toString() {
      return trigger.toString();
    }
  }
}
