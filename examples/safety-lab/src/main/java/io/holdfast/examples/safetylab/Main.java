package io.holdfast.examples.safetylab;

import io.holdfast.examples.launch.ExitStatus;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;

/** The command line of the labs. */
public final class Main {

  private final Program program;
  private final PrintStream out;
  private final PrintStream err;

  Main(Program program, PrintStream out, PrintStream err) {
    this.program = program;
    this.out = out;
    this.err = err;
  }

  /** Runs the safety lab and exits with its status. */
  public static void main(String[] args) {
    System.exit(new Main(Program.SAFETY, System.out, System.err).run(args));
  }

  /** Runs the simulated failovers. Returns 0 if the results match the documentation. */
  public static int playFailover(String... args) {
    return new Main(Program.FAILOVER, System.out, System.err).run(args);
  }

  int run(String... args) {
    return ExitStatus.of(
        program.command(),
        err,
        UncheckedIOException.class,
        () -> {
          Arguments arguments = Arguments.parse(program.command() + ".html", args);
          if (arguments.help()) {
            out.print(program.usage());
            return ExitStatus.SUCCESS;
          }
          Lab lab = Lab.play(program, arguments.seed());
          report(lab);
          write(lab, arguments);
          return program.isSuccessful().test(lab) ? ExitStatus.SUCCESS : ExitStatus.FAILURE;
        });
  }

  private void report(Lab lab) {
    for (Scenario scenario : program.scenarios()) {
      out.println(scenario.title());
      for (LockSetup setup : program.setups()) {
        out.printf("    %-32s%s%n", setup.title(), lab.history(scenario, setup).verdict().text());
      }
    }
  }

  private void write(Lab lab, Arguments arguments) {
    try {
      Files.writeString(arguments.out(), Page.of(lab));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write " + arguments.out() + ": " + e, e);
    }
    out.printf(
        "%nThe HTML page with these simulated results is in %s (seed %d).%n",
        arguments.out(), lab.seed());
  }
}
