package io.holdfast.lock.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockHolder;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.ReservationStatus;
import io.holdfast.lock.testkit.RealTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A lock that is reserved by one client, and resumed by any. */
public abstract class ReservationContract extends ContractKit {

  static final Duration TIME = RealTime.OUTLASTS_WAITS;
  static final String ANN = "session of Ann";
  static final String BOB = "session of Bob";

  /** Returns the names of the lock, in their order. */
  List<String> names() {
    return List.of(name);
  }

  final String lastName() {
    return names().get(names().size() - 1);
  }

  final DistributedLock seats(LockClient client, LockOptions options) {
    return names().size() == 1 ? client.lock(name, options) : client.multiLock(names(), options);
  }

  /** Returns the lock on another client. */
  final DistributedLock seats() {
    return seats(client(), HELD_FOR_AN_HOUR);
  }

  final void assertSeatsAreFree() throws InterruptedException {
    seats().tryAcquire(LONG).orElseThrow().close();
  }

  final Duration remaining(LockClient client, String lockName) {
    return client.admin().inspect(lockName).holders().get(0).remaining();
  }

  @AfterEach
  void deleteReservations() {
    names().forEach(this::deleteLock);
  }

  @Test
  void tryReserve_excludesAllOtherCalls() throws Exception {
    LockClient client = client();
    DistributedLock seats = seats(client, HELD_FOR_AN_HOUR);

    assertThat(seats.tryReserve(ANN, TIME)).isTrue();

    assertThat(seats.tryAcquire()).isEmpty();
    assertThat(seats.tryReserve(BOB, TIME)).isFalse();
    assertThat(seats.tryResume(BOB)).isEmpty();
    assertThat(lock(client(), lastName()).tryHoldFor(TIME)).isFalse();
    assertThat(client.admin().localLeases()).isEmpty();
  }

  @Test
  void tryResume_afterTheFirstClientHasClosed_givesALeaseWhoseReleaseFreesTheLock()
      throws Exception {
    LockClient first = clientToClose();
    Lease earlier = seats(first, HELD_FOR_AN_HOUR).acquire();
    earlier.close();
    assertThat(seats(first, HELD_FOR_AN_HOUR).tryReserve(ANN, Duration.ofDays(30))).isTrue();
    first.close();
    DistributedLock seats = seats();

    Lease lease = seats.tryResume(ANN).orElseThrow();

    assertThat(lease.lockName()).isEqualTo(seats.name());
    for (String part : names()) {
      assertThat(lease.fencingToken(part)).isGreaterThan(earlier.fencingToken(part));
    }
    lease.renew(TIME);
    assertThat(seats.tryAcquire()).isEmpty();
    assertThat(lease.release()).isEqualTo(ReleaseResult.RELEASED);
    assertThat(seats.tryResume(ANN)).isEmpty();
    assertSeatsAreFree();
  }

  @Test
  void tryResume_replacesTheTimeOfTheReservationByTheLeaseTime() {
    LockClient client = client();
    DistributedLock seats = seats(client, HELD_FOR_AN_HOUR);
    assertThat(seats.tryReserve(ANN, Duration.ofDays(30))).isTrue();

    try (Lease lease = seats.tryResume(ANN).orElseThrow()) {
      assertThat(lease.validity()).isLessThan(TIME);
      // The in-memory backend reports no time for a lease.
      assertThat(client.admin().inspect(lastName()).remaining()).isLessThanOrEqualTo(TIME);
    }
  }

  @Test
  void tryReserve_again_extendsTheTimeButNeverShortensIt() {
    LockClient client = client();
    DistributedLock seats = seats(client, HELD_FOR_AN_HOUR);
    assertThat(seats.tryReserve(ANN, TIME)).isTrue();

    assertThat(seats().tryReserve(ANN, Duration.ofDays(3))).isTrue();
    assertThat(seats.tryReserve(ANN, Duration.ofMillis(1))).isTrue();

    for (String part : names()) {
      assertThat(remaining(client, part)).isBetween(Duration.ofDays(2), Duration.ofDays(3));
    }
    seats.tryResume(ANN).orElseThrow().close();
  }

  @Test
  void tryReserve_whileTheLockIsResumed_returnsFalse() {
    DistributedLock seats = seats();
    assertThat(seats.tryReserve(ANN, TIME)).isTrue();
    Lease lease = seats.tryResume(ANN).orElseThrow();

    assertThat(seats.tryReserve(ANN, TIME)).isFalse();

    assertThat(lease.release()).isEqualTo(ReleaseResult.RELEASED);
  }

  @Test
  void tryResume_afterTheReservationHasExpired_isEmptyAndKeepsTheNextHolder() throws Exception {
    DistributedLock seats = seats();
    assertThat(seats.tryReserve(ANN, Duration.ofMillis(50))).isTrue();
    Lease next = seats().tryAcquire(LONG).orElseThrow();

    assertThat(seats.tryResume(ANN)).isEmpty();

    assertThat(next.release()).isEqualTo(ReleaseResult.RELEASED);
    assertThat(seats.tryResume(ANN)).isEmpty();
  }

  @Test
  void doubleClicks_allReserve_andExactlyOneResumes() throws Exception {
    List<DistributedLock> instances = List.of(seats(), seats());
    List<DistributedLock> clicks =
        Stream.generate(() -> instances).limit(2).flatMap(List::stream).toList();

    for (int round = 0; round < 5; round++) {
      assertThat(onThreads(clicks, seats -> () -> seats.tryReserve(ANN, TIME))).containsOnly(true);
      List<Lease> leases =
          onThreads(clicks, seats -> () -> seats.tryResume(ANN)).stream()
              .flatMap(Optional::stream)
              .toList();

      assertThat(leases).hasSize(1);
      assertThat(leases.get(0).release()).isEqualTo(ReleaseResult.RELEASED);
    }
  }

  final <T> List<T> onThreads(
      List<DistributedLock> locks, Function<DistributedLock, Callable<T>> call) throws Exception {
    List<T> results = new ArrayList<>();
    for (Future<T> result : threads.invokeAll(locks.stream().map(call).toList())) {
      results.add(result.get());
    }
    return results;
  }

  @Test
  void waiter_getsTheLockOnlyAfterTheLastLeaseIsClosed() throws Exception {
    DistributedLock seats = seats();
    assertThat(seats.tryReserve(ANN, TIME)).isTrue();
    LockClient other = client();
    CompletableFuture<Lease> waiter = lock(other, lastName()).acquireAsync().toCompletableFuture();
    await().until(() -> !other.admin().localWaiters().isEmpty());

    seats.tryResume(ANN).orElseThrow().reserve(ANN, TIME);
    Lease last = seats.tryResume(ANN).orElseThrow();

    assertThat(waiter).isNotDone();
    assertThat(last.release()).isEqualTo(ReleaseResult.RELEASED);
    try (Lease next = waiter.get()) {
      assertThat(next.fencingToken()).isGreaterThan(last.fencingToken(lastName()));
    }
  }

  @Test
  void reserve_endsTheLease_andAnotherClientResumesForTheNewOwner() throws Exception {
    DistributedLock seats = seats();
    Lease first = seats.acquire();

    first.reserve(BOB, TIME);

    assertThat(first.state()).isEqualTo(LeaseState.RELEASED);
    assertThat(first.release()).isEqualTo(ReleaseResult.ALREADY_RELEASED);
    assertThat(seats.tryAcquire()).isEmpty();
    try (Lease second = seats().tryResume(BOB).orElseThrow()) {
      assertThat(second.fencingToken()).isGreaterThan(first.fencingToken());
    }
  }

  @Test
  void reserve_afterALoss_throwsAndReservesNothing() throws Exception {
    Lease lease = seats().acquire();
    deleteLock(name);

    try (lease) {
      assertThatThrownBy(() -> lease.reserve(ANN, TIME)).isInstanceOf(LeaseLostException.class);
    }

    assertSeatsAreFree();
  }

  @Test
  void asynchronousCalls_reserveAndResume() throws Exception {
    DistributedLock seats = seats();

    assertThat(seats.tryReserveAsync(ANN, TIME).toCompletableFuture().get()).isTrue();
    assertThat(seats.tryReserveAsync(BOB, TIME).toCompletableFuture().get()).isFalse();
    Lease lease = seats.tryResumeAsync(ANN).toCompletableFuture().get().orElseThrow();
    lease.reserveAsync(BOB, TIME).toCompletableFuture().get();

    assertThat(seats.tryResumeAsync(ANN).toCompletableFuture().get()).isEmpty();
    seats.tryResumeAsync(BOB).toCompletableFuture().get().orElseThrow().close();
  }

  @Test
  void tryExtendReservation_extendsTheTimeButNeverShortensIt() {
    DistributedLock seats = seats();
    assertThat(seats.tryReserve(ANN, TIME)).isTrue();

    assertThat(seats().tryExtendReservation(ANN, Duration.ofDays(3))).isTrue();
    assertThat(seats.tryExtendReservation(ANN, Duration.ofMillis(1))).isTrue();

    assertThat(seats.reservationStatus(ANN).remaining())
        .isBetween(Duration.ofDays(2), Duration.ofDays(3));
  }

  @Test
  void tryExtendReservation_createsNone_andExtendsNoOtherHolder() {
    DistributedLock seats = seats();
    assertThat(seats.tryExtendReservation(ANN, TIME)).isFalse();
    assertThat(seats.tryReserve(BOB, TIME)).isTrue();

    assertThat(seats.tryExtendReservation(ANN, Duration.ofDays(3))).isFalse();

    assertThat(seats.reservationStatus(BOB).remaining()).isPositive().isLessThanOrEqualTo(TIME);
    try (Lease lease = seats.tryResume(BOB).orElseThrow()) {
      assertThat(seats.tryExtendReservation(BOB, TIME)).isFalse();
      lease.ensureHeld();
    }
  }

  @Test
  void cancelReservation_servesAWaiter() throws Exception {
    DistributedLock seats = seats();
    assertThat(seats.tryReserve(ANN, TIME)).isTrue();
    assertThat(seats.tryExtendReservation(ANN, TIME)).isTrue();
    LockClient other = client();
    CompletableFuture<Lease> waiter = lock(other, lastName()).acquireAsync().toCompletableFuture();
    await().until(() -> !other.admin().localWaiters().isEmpty());

    seats().cancelReservation(ANN);

    assertThat(waiter.get().release()).isEqualTo(ReleaseResult.RELEASED);
    assertSeatsAreFree();
  }

  @Test
  void cancelReservation_leavesAnotherOwner_andAResumedLease() {
    DistributedLock seats = seats();
    seats.cancelReservation(ANN);
    assertThat(seats.tryReserve(BOB, TIME)).isTrue();

    seats.cancelReservation(ANN);
    Lease lease = seats.tryResume(BOB).orElseThrow();
    seats.cancelReservation(BOB);

    assertThat(lease.release()).isEqualTo(ReleaseResult.RELEASED);
  }

  @Test
  void reservationStatus_tellsTheOwnerFromOtherHolders() throws Exception {
    DistributedLock seats = seats();
    Set<String> all = Set.copyOf(names());
    ReservationStatus taken = new ReservationStatus(Set.of(), all, Duration.ZERO);
    assertThat(seats.reservationStatus(ANN))
        .isEqualTo(new ReservationStatus(Set.of(), Set.of(), Duration.ZERO));

    Lease lease = seats.acquire();
    assertThat(seats.reservationStatus(ANN)).isEqualTo(taken);
    lease.reserve(ANN, TIME);

    assertThat(seats.reservationStatus(BOB)).isEqualTo(taken);
    assertThat(seats.reservationStatus(ANN).owned()).containsExactlyElementsOf(names());
    assertThat(seats.reservationStatus(ANN).taken()).isEmpty();
  }

  @Test
  void reservationStatus_refusesNoSimultaneousCallOfTheOwner() throws Exception {
    DistributedLock page = seats();
    DistributedLock payment = seats();
    assertThat(payment.tryReserve(ANN, TIME)).isTrue();

    for (int round = 0; round < 10; round++) {
      CompletableFuture<ReservationStatus> status =
          page.reservationStatusAsync(ANN).toCompletableFuture();
      assertThat(payment.tryExtendReservation(ANN, TIME)).isTrue();
      assertThat(status.get().owned()).containsExactlyElementsOf(names());
    }
  }

  @Test
  void asynchronousCalls_extendAndCancel() throws Exception {
    DistributedLock seats = seats();
    assertThat(seats.tryReserve(ANN, TIME)).isTrue();

    assertThat(seats.tryExtendReservationAsync(ANN, TIME).toCompletableFuture().get()).isTrue();
    seats.cancelReservationAsync(ANN).toCompletableFuture().get();

    assertThat(seats.tryExtendReservationAsync(ANN, TIME).toCompletableFuture().get()).isFalse();
    assertThat(seats.tryReserve(BOB, TIME)).isTrue();
  }

  @Test
  void inspect_showsTheReservationAndItsTime_butNotItsOwner() {
    LockClient client = client();
    assertThat(seats(client, HELD_FOR_AN_HOUR).tryReserve(ANN, Duration.ofDays(3))).isTrue();

    LockHolder holder = client.admin().inspect(lastName()).holders().get(0);

    assertThat(holder.state()).isEqualTo(LockHolder.State.RESERVED);
    assertThat(holder.owner()).matches("reservation:[0-9a-f]{32}");
    assertThat(holder.remaining()).isBetween(Duration.ofDays(2), Duration.ofDays(3));
  }
}
