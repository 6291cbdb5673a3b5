package io.holdfast.server.persistence;

import io.holdfast.server.bytes.Bytes;
import io.holdfast.server.engine.FunctionLibraries;
import io.holdfast.server.engine.command.CommandError;
import io.holdfast.server.engine.config.ServerConfig;
import io.holdfast.server.engine.config.ServerVersion;
import io.holdfast.server.host.Child;
import io.holdfast.server.host.Disk;
import io.holdfast.server.host.DiskFile;
import io.holdfast.server.host.Host;
import io.holdfast.server.keyspace.Keyspace;
import io.holdfast.server.rdb.RdbReader;
import java.io.IOException;
import java.io.InputStream;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The RDB file of one server: its path, and how it is saved and loaded. */
final class RdbFile {

  /** Writes a whole dump. */
  @FunctionalInterface
  interface Writing {
    void into(DiskFile file) throws IOException;
  }

  private final PersistenceContext context;
  private final ServerConfig config;
  private final Host host;
  private final Keyspace keyspace;
  private final FunctionLibraries libraries;
  private @Nullable Supplier<@Nullable ReplicationPosition> streamPlace;

  RdbFile(PersistenceContext context, FunctionLibraries libraries) {
    this.context = context;
    this.config = context.config();
    this.host = context.host();
    this.keyspace = context.keyspace();
    this.libraries = libraries;
  }

  /** Sets the supplier of the replication position for RDB files. */
  void streamPlaceIs(Supplier<@Nullable ReplicationPosition> place) {
    streamPlace = place;
  }

  private Disk disk() {
    return host.disk();
  }

  /** Returns the path of the RDB file. */
  String path() {
    return config.resolveInDir(config.rdb.file.get());
  }

  /**
   * Returns the path while the file is being written. With a delay for tests, it contains the ID of
   * the child process, by which tests find it. Otherwise it contains the port, which distinguishes
   * servers in one process that share a directory.
   */
  String temporaryPath(Child child) {
    boolean isSought = !config.rdb.timeToSave(1).isZero();
    long number = isSought ? child.pid() : config.port.get();
    return config.resolveInDir("temp-" + number + ".rdb");
  }

  boolean exists() {
    return disk().exists(path());
  }

  InputStream open() throws IOException {
    return disk().open(path());
  }

  void delete() throws IOException {
    disk().delete(path());
  }

  private SnapshotWriter.SnapshotFormat begin(DiskFile file) throws IOException {
    Map<String, String> more = new LinkedHashMap<>();
    ReplicationPosition place = streamPlace == null ? null : streamPlace.get();
    if (place != null) {
      more.putAll(place.fields());
    }
    more.put("aof-base", "0");
    return new RdbFormat(context, libraries.codes(), more, new DiskFileOutput(file));
  }

  /** Replaces the RDB file with a file that was written and synced. */
  void take(String temporary) throws IOException {
    disk().rename(temporary, path());
    disk().syncDirectory(Disk.directoryOf(path()));
  }

  /** Writes it while nothing else happens. */
  void save() throws IOException {
    replaceBy(file -> {
      SnapshotWriter.atOnce(context, begin(file));
      host.sleep(config.rdb.timeToSave(keyspace.size()));
    });
  }

  /** Replaces the RDB file with new content. */
  void replaceBy(Writing writing) throws IOException {
    String temporary = temporaryPath(Child.NONE);
    try {
      try (DiskFile file = disk().create(temporary)) {
        writing.into(file);
        file.sync();
      }
      take(temporary);
    } catch (IOException e) {
      disk().delete(temporary);
      throw e;
    }
  }

  /**
   * Writes the file in the background, for {@linkplain #take taking} it when it is complete.
   *
   * @param outcome called once, unless the save is cancelled, with null or the failure
   */
  SnapshotFile saveBehind(Consumer<@Nullable IOException> outcome) throws IOException {
    return new SnapshotFile(context, this::temporaryPath, this::begin, outcome);
  }

  /**
   * Reads it into the keyspace.
   *
   * @param merges whether keys and libraries that are there give way; else there must be none
   * @return what was read
   * @throws IOException if it cannot be read, or is not what it should be
   */
  RdbLoader load(boolean merges) throws IOException {
    context.loading().addTotalBytes(disk().size(path()));
    try (InputStream in = new ProgressInputStream(disk().open(path()), context.loading())) {
      RdbReader reader =
          new RdbReader(in, path(), config.encodingLimits())
              .expiringFields(config.isAtLeast(ServerVersion.V7_4));
      if (!config.rdb.checksum.get()) {
        reader = reader.withoutChecksum();
      }
      RdbLoader loading = new RdbLoader(context, code -> addFunction(code, merges), path(), merges);
      if (config.replication.isReplica()) {
        loading.withExpired();
      }
      reader.readAll(loading);
      return loading;
    }
  }

  private void addFunction(Bytes code, boolean replaces) throws IOException {
    try {
      libraries.load(code, replaces);
    } catch (CommandError e) {
      throw new IOException(path() + ": a library of functions is refused: " + e.reply(), e);
    }
  }
}
