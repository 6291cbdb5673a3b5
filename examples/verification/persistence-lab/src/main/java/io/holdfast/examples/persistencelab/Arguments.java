package io.holdfast.examples.persistencelab;

import io.holdfast.examples.launch.Options;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The command-line arguments.
 *
 * @param clients the number of writing clients
 * @param time how long they write before the server is killed
 * @param keys the number of keys that a server reads when it starts
 * @param act the only act to run, or zero for all
 * @param chart the file of the chart, or null
 * @param help whether to print only the usage
 */
record Arguments(
    int clients, Duration time, int keys, int act, @Nullable Path chart, boolean help) {

  private static final int ACTS = 4;

  static final String USAGE =
      """
      Usage: examples/run persistence-lab [--clients N] [--seconds N] [--keys N]
                                          [--act N | --chart FILE]

      Kills a server (kill -9) under load with each persistence policy. Shows how many acknowledged
      writes are lost, how long it takes to restart and to save, also for a real redis-server if
      one is installed, and whether a lock survives.

        --clients N   the number of clients that write, 1 to 64 (default 8)
        --seconds N   how long they write before the server is killed, 1 to 60 (default 3)
        --keys N      how many keys are read at a start, in thousands, 1 to 5000 (default 1000)
        --act N       runs only that experiment, 1 to 4
        --chart FILE  also writes the figures as an SVG chart
        --help        show this text

      Exit status: 0 if no policy lost more than it may, 1 if one did, 2 for invalid arguments or a
      server that does not start.
      """;

  /**
   * Parses a command line.
   *
   * @throws IllegalArgumentException if it is invalid; the message is for the user
   */
  static Arguments parse(String... args) {
    int[] clients = {8};
    int[] seconds = {3};
    int[] thousands = {1_000};
    int[] act = {0};
    Path[] chart = {null};
    boolean help =
        new Options()
            .value("--clients", value -> clients[0] = Options.number("--clients", value, 1, 64))
            .value("--seconds", value -> seconds[0] = Options.number("--seconds", value, 1, 60))
            .value("--keys", value -> thousands[0] = Options.number("--keys", value, 1, 5_000))
            .value("--act", value -> act[0] = Options.number("--act", value, 1, ACTS))
            .value("--chart", value -> chart[0] = Path.of(value))
            .read(args);
    if (act[0] != 0 && chart[0] != null) {
      throw new IllegalArgumentException(
          "--chart needs all experiments and cannot be combined with --act");
    }
    return new Arguments(
        clients[0], Duration.ofSeconds(seconds[0]), thousands[0] * 1_000, act[0], chart[0], help);
  }

  /** Whether to run that act. */
  boolean includes(int number) {
    return act == 0 || act == number;
  }
}
