package io.holdfast.examples.quickstart;

import java.time.Duration;
import java.util.List;

/**
 * Scenario 3: a worker that holds the lock is killed in the middle of an update while all others
 * wait. Before that it holds the lock for longer than its lease time, renewed by its watchdog.
 */
final class HolderKilled implements Scenario {

  private static final int PAUSE_IN_ROUND = 3;

  @Override
  public String title() {
    return "holder killed";
  }

  @Override
  public String expected(Plan plan) {
    return "the others wait, and get the\nlock when its lease expires\n(within %s, plus %s)"
        .formatted(Seconds.of(plan.leaseTime()), Seconds.of(plan.grace()));
  }

  @Override
  public Outcome run(DemoContext context) throws InterruptedException {
    Plan plan = context.plan();
    Ledger ledger = context.newLedger("killed");
    Work work =
        new Work(Work.Protection.LOCK_AND_FENCE, "killed", plan.fewRounds(), 0, plan.leaseTime());
    WorkerProcess holder = context.pool().members().get(0);
    List<WorkerProcess> others = context.pool().members().stream().skip(1).toList();
    MessageLog log = context.log(work.rounds() * others.size() + PAUSE_IN_ROUND - 1);

    holder.send(work.pausingIn(PAUSE_IN_ROUND).asLine());
    log.await(WorkerMessage.Type.HOLDING);
    others.forEach(other -> other.send(work.asLine()));
    Duration holdTime = plan.leaseTime().multipliedBy(5).dividedBy(4);
    context
        .progress()
        .step(
            "scenario 3: the holder works for " + Seconds.of(holdTime) + " while the others wait");
    log.listen(holdTime);
    boolean othersWaited = log.all(WorkerMessage.Type.WROTE).size() == PAUSE_IN_ROUND - 1;

    long killedAt = System.nanoTime();
    context.pool().kill(holder);
    context.progress().step("scenario 3: the holder is killed, and its lease expires");
    log.awaitDone(others.size());
    Duration recoveryTime =
        log.all(WorkerMessage.Type.WROTE).stream()
            .map(wrote -> Duration.ofNanos(wrote.atNanos() - killedAt))
            .filter(after -> !after.isNegative())
            .findFirst()
            .orElse(plan.timeLimit()); // No other worker got the lock.
    UpdateCount count = UpdateCount.of(log, ledger);
    return Outcome.of(
        othersWaited
            && recoveryTime.compareTo(plan.leaseTime().plus(plan.grace())) <= 0
            && count.isExact(),
        "the others %s for %s;\ngot the lock %s after kill -9;\n%s"
            .formatted(
                othersWaited ? "waited" : "DID NOT WAIT",
                Seconds.of(holdTime),
                Seconds.of(recoveryTime),
                count.describe()));
  }
}
