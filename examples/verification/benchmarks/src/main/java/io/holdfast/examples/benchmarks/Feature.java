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

  private static final int MAX_WARM_UP_TURNS = 12;

  /** Twice the number of calls after which the JVM optimizes a method. */
  private static final int CALLS_UNTIL_COMPILED = 30_000;

  /** Enough calls for a new service to open its connections and prepare its statements. */
  private static final int CALLS_UNTIL_PREPARED = 300;

  /** Into how many turns one turn of a quick feature is split. */
  private static final int SHORT_TURNS = 8;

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
            FencedFeatures.all(sites),
            List.of(
                new ServiceLoad(sites.getLast(), 1_000), new ServiceLoad(sites.getLast(), 6_000)))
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
        if (lab.effort() == Effort.FULL) {
          for (Lineup.Entry entry : lineup.compared()) {
            repeat(entry.timing(), site.isLoopback() ? CALLS_UNTIL_COMPILED : CALLS_UNTIL_PREPARED);
          }
        }
        Series times = measure(site, entries, lab.effort());
        bySite.add(times);
        for (Lineup.Comparison pair : lineup.comparisons()) {
          String what = "%s: %s / %s".formatted(times.title(), pair.name(), pair.other());
          String ratio = Report.withQuartiles(times.ratios(pair.name(), pair.other()));
          report.add(Row.measured(what, ratio, ""));
        }
      }
    }
    bySite.forEach(report::add);
    report.add(new RatioTable.Result(title, entries, bySite));
  }

  /**
   * Two interfaces differ only in the client's code, so their ratio depends on the JIT compiler. A
   * call through Spring's transactions needs half a minute, in which the compiler often looks idle.
   */
  private static void repeat(Lineup.Timing timing, int times) throws Exception {
    double calls = 0;
    while (calls < times) {
      calls += 1e6 / timing.micros(Duration.ofSeconds(1));
    }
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
    Duration usual = effort.slice.dividedBy(4);
    int parts = !startsJvms && areQuick(entries, usual.dividedBy(SHORT_TURNS)) ? SHORT_TURNS : 1;
    Rounds.interleave(
        parts * Math.min(effort.rounds, startsJvms ? 3 : 5),
        entries,
        entry -> time.add(entry.name(), entry.timing().micros(usual.dividedBy(parts))));
    return time;
  }

  /**
   * Returns whether each contender does its work on one thread within a short turn. The speed of
   * the machine changes from one tenth of a second to the next, so only short turns see the same.
   */
  private static boolean areQuick(List<Lineup.Entry> entries, Duration turn) throws Exception {
    for (Lineup.Entry entry : entries) {
      if (!(entry.timing() instanceof Lineup.OneThread)
          || entry.timing().micros(turn) > turn.toNanos() / 1e3) {
        return false;
      }
    }
    return true;
  }
}
