package io.holdfast.lock.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.LeaderElection;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LocalWaiters;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.LockType;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.engine.locks.LockFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The contract of {@code maxWaiters} for every kind of lock. The tests share one client with a
 * limit, and each checks that it leaves all places free.
 */
@TestInstance(Lifecycle.PER_CLASS)
@Timeout(value = 4, unit = TimeUnit.MINUTES)
public abstract class WaitLimitContractTest {

  private static final int MAX_WAITERS = 4;
  private static final LockOptions OPTIONS = ContractKit.HELD_FOR_AN_HOUR;

  /** A kind of lock, and the lock that makes it busy. */
  enum Kind {
    MUTEX,
    MULTI_LOCK,
    READ_LOCK,
    WRITE_LOCK,
    PERMIT;

    DistributedLock of(LockClient client, String name) {
      return switch (this) {
        case MUTEX -> client.lock(name, OPTIONS);
        case MULTI_LOCK -> client.multiLock(List.of(name, name + ":second"), OPTIONS);
        case READ_LOCK -> client.readWriteLock(name, OPTIONS).readLock();
        case WRITE_LOCK -> client.readWriteLock(name, OPTIONS).writeLock();
        case PERMIT -> client.semaphore(name, 1, OPTIONS).permit();
      };
    }

    Lease block(LockClient client, String name) throws InterruptedException {
      return (this == READ_LOCK ? WRITE_LOCK : this).of(client, name).acquire();
    }
  }

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private LockClient limited;
  private LockClient other;
  private String name;

  /** Opens a client with that limit. */
  protected abstract LockClient connect(int maxWaiters);

  /** Opens a client without a limit, which shares the locks of the other. */
  protected abstract LockClient connect();

  /** Stops the servers, after the clients have been closed. */
  protected abstract void stopServers();

  @BeforeAll
  final void openClients() {
    limited = connect(MAX_WAITERS);
    other = connect();
  }

  @BeforeEach
  final void chooseName() {
    name = "limit:" + UUID.randomUUID();
  }

  @AfterEach
  final void awaitFreePlaces() {
    await().until(() -> places() == 0);
  }

  @AfterAll
  final void closeAll() {
    threads.shutdownNow();
    limited.close();
    other.close();
    stopServers();
  }

  private int places() {
    return LockFactory.of(limited).orElseThrow().waitLimit().taken();
  }

  private int waitersFor(String lockName) {
    return limited.admin().localWaiters().stream()
        .filter(each -> each.lockName().equals(lockName))
        .mapToInt(LocalWaiters::count)
        .sum();
  }

  /** Starts calls that release their lock as soon as they have it. */
  private static List<CompletableFuture<ReleaseResult>> calls(DistributedLock lock, int count) {
    return Stream.generate(
            () -> lock.acquireAsync().thenCompose(Lease::releaseAsync).toCompletableFuture())
        .limit(count)
        .toList();
  }

  /** Runs the test while all places are taken by waiters for other locks. */
  private void withoutFreePlaces(ThrowingRunnable test) throws Exception {
    List<String> busy =
        Stream.generate(() -> "busy:" + UUID.randomUUID()).limit(MAX_WAITERS).toList();
    try (Lease held = other.multiLock(busy, OPTIONS).acquire()) {
      busy.forEach(each -> calls(limited.lock(each, OPTIONS), 1));
      await().until(() -> places() == MAX_WAITERS);
      test.run();
      held.ensureHeld();
    }
  }

  private interface ThrowingRunnable {
    void run() throws Exception;
  }

  @ParameterizedTest
  @EnumSource
  void burst_onABusyLock_leavesOneCallWaitingInEachPlace_andServesThem(Kind kind) throws Exception {
    Lease held = kind.block(other, name);
    List<CompletableFuture<ReleaseResult>> burst = calls(kind.of(limited, name), 20);
    await()
        .until(() -> burst.stream().filter(CompletableFuture::isDone).count() >= 20 - MAX_WAITERS);
    Map<Boolean, List<CompletableFuture<ReleaseResult>>> byDone =
        burst.stream().collect(Collectors.partitioningBy(CompletableFuture::isDone));

    held.release();

    assertThat(byDone.get(false))
        .hasSize(MAX_WAITERS)
        .allMatch(call -> call.join() == ReleaseResult.RELEASED);
    assertThat(byDone.get(true))
        .allSatisfy(call ->
            assertThatThrownBy(call::join)
                .cause()
                .isInstanceOf(LockTimeoutException.class)
                .hasMessageContaining("its limit is 4"));
  }

  @ParameterizedTest
  @EnumSource
  void freeLock_withoutAFreePlace_isGranted(Kind kind) throws Exception {
    withoutFreePlaces(() -> kind.of(limited, name).acquire().release());
  }

  @ParameterizedTest
  @EnumSource
  void busyLock_withoutAFreePlace_isRefused_andStaysInNoQueue(Kind kind) throws Exception {
    Lease held = kind.block(other, name);

    withoutFreePlaces(
        () -> assertThat(kind.of(limited, name).tryAcquire(Duration.ofMinutes(30))).isEmpty());

    held.release();
    kind.block(other, name).release();
  }

  @ParameterizedTest
  @EnumSource
  void interruptedWaiter_freesItsPlace(Kind kind) throws Exception {
    try (Lease held = kind.block(other, name)) {
      Future<Lease> waiter = threads.submit(() -> kind.of(limited, name).acquire());
      await().until(() -> places() == 1);

      waiter.cancel(true);

      await().until(() -> places() == 0);
      held.ensureHeld();
    }
  }

  @ParameterizedTest
  @EnumSource
  void lockOfTheLockInterface_withoutAFreePlace_waits(Kind kind) throws Exception {
    Lease held = kind.block(other, name);
    Lock view = kind.of(limited, name).asLock();

    withoutFreePlaces(() -> {
      Future<?> waiter =
          threads.submit(() -> {
            view.lock();
            try {
              assertThat(held.isHeld()).isFalse();
            } finally {
              view.unlock();
            }
          });
      await().until(() -> waitersFor(name) == 1);
      held.release();
      waiter.get();
    });
  }

  @Test
  void burstOfReaders_isGranted() {
    DistributedLock read = Kind.READ_LOCK.of(limited, name);

    List<CompletableFuture<Lease>> readers =
        Stream.generate(() -> read.acquireAsync().toCompletableFuture()).limit(500).toList();

    List<Lease> leases = readers.stream().map(CompletableFuture::join).toList();
    assertThat(leases).allMatch(Lease::isHeld);
    leases.stream()
        .map(Lease::releaseAsync)
        .toList()
        .forEach(each -> each.toCompletableFuture().join());
  }

  @Test
  void reader_withoutAPlace_justAfterTheWriter_isGranted() throws Exception {
    DistributedLock read = Kind.READ_LOCK.of(limited, name);
    for (int round = 0; round < 10; round++) {
      Lease writer = Kind.WRITE_LOCK.block(other, name);
      List<CompletableFuture<ReleaseResult>> earlier = calls(read, MAX_WAITERS);
      await().until(() -> places() == earlier.size());

      writer.release();

      read.acquire().release();
      earlier.forEach(CompletableFuture::join);
    }
  }

  @Test
  void candidate_withoutAFreePlace_waitsAndLeads() throws Exception {
    CompletableFuture<Void> firstLeads = new CompletableFuture<>();
    CompletableFuture<Void> secondLeads = new CompletableFuture<>();
    LeaderElection.Candidacy first = lead(other, firstLeads);
    firstLeads.get();

    withoutFreePlaces(() -> {
      LeaderElection.Candidacy second = lead(limited, secondLeads);
      await().until(() -> waitersFor(name) == 1);
      first.resign();
      secondLeads.get();
      second.resign();
    });
  }

  private LeaderElection.Candidacy lead(LockClient client, CompletableFuture<Void> leads) {
    return client
        .election(name, OPTIONS)
        .lead(term -> {
          leads.complete(null);
          new CompletableFuture<Void>().get();
        });
  }

  /** For deployments that retain locks: a test that the subclass calls. */
  protected final void assertRetainedLockIsRecalled() throws Exception {
    LockOptions retained = OPTIONS.toBuilder().retain(Duration.ofMinutes(10)).build();
    withoutFreePlaces(() -> {
      other.lock(name, retained).acquire().release();
      assertThat(other.admin().retainedLocks()).contains(name);

      limited.lock(name, OPTIONS).acquire().release();
    });
  }

  /** For deployments that have latches: a test that the subclass calls. */
  protected final void assertLatchIsAwaited() throws Exception {
    withoutFreePlaces(() -> {
      Future<Boolean> waiter =
          threads.submit(() -> limited.latch(name, 1).await(Duration.ofMinutes(2)));
      await()
          .until(() ->
              other.admin().list(name, 10).locks().stream()
                  .anyMatch(lock -> lock.type() == LockType.LATCH));
      other.latch(name, 1).countDown("only");
      assertThat(waiter.get()).isTrue();
    });
  }
}
