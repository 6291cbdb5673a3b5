package io.holdfast.lock.redis.compatibility;

import static org.awaitility.Awaitility.await;

import io.holdfast.lock.redis.RedisScript;
import io.holdfast.server.testing.RespClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;

/**
 * A client of the first version, as it may still run while others are upgraded: it uses the
 * original scripts and message formats. It shares no code with the current client. Not thread-safe.
 */
public final class FormatOneClient implements AutoCloseable {

  private static final String LEASE_MILLIS = "60000";
  private static final String WAIT_MILLIS = "60000";
  private static final String FENCING_COUNTER = "holdfast:fence";

  private static final String ACQUIRE = script("fencing", "hand-over", "acquire");
  private static final String RELEASE = script("fencing", "hand-over", "release");
  private static final String SHARED_ACQUIRE =
      script("fencing", "watchers", "shared", "shared-acquire");
  private static final String SHARED_RELEASE =
      script("fencing", "watchers", "shared", "shared-release");

  private final String name;
  private final String inbox;
  private final RespClient commands;
  private final RespClient messages;
  private int acquisitions;
  private long pollMillis = Long.MAX_VALUE;

  /**
   * Connects.
   *
   * @param port the port of the server
   * @param name the unique name of this client
   */
  public FormatOneClient(int port, String name) {
    this.name = name;
    this.inbox = "holdfast:inbox:" + name;
    this.commands = RespClient.connect(port);
    this.messages = RespClient.connect(port);
    messages.command("SUBSCRIBE", inbox);
  }

  /** Also repeats a waiting request once a second, for a server that loses messages. */
  public FormatOneClient polling() {
    pollMillis = 1_000;
    return this;
  }

  private static String script(String... files) {
    Stream<String> paths = Stream.of(files).map(file -> "format1/" + file + ".lua");
    return RedisScript.of(RedisScript.class, paths.toArray(String[]::new)).text();
  }

  /**
   * A lock as the first version defines it.
   *
   * @param key the key that contains the holder or holders
   * @param permits the number of permits of each holder; 0 for a mutex
   * @param capacity the total number of permits
   */
  public record Lock(String key, int permits, int capacity) {

    public static Lock mutex(String name) {
      return new Lock("holdfast:{" + name + "}", 0, 0);
    }

    static Lock write(String name) {
      return new Lock("holdfast:{" + name + "}:rw", Integer.MAX_VALUE, Integer.MAX_VALUE);
    }

    static Lock semaphore(String name, int capacity) {
      return new Lock("holdfast:{" + name + "}:permits", 1, capacity);
    }

    private boolean isMutex() {
      return permits == 0;
    }
  }

  /**
   * A lease of a lock.
   *
   * @param lock the lock that is held
   * @param value the value that identifies the holder
   * @param fencingToken greater than those of all earlier leases
   */
  public record Held(Lock lock, String value, long fencingToken) {}

  /** Waits in the queue until the lock is granted. */
  public Held acquire(Lock lock) {
    String value = name + ++acquisitions + "@" + name;
    while (true) {
      List<String> reply = run(lock, lock.isMutex() ? ACQUIRE : SHARED_ACQUIRE, value);
      if (reply.get(0).equals("1")) {
        return new Held(lock, value, Long.parseLong(reply.get(1)));
      }
      // Repeats the request when the current lease expires, or in case a message was lost.
      Duration pause =
          Duration.ofMillis(Math.min(pollMillis, Math.max(100, Long.parseLong(reply.get(1)))));
      for (String message = next(pause); message != null; message = next(pause)) {
        String[] grant = message.split(" ", 3);
        if (grant[2].equals(value)) {
          if (isTrusted(grant[1], reply.get(2))) {
            return new Held(lock, value, Long.parseLong(grant[0]));
          }
          break;
        }
      }
    }
  }

  /** A client of the first version sends its request again if a grant seems to be in the future. */
  private static boolean isTrusted(String grantedMicros, String repliedMicros) {
    return Long.parseLong(grantedMicros) - Long.parseLong(repliedMicros)
        < Duration.ofMinutes(10).toNanos() / 1_000;
  }

  /** Releases the lock; the script grants it to the next waiter. */
  public void release(Held held) {
    Lock lock = held.lock();
    List<String> reply = run(lock, lock.isMutex() ? RELEASE : SHARED_RELEASE, held.value());
    if (!reply.get(0).equals("1")) {
      throw new AssertionError("the lock was no longer held: " + reply);
    }
  }

  private List<String> run(Lock lock, String script, String value) {
    List<String> words = new ArrayList<>(List.of("EVAL", script));
    if (lock.isMutex()) {
      words.addAll(List.of("1", lock.key(), inbox, "1", "0", FENCING_COUNTER));
      words.addAll(List.of(value, LEASE_MILLIS, WAIT_MILLIS, "0", "1000000", "0"));
    } else {
      String queue = lock.key() + ":queue";
      words.addAll(List.of("4", lock.key(), queue, FENCING_COUNTER, lock.key() + ":capacity"));
      words.addAll(List.of(value, LEASE_MILLIS, WAIT_MILLIS, inbox, "1"));
      words.addAll(List.of(Integer.toString(lock.permits()), Integer.toString(lock.capacity())));
    }
    String reply = commands.command(words.toArray(String[]::new));
    if (reply.startsWith("-")) {
      throw new AssertionError(reply);
    }
    return reply.lines().skip(1).map(line -> line.substring(1)).toList();
  }

  /** Returns the next message, or null if none arrives within the timeout. */
  private String next(Duration timeout) {
    try {
      await().atMost(timeout).pollInterval(Duration.ofMillis(1)).until(messages::hasReply);
    } catch (ConditionTimeoutException timedOut) {
      return null;
    }
    List<String> lines = messages.reply().lines().toList();
    return lines.get(lines.size() - 1);
  }

  @Override
  public void close() {
    commands.close();
    messages.close();
  }
}
