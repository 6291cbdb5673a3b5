package io.holdfast.server.persistence.aof;

import io.holdfast.server.engine.FsyncedOffset;
import io.holdfast.server.engine.command.PropagatedCommand;
import io.holdfast.server.engine.config.ServerConfig;
import io.holdfast.server.host.DiskFile;
import io.holdfast.server.host.Host;
import io.holdfast.server.host.ServerLogger;
import io.holdfast.server.persistence.BackgroundJob;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Appends propagated commands to the newest increment.
 *
 * <p>They are collected in a buffer, which is written at the end of each iteration of the event
 * loop, before its replies are sent. With {@code appendfsync always} it is also synced before that,
 * once for all commands of the iteration. With {@code everysec} a sync runs in the background once
 * a second; if it is slow, the next write waits for up to two seconds, like flushAppendOnlyFile of
 * Redis 7.0.
 */
final class AofWriter {

  private static final System.Logger LOG = new ServerLogger(AofWriter.class);
  private static final long SYNC_EVERY_MILLIS = 1_000;
  private static final long POSTPONE_MOST_MILLIS = 2_000;
  private static final long NEVER = Long.MIN_VALUE / 2;

  private final ServerConfig config;
  private final FsyncedOffset durability;
  private final Host host;
  private final BackgroundJob work;
  private final Runnable exit;
  private final AofEncoder buffer = new AofEncoder();
  private @Nullable DiskFile file;
  private long syncedSize;
  private long writtenUpTo; // The replication offset up to which commands were written.
  private boolean syncing;
  private long lastSyncMillis = NEVER;
  private long postponedAtMillis = NEVER;
  private long delayedSyncs;
  private @Nullable String writeFailure;
  private @Nullable String syncFailure;

  /**
   * Creates a writer without a file.
   *
   * @param work tells whether a rewrite keeps the disk busy
   * @param exit ends the server if it must not continue
   */
  AofWriter(
      ServerConfig config, FsyncedOffset durability, Host host, BackgroundJob work, Runnable exit) {
    this.config = config;
    this.durability = durability;
    this.host = host;
    this.work = work;
    this.exit = exit;
  }

  // ---- files

  /** Switches to a new file and closes the previous one. */
  void use(DiskFile next) throws IOException {
    DiskFile before = file;
    file = next;
    syncedSize = next.size();
    syncing = false;
    buffer.forgetDatabase();
    if (before != null) {
      before.close();
    }
  }

  /** Syncs everything and closes the file. */
  void end() throws IOException {
    DiskFile last = file;
    if (last != null) {
      flush(true);
      last.sync();
      last.close();
      file = null;
      buffer.clear();
      durability.reached(FsyncedOffset.NOWHERE);
    }
  }

  /** Syncs everything written so far, and calls back when that is done. */
  @SuppressWarnings("ReferenceEquality") // It has to be the same instance.
  void whenDurable(Consumer<@Nullable IOException> done) {
    DiskFile now = file;
    if (now == null) {
      done.accept(null);
    } else if (syncing) {
      // Only one sync runs at a time, and this iteration of the event loop must not wait for it.
      host.after(Duration.ofMillis(1), () -> whenDurable(done));
    } else {
      syncing = true;
      now.syncBehind(failure -> {
        if (now == file) {
          syncing = false;
        }
        done.accept(failure);
      });
    }
  }

  /** Writes and makes durable what is left; little, where {@link #whenDurable} has just been. */
  void finish() throws IOException {
    flush(true);
    if (writeFailure != null) {
      throw new IOException(writeFailure);
    }
    if (file != null) {
      file.sync();
    }
  }

  // ---- appending

  void apply(List<PropagatedCommand> effects) {
    if (config.aof.timestamps.get()) {
      buffer.timestamp(host.wallMillis() / 1_000);
    }
    buffer.add(effects);
  }

  /**
   * Writes the buffer, and syncs it as configured.
   *
   * @param force whether to write even if a sync is slow
   */
  void flush(boolean force) {
    DiskFile now = file;
    if (now == null) {
      return;
    }
    if (buffer.length() > 0) {
      if (!force && isPostponed()) {
        return;
      }
      postponedAtMillis = NEVER;
      if (!write(now)) {
        return;
      }
    }
    if (now.size() != syncedSize) {
      sync(now);
    } else {
      durability.reached(durability.end());
    }
  }

  private String policy() {
    return config.appendFsync.get();
  }

  private long nowMillis() {
    return host.nanoTime() / 1_000_000;
  }

  private boolean isPostponed() {
    if (!syncing || !policy().equals("everysec")) {
      return false;
    }
    if (postponedAtMillis == NEVER) {
      postponedAtMillis = nowMillis();
      return true;
    }
    if (nowMillis() - postponedAtMillis < POSTPONE_MOST_MILLIS) {
      return true;
    }
    delayedSyncs++;
    LOG.log(
        System.Logger.Level.INFO,
        "Asynchronous AOF fsync is taking too long (disk is busy?). Writing the AOF buffer without"
            + " waiting for fsync to complete, this may slow down Redis.");
    return false;
  }

  private boolean write(DiskFile target) {
    long before = target.size();
    try {
      buffer.writeTo(target);
      writtenUpTo = durability.end();
      if (writeFailure != null) {
        LOG.log(System.Logger.Level.WARNING, "AOF write error looks solved. The AOF can be used.");
        writeFailure = null;
      }
      return true;
    } catch (IOException e) {
      if (policy().equals("always")) {
        throw giveUp("Can't recover from AOF write error when the AOF fsync policy is 'always'", e);
      }
      if (writeFailure == null) {
        LOG.log(System.Logger.Level.WARNING, "Error writing to the AOF file", e);
      }
      writeFailure = String.valueOf(e.getMessage());
      takeBack(target, before);
      return false;
    }
  }

  /** Removes a command that was only partly written, because later ones would be unreadable. */
  private void takeBack(DiskFile target, long size) {
    try {
      target.truncate(size);
    } catch (IOException e) {
      // If that fails, the next write continues with the rest of the command.
      buffer.drop((int) (target.size() - size));
    }
  }

  private void sync(DiskFile target) {
    if (config.aof.noSyncOnRewrite.get() && work.isRunning()) {
      return;
    }
    if (policy().equals("always")) {
      try {
        target.sync();
        synced(target.size(), writtenUpTo);
      } catch (IOException e) {
        throw giveUp("Can't persist AOF for fsync error when the AOF fsync policy is 'always'", e);
      }
    } else if (policy().equals("everysec")
        && !syncing
        && nowMillis() - lastSyncMillis >= SYNC_EVERY_MILLIS) {
      syncBehind(target);
    }
  }

  @SuppressWarnings("ReferenceEquality") // It has to be the same instance.
  private void syncBehind(DiskFile target) {
    long size = target.size();
    long upTo = writtenUpTo;
    syncing = true;
    lastSyncMillis = nowMillis();
    target.syncBehind(failure -> {
      if (target != file) {
        return; // It was synced before the switch to another file.
      }
      syncing = false;
      if (failure == null) {
        synced(size, upTo);
      } else {
        syncFailure = String.valueOf(failure.getMessage());
        LOG.log(System.Logger.Level.WARNING, "Fail to fsync the AOF file", failure);
      }
    });
  }

  private void synced(long size, long upTo) {
    syncedSize = size;
    durability.reached(upTo);
    lastSyncMillis = nowMillis();
    syncFailure = null;
  }

  private IllegalStateException giveUp(String why, IOException e) {
    LOG.log(System.Logger.Level.ERROR, why + ". Exiting...", e);
    file = null;
    exit.run();
    return new IllegalStateException(why, e); // Prevents that replies of this iteration are sent.
  }

  // ---- statistics

  boolean isOpen() {
    return file != null;
  }

  /** Returns the size of the newest increment. */
  long size() {
    return file == null ? 0 : file.size();
  }

  int bufferLength() {
    return buffer.length();
  }

  boolean isSyncing() {
    return syncing;
  }

  long delayedSyncs() {
    return delayedSyncs;
  }

  /** Returns why new writes may be lost, or null. */
  @Nullable String failure() {
    return writeFailure != null ? writeFailure : syncFailure;
  }
}
