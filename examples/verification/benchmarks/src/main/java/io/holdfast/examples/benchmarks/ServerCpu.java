package io.holdfast.examples.benchmarks;

import java.time.Duration;

/**
 * What a pair of acquire and release costs the server. Redis runs all commands on one thread, so
 * this limits how many locks one server can serve, however many clients there are.
 */
final class ServerCpu implements AutoCloseable {

  private final String where;
  private final CommandStats stats;
  private final Series microseconds;

  /**
   * Connects to the server that is measured.
   *
   * @param where the case, for the report
   */
  ServerCpu(String where, ServerProcess server) {
    this.where = where;
    this.stats = CommandStats.of(server);
    this.microseconds = new Series(where + ": CPU of the server", "us a pair");
  }

  /** A measurement of some pairs, which returns how many there were in a second. */
  interface Run {
    /** Runs them. */
    Pairs run() throws Exception;
  }

  /**
   * The result of a measurement.
   *
   * @param count how many locks were acquired and released
   * @param perSecond the same in a second
   */
  record Pairs(long count, double perSecond) {
    static Pairs since(long startedAtNanos, long count) {
      return new Pairs(count, count / ((System.nanoTime() - startedAtNanos) / 1e9));
    }
  }

  /** Runs pairs of one contender, and returns how many there were in a second. */
  double measure(Contender contender, Run pairs) throws Exception {
    Duration before = stats.cpu();
    Pairs result = pairs.run();
    double used = stats.cpu().minus(before).toNanos() / 1e3;
    microseconds.add(contender.name(), used / Math.max(1, result.count()));
    return result.perSecond();
  }

  /** Returns the CPU time for one pair, by contender and round. */
  Series microseconds() {
    return microseconds;
  }

  @Override
  public void close() {
    stats.close();
  }

  /** Adds the CPU time of each contender, and how many locks a second one server can serve. */
  void report(Report report) {
    report.add(microseconds);
    Series served = new Series(where + ": locks that one server can serve", "locks/s");
    for (String contender : microseconds.contenders()) {
      microseconds.rounds(contender).forEach(cpu -> served.add(contender, 1e6 / cpu));
    }
    report.add(served);
    String fenced = Contender.RAW_FENCED.name();
    double ratio = microseconds.ratio(Contender.HOLDFAST.name(), fenced);
    report.add(
        Row.measured(
            where + ": CPU of the server against " + fenced,
            Report.times(ratio),
            Report.ratios(microseconds, fenced)));
  }
}
