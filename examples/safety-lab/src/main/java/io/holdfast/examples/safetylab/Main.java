package io.holdfast.examples.safetylab;

import io.holdfast.examples.launch.ExitStatus;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;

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
          conclude(lab);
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

  private void conclude(Lab lab) {
    int all = program.scenarios().size();
    List<String> safe = new ArrayList<>();
    out.printf("%nScenarios in which the data was protected%n");
    for (LockSetup setup : program.setups()) {
      long count = lab.protectedScenarios(setup);
      out.printf("    %-32s%s of %s%n", setup.title(), count, all);
      if (count == all) {
        safe.add(setup.title());
      }
    }
    out.printf(
        "%nConclusion: %s.%n",
        safe.isEmpty()
            ? "no setup always protected the data"
            : "the data was always protected only by " + String.join(" and by ", safe));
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
