package io.holdfast.lock.redis.internal.admin;

import io.holdfast.lock.LockContention;
import io.holdfast.lock.LockList;
import io.holdfast.lock.LockQuery;
import io.holdfast.lock.redis.internal.script.RedisKeys;
import io.holdfast.lock.redis.internal.script.ScriptExecutor;
import io.holdfast.lock.spi.LeaseListener;
import io.holdfast.lock.spi.LockId;
import io.holdfast.lock.spi.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The queries that the clients of one Redis answer for each other: the list of all locks, and the
 * holder of one. Sends those of this client, and dispatches the messages of the others.
 * Thread-safe.
 */
public final class ClientQueries {

  /** The longest time for which a query waits for other clients. */
  public static final Duration TIMEOUT = ClientSurvey.MAX_DURATION;

  /** The notification that force-release.lua publishes. */
  private static final Pattern FORCED_RELEASE =
      Pattern.compile("taken away ~?(\\S+) (.+)", Pattern.DOTALL);

  /**
   * This client, as the others see it.
   *
   * @param inbox its channel
   * @param owner its name
   * @param queue what follows the key of a lock in the key of its waiters
   */
  public record Self(String inbox, String owner, String queue) {}

  private final ScriptExecutor redis;
  private final Self self;
  private final RedisLockList lists;
  private final RedisHolderLookup holders;

  /**
   * Creates the queries of one client.
   *
   * @param threads runs what is too long for an I/O thread
   */
  public ClientQueries(
      ScriptExecutor redis, RedisKeys keys, Self self, TimeSource time, Executor threads) {
    this.redis = redis;
    this.self = self;
    this.lists = new RedisLockList(redis, keys, self, time, threads);
    this.holders = new RedisHolderLookup(redis, keys, self, time);
  }

  /**
   * Lists the locks that a query selects. The clients are asked through the Redis of this object.
   *
   * @param readable the copies of the locks that may be read: this object, or those of the nodes of
   *     a quorum
   * @param total the number of all copies
   */
  public CompletionStage<LockList> list(LockQuery query, List<ClientQueries> readable, int total) {
    return lists.list(query, copies(readable, total));
  }

  /** Returns the holders and waiters of one lock, as {@link #list} does. */
  public CompletionStage<LockList.Entry> describe(
      LockId lock, List<ClientQueries> readable, int total) {
    return lists.describe(lock, copies(readable, total));
  }

  private LockStore.Copies copies(List<ClientQueries> readable, int total) {
    return new LockStore.Copies(
        readable.stream().map(one -> one.redis).toList(), total, self.queue());
  }

  /**
   * Asks the holder of a lock for details.
   *
   * @param heldByCaller the locks that the caller holds, to report a deadlock
   */
  public CompletionStage<LockContention> contention(LockId lock, Set<LockId> heldByCaller) {
    return holders.contention(lock, heldByCaller);
  }

  /**
   * Handles a request, a reply, or the notification of a forced release. Returns false if the
   * message is something else.
   */
  public boolean handleMessage(String message, LeaseListener client) {
    return lists.handleMessage(message, client)
        || holders.handleMessage(message, client)
        || handleForcedRelease(message, client);
  }

  private static boolean handleForcedRelease(String message, LeaseListener client) {
    Matcher forced = FORCED_RELEASE.matcher(message);
    if (!forced.matches()) {
      return false;
    }
    client.forceReleased(forced.group(2), forced.group(1));
    return true;
  }

  /** Ends the lists that wait for other clients. Call it after the connections are closed. */
  public void close() {
    lists.close();
  }
}
