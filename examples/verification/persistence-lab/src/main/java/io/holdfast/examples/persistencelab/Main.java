package io.holdfast.examples.persistencelab;

import io.holdfast.examples.launch.ExitStatus;
import java.io.PrintStream;

/** The example's command line. */
final class Main {

  private final PrintStream out;
  private final PrintStream err;

  Main(PrintStream out, PrintStream err) {
    this.out = out;
    this.err = err;
  }

  /** Runs the lab and exits with its status; see {@link Arguments#USAGE}. */
  public static void main(String[] args) {
    System.exit(new Main(System.out, System.err).run(args));
  }

  int run(String... args) {
    return ExitStatus.of(
        "persistence-lab",
        err,
        LabException.class,
        () -> {
          Arguments arguments = Arguments.parse(args);
          if (arguments.help()) {
            out.print(Arguments.USAGE);
            return ExitStatus.SUCCESS;
          }
          return run(arguments);
        });
  }

  /** Runs the lab and returns the exit status. */
  int run(Arguments arguments) throws InterruptedException {
    return new Lab(arguments, out).run() ? ExitStatus.SUCCESS : ExitStatus.FAILURE;
  }
}
