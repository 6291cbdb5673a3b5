package io.holdfast.examples.simulate;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;

/** Searches for a schedule with a violation. Loaded once for each mutant. */
final class Hunt {

  private Hunt() {}

  /** Returns the number of schedules until the first violation, or zero if there was none. */
  static long schedulesToFind(String schedules, long firstSeed, long maxSchedules) {
    for (long i = 0; i < maxSchedules; i++) {
      if (!new World(schedule(schedules, firstSeed + i), false).run().violations().isEmpty()) {
        return i + 1;
      }
    }
    return 0;
  }

  /**
   * Returns whether the assertions of a unit test hold.
   *
   * @param test {@code class#method}; the class must have no setup methods
   */
  static boolean passes(String test) throws ReflectiveOperationException {
    String[] names = test.split("#", 2);
    Constructor<?> constructor = Class.forName(names[0]).getDeclaredConstructor();
    Method method = constructor.getDeclaringClass().getDeclaredMethod(names[1]);
    constructor.setAccessible(true);
    method.setAccessible(true);
    try {
      method.invoke(constructor.newInstance());
      return true;
    } catch (InvocationTargetException e) {
      if (e.getCause() instanceof AssertionError) {
        return false;
      }
      throw e;
    }
  }

  static Schedule schedule(String schedules, long seed) {
    return switch (schedules) {
      case "one server" -> Schedule.ofOneServer(seed);
      case "quorum kinds" -> Schedule.ofQuorumKinds(seed);
      case "moving" -> MovePlan.schedule(seed);
      case "trouble" -> Trouble.schedule(seed);
      case "limited" -> Schedule.ofLimitedWaiters(seed);
      case "reservations" -> Schedule.ofReservations(seed);
      default -> Schedule.of(seed, false);
    };
  }

  /** Returns the output of the command line, followed by its exit status. */
  static String simulate(String... arguments) {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);
    int status = new Main(out, out).run(arguments);
    return printed.toString(StandardCharsets.UTF_8) + "exit status " + status;
  }
}
