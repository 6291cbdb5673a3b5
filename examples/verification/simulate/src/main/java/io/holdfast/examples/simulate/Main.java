package io.holdfast.examples.simulate;

import io.holdfast.examples.launch.ExitStatus;
import java.io.PrintStream;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;

/** The example's command line. */
final class Main {

  private static final long FRESH_SEEDS = 1_000_000_000_000L;

  private final PrintStream out;
  private final PrintStream err;

  Main(PrintStream out, PrintStream err) {
    this.out = out;
    this.err = err;
  }

  /** Runs the simulation and exits with its status; see {@link Arguments#USAGE}. */
  public static void main(String[] args) {
    System.exit(new Main(System.out, System.err).run(args));
  }

  int run(String... args) {
    return ExitStatus.of(
        "simulate",
        err,
        IllegalStateException.class,
        () -> {
          long fresh = ThreadLocalRandom.current().nextLong(FRESH_SEEDS);
          Arguments arguments = Arguments.parse(fresh, args);
          if (arguments.help()) {
            out.print(Arguments.USAGE);
            return ExitStatus.SUCCESS;
          }
          try {
            return arguments.replay() ? replay(arguments) : simulate(arguments);
          } catch (ScheduleFailedException e) {
            e.printStackTrace(err);
            printReplayCommand(e.seed(), arguments);
            return ExitStatus.FAILURE;
          }
        });
  }

  private int simulate(Arguments arguments) {
    out.printf(
        "Simulating %s schedules from seed %s. A schedule is one run with random faults.%n",
        arguments.schedules(), arguments.seed());
    Simulation simulation =
        new Simulation(arguments.seed(), arguments.schedules(), arguments::schedule);
    Simulation.Total total = simulation.run(Runtime.getRuntime().availableProcessors(), false);
    report(total);
    if (total.failedSeeds().isEmpty()) {
      out.printf("%nNo guarantee was violated.%n");
      return ExitStatus.SUCCESS;
    }
    shrink(arguments.schedule(total.failedSeeds().get(0)), arguments);
    return ExitStatus.FAILURE;
  }

  private void report(Simulation.Total total) {
    out.printf(
        Locale.ROOT,
        "%.0f schedules per second per core, %d leases granted, %d writes rejected for a stale"
            + " fencing token%n%ninjected faults%n",
        total.schedulesPerCpuSecond(),
        total.granted(),
        total.refusedWrites());
    total.faults().forEach((kind, count) -> out.printf("  %-24s%10d%n", kind, count));
    out.printf("%nviolations of each guarantee%n");
    for (Violation.Invariant invariant : Violation.Invariant.values()) {
      out.printf(
          "  %-24s%10d%n",
          invariant.name().toLowerCase(Locale.ROOT).replace('_', ' '),
          total.violations().getOrDefault(invariant, 0L));
    }
    if (total.resumed() > 0) {
      out.printf("%nResumed reservations: %s%n", total.resumed());
    }
    if (total.expectedOverlaps() > 0) {
      out.printf(
          "%nOverlapping leases after a clock jump, a forced release or a deleted lock: %s%nThese"
              + " are not violations, because no lock can stay exclusive after such a fault.%n",
          total.expectedOverlaps());
    }
    out.printf("%ndigest %016x%n", total.digest());
  }

  private void shrink(Schedule failing, Arguments arguments) {
    Verdict verdict = new World(failing, false).run();
    Schedule least = Shrinker.shrink(failing, verdict.violations().get(0).invariant());
    out.printf(
        "%nThe schedule of seed %d, reduced to %d of its %d faults:%n",
        failing.seed(), least.faults().size(), failing.faults().size());
    new World(least, true).run().trace().lines().forEach(out::println);
    printReplayCommand(failing.seed(), arguments);
  }

  private void printReplayCommand(long seed, Arguments arguments) {
    out.printf(
        "%nTo replay it with all faults: examples/run simulate --replay %s%s%n",
        seed, arguments.kind());
  }

  private int replay(Arguments arguments) {
    Schedule schedule = arguments.schedule(arguments.seed());
    out.printf(
        "seed %d: %s, lease time %s%n",
        schedule.seed(), schedule.kind().name().toLowerCase(Locale.ROOT), schedule.leaseTime());
    World world = new World(schedule, true);
    Verdict verdict;
    try {
      verdict = world.run();
    } catch (RuntimeException | Error e) {
      throw new ScheduleFailedException(schedule.seed(), e);
    } finally {
      world.trace().lines().forEach(out::println);
    }
    out.printf(
        "%d leases granted, %d violations, digest %016x%n",
        verdict.granted(), verdict.violations().size(), verdict.trace().digest());
    return verdict.violations().isEmpty() ? ExitStatus.SUCCESS : ExitStatus.FAILURE;
  }
}
