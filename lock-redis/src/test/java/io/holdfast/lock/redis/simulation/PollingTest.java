package io.holdfast.lock.redis.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How often a client asks, and how fast it gets its lock, if no message reaches it. */
class PollingTest extends VirtualServerFixture {

  private static final LockOptions PATIENT =
      LockOptions.builder().leaseTime(Duration.ofHours(1)).waitTime(Duration.ofHours(1)).build();

  /** An interval, and the round trips of a release, a poll and a request. */
  private static final Duration HANDOVER = Duration.ofMillis(52);

  private int requests;

  private LockClient connectPolling() {
    return connectPolling(PATIENT, null, words -> requests++);
  }

  private void refuseTime() {
    assertThat(command("CONFIG", "SET", "holdfast-script-refuses", "time")).startsWith("+OK");
  }

  private static List<CompletableFuture<Lease>> waitFor(DistributedLock lock, int waiters) {
    return Stream.generate(() -> lock.acquireAsync().toCompletableFuture()).limit(waiters).toList();
  }

  private int requestsIn(Duration time) {
    requests = 0;
    network.advance(time);
    return requests;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 30})
  void waitersOfOneLock_sendAtMostTwentyRequestsASecond_andFewerInALongWait(int waiters) {
    acquire(connect().semaphore(NAME, 2, PATIENT).permits(2));
    List<CompletableFuture<Lease>> waiting =
        waitFor(connectPolling().semaphore(NAME, 2).permit(), waiters);
    network.advance(Duration.ofMillis(10));

    List<Integer> perSecond =
        Stream.generate(() -> requestsIn(Duration.ofSeconds(1))).limit(40).toList();

    assertThat(perSecond).allMatch(count -> count <= 20);
    assertThat(perSecond.subList(20, 40).stream().mapToInt(count -> count).sum())
        .isLessThan(20 * (4 + waiters / 10));
    assertThat(waiting).noneMatch(CompletableFuture::isDone);
  }

  @Test
  void longWait_forLockThatChangesHands_staysAtTwentyRequestsASecond_andEndsFast() {
    LockClient busy = connect();
    acquire(busy.semaphore(NAME, 2, PATIENT).permit());
    List<CompletableFuture<Lease>> ahead = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      ahead.addAll(waitFor(busy.semaphore(NAME, 2, PATIENT).permit(), 1));
      network.advance(Duration.ofMillis(1));
    }
    CompletableFuture<Lease> last = waitFor(connectPolling().semaphore(NAME, 2).permit(), 1).get(0);
    network.advance(Duration.ofMillis(10));
    requests = 0;

    for (CompletableFuture<Lease> next : ahead) {
      network.advance(Duration.ofMillis(100));
      assertThat(last).isNotDone();
      await(await(next).releaseAsync());
    }

    assertThat(requests).isBetween(170, 200);
    network.advance(HANDOVER.multipliedBy(2)); // The waiter's own repetition can replace a poll.
    assertThat(last).isCompleted();
  }

  @Test
  void manyAwaitedLocks_shareAThousandPollsASecond() {
    LockClient holder = connect();
    LockClient polling = connectPolling();
    List<CompletableFuture<Lease>> waiting = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      acquire(holder.lock(NAME + i, PATIENT));
    }
    for (int i = 0; i < 100; i++) {
      waiting.addAll(waitFor(polling.lock(NAME + i), 1));
    }
    network.advance(Duration.ofMillis(100));

    assertThat(requestsIn(Duration.ofMillis(500))).isBetween(400, 500);
    assertThat(waiting).noneMatch(CompletableFuture::isDone);
  }

  @Test
  void endedWait_stopsPolling() {
    acquire(connect().lock(NAME, PATIENT));
    CompletableFuture<Lease> waiting = waitFor(connectPolling().lock(NAME), 1).get(0);
    network.advance(Duration.ofMillis(200));

    waiting.cancel(false);
    network.advance(Duration.ofMillis(10));

    assertThat(requestsIn(Duration.ofSeconds(10))).isZero();
  }

  @Test
  void failedPolls_doNotEndPolling() {
    Lease held = acquire(connect().lock(NAME, PATIENT));
    CompletableFuture<Lease> waiting = waitFor(connectPolling().lock(NAME), 1).get(0);
    network.advance(Duration.ofMillis(10));
    command("ACL", "SETUSER", "default", "-zscore");
    network.advance(Duration.ofMillis(200));
    command("ACL", "SETUSER", "default", "+zscore");

    held.releaseAsync();
    network.advance(HANDOVER);

    assertThat(waiting).isCompleted();
  }

  @Test
  void mutex_withoutTime_isHandedOverInOrder_withinAnInterval() {
    refuseTime();
    List<LockClient> clients = Stream.generate(this::connectPolling).limit(5).toList();
    List<CompletableFuture<Lease>> waiting = new ArrayList<>();
    for (int i = clients.size() - 1; i >= 0; i--) { // Against the order of their names.
      waiting.addAll(waitFor(clients.get(i).lock(NAME), 1));
      network.advance(Duration.ofMillis(2));
    }

    for (int i = 1; i < waiting.size(); i++) {
      waiting.get(i - 1).join().releaseAsync();
      network.advance(HANDOVER);
      assertThat(waiting.stream().filter(CompletableFuture::isDone))
          .containsExactlyElementsOf(waiting.subList(0, i + 1));
    }
  }

  @Test
  void permits_reachAllWaitersOfAClient_withinAnInterval() {
    refuseTime();
    Lease all = acquire(connectPolling().semaphore(NAME, 4).permits(4));
    List<CompletableFuture<Lease>> waiting =
        waitFor(connectPolling().semaphore(NAME, 4).permit(), 4);
    network.advance(Duration.ofMillis(120));

    all.releaseAsync();
    network.advance(HANDOVER);

    assertThat(waiting).allMatch(lease -> lease.isDone() && lease.join().isHeld());
  }

  @Test
  void fencingTokens_withoutTime_riseWithinAMillisecond_andAfterLostCounter() {
    refuseTime();
    DistributedLock lock = connectPolling().lock(NAME);
    List<Long> tokens = new ArrayList<>();

    for (int i = 0; i < 40; i++) {
      Lease lease = acquire(lock);
      tokens.add(lease.fencingToken());
      await(lease.releaseAsync());
      if (i % 10 == 9) {
        command("DEL", "holdfast:fence");
        network.advance(Duration.ofMillis(1));
      }
    }

    assertThat(tokens).isSorted().doesNotHaveDuplicates().anyMatch(token -> token % 1_000 == 1);
  }

  @Test
  void clientsWithAndWithoutMessages_areServedEvenly() {
    List<DistributedLock> locks =
        Stream.of(connect(), connect(), connectPolling(), connectPolling())
            .map(client -> client.lock(NAME, PATIENT))
            .toList();
    int[] turns = new int[locks.size()];

    IntStream.range(0, turns.length).forEach(i -> takeTurns(locks.get(i), turns, i));
    network.advance(Duration.ofSeconds(5));

    assertThat(IntStream.of(turns).min().orElseThrow())
        .isGreaterThan(45)
        .isGreaterThanOrEqualTo(IntStream.of(turns).max().orElseThrow() - 2);
  }

  private static void takeTurns(DistributedLock lock, int[] turns, int client) {
    lock.acquireAsync()
        .thenCompose(Lease::releaseAsync)
        .thenRun(() -> {
          turns[client]++;
          takeTurns(lock, turns, client);
        });
  }

  @Test
  void secondWaitForALock_isPolledToo() {
    DistributedLock other = connect().lock(NAME, PATIENT);
    DistributedLock polling = connectPolling().lock(NAME);

    for (int wait = 0; wait < 2; wait++) {
      Lease holder = acquire(other);
      CompletableFuture<Lease> waiter = waitFor(polling, 1).get(0);
      network.advance(Duration.ofMillis(10));
      await(holder.releaseAsync());
      network.advance(HANDOVER);

      assertThat(waiter).isCompleted();
      await(waiter.join().releaseAsync());
      network.advance(Duration.ofSeconds(1));
    }
  }

  /** A lock stays reserved for a waiter only briefly. */
  @Test
  void waiter_afterALongWait_stillPollsTwiceASecond() {
    acquire(connect().lock(NAME, PATIENT));
    waitFor(connectPolling().lock(NAME), 1);
    network.advance(Duration.ofMinutes(1));

    assertThat(requestsIn(Duration.ofSeconds(10))).isGreaterThanOrEqualTo(20);
  }
}
