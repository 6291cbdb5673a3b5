package io.holdfast.examples.benchmarks;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Refused attempts, readers, writers and permits. The threads share one read lock and one
 * semaphore, but each has its own mutex and write lock, so no thread waits.
 */
record LockKinds(int threads) implements Case {

  private static final List<Contender> CONTENDERS = List.of(Contender.HOLDFAST, Contender.REDISSON);
  private static final int CAPACITY = 64;

  /** A library's client that is measured. */
  private record Client(Contender contender, KindsSubject subject) {}

  /** What one library repeats. */
  private record Use(Contender contender, Loops.Operation operation) {}

  @Override
  public String title() {
    return "kinds of locks, " + (threads == 1 ? "1 thread" : threads + " threads");
  }

  @Override
  public void run(Lab lab, Report report) throws Exception {
    List<Client> clients = new ArrayList<>();
    try (Loops loops = new Loops(threads, "benchmark-kinds-")) {
      for (Contender contender : lab.contenders(CONTENDERS)) {
        clients.add(new Client(contender, (KindsSubject) contender.open(lab.real())));
      }
      compareRefusals(clients, loops, lab, report);
      compare("read lock", uses(clients, LockKinds::reading), loops, lab, report);
      compare("write lock", uses(clients, LockKinds::writing), loops, lab, report);
      compare("permit", uses(clients, LockKinds::takingAPermit), loops, lab, report);
    } finally {
      clients.forEach(client -> client.subject.close());
    }
  }

  /** Other clients hold the locks, so that only the server can refuse an attempt. */
  private void compareRefusals(List<Client> clients, Loops loops, Lab lab, Report report)
      throws Exception {
    try (Subject holdfast = Contender.HOLDFAST.open(lab.real());
        Subject redisson = Contender.REDISSON.open(lab.real())) {
      List<Subject.Hold> holds = new ArrayList<>();
      for (String lock : loops.locks()) {
        holds.add(holdfast.acquire(lock));
        holds.add(redisson.acquire(lock));
      }
      compare("refused attempt", uses(clients, LockKinds::beingRefused), loops, lab, report);
      holds.forEach(Subject.Hold::release);
    }
  }

  private static Loops.Operation beingRefused(KindsSubject subject) {
    return lock -> {
      if (!subject.isRefused(lock)) {
        throw new IllegalStateException("a lock that another client holds was granted: " + lock);
      }
    };
  }

  private static Loops.Operation reading(KindsSubject subject) {
    return _ -> subject.read("benchmark-readers").release();
  }

  private static Loops.Operation writing(KindsSubject subject) {
    return lock -> subject.write(lock).release();
  }

  private static Loops.Operation takingAPermit(KindsSubject subject) {
    KindsSubject.Permits permits = subject.semaphore("benchmark-permits", CAPACITY);
    return _ -> permits.acquire().release();
  }

  private static List<Use> uses(
      List<Client> clients, Function<KindsSubject, Loops.Operation> operation) {
    return clients.stream()
        .map(client -> new Use(client.contender, operation.apply(client.subject)))
        .toList();
  }

  private void compare(String kind, List<Use> uses, Loops loops, Lab lab, Report report)
      throws Exception {
    String where = title() + ", " + kind;
    Series rate = new Series(where, "uses/s");
    try (ServerCpu cpu = new ServerCpu(where, lab.real())) {
      for (Use use : uses) {
        loops.run(use.operation, lab.effort().warmUp);
      }
      Rounds.interleave(
          lab.effort().fewRounds(),
          uses,
          use ->
              rate.add(
                  use.contender.name(),
                  cpu.measure(use.contender, () -> loops.run(use.operation, lab.effort().slice))));
      for (Series series : List.of(rate, cpu.microseconds())) {
        String ours = Report.figure(series.median(Contender.HOLDFAST.name()));
        report.add(series);
        report.add(
            Row.measured(series.title(), ours + " " + series.unit(), Report.medians(series)));
      }
    }
  }
}
