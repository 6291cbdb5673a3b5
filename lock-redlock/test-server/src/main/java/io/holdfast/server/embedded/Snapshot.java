package io.holdfast.server.embedded;

import io.holdfast.server.bytes.Bytes;
import io.holdfast.server.engine.Engine;
import io.holdfast.server.engine.InternalClient;
import io.holdfast.server.keyspace.Database;
import io.holdfast.server.keyspace.Entry;
import io.holdfast.server.protocol.Reply;
import io.holdfast.server.rdb.DumpPayload;
import io.holdfast.server.rdb.WriteOptions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The data of a server at one moment: the keys of all databases with their expiry, and the
 * functions. Created by {@link InMemoryRedis#snapshot()}. A snapshot can be restored on any server,
 * any number of times.
 */
public final class Snapshot {

  /** A snapshot without data. */
  static final Snapshot EMPTY =
      new Snapshot(DumpPayload.ofFunctions(List.of(), WriteOptions.USUAL), List.of());

  private static final String CLIENT = "snapshot";

  private final Bytes functions;
  private final List<Key> keys;

  /**
   * A key with its DUMP payload, and when it expires: wall-clock time in milliseconds, or 0 for
   * never.
   */
  private record Key(int database, Bytes name, long expireAtMillis, Bytes payload) {}

  private Snapshot(Bytes functions, List<Key> keys) {
    this.functions = functions;
    this.keys = keys;
  }

  /** Returns the number of keys. */
  public int size() {
    return keys.size();
  }

  /** Takes a snapshot. For the server's thread only. */
  static Snapshot of(Engine engine) {
    Reply.Bulk functions = (Reply.Bulk) engine.internalClient(CLIENT).run("FUNCTION", "DUMP");
    List<Key> keys = new ArrayList<>();
    for (Database database : engine.keyspace().databases()) {
      database.forEach(entry -> keys.add(key(engine, database.index(), entry)));
    }
    return new Snapshot(functions.text(), List.copyOf(keys));
  }

  private static Key key(Engine engine, int database, Entry entry) {
    return new Key(
        database,
        entry.key(),
        entry.isVolatile() ? entry.expireAtMillis() : 0,
        DumpPayload.of(entry.value(), engine.config().rdb.writeOptions()));
  }

  /**
   * Replaces all data of the server. Runs commands, so that replicas and files follow. For the
   * server's thread only.
   *
   * @return the errors for the parts that the server rejected
   */
  List<String> restore(Engine engine) {
    Restoring restoring = new Restoring(engine.internalClient(CLIENT), new ArrayList<>());
    engine
        .unit()
        .run(() -> {
          restoring.accepted("FLUSHALL");
          restoring.accepted("FUNCTION", "RESTORE", functions, "FLUSH");
          for (Key key : keys) {
            if (restoring.accepted("SELECT", key.database)) {
              restoring.accepted("RESTORE", key.name, key.expireAtMillis, key.payload, "ABSTTL");
            }
          }
        });
    return restoring.rejections;
  }

  private record Restoring(InternalClient client, List<String> rejections) {

    boolean accepted(Object... command) {
      Bytes[] args =
          Arrays.stream(command)
              .map(word -> word instanceof Bytes bytes ? bytes : Bytes.of(word.toString()))
              .toArray(Bytes[]::new);
      if (client.run(args) instanceof Reply.Failure failure) {
        rejections.add(failure.text());
        return false;
      }
      return true;
    }
  }
}
