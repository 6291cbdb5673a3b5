package io.holdfast.examples.benchmarks;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Threads of one client acquire and release locks at the same time, each its own. */
final class LockForEachThread implements Case {

  private static final List<Contender> CONTENDERS =
      List.of(
          Contender.HOLDFAST,
          Contender.RAW,
          Contender.RAW_FENCED,
          Contender.REDISSON,
          Contender.SPRING_SPIN,
          Contender.SPRING_ON_HOLDFAST,
          Contender.SHEDLOCK,
          Contender.SHEDLOCK_SAFE,
          Contender.SHEDLOCK_ON_HOLDFAST);

  private final int threads;

  LockForEachThread(int threads) {
    this.threads = threads;
  }

  @Override
  public String title() {
    return threads == 1 ? "1 thread" : "%d threads, a lock each".formatted(threads);
  }

  @Override
  public void run(Lab lab, Report report) throws Exception {
    Series found = new Series(title(), "pairs/s");
    ServerCpu cpu = new ServerCpu(title(), lab.real());
    Map<Contender, Subject> subjects = new LinkedHashMap<>();
    try (Loops loops = new Loops(threads, "benchmark-own-")) {
      for (Contender contender : lab.contenders(CONTENDERS)) {
        Subject subject = contender.open(lab.real());
        subjects.put(contender, subject);
        loops.run(pair(subject), lab.effort().warmUp);
      }
      Rounds.interleave(
          lab.effort().rounds,
          List.copyOf(subjects.keySet()),
          contender -> {
            Subject subject = Objects.requireNonNull(subjects.get(contender));
            found.add(
                contender.name(),
                cpu.measure(contender, () -> loops.run(pair(subject), lab.effort().slice)));
          });
    } finally {
      subjects.values().forEach(Subject::close);
      cpu.close();
    }
    report.add(found);
    for (String peer : List.of(Contender.RAW_FENCED.name(), Contender.SHEDLOCK.name())) {
      report.add(
          Row.measured(
              title() + ": throughput against " + peer,
              Report.times(found.ratio(Contender.HOLDFAST.name(), peer)),
              Report.ratios(found, peer)));
    }
    cpu.report(report);
  }

  private static Loops.Operation pair(Subject subject) {
    return lock -> subject.acquire(lock).release();
  }
}
