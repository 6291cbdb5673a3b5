package io.holdfast.lock.command;

import io.holdfast.lock.ForcedRelease;
import io.holdfast.lock.LockHolder;
import io.holdfast.lock.LockList;
import io.holdfast.lock.LockReport;
import io.holdfast.lock.LockType;
import io.holdfast.lock.LockWaiter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Describes locks for people. */
final class TextView {

  private static final String UNKNOWN = "-";

  private TextView() {}

  /**
   * Returns a table with a row for each holder, and for each lock that only has waiters. It has a
   * further column if a holder has not reported its lock.
   */
  static String of(LockList locks) {
    List<List<String>> rows = new ArrayList<>();
    for (LockList.Entry lock : locks.locks()) {
      String name = Text.printable(lock.lockName());
      String type = Inspection.name(lock.type());
      String waiting = Integer.toString(lock.waiters().stream().mapToInt(LockWaiter::count).sum());
      if (lock.holders().isEmpty()) {
        rows.add(List.of(name, type, UNKNOWN, UNKNOWN, UNKNOWN, waiting, ""));
      }
      for (LockHolder holder : lock.holders()) {
        rows.add(
            List.of(
                name,
                type,
                Text.printable(holder.owner()),
                heldFor(holder),
                holder.fencingToken() == 0 ? UNKNOWN : Long.toString(holder.fencingToken()),
                waiting,
                note(holder)));
      }
    }
    boolean hasNotes = rows.stream().anyMatch(row -> !row.get(row.size() - 1).isEmpty());
    rows.add(
        0, List.of("LOCK", "TYPE", "HELD BY", "FOR", "TOKEN", "WAITING", hasNotes ? "NOTE" : ""));
    return Text.table(rows);
  }

  private static String heldFor(LockHolder holder) {
    if (holder.retained()) {
      return "retained";
    }
    Duration heldFor = holder.heldFor();
    return heldFor == null ? UNKNOWN : Text.duration(heldFor);
  }

  private static String note(LockHolder holder) {
    if (holder.retained() || holder.heldFor() != null) {
      return "";
    }
    Duration remaining = holder.remaining();
    return details(holder)
        + (remaining == null ? "; never expires" : "; expires in " + Text.duration(remaining));
  }

  /** Returns what the list does not show. */
  static List<String> gaps(LockList locks) {
    List<String> gaps = new ArrayList<>();
    int silent = locks.clientsAsked() - locks.clientsAnswered();
    String scanFailure = locks.scanFailure();
    if (silent > 0) {
      gaps.add(
          "%s of %s clients did not answer, so their %s may be missing"
              .formatted(silent, locks.clientsAsked(), scanFailure == null ? "waiters" : "locks"));
    }
    if (scanFailure != null) {
      gaps.add(
          ("Redis was not searched completely: %s. Locks of frozen or killed processes, locks that"
                  + " minHold keeps, and keys of other programs may be missing")
              .formatted(Text.printable(scanFailure)));
    }
    if (locks.hasMore()) {
      gaps.add("There are more locks: give a prefix, or a higher --limit");
    }
    if (locks.locks().isEmpty()) {
      wrongPlace(locks).ifPresent(gaps::add);
    }
    return gaps;
  }

  /** Returns a hint if the name looks like a key that redis-cli has shown. */
  static Optional<String> keyInsteadOfName(LockList locks, String name) {
    return Optional.ofNullable(locks.source())
        .map(source -> source.keyPrefix() + ":")
        .filter(name::startsWith)
        .map(start ->
            "'%s' looks like a Redis key. Give only the name of the lock: the NAME in %s{NAME}"
                .formatted(Text.printable(name), start));
  }

  /** Returns a warning if nothing suggests that services keep their locks here. */
  static Optional<String> wrongPlace(LockList locks) {
    return Optional.ofNullable(locks.source())
        .filter(source -> locks.isOnlyClient())
        .map(source ->
            ("At %s, no other client uses this prefix ('%s') in this database. If services"
                    + " run, compare the address, the database and --key-prefix with theirs")
                .formatted(source.address(), source.keyPrefix()));
  }

  /** Describes a lock, for each type that is in use under its name. */
  static String of(String lockName, Map<LockType, LockReport> reports) {
    if (reports.isEmpty()) {
      return Text.printable(lockName) + " is free\n";
    }
    StringBuilder text = new StringBuilder();
    reports.forEach((type, report) -> append(text, type, report));
    return text.toString();
  }

  private static void append(StringBuilder text, LockType type, LockReport report) {
    text.append(Text.printable(report.lockName())).append(" (").append(Inspection.name(type));
    text.append(")\n");
    List<List<String>> rows = new ArrayList<>();
    for (LockHolder holder : report.holders()) {
      rows.add(List.of("  held by", Text.printable(holder.owner()), details(holder)));
      for (String awaited : holder.waitsFor()) {
        rows.add(List.of("", "", "waits for " + Text.printable(awaited)));
      }
    }
    for (LockReport.Waiter waiter : report.waiters()) {
      rows.add(
          List.of(
              "  waiting",
              Text.printable(waiter.owner()),
              "for " + Text.duration(waiter.waited())));
    }
    if (report.owner() != null && !report.remaining().isZero()) {
      boolean isReserved =
          report.holders().stream().anyMatch(one -> one.state() == LockHolder.State.RESERVED);
      String unless = isReserved ? "unless its owner extends it" : "unless renewed";
      rows.add(List.of("  expires", "in " + Text.duration(report.remaining()), unless));
    } else if (report.holders().stream().anyMatch(one -> one.state() == LockHolder.State.FOREIGN)) {
      rows.add(List.of("  expires", "never"));
    }
    text.append(Text.table(rows));
  }

  private static String details(LockHolder holder) {
    Duration heldFor = holder.heldFor();
    if (heldFor != null) {
      return "for %s, fencing token %s".formatted(Text.duration(heldFor), holder.fencingToken());
    }
    return switch (holder.state()) {
      case RETAINED -> "retained until another client wants it";
      case KEPT -> "kept without a lease, as by minHold or lockAtLeastFor";
      case RESERVED -> "reserved, without a process";
      case UNRESPONSIVE -> "does not answer";
      case DISCONNECTED -> "not connected: killed, or ended within its minimum hold time";
      case FOREIGN -> "set by another program";
      case ACTIVE, UNKNOWN -> "unknown: just acquired, or not reported in time";
    };
  }

  /** Describes a forced release. */
  static String of(ForcedRelease released) {
    return "Released lock '%s', which %s held. %s\n"
        .formatted(
            Text.printable(released.lockName()),
            Text.printable(String.valueOf(released.owner())),
            released.handedOver() ? "The first waiter has it now." : "It is free.");
  }
}
