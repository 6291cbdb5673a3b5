package io.holdfast.examples.quickstart;

import io.holdfast.lock.ReleaseResult;
import java.time.Duration;
import java.util.List;

/**
 * Scenario 4: a worker that holds the lock is paused in the middle of an update, as by a suspended
 * machine, and continues after others have had the lock.
 */
final class HolderPaused implements Scenario {

  private static final int MIN_WORKERS = 2;

  @Override
  public String title() {
    return "holder paused";
  }

  @Override
  public String expected(Plan plan) {
    return "the holder loses its lease;\nits late write is rejected";
  }

  @Override
  public Outcome run(DemoContext context) throws InterruptedException {
    Plan plan = context.plan();
    if (context.pool().members().size() < MIN_WORKERS) {
      context.pool().startWorkers(1); // The one that scenario 3 killed is missing.
    }
    Ledger ledger = context.newLedger("stopped");
    Work work =
        new Work(Work.Protection.LOCK_AND_FENCE, "stopped", plan.fewRounds(), 0, plan.leaseTime());
    WorkerProcess holder = context.pool().members().get(0);
    List<WorkerProcess> others = context.pool().members().stream().skip(1).toList();
    MessageLog log = context.log(work.rounds() * others.size());

    holder.send(new Work(work.protection(), work.ledger(), 1, 1, work.leaseTime()).asLine());
    log.await(WorkerMessage.Type.HOLDING);
    long stoppedAt = System.nanoTime();
    if (!holder.stop()) {
      return Outcome.skipped("this system cannot pause a process (SIGSTOP)");
    }
    context.progress().step("scenario 4: the holder is paused, and its lease expires");
    others.forEach(other -> other.send(work.asLine()));
    log.awaitDone(others.size());

    Duration stopped = Duration.ofNanos(System.nanoTime() - stoppedAt);
    context.progress().step("scenario 4: the holder resumes and tries to write");
    holder.send(Work.CONTINUE);
    holder.resume();
    Event released = log.await(WorkerMessage.Type.RELEASED);
    log.awaitDone(others.size() + 1);
    return evaluate(log, holder, released, stopped, ledger);
  }

  private static Outcome evaluate(
      MessageLog log, WorkerProcess holder, Event released, Duration stopped, Ledger ledger) {
    List<Event> lost = log.by(holder, WorkerMessage.Type.LOST);
    List<Event> rejected = log.by(holder, WorkerMessage.Type.REFUSED);
    UpdateCount count = UpdateCount.of(log, ledger);
    boolean notReleased = !released.message().details().equals(ReleaseResult.RELEASED.name());
    String state = lost.isEmpty() ? "STILL HELD" : "lost";
    String write =
        rejected.isEmpty()
            ? "its late write was ACCEPTED"
            : "write rejected: its fencing token\n%s is older than\n%s"
                .formatted((Object[]) rejected.get(0).message().words());
    return Outcome.of(
        !lost.isEmpty() && !rejected.isEmpty() && count.isExact() && notReleased,
        "lease %s after a pause of %s;\n%s".formatted(state, Seconds.of(stopped), write));
  }
}
