package io.holdfast.lock.engine.moving;

import io.holdfast.lock.spi.JobOrder;
import io.holdfast.lock.spi.JobReply;
import io.holdfast.lock.spi.JobUpdate;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the record of each job on both sides. Old or new clients write only one copy, so the newer
 * copy is the record. Thread-safe.
 *
 * <p><b>A change</b> is a compare-and-set on the previous side, and then on the current side. It
 * succeeds only if both succeed, so a holder that has lost its lease cannot start a run that a
 * client of either side has started.
 *
 * <p><b>A read</b> also replaces the older copy, unless the job is locked. The holder may then be
 * between the two steps of a change, whose result the read must not decide.
 *
 * <p><b>A periodic copy</b> covers what the last old client writes after the last read. Otherwise a
 * new client would repeat that run.
 */
final class MovingJobRecords {

  /** Several copies fit into the minute that the procedure waits between its two deployments. */
  static final Duration COPY_INTERVAL = Duration.ofSeconds(10);

  /** A reply does not say when its record expires. This time is enough for a yearly job. */
  private static final Duration COPY_KEPT_FOR = Duration.ofDays(750);

  /** Half of the difference at which a job takes the other clock's record for a wrong one. */
  private static final long MAX_SKEW_MILLIS = 30_000;

  private final Sides sides;
  private final AtomicBoolean hasWarnedOfClocks = new AtomicBoolean();
  private final Map<String, Job> jobs = new ConcurrentHashMap<>();

  MovingJobRecords(Sides sides) {
    this.sides = sides;
  }

  CompletionStage<JobReply> send(String name, @Nullable JobUpdate update, JobOrder order) {
    Job created = new Job(name, order);
    Job known = jobs.putIfAbsent(name, created);
    if (known == null) {
      created.copyLater();
    }
    return (known == null ? created : known).send(update);
  }

  private Copies checkClocks(Copies copies) {
    long skewMillis = Math.abs(copies.previous.serverMillis() - copies.current.serverMillis());
    if (skewMillis > MAX_SKEW_MILLIS && !hasWarnedOfClocks.getAndSet(true)) {
      MovingBackend.LOG.warn(
          "The clocks of {} and {} differ by {} s. If they differ by a minute, a job can run twice"
              + " and a fencing token can fall. Correct the clocks before you finish the move",
          sides.previous(),
          sides.current(),
          skewMillis / 1_000);
    }
    return copies;
  }

  /** A change, with the copies that it replaces. */
  private record Change(Copies before, JobUpdate update) {}

  /** The replies of both sides. */
  private record Copies(JobReply previous, JobReply current, JobOrder order) {

    /**
     * Returns the earlier of the two clocks. So whatever an old or new client writes later has a
     * later time, and counts as newer.
     */
    long now() {
      return Math.min(previous.serverMillis(), current.serverMillis());
    }

    String record() {
      return order.newer(previous.record(), current.record(), now());
    }

    boolean isLocked() {
      return previous.locked() || current.locked();
    }

    JobReply reply(String record) {
      return new JobReply(record, now(), isLocked(), current.client());
    }
  }

  /** The requests for the record of one job. */
  private final class Job {

    private final String name;
    private final JobOrder order;

    /** This client's change that may have reached only the previous side. */
    private final AtomicReference<@Nullable Change> unfinished = new AtomicReference<>();

    Job(String name, JobOrder order) {
      this.name = name;
      this.order = order;
    }

    CompletionStage<JobReply> send(@Nullable JobUpdate update) {
      return read()
          .thenCompose(copies -> {
            if (update != null && copies.record().equals(update.expected())) {
              return changePrevious(new Change(copies, update));
            }
            return copies.isLocked()
                ? CompletableFuture.completedStage(copies.reply(copies.record()))
                : copy(copies).thenApply(stored -> copies.reply(copies.record()));
          });
    }

    /** Finishes a change that has failed halfway, because its author relies on what it reads. */
    private CompletionStage<Copies> read() {
      Change change = unfinished.get();
      return sides
          .both(
              side -> side.synchronizers().job(name, null),
              (previous, current) -> checkClocks(new Copies(previous, current, order)))
          .thenCompose(copies ->
              change != null && copies.previous().record().equals(change.update.replacement())
                  ? changeCurrent(change).thenCompose(reply -> read())
                  : CompletableFuture.completedStage(copies));
    }

    private CompletionStage<JobReply> changePrevious(Change change) {
      unfinished.set(change);
      return change(sides.previous(), change.before.previous(), change.update)
          .thenCompose(stored ->
              stored.equals(change.update.replacement())
                  ? changeCurrent(change)
                  : CompletableFuture.completedStage(finish(change, stored)));
    }

    /**
     * If a new client was first, the change of the previous side is undone. It might count as newer
     * than that client's change, and would then be copied over it.
     */
    private CompletionStage<JobReply> changeCurrent(Change change) {
      JobUpdate update = change.update;
      return change(sides.current(), change.before.current(), update)
          .thenCompose(stored -> {
            if (stored.equals(update.replacement())) {
              return CompletableFuture.completedStage(finish(change, stored));
            }
            // The current side may also have lost its data, which must not erase the record.
            String record = order.newer(update.expected(), stored, change.before.now());
            return replace(sides.previous(), update.replacement(), record, update.keptFor())
                .thenApply(undone -> finish(change, record));
          });
    }

    private JobReply finish(Change change, String record) {
      unfinished.compareAndSet(change, null);
      return change.before.reply(record);
    }

    /** Changes one copy. If that copy was outdated, a reader may have replaced it since. */
    private CompletionStage<String> change(Side side, JobReply before, JobUpdate update) {
      return replace(side, before.record(), update.replacement(), update.keptFor())
          .thenCompose(stored ->
              stored.equals(update.expected())
                  ? replace(side, stored, update.replacement(), update.keptFor())
                  : CompletableFuture.completedStage(stored));
    }

    /** Replaces the older copy, unless it has changed since it was read. */
    private CompletionStage<String> copy(Copies copies) {
      String record = copies.record();
      if (!record.equals(copies.current().record())) {
        return replace(sides.current(), copies.current().record(), record, COPY_KEPT_FOR);
      }
      return record.equals(copies.previous().record())
          ? CompletableFuture.completedStage(record)
          : replace(sides.previous(), copies.previous().record(), record, COPY_KEPT_FOR);
    }

    /** Also copies while the job is locked, because a lock may be held for the whole move. */
    void copyLater() {
      Runnable task =
          () -> {
            copyLater();
            read().thenCompose(this::copy).exceptionally(this::logFailure);
          };
      sides.previousEngine().timers.schedule(COPY_INTERVAL, task);
    }

    private String logFailure(Throwable failure) {
      MovingBackend.LOG.debug("Could not copy the record of job '{}'; retrying", name, failure);
      return "";
    }

    /** Returns the copy that the side has after a compare-and-set. */
    private CompletionStage<String> replace(
        Side side, String expected, String replacement, Duration keptFor) {
      JobUpdate update = new JobUpdate(expected, replacement, keptFor);
      return side.send(any -> side.synchronizers().job(name, update)).thenApply(JobReply::record);
    }
  }
}
