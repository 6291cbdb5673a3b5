package io.holdfast.examples.simulate;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/** Searches for a schedule with a violation. Loaded once for each mutant. */
final class Hunt {

  private Hunt() {}

  /** Returns the number of schedules until the first violation, or zero if there was none. */
  static long schedulesToFind(boolean oneServer, long firstSeed, long maxSchedules) {
    for (long i = 0; i < maxSchedules; i++) {
      if (!new World(schedule(oneServer, firstSeed + i), false).run().violations().isEmpty()) {
        return i + 1;
      }
    }
    return 0;
  }

  static Schedule schedule(boolean oneServer, long seed) {
    return oneServer ? Schedule.ofOneServer(seed) : Schedule.of(seed, false);
  }

  /** Returns the output of the command line, followed by its exit status. */
  static String simulate(String... arguments) {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);
    int status = new Main(out, out).run(arguments);
    return printed.toString(StandardCharsets.UTF_8) + "exit status " + status;
  }
}
