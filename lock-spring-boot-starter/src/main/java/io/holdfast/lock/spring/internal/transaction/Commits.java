package io.holdfast.lock.spring.internal.transaction;

import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.spring.internal.call.CallLease;
import org.jspecify.annotations.Nullable;

/** How far the writing transactions within a call have come. Needs no spring-tx. */
public enum Commits {
  /** One of them has begun to commit under valid leases. */
  BEGUN,
  /** One of them has committed under valid leases. */
  DONE;

  /** Notes this progress. Only a call that fails on a loss needs it. */
  void noteIn(CallLease call) {
    if (call.operation().failOnLoss() && call.find(Commits.class) != DONE) {
      call.attach(Commits.class, this);
    }
  }

  static boolean haveBegun(CallLease call) {
    return call.find(Commits.class) != null;
  }

  /**
   * Returns the loss that fails the call although its body has succeeded, or null. After a commit
   * there is none, because the caller would repeat work that has been done.
   */
  public static @Nullable LeaseLostException fatalLoss(CallLease call) {
    LeaseLostException loss =
        call.operation().failOnLoss() && call.find(Commits.class) != DONE ? call.loss() : null;
    return loss == null
        ? null
        : new LeaseLostException(
            loss, "The method has run to its end, so its work may be committed.");
  }
}
