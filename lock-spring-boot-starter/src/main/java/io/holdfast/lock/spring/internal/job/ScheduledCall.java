package io.holdfast.lock.spring.internal.job;

import io.holdfast.lock.spring.internal.call.CallLease;
import io.holdfast.lock.spring.internal.call.Transactions;
import org.jspecify.annotations.Nullable;

/**
 * A call of a job that Spring makes on every instance, and that may be skipped. For a reactive
 * method, the call is the subscription.
 */
@FunctionalInterface
public interface ScheduledCall {

  /** Returns the lease of the run, or null if the call is skipped. Blocks for its requests. */
  @Nullable CallLease start(Transactions transactions);

  /** A call that also blocks while it waits for the lock, which no subscriber must do. */
  @FunctionalInterface
  interface Waiting extends ScheduledCall {}

  /** Tells the scheduled calls of one job from its direct calls. */
  interface Source {

    /**
     * Returns the scheduled call that this thread is making; null for a direct call.
     *
     * @param outer the enclosing locked call
     * @param isOfScheduler whether it is a subscription to the publisher that the scheduler has
     */
    @Nullable ScheduledCall current(@Nullable CallLease outer, boolean isOfScheduler);

    /** Returns whether the scheduler has made calls of the job, but makes none on this thread. */
    boolean isScheduledElsewhere();

    /**
     * Returns the call for which advice subscribes to the scheduler's publisher on this thread;
     * null if the scheduler has no call that may still run.
     */
    @Nullable ScheduledCall moved();
  }
}
