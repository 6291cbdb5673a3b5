package io.holdfast.server.engine;

import io.holdfast.server.bytes.Bytes;
import io.holdfast.server.engine.config.ServerConfig;
import io.holdfast.server.engine.stats.Metrics;
import io.holdfast.server.host.Host;
import io.holdfast.server.keyspace.Database;
import io.holdfast.server.keyspace.Entry;
import io.holdfast.server.keyspace.ExpiredKeyPolicy;
import io.holdfast.server.keyspace.Keyspace;
import io.holdfast.server.keyspace.KeyspaceListener;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The active expire cycle: removes expired keys that are not accessed. It samples keys ten times a
 * second like Redis, or uses a timer for each key if {@code holdfast-expiry} is {@code timed}.
 * Either way an expired key is never visible.
 *
 * <p>Sampling pauses until the next key can expire. So an idle server does nothing, and a simulated
 * day without expiring keys takes no time.
 */
public final class ActiveExpiry implements KeyspaceListener {

  private static final long PERIOD_MILLIS = 100;
  private static final long LONGEST_REST_MILLIS = Duration.ofDays(1).toMillis();

  /** No server runs for longer, and the nanoseconds of a timer overflow after 292 years. */
  private static final long LONGEST_TIMER_MILLIS = Duration.ofDays(100 * 365).toMillis();

  private static final long NOT_SCHEDULED = Long.MAX_VALUE;
  private static final long LONGEST_CYCLE_NANOS = Duration.ofMillis(10).toNanos();
  private static final int SAMPLE_SIZE = 20;
  private static final int FEW = 2; // More expired keys in a sample lead to another one.
  private static final String TIMED = "timed";

  /** A key that a client has written on a replica. */
  private record Own(Database database, Bytes key) {

    boolean expires() {
      Entry entry = database.peek(key);
      return entry != null && entry.isVolatile();
    }
  }

  private final Host host;
  private final ServerConfig config;
  private final Keyspace keyspace;
  private final Metrics metrics;
  private final ExecutionUnit unit;
  private final Loading loading;
  private final Set<Own> own = new HashSet<>();
  private long nextSampleMillis = NOT_SCHEDULED;
  private int nextDatabase;
  private boolean active = true;

  ActiveExpiry(
      Host host,
      ServerConfig config,
      Keyspace keyspace,
      Metrics metrics,
      ExecutionUnit unit,
      Loading loading) {
    this.host = host;
    this.config = config;
    this.keyspace = keyspace;
    this.metrics = metrics;
    this.unit = unit;
    this.loading = loading;
  }

  /** Turns the active expire cycle on or off; without it, keys expire when they are accessed. */
  public void active(boolean removes) {
    active = removes;
    scheduleFor(keyspace.nowMillis());
  }

  /** Called when a key gets an expiry. */
  @Override
  public void willExpire(Database database, Bytes key, long atMillis) {
    boolean ofMaster = loading.isLoading() || keyspace.dueKeys() != ExpiredKeyPolicy.HIDE;
    if (!ofMaster) {
      Own written = new Own(database, key);
      own.add(written);
      whenOver(atMillis, () -> removeOwn(written));
    } else if (config.expiry.get().equals(TIMED)) {
      whenOver(atMillis, () -> look(database, key));
    } else {
      scheduleFor(atMillis);
    }
  }

  /** Uses the clock, because the time of the keyspace stands still during a script. */
  private void whenOver(long atMillis, Runnable task) {
    long leftMillis = atMillis - host.wallMillis() + 1; // A key expires after this millisecond.
    if (leftMillis <= LONGEST_TIMER_MILLIS) {
      host.after(Duration.ofMillis(Math.max(0, leftMillis)), task);
    }
  }

  /** The master does not know the key, so it sends no deletion. */
  private void removeOwn(Own written) {
    ExpiredKeyPolicy fate = keyspace.dueKeys();
    keyspace.dueKeys(ExpiredKeyPolicy.DELETE);
    look(written.database(), written.key());
    keyspace.dueKeys(fate);
    if (!written.expires()) {
      own.remove(written);
    }
  }

  /** Returns the number of expiring keys that clients have written on a replica. */
  public long ownKeys() {
    own.removeIf(written -> !written.expires());
    return own.stream().map(Own::key).distinct().count();
  }

  private void look(Database database, Bytes key) {
    if (active) {
      unit.run(() -> database.find(key));
    }
  }

  /** Schedules a sample for the first interval in which a key with this expiry has expired. */
  private void scheduleFor(long atMillis) {
    long nowMillis = keyspace.nowMillis();
    long restMillis = Math.min(Math.max(0, atMillis - nowMillis), LONGEST_REST_MILLIS);
    long delayMillis = (restMillis / PERIOD_MILLIS + 1) * PERIOD_MILLIS;
    long dueMillis = nowMillis + delayMillis;
    if (dueMillis < nextSampleMillis) {
      nextSampleMillis = dueMillis;
      host.after(Duration.ofMillis(delayMillis), () -> sample(dueMillis));
    }
  }

  private void sample(long dueMillis) {
    if (dueMillis != nextSampleMillis) {
      return; // An earlier sample replaced this one.
    }
    nextSampleMillis = NOT_SCHEDULED;
    if (!active) {
      return;
    }
    unit.readClock();
    if (keyspace.dueKeys() == ExpiredKeyPolicy.DELETE) {
      removeSome();
    }
    long nextMillis = keyspace.nextExpiryMillis();
    if (nextMillis != Long.MAX_VALUE) {
      scheduleFor(nextMillis);
    }
  }

  /**
   * Removes all expired keys in the order of their expiry, instead of waiting until samples find
   * them.
   */
  public void removeAll() {
    if (!active) {
      return;
    }
    unit.readClock();
    if (keyspace.dueKeys() != ExpiredKeyPolicy.DELETE) {
      return;
    }
    for (int i = 0; i < keyspace.count(); i++) {
      Database database = keyspace.database(i);
      Set<Bytes> due = new HashSet<>();
      // Sampling iterates over the table, so this visits each key at least once.
      long keys = Math.max(database.volatileSize(), database.partlyVolatileSize());
      for (long seen = 0; seen < keys; seen += SAMPLE_SIZE) {
        due.addAll(database.sampleExpired());
      }
      due.stream()
          .sorted(Comparator.comparingLong(key -> expiryMillis(database, key)))
          .forEach(key -> look(database, key));
    }
  }

  private static long expiryMillis(Database database, Bytes key) {
    Entry entry = database.peek(key);
    return entry == null ? 0 : entry.expireAtMillis();
  }

  /**
   * Removes expired keys like expire.c of Redis: continues with a database while more than a tenth
   * of a sample has expired. When the time limit is reached, the next call starts with the next
   * database.
   */
  private void removeSome() {
    long began = host.nanoTime();
    long freeingBefore = metrics.latency().freeingNanos();
    long took = 0;
    for (int i = 0; i < keyspace.count() && took < LONGEST_CYCLE_NANOS; i++) {
      Database database = keyspace.database(nextDatabase);
      nextDatabase = (nextDatabase + 1) % keyspace.count();
      List<Bytes> due;
      do {
        due = database.sampleExpired();
        due.forEach(key -> look(database, key));
        took = host.nanoTime() - began;
      } while (due.size() > FEW && took < LONGEST_CYCLE_NANOS);
    }
    metrics.stats().expireCycle(took, took >= LONGEST_CYCLE_NANOS);
    long freeing = metrics.latency().freeingNanos() - freeingBefore;
    metrics.latency().record("expire-cycle", took + freeing, keyspace.nowMillis());
  }
}
