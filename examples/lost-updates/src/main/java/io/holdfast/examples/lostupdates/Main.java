package io.holdfast.examples.lostupdates;

import io.holdfast.examples.launch.ExitStatus;
import io.holdfast.examples.launch.Options;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** The command line of the lab. */
final class Main {

  static final String USAGE =
      """
      Usage: examples/run lost-updates [--minutes N] [--planted-bugs] [--out FILE]

      Processes move money between accounts in PostgreSQL under the locks of several libraries,
      while Redis restarts without its data or fails over, and processes are paused for longer than
      the lease time. Counts the updates that were lost. Needs redis-server and PostgreSQL.

        --minutes N      how long to cause faults, 1 to 1440; default 3
        --planted-bugs   also runs two broken versions of fencing, which must both lose updates
        --out FILE       the file for the HTML report; default lost-updates.html

      Exit status: 0 if Holdfast with fencing has lost no update, while the transfers without a
      lock and any broken versions of fencing have lost updates; 1 if not; 2 for invalid arguments.
      """;

  private static final List<Setup> COMPARED =
      Stream.of(Setup.values()).filter(setup -> !setup.isPlantedBug()).toList();

  private final PrintStream out;
  private Duration time = Duration.ofMinutes(3);
  private Path page = Path.of("lost-updates.html");
  private List<Setup> setups = COMPARED;

  private Main(PrintStream out) {
    this.out = out;
  }

  /** Runs the lab and exits with its status; see {@link #USAGE}. */
  public static void main(String[] args) {
    Main main = new Main(System.out);
    System.exit(
        ExitStatus.of(
            "lost-updates", System.err, UncheckedIOException.class, () -> main.run(args)));
  }

  private int run(String... args) throws InterruptedException {
    Options options =
        new Options()
            .value(
                "--minutes",
                value -> time = Duration.ofMinutes(Options.number("--minutes", value, 1, 1440)))
            .value("--out", value -> page = Path.of(value))
            .flag("--planted-bugs", () -> setups = List.of(Setup.values()));
    if (options.read(args)) {
      out.print(USAGE);
      return ExitStatus.SUCCESS;
    }
    out.printf(
        "Starting PostgreSQL, Redis and the workers. The lab then causes faults for %s min.%n",
        time.toMinutes());
    try (Lab lab = new Lab(setups, out)) {
      List<Lab.Result> results = lab.run(time);
      print(results);
      Files.writeString(page, Page.of(results, lab.events()));
      out.printf(
          "%nThis report shows the first lost update under each lock: %s%n",
          page.toAbsolutePath().toUri());
      return isAsExpected(results) ? ExitStatus.SUCCESS : ExitStatus.FAILURE;
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write " + page, e);
    }
  }

  private void print(List<Lab.Result> results) {
    out.println();
    out.println(
        "| | transfers | refused by the database | **lost updates** | longest time without a"
            + " transfer |");
    out.println("|---|--:|--:|--:|--:|");
    for (Lab.Result result : results) {
      out.printf(
          Locale.ROOT,
          "| %s | %,d | %,d | %,d | %.0f s |%n",
          result.setup().title(),
          result.balance().transfers(),
          result.balance().refused(),
          result.balance().lost(),
          result.standstill().toMillis() / 1_000.0);
    }
  }

  /** Without a lost update elsewhere, the faults would prove nothing. */
  static boolean isAsExpected(List<Lab.Result> results) {
    return results.stream()
        .allMatch(result -> {
          Books.Balance balance = result.balance();
          return switch (result.setup()) {
            case FENCED -> balance.lost() == 0 && balance.money() == 0;
            case NO_LOCK, NO_CLAIM, NO_COMPARISON -> balance.lost() > 0;
            default -> true;
          };
        });
  }
}
