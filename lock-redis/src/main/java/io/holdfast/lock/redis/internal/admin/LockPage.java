package io.holdfast.lock.redis.internal.admin;

import io.holdfast.lock.LockType;
import io.holdfast.lock.spi.LocalLock;
import io.holdfast.lock.spi.LockId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * A message with the locks of one client, or with the first of them if it has many.
 *
 * <p>The first line describes the client, and each further line a lock. The parts of a line are
 * separated by tabs, which no lock name contains.
 *
 * @param request the number of the request
 * @param inbox the channel of the client, for requests of further pages
 * @param owner the name of the client
 * @param hasMore whether the client has more locks
 * @param locks sorted by their ids
 */
record LockPage(long request, String inbox, String owner, boolean hasMore, List<LocalLock> locks) {

  /**
   * Limits for one page. Redis disconnects a subscriber for which it has to buffer more than 32 MB.
   * Several hundred clients can send a page at the same time.
   */
  static final int MAX_LOCKS = 1_000;

  private static final int MAX_LENGTH = 1 << 16;

  /** A thread can wait for any number of locks with asynchronous calls. */
  private static final int MAX_AWAITED = 32;

  private static final String PREFIX = "locks\t";
  private static final int CLIENT_FIELDS = 5;
  private static final int LOCK_FIELDS = 10;

  /**
   * Returns the page with the first of the locks.
   *
   * @param locks sorted by their ids; one more than {@link #MAX_LOCKS} if the client has more
   */
  static LockPage first(long request, String inbox, String owner, List<LocalLock> locks) {
    int count = 0;
    int length = 0;
    while (count < Math.min(MAX_LOCKS, locks.size()) && length < MAX_LENGTH) {
      length += line(locks.get(count)).length();
      count++;
    }
    return new LockPage(
        request, inbox, owner, count < locks.size(), List.copyOf(locks.subList(0, count)));
  }

  // ---- as text

  /** Returns the message. */
  String toMessage() {
    StringJoiner lines = new StringJoiner("\n");
    lines.add(PREFIX + fields(request, inbox, owner, flag(hasMore)));
    locks.forEach(lock -> lines.add(line(lock)));
    return lines.toString();
  }

  private static String line(LocalLock lock) {
    String line =
        fields(
            lock.id().type(), lock.id().lockName(), lock.waiters(), lock.longestWait().toMillis());
    LocalLock.Hold hold = lock.hold();
    if (hold == null) {
      return line;
    }
    StringJoiner awaited = new StringJoiner("\t");
    for (LockId id : hold.waitsFor().subList(0, Math.min(MAX_AWAITED, hold.waitsFor().size()))) {
      awaited.add(fields(id.type(), id.lockName()));
    }
    return fields(
        line,
        hold.permits(),
        flag(hold.exclusive()),
        flag(hold.retained()),
        hold.heldFor().toMillis(),
        hold.fencingToken(),
        awaited);
  }

  private static String fields(Object first, Object... others) {
    StringBuilder line = new StringBuilder().append(first);
    for (Object value : others) {
      line.append('\t').append(value);
    }
    return line.toString();
  }

  private static int flag(boolean value) {
    return value ? 1 : 0;
  }

  /** Returns null if the message has another format: any program may publish to any channel. */
  static @Nullable LockPage parse(String message) {
    if (!message.startsWith(PREFIX)) {
      return null;
    }
    try {
      String[] lines = message.split("\n", -1);
      String[] client = lines[0].split("\t", CLIENT_FIELDS);
      return new LockPage(
          Long.parseLong(client[1]),
          client[2],
          client[3],
          client[4].equals("1"),
          Arrays.stream(lines).skip(1).map(LockPage::lock).toList());
    } catch (IllegalArgumentException | IndexOutOfBoundsException malformed) {
      return null;
    }
  }

  private static LocalLock lock(String line) {
    String[] parts = line.split("\t", -1);
    return new LocalLock(
        id(parts, 0),
        parts.length < LOCK_FIELDS ? null : hold(parts),
        Integer.parseInt(parts[2]),
        Duration.ofMillis(Long.parseLong(parts[3])));
  }

  private static LocalLock.Hold hold(String[] parts) {
    List<LockId> waitsFor = new ArrayList<>();
    for (int i = LOCK_FIELDS - 1; i + 1 < parts.length; i += 2) {
      waitsFor.add(id(parts, i));
    }
    return new LocalLock.Hold(
        Integer.parseInt(parts[4]),
        parts[5].equals("1"),
        parts[6].equals("1"),
        Duration.ofMillis(Long.parseLong(parts[7])),
        Long.parseLong(parts[8]),
        waitsFor);
  }

  private static LockId id(String[] parts, int at) {
    return new LockId(LockType.valueOf(parts[at]), parts[at + 1]);
  }
}
