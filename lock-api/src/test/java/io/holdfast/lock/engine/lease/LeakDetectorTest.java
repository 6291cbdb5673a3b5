package io.holdfast.lock.engine.lease;

import static io.holdfast.lock.engine.EngineFixture.LEASE_TIME;
import static io.holdfast.lock.engine.EngineFixture.NAME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LossReason;
import io.holdfast.lock.engine.EngineFixture;
import io.holdfast.lock.engine.locks.DirectStages;
import io.holdfast.lock.testkit.ExpectedErrors;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Leases that the garbage collector reports as dropped, simulated without running it. */
class LeakDetectorTest {

  private final EngineFixture fixture = new EngineFixture();

  private ManagedLease dropped(LockOptions options) {
    ManagedLease lease = ((LeaseHandle) fixture.acquire(options)).managedLease();
    lease.enqueue();
    return lease;
  }

  @Test
  void droppedLease_isNoLongerRenewed() {
    ManagedLease lease = dropped(LockOptions.defaults());

    try (ExpectedErrors errors = ExpectedErrors.with("LEAK")) {
      fixture.runtime.advance(LEASE_TIME.dividedBy(3));
      assertThat(errors.messages()).hasSize(1);
    }
    assertThat(lease.grant().schedule.isAbandoned()).isTrue();
    fixture.runtime.advance(LEASE_TIME);

    assertThat(lease.state()).isEqualTo(LeaseState.LOST);
    assertThat(fixture.store.isHeld(NAME)).isFalse();
  }

  @Test
  void grant_onAnIoThread_leavesTheReportToTheTimer() {
    fixture.backend.treatAsIoThread(Thread.currentThread());
    dropped(LockOptions.defaults());

    try (ExpectedErrors errors = ExpectedErrors.with("LEAK")) {
      Lease next = DirectStages.acquire(fixture.client.lock("next")).toCompletableFuture().join();
      assertThat(errors.messages()).isEmpty();

      fixture.runtime.advance(LEASE_TIME.dividedBy(3));
      assertThat(errors.messages()).hasSize(1);
      assertThat(next.isHeld()).isTrue();
    }
  }

  @Test
  void droppedLease_whenItExpires_isLostAsLeaked() {
    ManagedLease lease = dropped(LockOptions.defaults());

    try (ExpectedErrors errors = ExpectedErrors.with("LEAK")) {
      fixture.runtime.advance(LEASE_TIME.multipliedBy(2));
      assertThat(errors.messages()).hasSize(1);
    }

    assertThat(lease.lossReason()).isEqualTo(LossReason.LEAKED);
  }

  @Test
  void droppedLease_ofAMultiLock_isReportedWithItsCallSite() {
    Lease lease =
        fixture.runtime.granted(
            fixture.client.multiLock(List.of("a", "b")).acquireAsync().toCompletableFuture());
    ((GrantedLease) lease).acquiredAt(() -> "Bank.transfer");

    try (ExpectedErrors errors = ExpectedErrors.with("Bank.transfer")) {
      ((LeaseHandle) lease.parts().get(1)).managedLease().enqueue();
      fixture.runtime.advance(LEASE_TIME.dividedBy(3));

      assertThat(errors.messages()).hasSize(1);
    }
  }

  /** After the grant, reading the stack would prolong the time for which the lock is held. */
  @ParameterizedTest
  @MethodSource("blockingCalls")
  void callSite_isReadBeforeTheGrant(BlockingCall call) throws Exception {
    Lease other = fixture.acquireByOther();
    FutureTask<Lease> acquisition = new FutureTask<>(() -> call.acquire(fixture.client.lock(NAME)));
    Thread caller = new Thread(acquisition, "caller");
    caller.start();
    await().until(() -> LockSupport.getBlocker(caller) != null);
    useUpTheSamplesOfThisSecond();

    other.release();

    ManagedLease lease = ((LeaseHandle) acquisition.get()).managedLease();
    assertThat(lease.acquiredAt()).doesNotContain("unknown place");
  }

  interface BlockingCall {
    Lease acquire(DistributedLock lock) throws InterruptedException;
  }

  @SuppressWarnings("MustBeClosedChecker") // The leases end with the virtual time.
  static Stream<Named<BlockingCall>> blockingCalls() {
    return Stream.of(
        Named.of("acquire", DistributedLock::acquire),
        Named.of("tryAcquire", lock -> lock.tryAcquire(LEASE_TIME).orElseThrow()),
        Named.of(
            "lock",
            lock -> {
              lock.asReentrantLock().lock();
              return lock.asReentrantLock().lease();
            }));
  }

  private void useUpTheSamplesOfThisSecond() throws InterruptedException {
    String callSite;
    do {
      try (Lease lease = fixture.client.lock("another").acquire()) {
        callSite = ((LeaseHandle) lease).managedLease().acquiredAt();
      }
    } while (!callSite.contains("not recorded"));
  }

  @Test
  void droppedFixedLeases_areReportedOnceAMinute() throws Exception {
    LockOptions fixed = LockOptions.builder().fixedLease(LEASE_TIME).build();

    try (ExpectedErrors errors = ExpectedErrors.with("LEAK: the lease on lock 'guard:")) {
      for (int i = 0; i < 10; i++) {
        Lease lease = fixture.client.lock("guard:" + i, fixed).tryAcquire().orElseThrow();
        ((LeaseHandle) lease).managedLease().enqueue();
      }

      assertThat(errors.messages()).hasSize(1);
    }
  }

  @Test
  void droppedLease_thatHasExpired_isNotReportedAsALeak() {
    ManagedLease lease = dropped(LockOptions.builder().fixedLease(LEASE_TIME).build());

    fixture.runtime.pause(LEASE_TIME);
    fixture.runtime.advance(LEASE_TIME);

    assertThat(lease.state()).isEqualTo(LeaseState.LOST);
    assertThat(lease.grant().schedule.isAbandoned()).isFalse();
  }

  /** The starter wraps locks in such proxies, and the JDK does not specify their package. */
  @Test
  void callSite_skipsAProxyOfTheJdk() {
    Supplier<?> proxy =
        (Supplier<?>)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Supplier.class},
                (self, method, arguments) -> LeakDetector.callSite().get());

    assertThat(proxy.get()).isEqualTo(LeakDetector.callSite().get());
  }
}
