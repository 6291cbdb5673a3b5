package io.holdfast.server.persistence.aof;

import io.holdfast.server.engine.config.ServerConfig;
import io.holdfast.server.engine.stats.Stats;
import io.holdfast.server.host.DiskFile;
import io.holdfast.server.host.Host;
import io.holdfast.server.host.RedisLog;
import io.holdfast.server.host.ServerLogger;
import io.holdfast.server.persistence.BackgroundJob;
import io.holdfast.server.persistence.PersistenceContext;
import io.holdfast.server.persistence.SnapshotFile;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the append-only file is rewritten, and replaces its files.
 *
 * <p>First the current increment is synced, because files before the last one must be complete.
 * Then a new increment and a snapshot of the keys begin at the same moment, and the new base is
 * written from the snapshot while commands run. In the end the manifest is replaced by one with the
 * new base and the new increment. So after a crash at any moment the manifest on the disk lists
 * files that contain all acknowledged writes.
 *
 * <p>Redis lists the new increment in the manifest without syncing the current one first. If the
 * power fails at that moment, an increment that is not the last one can end in the middle of a
 * command, and the server refuses to start. The files are the same here, and only their order is
 * stricter.
 *
 * <p>By default the new base has RDB data, because loading values is faster than executing
 * commands.
 */
final class AofRewrite {

  private static final System.Logger LOG = new ServerLogger(AofRewrite.class);
  private static final int FAILURES_BEFORE_WAITING = 3;
  private static final long LONGEST_WAIT_MINUTES = 60;

  private final ServerConfig config;
  private final Host host;
  private final Stats stats;
  private final BaseWriter bases;
  private final BackgroundJob work;
  private final AofFiles files;
  private final AofWriter log;
  private @Nullable SnapshotFile running;
  private @Nullable ManifestEntry increment; // The increment that the running rewrite has started.
  private boolean first; // There is no base yet, without which increments are useless.
  private boolean scheduled;
  private long attempt; // Distinguishes the callbacks of a cancelled rewrite.
  private long sizeBefore;
  private long sizeOfOthers;
  private int failures;
  private long notBeforeMillis;

  AofRewrite(
      PersistenceContext context,
      BackgroundJob work,
      AofFiles files,
      BaseWriter bases,
      AofWriter log) {
    this.config = context.config();
    this.host = context.host();
    this.stats = context.metrics().stats();
    this.bases = bases;
    this.work = work;
    this.files = files;
    this.log = log;
  }

  // ---- triggers

  /** Sets the total size from which growth is measured. */
  void began(long size) {
    sizeBefore = size;
    sizeOfOthers = size - log.size();
  }

  /** Called when there is no base yet; propagated commands only count once there is one. */
  void first() {
    first = true;
    schedule(); // Later, because a transaction may still be running.
  }

  /** Starts a rewrite. No other job may be running. */
  void start() {
    scheduled = false;
    work.begins(BackgroundJob.Kind.REWRITE);
    long mine = ++attempt;
    log.flush(true);
    log.whenDurable(failure -> {
      if (mine == attempt) {
        begin(failure);
      }
    });
  }

  /** Schedules a rewrite. */
  void schedule() {
    scheduled = true;
    failures = 0;
    if (work.isRunning()) {
      work.onIdle(this::startIfScheduled);
    } else {
      host.after(Duration.ZERO, this::startIfScheduled);
    }
  }

  private void startIfScheduled() {
    if (scheduled && !work.isRunning()) {
      start();
    }
  }

  /** Checks whether a rewrite is due. Called often while commands are appended. */
  void tick() {
    startIfScheduled();
    long percentage = config.aof.rewritePercentage.get();
    if (!work.isRunning()
        && percentage > 0
        && size() > config.aof.rewriteMinSize.get()
        && size() * 100 / Math.max(1, sizeBefore) - 100 >= percentage
        && host.wallMillis() >= notBeforeMillis) {
      RedisLog.NOTICE.log(
          "Starting automatic rewriting of AOF on %s%% growth"
              .formatted(size() * 100 / Math.max(1, sizeBefore) - 100));
      start();
    }
  }

  // ---- the rewrite

  private void begin(@Nullable IOException failure) {
    try {
      if (failure != null) {
        throw failure;
      }
      log.finish();
      increment = null;
      if (log.isOpen() || first) {
        ManifestEntry next = files.newIncrement();
        DiskFile file = files.create(next);
        if (!first) {
          files.take(files.manifest().withIncrement(next));
        }
        sizeOfOthers += log.size();
        log.use(file);
        increment = next;
        RedisLog.NOTICE.log("Creating AOF incr file " + next.name() + " on background rewrite");
      }
      stats.countRewrite();
      SnapshotFile base = bases.writeBehind(this::written);
      running = base;
      work.attach(base.drawing());
      RedisLog.NOTICE.log("Background append only file rewriting started by pid " + base.pid());
    } catch (IOException e) {
      ended(e);
    }
  }

  private void written(@Nullable IOException failure) {
    IOException problem = failure;
    if (problem == null) {
      try {
        exchange();
      } catch (IOException e) {
        problem = e;
      }
    }
    ended(problem);
  }

  private void exchange() throws IOException {
    ManifestEntry base = files.newBase();
    files.disk().rename(files.temporaryPath(), files.path(base));
    RedisLog.NOTICE.log("Successfully renamed the temporary AOF base file into " + base.name());
    ManifestEntry next = increment;
    Manifest manifest = files.manifest();
    if (first && next != null) {
      manifest = manifest.withIncrement(next);
    }
    files.take(manifest.rewritten(base, next));
    files.deleteHistory();
    first = false;
    began(files.size());
  }

  private void ended(@Nullable IOException failure) {
    running = null;
    if (failure == null) {
      failures = 0;
      RedisLog.NOTICE.log("Background AOF rewrite terminated with success");
      RedisLog.NOTICE.log("Background AOF rewrite finished successfully");
    } else {
      failures++;
      LOG.log(System.Logger.Level.WARNING, "Background AOF rewrite failed", failure);
      waitAfterFailures();
      scheduled |= first; // Without a base, appended commands are useless.
    }
    work.ended();
  }

  /** Doubles the delay after each failure, as in Redis 7.0. */
  private void waitAfterFailures() {
    if (failures >= FAILURES_BEFORE_WAITING) {
      int doublings = Math.min(failures - FAILURES_BEFORE_WAITING, 6);
      Duration wait = Duration.ofMinutes(Math.min(1L << doublings, LONGEST_WAIT_MINUTES));
      notBeforeMillis = host.wallMillis() + wait.toMillis();
    }
  }

  /** Cancels the running rewrite. */
  void abandon() {
    scheduled = false;
    first = false;
    if (work.isRunning(BackgroundJob.Kind.REWRITE)) {
      attempt++;
      if (running != null) {
        RedisLog.NOTICE.log("Killing running AOF rewrite child: " + running.pid());
        running.abandon();
        running = null;
      }
      work.ended();
    }
  }

  // ---- statistics

  boolean isRunning() {
    return first || work.isRunning(BackgroundJob.Kind.REWRITE);
  }

  boolean isBusy() {
    return work.isRunning();
  }

  boolean isScheduled() {
    return scheduled;
  }

  /** Returns the total size of the files in use. */
  long size() {
    return sizeOfOthers + log.size();
  }

  /** Returns their total size after the last rewrite, or at the start. */
  long sizeBefore() {
    return sizeBefore;
  }

  long lastSeconds() {
    return work.lastSeconds(BackgroundJob.Kind.REWRITE);
  }

  /** Returns for how long a rewrite has been running, or -1. */
  long currentSeconds() {
    return work.seconds(BackgroundJob.Kind.REWRITE);
  }

  int failures() {
    return failures;
  }

  /** Returns how many bytes the last rewrite copied before a change. */
  long lastCopiedBytes() {
    return work.lastCopiedBytes(BackgroundJob.Kind.REWRITE);
  }
}
