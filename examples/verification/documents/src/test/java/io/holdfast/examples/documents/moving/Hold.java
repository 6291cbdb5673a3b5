package io.holdfast.examples.documents.moving;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * A time throughout which a process had a valid lease. All processes of a machine share one
 * monotonic clock, so the holds of different processes can be compared.
 */
record Hold(String kind, long token, long fromNanos, long toNanos) {

  static final String PREFIX = "held ";

  static Hold parse(String event) {
    String[] words = event.split(" ", -1);
    return new Hold(
        words[1], Long.parseLong(words[2]), Long.parseLong(words[3]), Long.parseLong(words[4]));
  }

  /** Returns each second holder and each falling token among the holds of all processes. */
  static List<String> violations(List<Hold> holds) {
    List<Hold> sorted = holds.stream().sorted(Comparator.comparingLong(Hold::fromNanos)).toList();
    List<String> found = new ArrayList<>();
    for (int i = 0; i < sorted.size(); i++) {
      Hold hold = sorted.get(i);
      int permits = 1;
      for (Hold earlier : sorted.subList(0, i)) {
        boolean overlaps = earlier.toNanos > hold.fromNanos;
        if (hold.excludes(earlier) && overlaps) {
          found.add("second holder: " + hold + " beside " + earlier);
        } else if (hold.excludes(earlier) && hold.token < earlier.token) {
          found.add("falling token: " + hold + " after " + earlier);
        }
        permits += overlaps && hold.kind.equals("permit") && earlier.kind.equals("permit") ? 1 : 0;
      }
      if (permits > ShopFixture.PERMITS) {
        found.add("too many permits: " + hold);
      }
    }
    return found;
  }

  private boolean excludes(Hold other) {
    return switch (kind) {
      case "permit" -> false;
      case "read" -> other.kind.equals("write");
      case "write" -> other.kind.equals("write") || other.kind.equals("read");
      default -> kind.equals(other.kind);
    };
  }

  @Override
  public String toString() {
    return PREFIX + kind + " " + token + " " + fromNanos + " " + toNanos;
  }
}
