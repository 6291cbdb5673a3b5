package io.holdfast.lock.redis.internal.script;

import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.LockKind;
import io.holdfast.lock.spi.LockKind.Family;
import io.holdfast.lock.spi.Renewal;
import io.holdfast.lock.spi.TimeSource;
import io.holdfast.lock.spi.Turn;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Builds the KEYS and ARGV of the lock scripts, in the layout that request.lua and shared.lua
 * describe. Everything that an acquisition stores in Redis is derived from its {@link LeaseKey}, so
 * its release can build the same values again.
 */
public final class ScriptArguments {

  private static final int CLIENT_VALUES = 4;
  private static final int MUTEX_REQUEST = 6;
  private static final int SHARED_REQUEST = 8;

  /** A waiter that has waited for a second cannot be overtaken. */
  private static final String OVERTAKING_MICROS = "1000000";

  /** The prefix that grant.lua writes before the value of a lock that its client may retain. */
  public static final String RETAINED = "~";

  /** The texts of most numbers: the first request of an acquisition is sent within microseconds. */
  private static final String[] SMALL_NUMBERS =
      IntStream.range(0, 256).mapToObj(Integer::toString).toArray(String[]::new);

  /** A power of two, for the index mask. */
  private static final int CACHE_SIZE = 1 << 10;

  private final String owner;
  private final String inbox;
  private final String countsAllReceivers;

  /** The first two values of a request, as the scripts of a mutex expect them. */
  private final String client;

  private final RedisKeys keys;
  private final TimeSource time;
  private final String recallTimeoutMicros;
  private final AtomicReference<Millis> lastLeaseTime = new AtomicReference<>(Millis.NONE);
  private final AtomicReference<Millis> lastWaitTime = new AtomicReference<>(Millis.NONE);
  private final AtomicReferenceArray<@Nullable Lock> locks = new AtomicReferenceArray<>(CACHE_SIZE);
  private final AtomicReferenceArray<@Nullable String> cachedValues =
      new AtomicReferenceArray<>(CACHE_SIZE);
  private volatile @Nullable ReleaseOptions lastRelease;
  private volatile boolean tracked;

  /** The part of KEYS and ARGV that all requests for a lock have in common. */
  private static final class Lock {
    private final String name;
    private final int slot;
    private final String fencingCounter;
    private final String[] mutexKeys;

    Lock(String name, RedisKeys keys) {
      this.name = name;
      this.slot = keys.slot(name);
      this.fencingCounter = keys.fencingCounterOf(name);
      this.mutexKeys = keys.mutex(name);
    }
  }

  /**
   * Creates the arguments of one client.
   *
   * @param owner the name of the client, which operators see at a lock
   * @param inbox where the client is notified of grants
   * @param keys the names of keys in Redis
   * @param time tells how long acquisitions have waited
   * @param recallTimeout how long a request that does not wait is queued if another client retains
   *     the lock
   */
  public ScriptArguments(
      String owner, Inbox inbox, RedisKeys keys, TimeSource time, Duration recallTimeout) {
    this.owner = owner;
    this.inbox = inbox.channel();
    this.countsAllReceivers = keys.profile().isSharded() ? "0" : "1";
    this.client = this.inbox + ' ' + countsAllReceivers + ' ';
    this.keys = keys;
    this.time = time;
    this.recallTimeoutMicros = Long.toString(-recallTimeout.toNanos() / 1_000);
  }

  /** Sets whether client tracking is enabled on the connection. */
  public void tracked(boolean isTracked) {
    tracked = isTracked;
  }

  /** Returns whether client tracking is enabled on the connection. */
  public boolean isTracked() {
    return tracked;
  }

  public String inbox() {
    return inbox;
  }

  public String owner() {
    return owner;
  }

  /**
   * Returns the value that proves ownership of the lock: the secret token, and the owner's name for
   * operators. It is cached, because a release needs the value of its acquisition again.
   */
  public String value(LeaseKey key) {
    String token = key.token();
    int index = token.hashCode() & (CACHE_SIZE - 1);
    String cached = cachedValues.get(index);
    // All values end with the same owner, so one of this length has a token of this length.
    if (cached == null
        || cached.length() != token.length() + 1 + owner.length()
        || !cached.startsWith(token)) {
      cached = token + '@' + owner;
      cachedValues.set(index, cached);
    }
    return cached;
  }

  /** Returns the value of a mutex, or the member in the holder set of another lock. */
  public String holder(LeaseKey key) {
    return isMutex(key) ? value(key) : key.kind().permits() + " " + value(key);
  }

  /** Returns the member of a request in the queue of its lock: see mutex.lua and shared.lua. */
  public String waiter(LeaseKey key) {
    LockKind kind = key.kind();
    String times = text(lastLeaseTime, key.leaseTime()) + ' ' + text(lastWaitTime, key.waitTime());
    String numbers =
        isMutex(key) ? text(key.turn().reservedTokens()) : kind.permits() + " " + kind.capacity();
    return String.join(" ", inbox, times, numbers, value(key));
  }

  public static boolean isMutex(LeaseKey key) {
    return key.kind().equals(LockKind.MUTEX);
  }

  // ---- keys

  /** Returns the KEYS of the acquire and release scripts; the caller must not change the array. */
  public String[] keys(LeaseKey key) {
    return isMutex(key)
        ? lock(key.lockName()).mutexKeys
        : keys.shared(key.kind().family(), key.lockName());
  }

  /** Returns the cluster slot of a lock, or 0 outside a cluster. */
  public int slot(LeaseKey key) {
    return lock(key.lockName()).slot;
  }

  /**
   * Returns a lock from a small cache, because a lock is usually released soon after it was
   * acquired, and often acquired again.
   */
  private Lock lock(String name) {
    int index = name.hashCode() & (CACHE_SIZE - 1);
    Lock cached = locks.get(index);
    if (cached == null || !cached.name.equals(name)) {
      cached = new Lock(name, keys);
      locks.set(index, cached);
    }
    return cached;
  }

  // ---- requests

  /** Builds the arguments of {@link Scripts#ACQUIRE} or {@link Scripts#SHARED_ACQUIRE}. */
  public String[] acquire(LeaseKey key) {
    if (isMutex(key)) {
      String value = value(key);
      return new String[] {
        mayRetain(key) ? RETAINED + value : value,
        text(lastLeaseTime, key.leaseTime()),
        lock(key.lockName()).fencingCounter,
        client
            + text(lastWaitTime, key.waitTime())
            + ' '
            + waitedMicros(key)
            + ' '
            + overtakingMicros(key)
            + ' '
            + text(key.turn().reservedTokens())
      };
    }
    String[] values = forLock(key, SHARED_REQUEST);
    put(values, values.length - SHARED_REQUEST, key, waitedMicros(key));
    return values;
  }

  /** Builds the arguments of {@link Scripts#RELEASE} or {@link Scripts#SHARED_RELEASE}. */
  public String[] release(LeaseKey key) {
    if (isMutex(key)) {
      return new String[] {value(key), releaseOptions(key)};
    }
    String[] values = forLock(key, SHARED_REQUEST);
    put(values, values.length - SHARED_REQUEST, key, "0");
    return values;
  }

  /** The second argument of a release, and what it was built from. */
  private record ReleaseOptions(LeaseKey key, String fencingCounter, String text) {}

  /** Most releases have the options of the last one, so its text is cached. */
  private String releaseOptions(LeaseKey key) {
    String counter = lock(key.lockName()).fencingCounter;
    ReleaseOptions last = lastRelease;
    if (last == null
        || !last.fencingCounter.equals(counter)
        || !last.key.leaseTime().equals(key.leaseTime())
        || !last.key.waitTime().equals(key.waitTime())
        || last.key.turn().fair() != key.turn().fair()
        || last.key.turn().reservedTokens() != key.turn().reservedTokens()) {
      String text =
          client
              + text(lastLeaseTime, key.leaseTime())
              + ' '
              + text(lastWaitTime, key.waitTime())
              + ' '
              + overtakingMicros(key)
              + ' '
              + text(key.turn().reservedTokens())
              + ' '
              + counter;
      last = new ReleaseOptions(key, counter, text);
      lastRelease = last;
    }
    return last.text;
  }

  /** Releases a mutex that the client wanted to retain, and records its last fencing token. */
  public String[] releaseRetained(LeaseKey key) {
    String[] values = forClient(key.lockName(), MUTEX_REQUEST);
    putReleased(values, CLIENT_VALUES, key);
    return values;
  }

  /** Builds the arguments of release-many.lua, for mutexes of one slot. */
  public String[] releaseMany(List<LeaseKey> grants) {
    int each = 1 + MUTEX_REQUEST;
    String[] values = forClient(grants.get(0).lockName(), grants.size() * each);
    for (int i = 0; i < grants.size(); i++) {
      int at = CLIENT_VALUES + i * each;
      values[at] = keys.lock(grants.get(i));
      putReleased(values, at + 1, grants.get(i));
    }
    return values;
  }

  /** Releases a mutex and requests it for another acquisition in the same step. */
  public String[] releaseAndAcquire(LeaseKey released, LeaseKey next) {
    String[] values = forClient(released.lockName(), 2 * MUTEX_REQUEST);
    putReleased(values, CLIENT_VALUES, released);
    put(values, CLIENT_VALUES + MUTEX_REQUEST, next, waitedMicros(next));
    values[2] = mayRetain(next) ? "1" : "0";
    return values;
  }

  /** Marks the last request in these arguments as a poll: see request.lua. */
  public static String[] asPoll(String... values) {
    String[] marked = Arrays.copyOf(values, values.length + 1);
    marked[values.length] = "poll";
    return marked;
  }

  /** Builds the arguments of end-retention.lua. */
  public String[] endRetention(LeaseKey key) {
    return mutex(key.lockName(), value(key), text(key.turn().lastToken()));
  }

  /** Replaces one holder of a lock by another. */
  public String[] exchange(LeaseKey held, LeaseKey wanted) {
    String[] values = forLock(wanted, SHARED_REQUEST + 1);
    put(values, values.length - SHARED_REQUEST - 1, wanted, "0");
    values[values.length - 1] = holder(held);
    return values;
  }

  /** Builds the arguments of a script that inspects or changes a mutex for an operator. */
  public String[] mutex(String lockName, String... more) {
    String[] values = forClient(lockName, more.length);
    System.arraycopy(more, 0, values, CLIENT_VALUES, more.length);
    return values;
  }

  /** Builds the arguments of a script that reads or changes a semaphore or an election. */
  public String[] shared(Family family, String lockName, String... more) {
    String[] values = forClient(lockName, 1 + more.length);
    values[CLIENT_VALUES] = keys.holders(family, lockName);
    System.arraycopy(more, 0, values, CLIENT_VALUES + 1, more.length);
    return values;
  }

  // ---- renewals

  /**
   * Builds the arguments of renew.lua, which are shorter if all leases have the same time.
   *
   * @param isRetainable whether this client assumes that it may retain the lock
   */
  public String[] renewMutexes(List<Renewal> renewals, Predicate<LeaseKey> isRetainable) {
    int count = renewals.size();
    Renewal first = renewals.get(0);
    boolean isShared = renewals.stream().allMatch(one -> haveSameTime(one, first));
    int each = isShared ? 1 : 2;
    String[] values = new String[each * count + (isShared ? 1 : 0)];
    for (int i = 0; i < count; i++) {
      LeaseKey key = renewals.get(i).key();
      values[each * i] = isRetainable.test(key) ? RETAINED + value(key) : value(key);
      // If all share it, the next value replaces it, and only that of the last lease remains.
      values[each * i + 1] = leaseTime(renewals.get(i));
    }
    return values;
  }

  /** Returns the value of each mutex. */
  public Words values(List<LeaseKey> leases) {
    String[] tokens = new String[leases.size()];
    Arrays.setAll(tokens, i -> leases.get(i).token());
    return new Words("", tokens, '@' + owner);
  }

  /** Returns the lease time of a renewal as the scripts take it. */
  public String leaseTime(Renewal renewal) {
    String millis = text(lastLeaseTime, renewal.leaseTime());
    return renewal.mayShorten() || renewal.leaseTime().isZero() ? millis : '>' + millis;
  }

  /** Returns whether one {@link #leaseTime} serves both renewals. */
  public static boolean haveSameTime(Renewal one, Renewal other) {
    return one.leaseTime().equals(other.leaseTime()) && one.mayShorten() == other.mayShorten();
  }

  /** Builds the arguments of shared-renew.lua. */
  public String[] renewShared(List<Renewal> renewals) {
    String[] values = new String[4 * renewals.size()];
    for (int i = 0; i < renewals.size(); i++) {
      LeaseKey key = renewals.get(i).key();
      values[4 * i] = keys.lock(key);
      values[4 * i + 1] = holder(key);
      values[4 * i + 2] = text(key.kind().capacity());
      values[4 * i + 3] = leaseTime(renewals.get(i));
    }
    return values;
  }

  // ---- the layout

  /**
   * Returns an array that starts with the common arguments of the scripts that include shared.lua,
   * and has room for more.
   */
  private String[] forLock(LeaseKey key, int more) {
    String[] values = forClient(key.lockName(), 1 + more);
    values[CLIENT_VALUES] = keys.lock(key);
    return values;
  }

  private String[] forClient(String lockName, int more) {
    String[] values = new String[CLIENT_VALUES + more];
    values[0] = inbox;
    values[1] = countsAllReceivers;
    values[2] = "0";
    values[3] = lock(lockName).fencingCounter;
    return values;
  }

  /** A client retains a lock only if the server reports when others wait. */
  private boolean mayRetain(LeaseKey wanted) {
    return tracked && wanted.turn().retained();
  }

  private String waitedMicros(LeaseKey key) {
    return isMutex(key) && key.waitTime().isZero()
        ? recallTimeoutMicros
        : text(key.turn().waitedNanos(time.nanoTime()) / 1_000);
  }

  private static String overtakingMicros(LeaseKey key) {
    return key.turn().fair() ? "0" : OVERTAKING_MICROS;
  }

  private void putReleased(String[] values, int at, LeaseKey key) {
    Turn turn = key.turn();
    put(values, at, key, text(turn.retained() && turn.lastToken() == 0 ? -1 : turn.lastToken()));
  }

  private void put(String[] values, int at, LeaseKey key, String waitedMicros) {
    Turn turn = key.turn();
    values[at] = value(key);
    values[at + 1] = text(lastLeaseTime, key.leaseTime());
    values[at + 2] = text(lastWaitTime, key.waitTime());
    values[at + 3] = waitedMicros;
    values[at + 4] = overtakingMicros(key);
    values[at + 5] = text(turn.reservedTokens());
    if (!isMutex(key)) {
      values[at + 6] = text(key.kind().permits());
      values[at + 7] = text(key.kind().capacity());
    }
  }

  /** A duration in whole milliseconds, rounded up, so that only a zero duration becomes 0. */
  private record Millis(Duration duration, String text) {
    static final Millis NONE = new Millis(Duration.ZERO, "0");
  }

  /** Most applications have one lease time for all locks, so the text of the last one is cached. */
  private static String text(AtomicReference<Millis> last, Duration duration) {
    Millis millis = Objects.requireNonNull(last.get());
    if (!millis.duration.equals(duration)) {
      millis = new Millis(duration, Long.toString(duration.plusNanos(999_999).toMillis()));
      last.set(millis);
    }
    return millis.text;
  }

  private static String text(long number) {
    return number >= 0 && number < SMALL_NUMBERS.length
        ? SMALL_NUMBERS[(int) number]
        : Long.toString(number);
  }
}
