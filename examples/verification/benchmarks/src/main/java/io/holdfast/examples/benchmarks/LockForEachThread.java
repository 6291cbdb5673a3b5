package io.holdfast.examples.benchmarks;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Many threads of one client acquire and release locks at the same time, each its own. */
final class LockForEachThread implements Case {

  private static final int THREADS = 32;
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

  @Override
  public String title() {
    return "%d threads, a lock each".formatted(THREADS);
  }

  @Override
  public void run(Lab lab, Report report) throws Exception {
    Series found = new Series(title(), "pairs/s");
    ServerCpu cpu = new ServerCpu(title(), lab.real());
    Map<Contender, Subject> subjects = new LinkedHashMap<>();
    try (Loops loops = new Loops(THREADS, "benchmark-own-")) {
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
    String fenced = Contender.RAW_FENCED.name();
    double ours = found.ratio(Contender.HOLDFAST.name(), fenced);
    report.add(
        Row.measured(
            title() + ": throughput against " + fenced,
            Report.times(ours),
            Report.ratios(found, fenced)));
    cpu.report(report);
  }

  private static Loops.Operation pair(Subject subject) {
    return lock -> subject.acquire(lock).release();
  }
}
