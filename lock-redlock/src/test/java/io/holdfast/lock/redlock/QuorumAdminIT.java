package io.holdfast.lock.redlock;

import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.ForcedRelease;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LockHolder;
import io.holdfast.lock.LockList;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockReport;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.LockType;
import io.holdfast.server.embedded.InMemoryRedis;
import io.lettuce.core.RedisClient;
import io.lettuce.core.api.sync.RedisCommands;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** What operators see of the locks of a quorum, and the holder in the message of a timeout. */
@Timeout(value = 5, unit = MINUTES)
@ExtendWith(QuorumWarmUp.class)
@Execution(ExecutionMode.CONCURRENT) // Each test has its own servers, and mostly waits.
@Tag("ci")
class QuorumAdminIT {

  private static final LockOptions PATIENT =
      LockOptions.builder()
          .leaseTime(Duration.ofMinutes(1))
          .waitTime(Duration.ofMinutes(1))
          .build();

  private List<InMemoryRedis> servers;
  private RedLockClient billing;
  private RedLockClient operator;

  @BeforeEach
  void start() {
    servers = IntStream.range(0, 3).mapToObj(i -> InMemoryRedis.start()).toList();
    billing = connectAs("billing");
    operator = connectAs("operator");
    await().until(() -> billing.status().voting() == 3 && operator.status().voting() == 3);
  }

  private RedLockClient connectAs(String owner) {
    return RedLocks.builder()
        .uris(servers.stream().map(InMemoryRedis::uri).toList())
        .owner(owner)
        .nodeTimeout(Duration.ofSeconds(5))
        .delayedRestart(DelayedRestart.NO_NODE)
        .defaultOptions(
            LockOptions.builder()
                .leaseTime(Duration.ofMinutes(1))
                .waitTime(Duration.ofMillis(300))
                .build())
        .connect();
  }

  /** Repeats a request if a client of a busy machine has not replied within half a second. */
  private static <T> T repeatUntil(Callable<T> request, Predicate<T> isComplete) {
    return await().pollInSameThread().pollDelay(Duration.ZERO).until(request, isComplete);
  }

  @AfterEach
  void stop() {
    billing.close();
    operator.close();
    servers.forEach(InMemoryRedis::close);
  }

  @Test
  void list_hasTheLocksOfAllClients_alsoWithoutOneNode() throws Exception {
    Lease lease = billing.lock("order:42").acquire();
    servers.get(0).close();

    await().until(() -> operator.status().nodes().get(0).state() != NodeStatus.State.VOTING);
    LockList list =
        repeatUntil(() -> operator.admin().list("", 10), found -> found.clientsAnswered() >= 2);

    assertThat(list.locks()).extracting(LockList.Entry::lockName).containsExactly("order:42");
    assertThat(list.locks().get(0).holders())
        .extracting(LockHolder::fencingToken)
        .containsExactly(lease.fencingToken());
    assertThat(list.clientsAnswered()).isEqualTo(2);
  }

  @Test
  void inspect_reportsHolderAndWaiters() throws Exception {
    Lease lease = billing.lock("order:42").acquire();
    CompletableFuture<Lease> waiter =
        operator.lock("order:42", PATIENT).acquireAsync().toCompletableFuture();

    LockReport report =
        repeatUntil(
            () -> operator.admin().inspect(LockType.MUTEX, "order:42"),
            found -> found.holding() != null && !found.waiters().isEmpty());

    assertThat(report.owner()).isEqualTo("billing");
    assertThat(report.holding()).isNotNull();
    assertThat(report.holding().fencingToken()).isEqualTo(lease.fencingToken());
    assertThat(report.remaining()).isBetween(Duration.ofSeconds(30), Duration.ofMinutes(1));
    assertThat(report.waiters()).extracting(LockReport.Waiter::owner).containsExactly("operator");
    lease.release();
    waiter.get(20, SECONDS).release();
  }

  @Test
  void forceRelease_servesTheWaiter_andNotifiesTheHolder() throws Exception {
    Lease lease = billing.lock("order:42").acquire();
    CompletableFuture<Lease> waiter =
        operator.lock("order:42", PATIENT).acquireAsync().toCompletableFuture();

    assertThat(operator.admin().forceRelease(LockType.MUTEX, "order:42", "other").wasHeld())
        .isFalse();
    ForcedRelease forced = operator.admin().forceRelease("order:42");

    assertThat(forced.owner()).isEqualTo("billing");
    assertThat(waiter.get(20, SECONDS).fencingToken()).isGreaterThan(forced.fencingToken());
    await().until(() -> lease.state() == LeaseState.LOST);
  }

  @Test
  void forceRelease_ofAFormerWriterThatOneMasterStillHas_keepsThePresentWriter() throws Exception {
    String key = "holdfast:{stock}:rw";
    Lease former = billing.readWriteLock("stock", PATIENT).writeLock().acquire();
    await().until(() -> onNode(0, redis -> redis.copy(key, "backup")));
    former.release();
    await().until(() -> onNode(0, redis -> redis.renamenx("backup", key)));
    Lease present = operator.readWriteLock("stock", PATIENT).writeLock().acquire();

    operator.admin().forceRelease(LockType.READ_WRITE, "stock", "billing");

    assertThat(present.isHeld()).isTrue();
  }

  private <T> T onNode(int index, Function<RedisCommands<String, String>, T> command) {
    try (RedisClient client = RedisClient.create(servers.get(index).uri())) {
      return command.apply(client.connect().sync());
    }
  }

  /** Returns a lease that all nodes have granted. */
  private Lease heldByBilling() throws InterruptedException {
    Lease lease = billing.lock("order:42", PATIENT).acquire();
    for (int i = 0; i < servers.size(); i++) {
      int index = i;
      await().until(() -> onNode(index, node -> node.exists("holdfast:{order:42}")) == 1);
    }
    return lease;
  }

  /** As on a slow node, which the next holder reaches before the forced release does. */
  @Test
  void forceRelease_keepsTheVoteForAnotherAcquisition() throws Exception {
    try (Lease lease = heldByBilling()) {
      onNode(0, node -> node.set("holdfast:{order:42}", "next.1@shipping"));

      ForcedRelease forced = operator.admin().forceRelease(lease.lockName());

      assertThat(forced.owner()).isEqualTo("billing");
      String vote = onNode(0, node -> node.get("holdfast:{order:42}"));
      assertThat(vote).isEqualTo("next.1@shipping");
    }
  }

  @Test
  void forceRelease_withOneCounterAhead_hasATokenBetweenThoseOfTheHolders() throws Exception {
    try (Lease lease = heldByBilling()) {
      onNode(2, node -> node.incrby("holdfast:fence", Duration.ofHours(1).toNanos() / 1_000));

      ForcedRelease forced = operator.admin().forceRelease("order:42");
      servers.get(2).close();

      try (Lease next = operator.lock("order:42", PATIENT).acquire()) {
        assertThat(forced.fencingToken())
            .isStrictlyBetween(lease.fencingToken(), next.fencingToken());
      }
    }
  }

  @Test
  void forceRelease_ofALockOnOneNode_hasATokenBelowThatOfOtherNodes() throws Exception {
    try (Lease lease = heldByBilling()) {
      onNode(2, node -> node.incrby("holdfast:fence", Duration.ofHours(1).toNanos() / 1_000));
      onNode(0, node -> node.del("holdfast:{order:42}"));
      onNode(1, node -> node.del("holdfast:{order:42}"));

      ForcedRelease forced = operator.admin().forceRelease(lease.lockName());
      servers.get(2).close();

      assertThat(forced.wasHeld()).isTrue();
      try (Lease next = operator.lock("order:42", PATIENT).acquire()) {
        assertThat(next.fencingToken()).isGreaterThan(forced.fencingToken());
      }
    }
  }

  /** A master stores two or three members for each waiter. */
  @Test
  void message_countsEachWaiterForAPermitOnce() throws Exception {
    Lease lease = billing.semaphore("printers", 1, PATIENT).permit().acquire();
    for (int i = 0; i < 10; i++) {
      operator.semaphore("printers", 1, PATIENT).permit().acquireAsync().thenAccept(Lease::release);
    }
    String waiters = "holdfast:{printers}:permits:waiters";
    await().until(() -> onNode(0, redis -> redis.zcard(waiters)) >= 20);
    LockOptions once = LockOptions.builder().waitTime(Duration.ZERO).build();

    LockTimeoutException timeout =
        repeatUntil(
            () ->
                catchThrowableOfType(
                    LockTimeoutException.class,
                    operator.semaphore("printers", 1, once).permit()::acquire),
            found -> found.heldFor() != null);

    assertThat(timeout.waiters()).isEqualTo(10);
    lease.release();
  }

  @Test
  void message_hasTheHolder() throws Exception {
    Lease lease = billing.lock("order:42").acquire();

    // A busy holder may reply too late, and then the message has only its name.
    await()
        .until(() ->
            catchThrowableOfType(LockTimeoutException.class, operator.lock("order:42")::acquire)
                .getMessage()
                .matches(
                    "Lock 'order:42' is held by billing for \\S+ m?s: no lock after 300"
                        + " ms\\."));
    lease.release();
  }
}
