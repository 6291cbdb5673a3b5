package io.holdfast.examples.failoverlab;

import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Runs every failover for every library on real servers, and prints the effect on their clients.
 */
final class Drill {

  /** The maximum time without locks after the new master could be found. */
  private static final Duration LONGEST_RECOVERY = Duration.ofSeconds(2);

  /** The maximum time for which two clients may hold a lock after that. */
  private static final Duration LONGEST_OVERLAP = Duration.ofSeconds(1);

  private static final String ROW = "%-52s %11s %8s %9s %13s %8s %9s%n";

  private final PrintStream out;

  Drill(PrintStream out) {
    this.out = out;
  }

  /** Returns whether Holdfast has satisfied all requirements. */
  boolean run() {
    out.printf("%nFailovers on real redis-server processes. Each row takes about a minute.%n");
    out.printf("  recovery:    seconds until a connected client can acquire locks again%n");
    out.printf("  two holders: seconds during which two clients could hold the lock%n");
    out.printf(
        "  URI, Spring: Holdfast, configured with a URI or with Spring's Redis settings%n%n");
    out.printf(ROW, "", "recovery", "", "", "two holders", "", "");
    out.printf(ROW, "event", "URI", "Spring", "Redisson", "URI", "Spring", "Redisson");
    List<String> missed = new ArrayList<>();
    int lostGrants = 0;
    for (Event event : Event.values()) {
      Outcome ours = event.play(Library.HOLDFAST);
      Outcome inSpring = event.play(Library.HOLDFAST_IN_SPRING);
      Outcome theirs = event.play(Library.REDISSON);
      lostGrants += ours.lostGrants() + inSpring.lostGrants() + theirs.lostGrants();
      out.printf(
          ROW,
          event.title(),
          seconds(ours.recovery()),
          seconds(inSpring.recovery()),
          seconds(theirs.recovery()),
          seconds(ours.twoHolders()),
          seconds(inSpring.twoHolders()),
          seconds(theirs.twoHolders()));
      if (!isMet(ours, theirs) || !isMet(inSpring, theirs)) {
        missed.add(event.title());
      }
    }
    out.printf(
        "%nLocks lost because they were not yet replicated (no client can detect this): %d%n",
        lostGrants);
    missed.forEach(title -> out.printf("Holdfast was too slow in this failover: %s%n", title));
    return missed.isEmpty();
  }

  private static boolean isMet(Outcome ours, Outcome theirs) {
    Duration recovery = ours.recovery();
    return recovery != null
        && recovery.compareTo(LONGEST_RECOVERY) <= 0
        && ours.twoHolders().compareTo(LONGEST_OVERLAP) <= 0
        && (theirs.recovery() == null || recovery.compareTo(theirs.recovery()) <= 0);
  }

  private static String seconds(@Nullable Duration time) {
    return time == null
        ? "> " + Event.LIMIT.toSeconds()
        : String.format(Locale.ROOT, "%.2f", time.toMillis() / 1_000.0);
  }
}
