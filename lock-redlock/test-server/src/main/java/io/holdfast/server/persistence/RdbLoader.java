package io.holdfast.server.persistence;

import io.holdfast.server.bytes.Bytes;
import io.holdfast.server.bytes.Numbers;
import io.holdfast.server.engine.Loading;
import io.holdfast.server.engine.command.PropagatedCommand;
import io.holdfast.server.engine.config.Directive;
import io.holdfast.server.host.Host;
import io.holdfast.server.host.RedisLog;
import io.holdfast.server.keyspace.AccessClock;
import io.holdfast.server.keyspace.Database;
import io.holdfast.server.keyspace.Entry;
import io.holdfast.server.keyspace.Keyspace;
import io.holdfast.server.rdb.RdbKey;
import io.holdfast.server.rdb.RdbVisitor;
import io.holdfast.server.values.Value;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Loads an RDB file into the keyspace, without events. Expired keys are left out. */
public final class RdbLoader implements RdbVisitor {

  /** Receives the source of a function library. */
  @FunctionalInterface
  public interface FunctionSink {
    void add(Bytes code) throws IOException;
  }

  private static final Bytes DELETE = Bytes.of("DEL");
  private static final int MIN_BYTES_OF_A_KEY = 3; // The type, an empty name and an empty value.

  private final Host host;
  private final Directive<Long> delay;
  private final Loading loading;
  private Keyspace keyspace;
  private final FunctionSink functions;
  private final String name;
  private final boolean merges;
  private final long nowMillis;
  private Database database;
  private boolean keepsExpired;
  private long keys;
  private final List<PropagatedCommand> removals = new ArrayList<>();
  private String streamId = "";
  private long streamOffset;
  private int streamDatabase;

  /**
   * Creates a loader for the keyspace of a server.
   *
   * @param name what errors call the file
   * @param merges whether loaded keys replace existing ones; otherwise these must not exist
   */
  public RdbLoader(
      PersistenceContext context, FunctionSink functions, String name, boolean merges) {
    this.merges = merges;
    this.host = context.host();
    this.delay = context.config().rdb.loadDelayMicros;
    this.loading = context.loading();
    this.keyspace = context.keyspace();
    this.functions = functions;
    this.name = name;
    this.nowMillis = context.host().wallMillis();
    this.database = keyspace.database(0);
  }

  /** Also loads expired keys, because the following commands delete them. */
  public RdbLoader withExpired() {
    keepsExpired = true;
    return this;
  }

  /** Loads the keys into another keyspace. */
  public RdbLoader into(Keyspace other) {
    keyspace = other;
    database = other.database(0);
    return this;
  }

  /** Logs what was loaded. */
  public void logDone() {
    RedisLog.NOTICE.log(
        "Done loading RDB, keys loaded: %s, keys expired: %s.".formatted(keys, expired()));
  }

  /** Returns the number of loaded keys. */
  public long keys() {
    return keys;
  }

  /** Returns the number of expired keys that were not loaded. */
  public long expired() {
    return removals.size();
  }

  /** Returns the deletions to propagate for keys that had expired and were not loaded. */
  List<PropagatedCommand> removals() {
    return removals;
  }

  /** Returns the replication position of the data, or null if the file has none. */
  @Nullable ReplicationPosition streamPlace() {
    return streamId.isEmpty()
        ? null
        : new ReplicationPosition(streamId, streamOffset, streamDatabase);
  }

  /** Returns the database that is selected in the replication stream after this file. */
  public int streamDatabase() {
    return streamDatabase;
  }

  @Override
  public void auxiliary(Bytes field, Bytes text) {
    switch (field.text()) {
      case ReplicationPosition.ID -> streamId = text.text();
      case ReplicationPosition.OFFSET -> streamOffset = Numbers.parseLong(text).orElse(0);
      case ReplicationPosition.DATABASE -> streamDatabase = (int) Numbers.parseLong(text).orElse(0);
      case "redis-ver" -> RedisLog.NOTICE.log("Loading RDB produced by version " + text.text());
      case "ctime" -> {
        long seconds = nowMillis / 1_000 - Numbers.parseLong(text).orElse(0);
        RedisLog.NOTICE.log("RDB age " + Math.max(0, seconds) + " seconds");
      }
      case "used-mem" -> {
        double megabytes = Numbers.parseLong(text).orElse(0) / (1024.0 * 1024);
        RedisLog.NOTICE.log(
            String.format(Locale.ROOT, "RDB memory usage when created %.2f Mb", megabytes));
      }
      case "aof-base" -> {
        if (text.text().equals("1")) {
          RedisLog.NOTICE.log("RDB is base AOF");
        }
      }
      default -> {} // Irrelevant for the log.
    }
  }

  @Override
  public void function(Bytes code) throws IOException {
    functions.add(code);
  }

  @Override
  public void database(int index) throws IOException {
    if (index >= keyspace.count()) {
      throw new IOException(
          "%s: FATAL: Data file was created with a Redis server configured to handle more than %s"
                  .formatted(name, keyspace.count())
              + " databases. Exiting");
    }
    database = keyspace.database(index);
  }

  @Override
  public void sizes(long all, long expiring) {
    // The number of keys in the file is only trusted as far as the file is long enough.
    long most = Math.min(loading.totalBytes() / MIN_BYTES_OF_A_KEY, Integer.MAX_VALUE);
    database.expect((int) clamp(all, most), (int) clamp(expiring, most));
  }

  private static long clamp(long claimed, long most) {
    return Math.max(0, Math.min(claimed, most));
  }

  @Override
  public void key(RdbKey key, Value value) throws IOException {
    long delayMicros = delay.get(); // It can change during the load.
    if (delayMicros > 0) {
      host.sleep(Duration.ofNanos(delayMicros * 1_000));
      loading.delayed();
    }
    if (!keepsExpired && key.expireAtMillis() != RdbKey.NEVER && key.expireAtMillis() < nowMillis) {
      removals.add(PropagatedCommand.of(database.index(), DELETE, key.key()));
      return;
    }
    if (merges) {
      database.remove(key.key());
    }
    Entry entry = database.load(key.key(), value, key.expireAtMillis());
    if (entry == null) {
      throw new IOException(
          "%s: RDB has duplicated key '%s' in DB %s"
              .formatted(name, key.key().toLatin1(), database.index()));
    }
    keys++;
    AccessClock usage = keyspace.usage();
    if (key.frequency() != RdbKey.UNKNOWN && usage.isByFrequency()) {
      usage.frequency(entry, key.frequency(), nowMillis);
    } else if (key.idleSeconds() != RdbKey.UNKNOWN && !usage.isByFrequency()) {
      usage.idleSeconds(entry, key.idleSeconds(), nowMillis);
    }
  }
}
