package io.holdfast.examples.quickstart;

import io.holdfast.lock.LockOptions;

/** Scenario 1: all workers change one file without a lock. */
final class WithoutLock implements Scenario {

  private static final int MAX_ATTEMPTS = 4;

  @Override
  public String title() {
    return "no lock";
  }

  @Override
  public String expected(Plan plan) {
    return "some updates are lost";
  }

  @Override
  public Outcome run(DemoContext context) throws InterruptedException {
    int rounds = context.plan().rounds();
    Outcome outcome = attempt(context, 1, rounds);
    // The workers collide only by chance, so a run without a collision is repeated.
    for (int n = 2; n <= MAX_ATTEMPTS && outcome.verdict() != Outcome.Verdict.PASSED; n++) {
      rounds *= 2;
      outcome = attempt(context, n, rounds);
    }
    return outcome;
  }

  private static Outcome attempt(DemoContext context, int number, int rounds)
      throws InterruptedException {
    String name = "no-lock-" + number;
    context.newLedger(name);
    UpdateCount count =
        context.runAll(
            new Work(Work.Protection.NONE, name, rounds, 0, LockOptions.DEFAULT_LEASE_TIME));
    return Outcome.of(count.kept() < count.written(), count.describe());
  }
}
