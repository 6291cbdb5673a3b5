package io.holdfast.examples.quickstart;

import io.holdfast.lock.LockOptions;

/** Scenario 2: the same as scenario 1, with the lock held during each update. */
final class WithLock implements Scenario {

  @Override
  public String title() {
    return "with the lock";
  }

  @Override
  public String expected(Plan plan) {
    return "no update is lost";
  }

  @Override
  public Outcome run(DemoContext context) throws InterruptedException {
    Plan plan = context.plan();
    context.newLedger("with-lock");
    UpdateCount count =
        context.runAll(
            new Work(
                Work.Protection.LOCK,
                "with-lock",
                plan.rounds(),
                0,
                LockOptions.DEFAULT_LEASE_TIME));
    boolean allWritten = count.written() == (long) plan.rounds() * plan.workers();
    return Outcome.of(allWritten && count.isExact(), count.describe());
  }
}
