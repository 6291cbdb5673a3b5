/**
 * Runs a method with {@code @DistributedJob} once in each period. Uses the packages {@code call}
 * and {@code method}.
 *
 * <p>Begin with {@code Job}, which lists the steps of a run. {@code JobRecord} is the whole rule
 * for when a run is due: it needs neither Redis nor a clock, so it is tested in virtual time.
 *
 * <p>A scheduled call takes this way: {@code JobScheduler} gives the task of a job a {@code
 * JobTimer}, which marks the thread with a {@code TimerCall}. Spring calls the proxy. The lock
 * interceptor finds the mark through {@code JobCalls}, and gets its lease from the job, by way of
 * the timer. If the call is skipped, the timer schedules a follow-up call with its {@code
 * FollowUpScheduler}.
 *
 * <p>The interceptor finds a job in {@code ScheduledCalls}, and {@code ScheduledTime} shows the
 * time of a run to its thread.
 *
 * <p>A {@code JobCondition} can keep an instance from making any run. {@code ConditionEvaluator}
 * evaluates it, and {@code UnlockedJobs} applies it while locks are off.
 *
 * <p>Between the calls, three checks can request a follow-up call: {@code StartCheck}, {@code
 * ConditionWait}, and {@code LateRunChecks} for the runs that {@code CatchUp} allows. They run on
 * {@code JobThreads}, not on the application's scheduler.
 *
 * <p>{@code DistributedJobs} creates and checks the jobs, and {@code EarlyProxyScheduling} keeps a
 * circular reference from bypassing their locks. {@code JobReport}, {@code JobMeters}, {@code
 * JobWarnings} and {@code OutageReports} show them to operators.
 */
@NullMarked
package io.holdfast.lock.spring.internal.job;

import org.jspecify.annotations.NullMarked;
