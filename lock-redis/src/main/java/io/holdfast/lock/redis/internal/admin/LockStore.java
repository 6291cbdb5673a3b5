package io.holdfast.lock.redis.internal.admin;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toList;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.LockList;
import io.holdfast.lock.LockType;
import io.holdfast.lock.engine.runtime.Stages;
import io.holdfast.lock.redis.internal.admin.StoredLock.Grant;
import io.holdfast.lock.redis.internal.script.KeyScanner;
import io.holdfast.lock.redis.internal.script.RedisKeys;
import io.holdfast.lock.redis.internal.script.ScriptExecutor;
import io.holdfast.lock.redis.internal.script.Scripts;
import io.holdfast.lock.spi.LockId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds and reads locks in Redis, for one list. All work is done in small steps, between which
 * Redis serves other requests, and replies are processed off the I/O threads.
 *
 * <p>A server or a cluster has the only copy of its locks. A quorum has a copy on each node, and
 * needs the replies of a majority. Thread-safe.
 */
final class LockStore {

  /** Redis needs about a millisecond for a step of this size. */
  private static final int KEYS_PER_STEP = 1_000;

  private static final int MUTEXES_PER_SCRIPT = 100;

  /** The locks whose scripts are sent together, and which a renewal may have to wait for. */
  private static final int LOCKS_PER_STEP = 500;

  /**
   * The places that store the same locks.
   *
   * @param available those that may be read
   * @param total the number of all copies
   * @param queue what follows the key of a lock in the key of its waiters
   */
  record Copies(List<ScriptExecutor> available, int total, String queue) {

    int majority() {
      return total / 2 + 1;
    }
  }

  /** Receives the locks. */
  interface Visitor {

    /** Returns whether the lock has to be read. */
    boolean needs(LockId id);

    void accept(StoredLock lock);

    /** Returns whether the time is up, so that no further step is started. */
    boolean isDone();
  }

  private final Copies copies;
  private final RedisKeys keys;
  private final Executor threads;

  /** Copies that are skipped, so that only one step waits for their timeout. */
  private final Set<ScriptExecutor> failed = ConcurrentHashMap.newKeySet();

  LockStore(Copies copies, RedisKeys keys, Executor threads) {
    this.copies = copies;
    this.keys = keys;
    this.threads = threads;
  }

  LockList.Source source() {
    return new LockList.Source(
        copies.available().stream().map(ScriptExecutor::location).collect(joining(",")),
        keys.prefix());
  }

  // ---- searching

  /**
   * Reads the locks whose names have the prefix, on every master. Fails if any may be missing: any
   * two majorities share a node, so one majority has to be searched completely.
   */
  CompletionStage<?> scan(String prefix, Visitor visitor) {
    String pattern = keys.pattern(prefix);
    return onMajority(copy ->
        Stages.allOf(
            copy.scanners().stream()
                .map(master -> scan(master, KeyScanner.START, pattern, visitor))));
  }

  private CompletionStage<Void> scan(
      KeyScanner master, String cursor, String pattern, Visitor visitor) {
    if (visitor.isDone()) {
      return CompletableFuture.completedStage(null);
    }
    return master
        .scan(cursor, pattern, KEYS_PER_STEP)
        .thenComposeAsync(
            step -> {
              List<LockId> found =
                  step.keys().stream().map(keys::lockOf).filter(Objects::nonNull).toList();
              CompletionStage<Void> read = read(found, visitor);
              return step.cursor().equals(KeyScanner.START)
                  ? read
                  : read.thenCompose(any -> scan(master, step.cursor(), pattern, visitor));
            },
            threads);
  }

  // ---- reading

  /** Reads the locks, also those that are free. */
  CompletionStage<Void> read(List<LockId> locks, Visitor visitor) {
    CompletionStage<Void> read = CompletableFuture.completedStage(null);
    for (List<LockId> step : partition(locks, LOCKS_PER_STEP)) {
      read = read.thenCompose(any -> readStep(step, visitor));
    }
    return read;
  }

  private CompletionStage<Void> readStep(List<LockId> locks, Visitor visitor) {
    List<LockId> needed =
        locks.stream().filter(id -> id.type() != LockType.LATCH && visitor.needs(id)).toList();
    if (needed.isEmpty() || visitor.isDone()) {
      return CompletableFuture.completedStage(null);
    }
    return Stages.allOf(batches(needed).stream().map(batch -> readBatch(batch, visitor)));
  }

  /** A script reads mutexes of one slot, or one other lock, which can have many holders. */
  private List<List<LockId>> batches(List<LockId> locks) {
    List<List<LockId>> batches = new ArrayList<>();
    int size = keys.profile().hasHiddenShards() ? 1 : MUTEXES_PER_SCRIPT;
    locks.stream()
        .filter(id -> id.type() == LockType.MUTEX)
        .collect(groupingBy(id -> keys.slot(id.lockName())))
        .forEach((slot, mutexes) -> batches.addAll(partition(mutexes, size)));
    locks.stream().filter(id -> id.type() != LockType.MUTEX).map(List::of).forEach(batches::add);
    return batches;
  }

  private CompletionStage<Void> readBatch(List<LockId> locks, Visitor visitor) {
    String[] scriptKeys =
        locks.stream()
            .map(id -> keys.holders(id.type(), id.lockName()))
            .flatMap(key -> Stream.of(key, key + copies.queue()))
            .toArray(String[]::new);
    String areMutexes = locks.get(0).type() == LockType.MUTEX ? "1" : "0";
    String maxGrants = Integer.toString(StoredLock.MAX_GRANTS);
    return onMajority(copy ->
            copy.read(Scripts.READ_LOCKS, scriptKeys, areMutexes, maxGrants)
                .whenComplete((reply, failure) -> skipAfter(failure, copy)))
        .thenAcceptAsync(
            replies -> {
              Map<Integer, List<Grant>> grants = parse(replies);
              int unknown = copies.total() - replies.size();
              for (int i = 0; i < locks.size(); i++) {
                List<Grant> ofAllCopies = grants.getOrDefault(i, List.of());
                visitor.accept(new StoredLock(locks.get(i), blocking(ofAllCopies, unknown)));
              }
            },
            threads);
  }

  private void skipAfter(@Nullable Throwable failure, ScriptExecutor copy) {
    if (failure != null && copies.available().size() - failed.size() > copies.majority()) {
      failed.add(copy);
    }
  }

  /** Parses replies of read-locks.lua. Returns the grants by the index of their lock. */
  private static Map<Integer, List<Grant>> parse(List<List<String>> replies) {
    Map<Integer, List<Grant>> grants = new LinkedHashMap<>();
    for (String line : replies.stream().flatMap(List::stream).toList()) {
      String[] fields = line.split(" ", 7);
      long remaining = Long.parseLong(fields[4]);
      grants
          .computeIfAbsent(Integer.valueOf(fields[0]), any -> new ArrayList<>(1))
          .add(
              new Grant(
                  fields[2],
                  fields[6],
                  Long.parseLong(fields[3]),
                  remaining < 0 ? null : Duration.ofMillis(remaining),
                  fields[5].equals("1"),
                  !fields[1].equals("0")));
    }
    return grants;
  }

  /**
   * Returns the grants that leave no majority of free copies to others, each with the time for
   * which that lasts.
   *
   * @param unknown the number of copies that have not replied, and so cannot grant the lock either
   */
  private List<Grant> blocking(List<Grant> ofAllCopies, int unknown) {
    int needed = copies.majority() - unknown;
    if (needed == 1 && ofAllCopies.size() == 1) {
      return ofAllCopies;
    }
    return ofAllCopies.stream()
        .sorted(Comparator.comparingLong(Grant::remainingMillis).reversed())
        .collect(groupingBy(Grant::digest, LinkedHashMap::new, toList()))
        .values()
        .stream()
        .filter(same -> same.size() >= needed)
        .map(same -> same.get(needed - 1))
        .toList();
  }

  // ---- stages

  /** Sends a request to the copies, and returns their replies. Fails without a majority. */
  private <T> CompletionStage<List<T>> onMajority(
      Function<ScriptExecutor, CompletionStage<T>> request) {
    List<ScriptExecutor> asked =
        copies.available().stream().filter(copy -> !failed.contains(copy)).toList();
    if (asked.size() < copies.majority()) {
      return CompletableFuture.failedStage(
          BackendException.transientFailure(
              "only %s of %s nodes can be read".formatted(asked.size(), copies.total()), null));
    }
    List<CompletableFuture<T>> replies =
        asked.stream().map(copy -> request.apply(copy).toCompletableFuture()).toList();
    return Stages.allOf(replies.stream())
        .handle((any, failure) -> {
          List<CompletableFuture<T>> received =
              replies.stream().filter(reply -> !reply.isCompletedExceptionally()).toList();
          if (received.size() < copies.majority()) {
            throw failure instanceof CompletionException wrapped
                ? wrapped
                : new CompletionException(failure);
          }
          return received.stream().map(CompletableFuture::join).toList();
        });
  }

  private static <T> List<List<T>> partition(List<T> all, int size) {
    List<List<T>> parts = new ArrayList<>();
    for (int from = 0; from < all.size(); from += size) {
      parts.add(all.subList(from, Math.min(all.size(), from + size)));
    }
    return parts;
  }
}
