package io.holdfast.lock.engine.reentrant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.ReentrantDistributedLock;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.engine.lease.TimedLease;
import io.holdfast.lock.engine.locks.LockFactory;
import io.holdfast.lock.engine.runtime.CallerListener;
import io.holdfast.lock.testkit.MemoryBackend;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** For how long a lost lease refuses the commits of the thread that has acquired it. */
@SuppressWarnings("LockNotBeforeTry") // The tests end while they hold their locks.
class LeaseGuardTest implements CallerListener {

  private static final Duration FIXED_TIME = Duration.ofMinutes(1);

  private final VirtualRuntime runtime = new VirtualRuntime();
  private final MemoryBackend.Store store = new MemoryBackend.Store(runtime);
  private final LockClient client =
      DefaultLockClient.create(MemoryBackend.withTracking(store), LockOptions.defaults(), runtime);
  private final DistributedLock renewed = client.lock("a");
  private final DistributedLock fixed =
      client.lock("a", LockOptions.builder().fixedLease(FIXED_TIME).build());
  private Guard guard;

  /** The guard does not keep the lease from being collected. */
  private Lease lease;

  @Override
  public void beforeAcquisition(List<String> lockNames) {}

  @Override
  public void onAcquired(Lease acquired, Supplier<Guard> ofLease) {
    lease = acquired;
    guard = ofLease.get();
  }

  @Override
  public void onRelease(Lease released, boolean freesLock) {}

  @BeforeEach
  void listen() {
    LockFactory.of(client).orElseThrow().setCallerListener(this);
  }

  @AfterEach
  void close() {
    client.close();
  }

  private void lose(String name) {
    store.delete(name);
    runtime.advance(Duration.ofSeconds(11));
  }

  /** Begins a transaction, which is completed when the result is set. */
  private AtomicBoolean begin() {
    AtomicBoolean isCompleted = new AtomicBoolean();
    guard.onBegin(isCompleted::get);
    return isCompleted;
  }

  private void assertRefuses() {
    assertThatThrownBy(guard::beforeCommit).isInstanceOf(LeaseLostException.class);
  }

  private void assertEnded() {
    assertThat(guard.hasEnded()).isTrue();
    assertThatNoException().isThrownBy(guard::beforeCommit);
  }

  @Test
  void validLease_permitsCommits_andStaysGuarded() throws InterruptedException {
    renewed.acquire();

    guard.beforeCommit();

    assertThat(guard.hasEnded()).isFalse();
  }

  @Test
  void bareLease_refusesOneCommit() throws InterruptedException {
    renewed.acquire();
    lose("a");
    begin();

    assertRefuses();
    assertEnded();
  }

  @Test
  void bareMultiLock_refusesOneCommit_howeverManyPartsAreLost() throws InterruptedException {
    client.multiLock(List.of("a", "b", "c")).acquire();
    lose("a");
    lose("b");

    assertRefuses();
    assertEnded();
  }

  @Test
  void bareLease_thatIsClosedAfterItsLoss_refusesNothing() throws InterruptedException {
    renewed.acquire();
    lose("a");

    lease.close();

    assertEnded();
  }

  @Test
  void bareLease_thatAnotherThreadHasUsed_refusesNothing() throws InterruptedException {
    renewed.acquire();
    CompletableFuture.runAsync(lease::ensureHeld, task -> new Thread(task).start()).join();

    lose("a");

    assertEnded();
  }

  /** Such a callback runs on a thread of the client, which has not taken the lease over. */
  @Test
  void bareLease_thatItsLossCallbackHasUsed_refusesOneCommit() throws InterruptedException {
    renewed.acquire();
    lease.onLost(loss -> lease.fencingToken());
    CompletableFuture.runAsync(() -> lose("a"), task -> new Thread(task).start()).join();

    assertRefuses();
  }

  @Test
  void fixedLease_thatExpiresBeforeTheTransaction_refusesNothing() throws InterruptedException {
    fixed.acquire();
    runtime.advance(FIXED_TIME);
    begin();

    assertEnded();
  }

  @Test
  void fixedLease_thatExpiresDuringTheNextTransaction_refusesItsCommit()
      throws InterruptedException {
    fixed.acquire();
    begin();
    runtime.advance(FIXED_TIME);

    assertRefuses();
  }

  @Test
  void fixedLease_thatExpiresDuringALaterTransaction_refusesNothing() throws InterruptedException {
    fixed.acquire();
    begin().set(true);
    begin();
    runtime.advance(FIXED_TIME);

    assertEnded();
  }

  @Test
  void fixedLease_afterTheCommitOfAnInnerTransaction_stillGuardsTheOuterOne() {
    renewed.asReentrantLock().lock(FIXED_TIME.toSeconds(), TimeUnit.SECONDS);
    AtomicBoolean outer = begin();
    AtomicBoolean inner = begin();
    guard.beforeCommit();
    inner.set(true);
    runtime.advance(FIXED_TIME);

    assertRefuses();
    outer.set(true);
    assertEnded();
  }

  @Test
  void fixedLease_thatIsTakenAwayDuringTheTransaction_refusesItsCommit()
      throws InterruptedException {
    fixed.acquire();
    begin();

    lose("a");

    assertRefuses();
  }

  @Test
  void fixedLease_thatWasTakenAwayBeforeTheTransaction_refusesNothing()
      throws InterruptedException {
    fixed.acquire();
    lose("a");

    begin();

    assertEnded();
  }

  @Test
  void fixedLease_afterOneCommit_refusesNothing() throws InterruptedException {
    fixed.acquire();

    guard.beforeCommit();

    assertEnded();
  }

  @Test
  void withLease_refusesEachCommit_alsoAfterAFixedLeaseHasExpired() {
    assertThatThrownBy(() ->
            fixed.withLease(held -> {
              runtime.advance(FIXED_TIME);
              begin();
              assertRefuses();
              assertRefuses();
            }))
        .isInstanceOf(LeaseLostException.class);

    assertEnded();
  }

  @Test
  void reentrantLock_refusesEachCommitUntilItIsUnlocked() {
    ReentrantDistributedLock lock = renewed.asReentrantLock();
    lock.lock();
    lose("a");

    assertRefuses();
    assertRefuses();
    assertThatThrownBy(lock::unlock).isInstanceOf(LeaseLostException.class);
    assertEnded();
  }

  /** Such a thread skips its unlock, and goes back to its pool. */
  @Test
  void reentrantLock_whoseThreadHasSeenTheLoss_refusesNothing() {
    ReentrantDistributedLock lock = renewed.asReentrantLock();
    lock.lock();
    lose("a");

    assertThat(lock.isHeldByCurrentThread()).isFalse();

    assertEnded();
  }

  @Test
  void reentrantLock_whoseInnerCallHasSeenTheLoss_refusesOneCommit() {
    ReentrantDistributedLock lock = renewed.asReentrantLock();
    lock.lock();
    lock.lock();
    lose("a");

    assertThat(lock.isHeldByCurrentThread()).isFalse();

    assertRefuses();
    assertEnded();
  }

  @Test
  void reentrantLock_thatIsLockedAgainAfterTheLoss_refusesNothingForTheOldLease() {
    ReentrantDistributedLock lock = renewed.asReentrantLock();
    lock.lock();
    lock.lock();
    Guard ofOldLease = guard;
    lose("a");
    assertThat(lock.isHeldByCurrentThread()).isFalse();
    assertThatThrownBy(lock::lock).isInstanceOf(LeaseLostException.class);

    lock.lock();

    assertThatNoException().isThrownBy(ofOldLease::beforeCommit);
  }

  @Test
  void reentrantLock_thatWasLeftToExpire_refusesNothing() {
    renewed.asReentrantLock().lock(FIXED_TIME.toSeconds(), TimeUnit.SECONDS);

    runtime.advance(FIXED_TIME);

    assertEnded();
  }

  @Test
  void asLock_refusesNothing() {
    renewed.asLock().lock();

    lose("a");

    assertEnded();
  }

  @Test
  void timedLeaseOfAnAdapter_refusesNothing() throws InterruptedException {
    TimedLease.tryAcquire(client, "a", LockOptions.defaults(), Duration.ZERO, FIXED_TIME);

    lose("a");

    assertEnded();
  }
}
