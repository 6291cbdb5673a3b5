package io.holdfast.server.replication;

import io.holdfast.server.bytes.Bytes;
import io.holdfast.server.engine.ExecutionUnit;
import io.holdfast.server.engine.FunctionLibraries;
import io.holdfast.server.engine.Loading;
import io.holdfast.server.engine.client.Tracking;
import io.holdfast.server.engine.config.ServerConfig;
import io.holdfast.server.engine.config.ServerVersion;
import io.holdfast.server.host.RedisLog;
import io.holdfast.server.keyspace.Database;
import io.holdfast.server.keyspace.Keyspace;
import io.holdfast.server.persistence.BackgroundJob;
import io.holdfast.server.persistence.Persistence;
import io.holdfast.server.persistence.PersistenceContext;
import io.holdfast.server.persistence.ProgressInputStream;
import io.holdfast.server.persistence.RdbFormat;
import io.holdfast.server.persistence.RdbLoader;
import io.holdfast.server.persistence.ReplicationPosition;
import io.holdfast.server.persistence.SnapshotWriter;
import io.holdfast.server.rdb.CorruptRdbException;
import io.holdfast.server.rdb.RdbReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** All keys and functions of an engine in RDB format. */
public final class RdbDataset implements Dataset {

  private final PersistenceContext context;
  private final ServerConfig config;
  private final Keyspace keyspace;
  private final Loading loading;
  private final Tracking tracking;
  private final ExecutionUnit unit;
  private final FunctionLibraries libraries;
  private final Persistence persistence;

  /**
   * Creates the dataset of an engine.
   *
   * @param persistence manages the RDB files
   */
  public RdbDataset(
      PersistenceContext context,
      Tracking tracking,
      ExecutionUnit unit,
      FunctionLibraries libraries,
      Persistence persistence) {
    this.context = context;
    this.config = context.config();
    this.keyspace = context.keyspace();
    this.loading = context.loading();
    this.tracking = tracking;
    this.unit = unit;
    this.libraries = libraries;
    this.persistence = persistence;
  }

  @Override
  public List<byte[]> dump(Set<Part> parts, ReplicationPosition place) {
    ChunkedOutputStream pieces = new ChunkedOutputStream();
    Map<String, String> about = new LinkedHashMap<>(place.fields());
    about.put("aof-base", "0");
    try {
      List<Bytes> codes = parts.contains(Part.FUNCTIONS) ? libraries.codes() : List.of();
      RdbFormat format = new RdbFormat(context, codes, about, pieces);
      if (parts.contains(Part.KEYS)) {
        SnapshotWriter.atOnce(context, format);
      } else {
        format.end();
      }
    } catch (IOException e) {
      throw new UncheckedIOException("Memory can always be written to", e);
    }
    return pieces.all();
  }

  @Override
  public void save(Consumer<@Nullable List<byte[]>> outcome) throws IOException {
    persistence.saveForReplicas(failure -> outcome.accept(failure == null ? saved() : null));
  }

  private @Nullable List<byte[]> saved() {
    ChunkedOutputStream pieces = new ChunkedOutputStream();
    try (InputStream dump = persistence.openDump()) {
      dump.transferTo(pieces);
      return pieces.all();
    } catch (IOException e) {
      RedisLog.WARNING.log("SYNC failed. Can't open/stat DB after BGSAVE: " + e.getMessage());
      return null;
    }
  }

  @Override
  public void abandonSave() {
    persistence.abandonBackground();
  }

  @Override
  public void onSent() {
    persistence.removeSentDump();
  }

  @Override
  public void keep(Persistence.Received dump) throws IOException {
    persistence.keep(dump);
  }

  @Override
  public void onLoaded() {
    persistence.removeReceivedDump();
  }

  /** Set by {@code rdb-key-save-delay}, for tests. */
  @Override
  public Duration timeToDump() {
    return config.rdb.timeToSave(keyspace.size());
  }

  @Override
  public BackgroundJob work() {
    return persistence.work();
  }

  @Override
  public InputStream load(InputStream dump, long bytes, Check check) throws IOException {
    unit.run(this::clear);
    try {
      return loading.run(() -> read(dump, bytes, keyspace, this::addFunction, check));
    } catch (IOException e) {
      unit.run(this::clear); // Partly loaded data must not be used.
      throw e;
    } finally {
      unit.replaced();
    }
  }

  @Override
  public InputStream loadBehind(InputStream dump, long bytes, boolean serves, Check check)
      throws IOException {
    Keyspace loaded = keyspace.newStagingKeyspace();
    List<Bytes> codes = new ArrayList<>();
    Loading.Reading<InputStream> reading = () -> read(dump, bytes, loaded, codes::add, check);
    InputStream rest;
    try {
      rest = serves ? loading.runAsync(reading) : loading.run(reading);
    } catch (IOException e) {
      RedisLog.NOTICE.log("MASTER <-> REPLICA sync: Discarding temporary DB in background");
      throw e;
    }
    RedisLog.NOTICE.log("MASTER <-> REPLICA sync: Swapping active DB with loaded DB");
    unit.run(() -> {
      clear();
      keyspace.replaceWith(loaded);
      codes.forEach(this::addFunction);
    });
    RedisLog.NOTICE.log("MASTER <-> REPLICA sync: Discarding old DB in background");
    unit.replaced();
    return rest;
  }

  private void addFunction(Bytes code) {
    libraries.load(code, false);
  }

  private void clear() {
    keyspace.databases().forEach(Database::clear);
    tracking.flushed();
    libraries.flush();
  }

  /** Like at the start: others are served in the meantime, mostly with the error LOADING. */
  private InputStream read(
      InputStream dump, long bytes, Keyspace target, RdbLoader.FunctionSink functions, Check check)
      throws IOException {
    loading.addTotalBytes(bytes);
    RdbLoader keys =
        new RdbLoader(context, functions, "the master's dump", false).into(target).withExpired();
    RdbReader reader =
        new RdbReader(
                new ProgressInputStream(dump, loading),
                "the master's dump",
                config.encodingLimits())
            .expiringFields(config.isAtLeast(ServerVersion.V7_4));
    try {
      reader.readAll(keys);
    } catch (CorruptRdbException e) {
      RedisLog.WARNING.log(
          ("Internal error in RDB reading offset %s -> %s. Failure loading rdb format from socket,"
                  + " assuming connection error, resuming operation.")
              .formatted(e.offset(), e.problem()));
      throw e;
    }
    persistence.loaded(keys);
    InputStream rest = reader.rest();
    check.accept(rest, keys.streamDatabase());
    return rest;
  }
}
