package io.holdfast.examples.redlock;

import io.holdfast.examples.launch.ExitStatus;
import io.holdfast.lock.BackendException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** The example's command line. */
final class Main {

  private static final int EMBEDDED_MASTERS = 5;

  private final PrintStream out;
  private final PrintStream err;

  Main(PrintStream out, PrintStream err) {
    this.out = out;
    this.err = err;
  }

  /** Runs the demo and exits with the status described in {@link Arguments#USAGE}. */
  public static void main(String[] args) {
    System.exit(new Main(System.out, System.err).run(args));
  }

  int run(String... args) {
    return ExitStatus.of(
        "redlock",
        err,
        BackendException.class,
        () -> {
          Arguments arguments = Arguments.parse(args);
          if (arguments.help()) {
            out.print(Arguments.USAGE);
            return ExitStatus.SUCCESS;
          }
          List<Master> masters = new ArrayList<>();
          try {
            arguments.redisUris().forEach(uri -> masters.add(new RemoteMaster(uri)));
            if (masters.isEmpty()) {
              IntStream.range(0, EMBEDDED_MASTERS).forEach(i -> masters.add(new EmbeddedMaster()));
            }
            return demo(masters, arguments.workers());
          } finally {
            masters.forEach(Master::close);
          }
        });
  }

  private int demo(List<Master> masters, int workerCount) throws InterruptedException {
    out.printf(
        "%s workers compete for one lock while %s Redis masters fail, one after the other.%n"
            + "A worker needs the votes of a majority. A restarted master does not vote until%n"
            + "all leases that it may have lost have expired.%n%n",
        workerCount, masters.size());
    OverlapDetector detector = new OverlapDetector();
    StatusLine statusLine = new StatusLine(err, Boolean.getBoolean("examples.terminal"));
    try (Workers workers =
        new Workers(workerCount, masters.stream().map(Master::uri).toList(), detector)) {
      List<Demo.Row> rows = new Demo(masters, workers, detector, statusLine).run();
      statusLine.clear();
      report(rows, workers, detector, workerCount);
      boolean held = detector.overlaps() == 0 && detector.nonIncreasingTokens() == 0;
      return held && detector.grants() > 0 ? ExitStatus.SUCCESS : ExitStatus.FAILURE;
    }
  }

  private void report(
      List<Demo.Row> rows, Workers workers, OverlapDetector detector, int workerCount) {
    out.printf(
        "%n%-8s%-26s%21s%22s%n", "master", "fault", "acquired during fault", "votes again after");
    out.printf(
        "%-8s%-26s%21s%22s%n", "------", "-----------------------", "-".repeat(21), "-".repeat(17));
    for (Demo.Row row : rows) {
      out.printf(
          "%-8s%-26s%21d%22s%n",
          row.master(),
          row.fault(),
          row.grantsDuringFault(),
          row.votesAgainAfter().isNegative()
              ? "not in time"
              : StatusLine.seconds(row.votesAgainAfter()));
    }
    out.printf(
        "%nThe lock was acquired %s times by %s workers:%n%s, %s.%n%s",
        detector.grants(),
        workerCount,
        detector.overlaps() == 0 ? "always exclusive" : detector.overlaps() + " OVERLAPPING LEASES",
        detector.nonIncreasingTokens() == 0
            ? "every fencing token higher than the one before"
            : detector.nonIncreasingTokens() + " FENCING TOKENS DID NOT INCREASE",
        workers.failures().explanation());
  }
}
