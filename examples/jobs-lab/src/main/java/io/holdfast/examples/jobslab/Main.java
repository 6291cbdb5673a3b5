package io.holdfast.examples.jobslab;

import io.holdfast.examples.jobslab.MissedRunLab.Fault;
import io.holdfast.examples.jobslab.NightlyInstance.Variant;
import io.holdfast.examples.launch.ExitStatus;
import io.holdfast.examples.launch.Options;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** The command line of the lab. */
final class Main {

  static final String USAGE =
      """
      Usage: examples/run jobs-lab [--minutes N | --missed-runs]

      Three processes with clocks 20 s apart run jobs with a period of 15 s, with @DistributedJob
      and with ShedLock. Every half minute one of them is killed or stopped, and started again.
      Counts the runs. Needs redis-server and faketime.

        --minutes N   how long, 1 to 1440; default 10
        --missed-runs instead, prevent a cron run by a deployment, an outage, kill -9 and SIGTERM,
                      and show which jobs make it up. Takes about 3 minutes, and needs no faketime

      Exit status: 0 if no job of Holdfast has run a scheduled time twice or too early; 1 if one has,
      or if a missed run was not made up exactly once; 2 for invalid arguments.
      """;

  private static final String ROW = "%-20s %5s %12s %12s %12s %12s%n";

  private final PrintStream out;
  private final PrintStream progress;
  private Duration time = Duration.ofMinutes(10);
  private boolean showsMissedRuns;

  private Main(PrintStream out, PrintStream progress) {
    this.out = out;
    this.progress = progress;
  }

  /** Runs the lab and exits with its status; see {@link #USAGE}. */
  public static void main(String[] args) {
    Main main = new Main(System.out, System.err);
    System.exit(
        ExitStatus.of("jobs-lab", System.err, UncheckedIOException.class, () -> main.run(args)));
  }

  private int run(String... args) throws InterruptedException {
    Options options =
        new Options()
            .flag("--missed-runs", () -> showsMissedRuns = true)
            .value(
                "--minutes",
                value -> time = Duration.ofMinutes(Options.number("--minutes", value, 1, 1440)));
    if (options.read(args)) {
      out.print(USAGE);
      return ExitStatus.SUCCESS;
    }
    if (showsMissedRuns) {
      return showMissedRuns();
    }
    try (Lab lab = new Lab(progress)) {
      Map<String, Runs> jobs = lab.run(time);
      out.printf("%s periods%n", time.dividedBy(Instance.PERIOD));
      out.printf(ROW, "job", "runs", "times twice", "times missed", "shortest gap", "longest gap");
      jobs.forEach(this::print);
      return isRight(jobs) ? ExitStatus.SUCCESS : ExitStatus.FAILURE;
    }
  }

  private int showMissedRuns() throws InterruptedException {
    Map<Fault, List<Integer>> results = MissedRunLab.run(progress);
    out.println("How often the run was completed:");
    printRow("fault", Stream.of(Variant.values()).map(variant -> variant.title));
    results.forEach((fault, runs) -> printRow(fault.title, runs.stream()));
    return Stream.of(Fault.values()).allMatch(fault -> fault.expected().equals(results.get(fault)))
        ? ExitStatus.SUCCESS
        : ExitStatus.FAILURE;
  }

  private void printRow(String title, Stream<?> cells) {
    out.printf("%-24s %8s %17s %11s %18s%n", Stream.concat(Stream.of(title), cells).toArray());
  }

  private void print(String job, Runs runs) {
    boolean isCron = job.endsWith("cron");
    out.printf(
        ROW,
        job,
        runs.all().size(),
        isCron ? runs.repeated() : "",
        isCron ? runs.missed() : "",
        seconds(runs.shortestGap()),
        seconds(runs.longestGap()));
  }

  private static String seconds(Duration gap) {
    return String.format(Locale.ROOT, "%.1f s", gap.toMillis() / 1000.0);
  }

  /** Returns whether each job of Holdfast has run, and never too often. */
  static boolean isRight(Map<String, Runs> jobs) {
    Runs cron = jobs.get("Holdfast cron");
    Runs rate = jobs.get("Holdfast fixedRate");
    Runs delay = jobs.get("Holdfast fixedDelay");
    // A tenth may be jitter, and the lab learns of a run later than Redis does.
    Duration earliest = Instance.PERIOD.multipliedBy(3).dividedBy(4);
    return cron != null
        && rate != null
        && delay != null
        && cron.repeated() == 0
        && rate.shortestGap().compareTo(earliest) > 0
        && delay.shortestGap().compareTo(earliest) > 0;
  }
}
