package io.holdfast.examples.benchmarks;

import io.holdfast.lock.LockUnavailableException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/** How long an acquisition takes on five masters, with none, one, two and three of them paused. */
final class QuorumAcquire implements Case {

  private static final int MASTERS = 5;
  private static final int MAX_ACQUISITIONS = 20_000;
  private static final int REFUSALS = 5;
  private static final String LOCK = "benchmark-quorum";
  private static final String OURS = "Holdfast RedLock";
  private static final String OURS_APART = "Holdfast RedLock, token round needed";
  private static final String RAW = "five SET NX PX at once";
  private static final String REDISSON = "Redisson RedLock";

  private static final String STOPPED = " stopped";

  /**
   * The quorum lock has more code to compile than a lock on one Redis. The contenders take turns,
   * because they share code of Lettuce and Netty, which is compiled again when another contender
   * uses it.
   */
  private static final int WARM_UP_ROUNDS = 10;

  /** Time for a resumed master to process the requests that it received while paused. */
  private static final Duration TO_CATCH_UP = Duration.ofMillis(100);

  private final Map<String, Function<List<ServerProcess>, QuorumSubject>> contenders =
      new LinkedHashMap<>();
  private final long[] nanos = new long[MAX_ACQUISITIONS];
  private final long[] pairNanos = new long[MAX_ACQUISITIONS];

  QuorumAcquire() {
    contenders.put(OURS, HoldfastQuorum::open);
    contenders.put(OURS_APART, DivergentTokens::open);
    contenders.put(RAW, RawQuorum::open);
    contenders.put(REDISSON, RedissonQuorum::open);
  }

  @Override
  public String title() {
    return "quorum of five";
  }

  @Override
  public void run(Lab lab, Report report) throws Exception {
    List<ServerProcess> masters = new ArrayList<>();
    Map<String, QuorumSubject> subjects = new LinkedHashMap<>();
    try {
      for (int i = 0; i < MASTERS; i++) {
        masters.add(ServerProcess.real());
      }
      contenders.forEach((name, opener) -> subjects.put(name, opener.apply(masters)));
      OtherVersion other = lab.other();
      if (other != null) {
        subjects.put(OtherVersion.NAME, other.quorum(masters));
      }
      healthy(lab, subjects, report);
      withSomeStopped(lab, masters, subjects, report);
      stop(masters.subList(0, MASTERS / 2 + 1));
      refused((HoldfastQuorum) Objects.requireNonNull(subjects.get(OURS)), report);
      masters.forEach(ServerProcess::requireAlive);
    } finally {
      // The clients' shutdown would wait for a paused server.
      masters.forEach(ServerProcess::close);
      subjects.values().forEach(QuorumSubject::close);
    }
  }

  private void healthy(Lab lab, Map<String, QuorumSubject> subjects, Report report)
      throws Exception {
    Series p50 = new Series("quorum of five, all well: acquire p50", "us");
    Series pair = new Series("quorum of five, all well: acquire and release p50", "us");
    Rounds.interleave(
        WARM_UP_ROUNDS,
        new ArrayList<>(subjects.values()),
        subject -> acquisitions(subject, lab.effort().warmUp));
    Rounds.interleave(
        lab.effort().rounds,
        new ArrayList<>(subjects.keySet()),
        name -> {
          int count = acquisitions(Objects.requireNonNull(subjects.get(name)), lab.effort().slice);
          p50.add(name, Median.percentile(nanos, count, 0.5) / 1e3);
          pair.add(name, Median.percentile(pairNanos, count, 0.5) / 1e3);
        });
    report.add(p50);
    report.add(pair);
    double ratio = pair.ratio(OURS, RAW);
    report.add(
        Row.measured(
            "quorum of five: acquire and release p50 against five SET NX PX and five DEL at once",
            Report.times(ratio),
            "Redisson RedLock " + Report.times(pair.ratio(REDISSON, RAW))));
    if (lab.other() != null) {
      report.add(
          Row.measured(
              "quorum of five: acquire and release p50 against the other version",
              Report.times(pair.ratio(OURS, OtherVersion.NAME)),
              ""));
    }
    String others = "Redisson RedLock " + Report.times(p50.ratio(REDISSON, RAW));
    report.add(againstRaw("", p50.ratio(OURS, RAW), others));
    report.add(againstRaw(", token round needed", p50.ratio(OURS_APART, RAW), ""));
  }

  private static Row againstRaw(String when, double ratio, String others) {
    return Row.measured(
        "quorum of five%s: acquire p50 against raw Lettuce sending five SET NX PX at once"
            .formatted(when),
        Report.times(ratio),
        others);
  }

  /** Measures each subject in each round with none, one and two masters paused. */
  private void withSomeStopped(
      Lab lab, List<ServerProcess> masters, Map<String, QuorumSubject> subjects, Report report)
      throws Exception {
    Map<String, Series> p99 = new LinkedHashMap<>();
    for (String name : List.of(OURS, RAW)) {
      p99.put(name, new Series("quorum of five: acquire p99, " + name, "us"));
    }
    Rounds.interleave(
        lab.effort().rounds,
        List.of(0, 1, 2),
        stopped -> {
          stop(masters.subList(0, stopped));
          for (Map.Entry<String, Series> each : p99.entrySet()) {
            double found = micros(subjects, each.getKey(), lab.effort().slice, 0.99);
            each.getValue().add(stopped + STOPPED, found);
          }
          for (ServerProcess master : masters.subList(0, stopped)) {
            master.resume();
          }
          for (String name : p99.keySet()) {
            micros(subjects, name, TO_CATCH_UP, 0.99);
          }
        });
    p99.values().forEach(report::add);
    for (int stopped = 1; stopped <= MASTERS / 2; stopped++) {
      String with = stopped + STOPPED;
      double ratio = Objects.requireNonNull(p99.get(OURS)).ratio(with, 0 + STOPPED);
      double raw = Objects.requireNonNull(p99.get(RAW)).ratio(with, 0 + STOPPED);
      report.add(
          Row.measured(
              "quorum of five, %s: acquire p99 against all well".formatted(with),
              Report.times(ratio),
              RAW + " " + Report.times(raw)));
    }
  }

  private static void stop(List<ServerProcess> masters) throws InterruptedException {
    for (ServerProcess master : masters) {
      master.stop();
    }
  }

  private static void refused(HoldfastQuorum subject, Report report) throws Exception {
    Series found = new Series("quorum of five, 3 stopped: one try refused within", "ms");
    int granted = 0;
    for (int i = 0; i < REFUSALS; i++) {
      long startedAt = System.nanoTime();
      try {
        if (subject.locks().lock(LOCK).tryAcquire().isPresent()) {
          granted++;
        }
      } catch (LockUnavailableException expected) {
        found.add(OURS, (System.nanoTime() - startedAt) / 1e6);
      }
    }
    report.add(found);
    double millis = found.median(OURS);
    report.add(
        Row.checked(
            "quorum of five, 3 stopped: refused within, and granted",
            "%s ms; %d of %d".formatted(Report.figure(millis), granted, REFUSALS),
            granted == 0,
            ""));
  }

  /** The given percentile of the subject's acquisition time. */
  private double micros(
      Map<String, QuorumSubject> subjects, String name, Duration time, double percentile)
      throws Exception {
    int count = acquisitions(Objects.requireNonNull(subjects.get(name)), time);
    return Median.percentile(nanos, count, percentile) / 1e3;
  }

  /** Returns the number of acquisitions; their times are in the two arrays. */
  private int acquisitions(QuorumSubject subject, Duration time) throws Exception {
    long until = System.nanoTime() + time.toNanos();
    int count = 0;
    while (count == 0 || (System.nanoTime() - until < 0 && count < MAX_ACQUISITIONS)) {
      long startedAt = System.nanoTime();
      Subject.Hold hold = subject.acquire(LOCK);
      nanos[count] = System.nanoTime() - startedAt;
      hold.release();
      pairNanos[count++] = System.nanoTime() - startedAt;
    }
    return count;
  }
}
