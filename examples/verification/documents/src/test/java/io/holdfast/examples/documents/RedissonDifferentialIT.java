package io.holdfast.examples.documents;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.ReentrantDistributedLock;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.server.embedded.InMemoryRedis;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.Lock;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/**
 * Makes the same random calls on Redisson's {@code RLock} and on the reentrant view, from three
 * threads of two clients. The results must agree, except for the differences in the table of
 * docs/migration/redisson.md. {@code -Dseed=7} chooses other calls.
 *
 * <p>Many locks take part in each round. A lock that gets a short lease is left alone until that
 * has expired at the end of the round, so no result depends on the speed of the machine.
 */
// The calls come in orders that a finally block cannot express.
@SuppressWarnings("LockNotBeforeTry")
@Tag("slow")
class RedissonDifferentialIT {

  private static final long SEED = Long.getLong("seed", 1);
  private static final int LOCKS = 60;
  private static final int ROUNDS = 4;
  private static final int STEPS_PER_ROUND = 15;

  /** Outlasts a pause of two seconds. */
  private static final long SHORT_MILLIS = 3_000;

  private static final Duration LONG = Duration.ofHours(1);
  private static final Duration BUSY = Duration.ofMinutes(1);
  private static final String DONE = "done";

  /** The first cells of the table that follows "Where the results differ". */
  private static final Pattern TABLE =
      Pattern.compile("(?s)## Where the results differ.*?\\|---\\|\n(.*?)\n\n");

  private enum Difference {
    EXCEPTION("`unlock()` after a loss"),
    INNER_UNLOCK_OF_A_LOST_LOCK(
        "the `unlock()` of a nested call, after a loss that Holdfast has not yet reported to the"
            + " thread"),
    NESTED_CALL_AFTER_A_LOSS("a nested call after the loss of a renewed lease"),
    SHORTER_LEASE("a nested call with a shorter lease time"),
    INNER_UNLOCK("the `unlock()` of a nested call, if the lock was taken with a lease time");

    final String row;

    Difference(String row) {
      this.row = row;
    }
  }

  /** A thread with its client of each library. */
  private record Caller(
      String name, OtherThread thread, RedissonClient redisson, LockClient locks) {}

  @FunctionalInterface
  private interface Call<L> {
    Object on(L lock) throws Exception;
  }

  private record Results(Object redisson, Object holdfast) {}

  private final Random random = new Random(SEED);
  private final Set<Difference> seen = EnumSet.noneOf(Difference.class);
  private final InMemoryRedis redis = InMemoryRedis.start();
  private final List<RedissonClient> redissons = List.of(redisson(), redisson());
  private final List<LockClient> clients = List.of(holdfast(), holdfast());
  private final List<Caller> callers =
      IntStream.range(0, 3)
          .mapToObj(i ->
              new Caller(
                  "thread " + i, new OtherThread(), redissons.get(i / 2), clients.get(i / 2)))
          .toList();

  private RedissonClient redisson() {
    Config config = new Config();
    config
        .useSingleServer()
        .setAddress(redis.uri())
        .setTimeout((int) BUSY.toMillis())
        .setConnectTimeout((int) BUSY.toMillis())
        .setConnectionMinimumIdleSize(1);
    config.setLockWatchdogTimeout(LONG.toMillis());
    config.setNettyThreads(2);
    return Redisson.create(config);
  }

  private LockClient holdfast() {
    return RedisLocks.builder()
        .uri(redis.uri())
        .defaultOptions(LockOptions.builder().leaseTime(LONG).build())
        .requestTimeout(BUSY)
        .connectTimeout(BUSY)
        .connect();
  }

  @AfterEach
  void close() {
    clients.forEach(LockClient::close);
    redissons.forEach(redisson -> redisson.shutdown(0, BUSY.toMillis(), MILLISECONDS));
    callers.forEach(caller -> caller.thread.close());
    redis.close();
  }

  @Test
  void randomCalls_agree_exceptForTheDifferencesOfTheTable() throws Exception {
    List<Sequence> sequences =
        IntStream.range(0, LOCKS).mapToObj(i -> new Sequence("lock:" + i)).toList();

    for (int round = 0; round < ROUNDS; round++) {
      for (Sequence sequence : sequences) {
        sequence.playRound();
      }
      RLock last = redissons.get(0).getLock("the last short lease");
      last.lock(SHORT_MILLIS, MILLISECONDS);
      await().atMost(BUSY).until(() -> !last.isLocked());
      for (Sequence sequence : sequences) {
        sequence.compareAfterExpiry();
      }
    }

    String table = Document.named("docs/migration/redisson.md").find(TABLE).get(0);
    assertThat(table.lines().map(row -> row.split("\\|", -1)[1].strip()))
        .containsExactlyElementsOf(seen.stream().map(difference -> difference.row).toList());
  }

  /** The calls for one lock name. */
  private final class Sequence {

    private final String name;
    private final List<String> history = new ArrayList<>();

    /** For each thread, the counts of the holds that it has not unlocked; the latest first. */
    private final Map<Caller, Deque<Integer>> open = new HashMap<>();

    private Caller caller = callers.get(0);

    /** Why only one of the two locks will be held at the end of the round. */
    private @Nullable Difference expected;

    Sequence(String name) {
      this.name = name;
    }

    void playRound() throws Exception {
      boolean isExpiring = false;
      for (int step = 0; step < STEPS_PER_ROUND && !isExpiring; step++) {
        caller = random.nextInt(3) == 0 ? callers.get(random.nextInt(callers.size())) : caller;
        switch (random.nextInt(16)) {
          case 0 -> lock("tryLock()", Lock::tryLock, Lock::tryLock);
          case 1, 2 -> tryLock(longOrRenewed());
          case 3, 4 -> lockIfPossible();
          case 5, 6, 7, 8 -> unlock();
          case 9 -> unlockIfHeld();
          case 10 -> compareHoldCount();
          case 11 -> agree("isLocked()", RLock::isLocked, ReentrantDistributedLock::isLocked);
          case 12 -> forceRelease();
          case 13 -> nestWithinAShortLease();
          default -> isExpiring = leaveToExpire();
        }
      }
    }

    private long longOrRenewed() {
      return List.of(LONG.toMillis(), 2 * LONG.toMillis(), -1L, 0L).get(random.nextInt(4));
    }

    private boolean tryLock(long leaseMillis) throws Exception {
      return lock(
          "tryLock(0, " + leaseMillis + ")",
          lock -> lock.tryLock(0, leaseMillis, MILLISECONDS),
          lock -> lock.tryLock(0, leaseMillis, MILLISECONDS));
    }

    /** Makes a call that would wait for another holder, if there is none. */
    private void lockIfPossible() throws Exception {
      if (isLockedInRedisson() && countInRedisson() == 0) {
        return;
      }
      long lease = longOrRenewed();
      long wait = BUSY.toMillis();
      switch (random.nextInt(3)) {
        case 0 -> lock("lock()", lock -> run(lock::lock), lock -> run(lock::lock));
        case 1 ->
            lock(
                "lock(" + lease + ")",
                lock -> run(() -> lock.lock(lease, MILLISECONDS)),
                lock -> run(() -> lock.lock(lease, MILLISECONDS)));
        default ->
            lock(
                "tryLock(wait)",
                lock -> lock.tryLock(wait, MILLISECONDS),
                lock -> lock.tryLock(wait, MILLISECONDS));
      }
    }

    private void nestWithinAShortLease() throws Exception {
      if (tryLock(SHORT_MILLIS)) {
        tryLock(longOrRenewed());
      }
    }

    private boolean leaveToExpire() throws Exception {
      if (!tryLock(SHORT_MILLIS)) {
        return false;
      }
      // Redisson ignores the lease time while it renews the thread's lease, even a lost one.
      boolean isShort = caller.redisson.getLock(name).remainTimeToLive() <= SHORT_MILLIS;
      if (countInRedisson() > 1) {
        expected = isShort ? Difference.SHORTER_LEASE : null;
      } else if (!isShort) {
        expected = Difference.NESTED_CALL_AFTER_A_LOSS;
      } else if (random.nextInt(3) == 0) {
        tryLock(SHORT_MILLIS);
        if (random.nextBoolean()) {
          unlock();
          expected = Difference.INNER_UNLOCK;
        }
      }
      return true;
    }

    void compareAfterExpiry() throws Exception {
      Results locked = call("isLocked()", RLock::isLocked, ReentrantDistributedLock::isLocked);
      if (expected == null) {
        check(locked, locked.redisson, locked.redisson);
      } else {
        boolean isKeptByRedisson = expected != Difference.SHORTER_LEASE;
        check(locked, isKeptByRedisson, !isKeptByRedisson);
        seen.add(expected);
        expected = null;
        forceRelease();
      }
    }

    private void forceRelease() {
      history.add("forced release");
      redissons.get(0).getLock(name).forceUnlock();
      clients.get(random.nextInt(2)).admin().forceRelease(name);
      // The holder learns it by a message.
      await()
          .atMost(BUSY)
          .pollInSameThread()
          .pollInterval(Duration.ofMillis(1))
          .until(() -> clients.stream().allMatch(one -> one.reentrantLock(name).owner().isEmpty()));
    }

    private void compareHoldCount() throws Exception {
      agree("getHoldCount()", RLock::getHoldCount, ReentrantDistributedLock::getHoldCount);
    }

    private void unlockIfHeld() throws Exception {
      Object isHeld =
          agree(
              "isHeldByCurrentThread()",
              RLock::isHeldByCurrentThread,
              ReentrantDistributedLock::isHeldByCurrentThread);
      if (isHeld.equals(true)) {
        unlock();
      }
    }

    private void unlock() throws Exception {
      Results results = call("unlock()", lock -> run(lock::unlock), lock -> run(lock::unlock));
      int count = holds().isEmpty() ? 0 : holds().pop();
      if (count > 1) {
        holds().push(count - 1);
      }
      if (count == 0 || results.redisson.equals(DONE)) {
        check(results, results.redisson, results.redisson);
      } else if (count > 1 && results.holdfast.equals(DONE)) {
        seen.add(Difference.INNER_UNLOCK_OF_A_LOST_LOCK);
      } else {
        check(results, IllegalMonitorStateException.class, LeaseLostException.class);
        seen.add(Difference.EXCEPTION);
      }
    }

    private boolean lock(String text, Call<RLock> old, Call<ReentrantDistributedLock> ported)
        throws Exception {
      Results results = call(text, old, ported);
      if (results.holdfast.equals(LeaseLostException.class)
          && !holds().isEmpty()
          && countInRedisson() <= 1) {
        seen.add(Difference.NESTED_CALL_AFTER_A_LOSS);
        results =
            new Results(
                results.redisson, resultOf(() -> ported.on(caller.locks.reentrantLock(name))));
      }
      Object result = results.redisson;
      check(results, result, result);
      assertThat(result).as(this::describe).isIn(DONE, true, false);
      if (result.equals(false)) {
        return false;
      }
      holds().push(countInRedisson() == 1 ? 1 : holds().pop() + 1);
      return true;
    }

    private Deque<Integer> holds() {
      return open.computeIfAbsent(caller, any -> new ArrayDeque<>());
    }

    private boolean isLockedInRedisson() {
      return caller.redisson.getLock(name).isLocked();
    }

    private int countInRedisson() throws Exception {
      return caller.thread.call(caller.redisson.getLock(name)::getHoldCount);
    }

    private Object agree(String text, Call<RLock> old, Call<ReentrantDistributedLock> ported)
        throws Exception {
      Results results = call(text, old, ported);
      check(results, results.redisson, results.redisson);
      return results.redisson;
    }

    /** Gets the lock by its name for each call, as static helpers do. */
    private Results call(String text, Call<RLock> old, Call<ReentrantDistributedLock> ported)
        throws Exception {
      Results results =
          new Results(
              resultOf(() -> old.on(caller.redisson.getLock(name))),
              resultOf(() -> ported.on(caller.locks.reentrantLock(name))));
      history.add(caller.name + ": " + text + " " + results);
      return results;
    }

    /** Returns the result of the call, or the class of its exception. */
    private Object resultOf(Callable<Object> call) throws Exception {
      try {
        return caller.thread.call(call);
      } catch (ExecutionException e) {
        return e.getCause().getClass();
      }
    }

    private void check(Results results, Object redisson, Object holdfast) {
      assertThat(results).as(this::describe).isEqualTo(new Results(redisson, holdfast));
    }

    private String describe() {
      return "-Dseed=" + SEED + ", " + name + "\n" + String.join("\n", history) + "\n";
    }
  }

  private static Object run(Runnable call) {
    call.run();
    return DONE;
  }
}
