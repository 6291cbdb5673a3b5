package io.holdfast.examples.benchmarks;

import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * One feature with one input, timed through each of its interfaces at each site.
 *
 * @param startsJvms whether one use takes so long that it gets few rounds
 */
record Feature(String title, List<Site> sites, boolean startsJvms, Setup setup) implements Case {

  private static final int MAX_WARM_UP_TURNS = 4;

  /** Prepares the input, and adds the contenders. */
  @FunctionalInterface
  interface Setup {
    void prepare(Site site, Lineup lineup) throws Exception;
  }

  Feature(String title, List<Site> sites, Setup setup) {
    this(title, sites, false, setup);
  }

  /** Returns all features. Lists come first, because the keys of others would slow them down. */
  static List<Case> all(List<Site> sites) {
    return Stream.of(
            AdminFeatures.all(sites),
            LockFeatures.all(sites),
            CoordinationFeatures.all(sites),
            FencedFeatures.all(sites))
        .<Case>flatMap(List::stream)
        .toList();
  }

  /** Fails the measurement if the work had a wrong result. */
  static void require(boolean isRight, String problem) {
    if (!isRight) {
      throw new BenchmarkException(problem);
    }
  }

  static String count(int number, String things) {
    return String.format(Locale.ROOT, "%,d %s", number, things);
  }

  @Override
  public void run(Lab lab, Report report) throws Exception {
    List<Series> bySite = new ArrayList<>();
    List<Lineup.Entry> entries = List.of();
    for (Site site : sites) {
      try (Lineup lineup = new Lineup()) {
        setup.prepare(site, lineup);
        entries = lineup.entries();
        bySite.add(measure(site, entries, lab.effort()));
      }
    }
    bySite.forEach(report::add);
    report.add(new RatioTable.Result(title, entries, bySite));
  }

  /** Repeats the work until the JIT compiler is mostly idle, but only a few times. */
  private static void warmUp(Lineup.Timing timing, Duration turn) throws Exception {
    CompilationMXBean compiler = ManagementFactory.getCompilationMXBean();
    for (int i = 0; i < MAX_WARM_UP_TURNS; i++) {
      long beforeMillis = compiler.getTotalCompilationTime();
      timing.micros(turn);
      if (compiler.getTotalCompilationTime() - beforeMillis < turn.toMillis() / 3) {
        return;
      }
    }
  }

  /** The warm-up on loopback also serves the other site, where it would make far fewer calls. */
  private Series measure(Site site, List<Lineup.Entry> entries, Effort effort) throws Exception {
    if (!startsJvms && effort != Effort.SMOKE) {
      for (Lineup.Entry entry : entries) {
        if (site.isLoopback()) {
          warmUp(entry.timing(), effort.warmUp.dividedBy(6));
        } else {
          entry.timing().micros(effort.warmUp.dividedBy(20));
        }
      }
    }
    Series time = new Series(title + ", " + site.name(), "us");
    Rounds.interleave(
        Math.min(effort.rounds, startsJvms ? 3 : 5),
        entries,
        entry -> time.add(entry.name(), entry.timing().micros(effort.slice.dividedBy(4))));
    return time;
  }
}
