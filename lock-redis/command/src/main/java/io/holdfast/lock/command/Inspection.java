package io.holdfast.lock.command;

import io.holdfast.lock.ForcedRelease;
import io.holdfast.lock.LockAdmin;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockException;
import io.holdfast.lock.LockList;
import io.holdfast.lock.LockQuery;
import io.holdfast.lock.LockReport;
import io.holdfast.lock.LockType;
import io.holdfast.lock.engine.admin.OtherLockType;
import io.holdfast.lock.redlock.RedLockClient;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Shows the locks of all clients, and releases one on behalf of its holder. */
final class Inspection {

  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);
  private static final int DEFAULT_LIMIT = 1_000;
  private static final int MAX_LIMIT = 10_000;
  private static final Duration DEFAULT_INTERVAL = Duration.ofSeconds(2);
  private static final Duration SHORTEST_INTERVAL = Duration.ofMillis(100);
  private static final String CLEAR_SCREEN = "\u001b[H\u001b[2J";

  /** A list that takes longer has searched many keys of Redis. */
  private static final Duration USUAL_LIST = Duration.ofSeconds(1);

  /** Limits the load that a forgotten watch puts on Redis. */
  private static final int PAUSE_PER_SEARCH = 10;

  private final Arguments arguments;
  private final Connection connection;
  private final Output output;

  Inspection(Arguments arguments, Connection connection, Output output) {
    this.arguments = arguments;
    this.connection = connection;
    this.output = output;
  }

  /** Lists the locks once. */
  int list() {
    String prefix = prefix();
    int limit = limit();
    try (LockClient client = connect()) {
      LockList locks = list(client.admin(), prefix, limit);
      output.print(arguments.has(Option.JSON) ? JsonView.of(locks) : TextView.of(locks));
      if (!arguments.has(Option.JSON)) {
        TextView.gaps(locks).forEach(output::report);
      }
      return 0;
    }
  }

  /**
   * Lists the locks with a prefix. Users write {@code order:*} for {@code order:}, but the star may
   * also be part of a name, and then it is that.
   */
  private LockList list(LockAdmin admin, String prefix, int limit) {
    String stem = prefix.replaceFirst("\\*+$", "");
    LockList locks = admin.list(stem, limit);
    boolean isLiteral =
        !stem.equals(prefix)
            && locks.locks().stream().anyMatch(lock -> lock.lockName().startsWith(prefix));
    if (locks.locks().isEmpty()) {
      explainWildcards(prefix, stem);
      TextView.keyInsteadOfName(locks, stem).ifPresent(output::report);
    }
    return isLiteral ? admin.list(prefix, limit) : locks;
  }

  /** Says why nothing was found, if the part that is taken literally looks like a pattern. */
  private void explainWildcards(String typed, String literal) {
    if (literal.chars().anyMatch(c -> "*?[".indexOf(c) >= 0)) {
      output.report(
          "'%s' is not a pattern: *, ? and [ were taken literally, except a * at the end for ls and watch"
              .formatted(Text.printable(typed)));
    }
  }

  /** Lists the locks again and again, until the command is ended by a signal. */
  int watch() throws InterruptedException {
    String prefix = prefix();
    int limit = limit();
    Duration interval = arguments.duration(Option.INTERVAL, DEFAULT_INTERVAL);
    if (interval.compareTo(SHORTEST_INTERVAL) < 0) {
      throw CommandException.usage("--interval must be at least 100ms");
    }
    boolean isJson = arguments.has(Option.JSON);
    String before = isJson || !Terminal.isPresent() ? "" : CLEAR_SCREEN;
    try (LockClient client = connect()) {
      while (true) {
        long startedAt = System.nanoTime();
        long searchNanos = 0;
        try {
          LockList locks = list(client.admin(), prefix, limit);
          String gaps = String.join("\n", TextView.gaps(locks));
          output.print(before + (isJson ? JsonView.of(locks) : TextView.of(locks) + gaps + "\n"));
          searchNanos = System.nanoTime() - startedAt - USUAL_LIST.toNanos();
        } catch (LockException e) { // Redis may come back.
          output.report(e.getMessage());
        }
        TimeUnit.NANOSECONDS.sleep(Math.max(interval.toNanos(), PAUSE_PER_SEARCH * searchNanos));
      }
    }
  }

  /** Shows one lock, of each type that is in use under its name. */
  int show() {
    String lockName = lockName();
    try (LockClient client = connect()) {
      Map<LockType, LockReport> reports = reports(client, lockName);
      output.print(
          arguments.has(Option.JSON)
              ? JsonView.of(lockName, reports)
              : TextView.of(lockName, reports));
      if (reports.isEmpty()) {
        warnOfWrongPlace(client.admin(), lockName);
      }
      return 0;
    }
  }

  /** With another prefix or database than that of the services, every lock seems to be free. */
  private void warnOfWrongPlace(LockAdmin admin, String lockName) {
    try {
      LockList clients = admin.list(LockQuery.of(lockName, 1).withScanTimeout(Duration.ZERO));
      TextView.keyInsteadOfName(clients, lockName).ifPresent(output::report);
      TextView.wrongPlace(clients).ifPresent(output::report);
    } catch (LockException e) { // The result is known, and stays.
      output.report("Cannot tell whether other clients use this prefix: " + e.getMessage());
    }
  }

  /** Releases a lock on behalf of its holder. */
  int release() {
    String lockName = lockName();
    try (LockClient client = connect()) {
      LockAdmin admin = client.admin();
      LockType type = heldType(client, lockName);
      if (type == null) {
        output.report("Lock '%s' is not held".formatted(Text.printable(lockName)));
        warnOfWrongPlace(admin, lockName);
        return CommandException.NOT_AVAILABLE;
      }
      @Nullable String owner = arguments.get(Option.OWNER);
      ForcedRelease released = admin.forceRelease(type, lockName, owner);
      if (arguments.has(Option.JSON)) {
        output.print(JsonView.of(type, released));
      } else if (released.wasHeld()) {
        output.print(TextView.of(released));
      } else {
        output.report(
            "Lock '%s' is not held%s"
                .formatted(
                    Text.printable(lockName), owner == null ? "" : " by " + Text.printable(owner)));
      }
      if (!released.wasHeld()) {
        OtherLockType.find(admin, type, lockName)
            .ifPresent(held ->
                output.report(
                    "%s. To free it, use --type %s"
                        .formatted(Text.printable(held.description()), name(held.type()))));
      }
      return released.wasHeld() ? 0 : CommandException.NOT_AVAILABLE;
    }
  }

  /**
   * Returns the given type, or the only one under which the lock is held; null if there is none.
   */
  private @Nullable LockType heldType(LockClient client, String lockName) {
    if (arguments.has(Option.TYPE)) {
      return types(client).get(0);
    }
    List<LockType> held = List.copyOf(reports(client, lockName).keySet());
    if (held.size() > 1) {
      throw CommandException.usage(
          "Lock '%s' is in use as %s: choose one with --type"
              .formatted(
                  Text.printable(lockName),
                  String.join(" and as ", held.stream().map(Inspection::name).toList())));
    }
    return held.isEmpty() ? null : held.get(0);
  }

  /** Returns the state of the lock by type, without the types that nobody holds or waits for. */
  private Map<LockType, LockReport> reports(LockClient client, String lockName) {
    Map<LockType, LockReport> reports = new TreeMap<>();
    for (LockType type : types(client)) {
      LockReport report = client.admin().inspect(type, lockName);
      if (report.owner() != null || !report.waiters().isEmpty()) {
        reports.put(type, report);
      }
    }
    if (reports.isEmpty()) {
      explainWildcards(lockName, lockName);
    }
    return reports;
  }

  /** Returns the types to look at. A quorum has no latches, and its elections are mutexes. */
  private List<LockType> types(LockClient client) {
    LockType given = type();
    if (!(client instanceof RedLockClient)) {
      return given == null ? List.of(LockType.values()) : List.of(given);
    }
    if (given == LockType.LATCH) {
      throw CommandException.usage("A quorum has no lock of type " + name(given));
    }
    return given == null
        ? List.of(LockType.MUTEX, LockType.READ_WRITE, LockType.SEMAPHORE)
        : List.of(given == LockType.ELECTION ? LockType.MUTEX : given);
  }

  private LockClient connect() {
    return connection.open(null, REQUEST_TIMEOUT);
  }

  private String prefix() {
    List<String> operands = arguments.operands();
    if (operands.size() > 2) {
      throw CommandException.usage("Give one prefix: the beginning of the lock names");
    }
    return operands.size() == 1 ? "" : operands.get(1);
  }

  private String lockName() {
    List<String> operands = arguments.operands();
    if (operands.size() != 2) {
      throw CommandException.usage("Write holdfast %s NAME".formatted(operands.get(0)));
    }
    return operands.get(1);
  }

  private int limit() {
    return arguments.number(Option.LIMIT, DEFAULT_LIMIT, 1, MAX_LIMIT);
  }

  private @Nullable LockType type() {
    String name = arguments.get(Option.TYPE);
    if (name == null) {
      return null;
    }
    for (LockType type : LockType.values()) {
      if (name(type).equals(name.toLowerCase(Locale.ROOT).replace('_', '-'))) {
        return type;
      }
    }
    throw CommandException.usage(
        "--type must be mutex, read-write, semaphore, election or latch, was '%s'"
            .formatted(Text.printable(name)));
  }

  /** Returns the name of a type as users write it. */
  static String name(LockType type) {
    return type.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
