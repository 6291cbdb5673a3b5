package io.holdfast.lock.engine.reservation;

import static io.holdfast.lock.engine.EngineFixture.LEASE_TIME;
import static io.holdfast.lock.engine.EngineFixture.NAME;
import static io.holdfast.lock.testkit.InterceptedReservations.LOST_REQUEST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.engine.EngineFixture;
import io.holdfast.lock.engine.locks.ClientShutdown;
import io.holdfast.lock.engine.locks.LockFactory;
import io.holdfast.lock.engine.runtime.CallerListener;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.LockBackend;
import io.holdfast.lock.spi.LockEvents;
import io.holdfast.lock.spi.LockKind;
import io.holdfast.lock.spi.ReservationBackend.ReserveReply;
import io.holdfast.lock.spi.ReservationId;
import io.holdfast.lock.testkit.InterceptedReservations;
import io.holdfast.lock.testkit.MemoryBackend;
import io.holdfast.lock.testkit.MemoryBackend.Fault;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ReservationTest {

  private static final String ANN = "ann";
  private static final Duration TIME = Duration.ofMinutes(10);
  private static final Duration MOMENT = Duration.ofMillis(1);

  private final EngineFixture fixture = new EngineFixture();
  private final DistributedLock lock = fixture.client.lock(NAME);
  private final DistributedLock elsewhere = fixture.other.lock(NAME);
  private final InterceptedReservations faults = new InterceptedReservations(fixture.backend);

  private LockClient faulty() {
    return DefaultLockClient.create(faults.backend(), LockOptions.defaults(), fixture.runtime);
  }

  private void reserve() {
    assertThat(elsewhere.tryReserve(ANN, TIME)).isTrue();
  }

  private void assertFails(CompletionStage<?> call, Class<? extends Throwable> cause) {
    fixture.runtime.advance(MOMENT);
    assertThatThrownBy(() -> call.toCompletableFuture().getNow(null)).hasCauseInstanceOf(cause);
  }

  // ---- time

  @Test
  void reservation_isNotRenewed_andLastsExactlyItsTime() {
    assertThat(lock.tryReserve(ANN, TIME)).isTrue();
    long requests = fixture.backend.requests();

    fixture.runtime.advance(TIME.minus(MOMENT));
    assertThat(fixture.store.isHeld(NAME)).isTrue();
    fixture.runtime.advance(MOMENT);

    assertThat(fixture.store.isHeld(NAME)).isFalse();
    assertThat(fixture.backend.requests()).isEqualTo(requests).isOne();
  }

  @Test
  void resumedLease_thatIsLost_interruptsItsThread() {
    LockOptions interrupting =
        LockOptions.builder().fixedLease(Duration.ofSeconds(1)).interruptOnLoss(true).build();
    reserve();
    Lease lease = fixture.client.lock(NAME, interrupting).tryResume(ANN).orElseThrow();

    fixture.runtime.advance(Duration.ofSeconds(2));

    assertThat(Thread.interrupted()).isTrue();
    assertThat(lease.isHeld()).isFalse();
  }

  @Test
  void resumedLease_isRenewedBeyondTheTimeOfTheReservation() {
    reserve();
    Lease lease = lock.tryResume(ANN).orElseThrow();

    fixture.runtime.advance(TIME.multipliedBy(2));

    assertThat(lease.state()).isEqualTo(LeaseState.HELD);
  }

  @Test
  void tryResume_whoseGrantArrivesAfterItsLeaseTime_throwsAndPutsTheReservationBack() {
    reserve();
    fixture.backend.inject(Fault.DELAYS_REPLY);
    LockOptions brief = LockOptions.builder().maxHold(Duration.ofSeconds(1)).build();
    CompletionStage<?> call = fixture.client.lock(NAME, brief).tryResumeAsync(ANN);
    fixture.runtime.advance(Duration.ofMillis(1_100));
    fixture.backend.inject(Fault.NONE);

    fixture.backend.sendDelayedReplies();

    assertFails(call, LockUnavailableException.class);
    assertThat(elsewhere.tryResume(ANN)).isPresent();
  }

  @Test
  void tryResume_thatRunsAfterItsPutBack_isUndoneAgain() {
    reserve();
    List<Supplier<CompletionStage<?>>> late = new ArrayList<>();
    faults.inject(
        "resume",
        0,
        send -> {
          late.add(send);
          return LOST_REQUEST.apply(send);
        });
    assertFails(faulty().lock(NAME).tryResumeAsync(ANN), LockUnavailableException.class);

    late.get(0).get();
    fixture.runtime.advance(LEASE_TIME.multipliedBy(2));

    assertThat(elsewhere.tryResume(ANN)).isPresent();
  }

  @Test
  void reserve_inALongOutage_stopsAfterTheLeaseTime() {
    Lease lease = fixture.acquire();
    fixture.backend.inject(Fault.FAILS);
    assertFails(lease.reserveAsync(ANN, TIME), LockUnavailableException.class);
    fixture.runtime.advance(LEASE_TIME.multipliedBy(2));
    long requests = fixture.backend.requests();

    fixture.runtime.advance(TIME);

    assertThat(fixture.backend.requests()).isEqualTo(requests);
  }

  @Test
  void calls_inAnOutage_failAfterTheirRetryTime() {
    fixture.backend.inject(Fault.FAILS);
    LockOptions retried = LockOptions.builder().retryTime(Duration.ofSeconds(5)).build();
    CompletionStage<?> call = fixture.client.lock(NAME, retried).tryResumeAsync(ANN);

    fixture.runtime.advance(Duration.ofMillis(4_990));
    assertThat(call.toCompletableFuture()).isNotDone();
    fixture.runtime.advance(Duration.ofMillis(20));

    assertFails(call, LockUnavailableException.class);
  }

  @Test
  void burstOfCalls_onASilentBackend_failsWithinAFewTimeouts() {
    fixture.backend.inject(Fault.DELAYS_REPLY);
    List<CompletableFuture<Boolean>> calls =
        IntStream.range(0, 5_000)
            .mapToObj(i -> fixture.client.lock("seat:" + i).tryReserveAsync(ANN, TIME))
            .map(CompletionStage::toCompletableFuture)
            .toList();

    fixture.runtime.advance(Duration.ofSeconds(3));

    assertThat(calls).allMatch(CompletableFuture::isCompletedExceptionally);
  }

  @Test
  void reserve_ofALargeLockOnASilentBackend_failsWithinAFewTimeouts() throws Exception {
    List<String> names = IntStream.range(0, 3_000).mapToObj(i -> "seat:" + i).toList();
    Lease lease = fixture.client.multiLock(names).acquire();
    fixture.backend.inject(Fault.DELAYS_REPLY);
    CompletionStage<?> call = lease.reserveAsync(ANN, TIME);

    fixture.runtime.advance(
        Duration.ofNanos(
            2 * LockFactory.of(fixture.client).orElseThrow().engine().replyLimitNanos()));

    assertFails(call, LockUnavailableException.class);
  }

  // ---- calls of one owner

  @Test
  void tryReserve_ofARetainedLockThatASecondClickReservesFirst_succeeds() {
    faults.inject(
        "reserve",
        0,
        send -> {
          reserve();
          return CompletableFuture.completedStage(new ReserveReply.Undecided(0));
        });

    assertThat(faulty().lock(NAME).tryReserve(ANN, TIME)).isTrue();
  }

  /** With an earlier reservation, the last two of four requests extend it. */
  @ParameterizedTest
  @CsvSource({"false, 1", "true, 2", "true, 3"})
  void tryReserve_whileAnotherTabDropsItsFirstName_keepsItsSecondName(
      boolean isReserved, int before) {
    List<String> names = List.of("a", "b");
    DistributedLock seats = fixture.other.multiLock(names);
    if (isReserved) {
      assertThat(seats.tryReserve(ANN, TIME)).isTrue();
    }
    CompletableFuture<Void> dropped = new CompletableFuture<>();
    faults.inject("reserve", before, send -> dropped.thenCompose(done -> send.get()));
    CompletionStage<Boolean> slow = faulty().multiLock(names).tryReserveAsync(ANN, TIME);
    fixture.other.lock("a").cancelReservation(ANN);

    dropped.complete(null);
    fixture.runtime.advance(MOMENT);

    assertThat(slow).isCompletedWithValue(true);
    assertThat(seats.reservationStatus(ANN).owned()).contains("b");
  }

  // ---- the order of requests

  private static List<String> row(int count) {
    return IntStream.range(0, count).mapToObj(i -> "seat:" + (1_000 + i)).toList();
  }

  /** Returns the number of requests that a call sends while its second one has no reply. */
  private long requestsOf(String method, Runnable call) {
    faults.inject(method, 1, send -> send.get().thenCompose(reply -> new CompletableFuture<>()));
    long before = fixture.backend.requests();
    call.run();
    return fixture.backend.requests() - before;
  }

  @Test
  void callsThatTakeOrExtend_goInOrder_andTheStatusIsParallel() {
    DistributedLock seats = faulty().multiLock(row(20));
    assertThat(seats.tryReserve(ANN, TIME)).isTrue();

    assertThat(
            requestsOf("reserve", () -> assertThat(seats.tryReserveAsync(ANN, TIME)).isNotDone()))
        .isEqualTo(2);
    assertThat(
            requestsOf(
                "reserve",
                () -> assertThat(seats.tryExtendReservationAsync(ANN, TIME)).isNotDone()))
        .isEqualTo(2);
    assertThat(requestsOf("read", () -> assertThat(seats.reservationStatusAsync(ANN)).isNotDone()))
        .isEqualTo(20);
    assertThat(requestsOf("resume", () -> assertThat(seats.tryResumeAsync(ANN)).isNotDone()))
        .isEqualTo(2);
  }

  @Test
  void tryResume_ofHundredsOfRequests_isParallel() {
    DistributedLock seats = faulty().multiLock(row(257));
    assertThat(seats.tryReserve(ANN, TIME)).isTrue();

    assertThat(requestsOf("resume", () -> assertThat(seats.tryResumeAsync(ANN)).isNotDone()))
        .isEqualTo(257);
  }

  @Test
  void tryResume_whoseLeaseIsTooShortForTheOrder_succeeds() {
    LockOptions brief = LockOptions.builder().leaseTime(Duration.ofSeconds(1)).build();
    DistributedLock seats = fixture.client.multiLock(row(30), brief);
    assertThat(seats.tryReserve(ANN, TIME)).isTrue();
    fixture.backend.inject(Fault.DELAYS_REPLY);
    CompletableFuture<Optional<Lease>> call = seats.tryResumeAsync(ANN).toCompletableFuture();

    for (int roundTrips = 0; roundTrips < 5; roundTrips++) {
      fixture.runtime.advance(Duration.ofMillis(60));
      fixture.backend.sendDelayedReplies();
    }

    assertThat(call).isCompletedWithValueMatching(Optional::isPresent);
  }

  /** In order, the call would take 18 s, and the names have 4 s left. */
  @ParameterizedTest
  @ValueSource(strings = {"create", "extend"})
  void call_whoseOrderWouldOutlastTheReservations_hasAllNamesAtItsEnd(String kind) {
    Duration brief = Duration.ofSeconds(4);
    DistributedLock seats = fixture.client.multiLock(row(300));
    if (kind.equals("extend")) {
      assertThat(seats.tryReserve(ANN, brief)).isTrue();
    }
    fixture.backend.inject(Fault.DELAYS_REPLY);
    CompletionStage<Boolean> call =
        kind.equals("create")
            ? seats.tryReserveAsync(ANN, brief)
            : seats.tryExtendReservationAsync(ANN, TIME);

    while (!call.toCompletableFuture().isDone()) {
      fixture.runtime.advance(Duration.ofMillis(60));
      fixture.backend.sendDelayedReplies();
    }

    assertThat(call).isCompletedWithValue(true);
    assertThat(row(300)).allMatch(fixture.store::isHeld);
  }

  // ---- other holders

  @Test
  void tryReserve_ofAFreeLockWithAWaiter_leavesItToThatWaiter() {
    fixture.acquireByOther();
    CompletableFuture<Lease> waiter = fixture.acquireAsync(LockOptions.defaults());
    fixture.store.delete(NAME);

    assertThat(elsewhere.tryReserve(ANN, TIME)).isFalse();

    assertThat(fixture.runtime.granted(waiter).isHeld()).isTrue();
  }

  @Test
  void tryReserve_thatCannotFreeARetainedLock_throwsInsteadOfReturningFalse() {
    LockOptions retained = LockOptions.builder().retain(TIME).build();
    LockClient retaining =
        DefaultLockClient.create(
            MemoryBackend.withTracking(fixture.store), retained, fixture.runtime);
    fixture.runtime.granted(retaining.lock(NAME).acquireAsync().toCompletableFuture()).close();
    LockBackend backend =
        (LockBackend)
            Proxy.newProxyInstance(
                LockBackend.class.getClassLoader(),
                new Class<?>[] {LockBackend.class},
                (proxy, method, arguments) ->
                    method.getName().equals("release")
                        ? LOST_REQUEST.apply(() -> null)
                        : method.invoke(fixture.backend, arguments));
    LockClient client = DefaultLockClient.create(backend, LockOptions.defaults(), fixture.runtime);

    assertFails(client.lock(NAME).tryReserveAsync(ANN, TIME), LockUnavailableException.class);
  }

  @Test
  void reserve_handsTheLockToNoLocalWaiter() {
    LockOptions local = LockOptions.builder().localHandover(8, Duration.ofMinutes(1)).build();
    Lease first = fixture.acquire(local);
    CompletableFuture<Lease> second = fixture.acquireAsync(local);
    first.release(); // Only the grant of a waiter permits handovers.
    CompletableFuture<Lease> third = fixture.acquireAsync(local);

    fixture.runtime.granted(second).reserve(ANN, TIME);
    fixture.runtime.advance(Duration.ofSeconds(2));

    assertThat(third).isNotDone();
    elsewhere.tryResume(ANN).orElseThrow().close();
    assertThat(fixture.runtime.granted(third).isHeld()).isTrue();
  }

  @Test
  void reserve_endsTheLeaseBeforeItsRequest() {
    Lease lease = fixture.runtime.granted(faulty().lock(NAME).acquireAsync().toCompletableFuture());
    List<LeaseState> states = new ArrayList<>();
    faults.inject(
        "convert",
        0,
        send -> {
          states.add(lease.state());
          return send.get();
        });

    lease.reserve(ANN, TIME);

    assertThat(states).containsExactly(LeaseState.RELEASED);
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "b", "c"})
  void reserve_thatFindsOneMutexLost_releasesTheOthers(String lost) throws Exception {
    List<String> names = List.of("a", "b", "c");
    Lease lease = fixture.client.multiLock(names).acquire();
    fixture.store.takeOver(lost);

    assertThatThrownBy(() -> lease.reserve(ANN, TIME))
        .isInstanceOf(LeaseLostException.class)
        .hasMessageContaining("'" + lost + "'");

    assertThat(names).filteredOn(fixture.store::isHeld).containsExactly(lost);
  }

  @Test
  void reserve_whoseRetryFindsOneMutexLost_releasesTheOthers() throws Exception {
    LockOptions retried = LockOptions.builder().retryTime(Duration.ofSeconds(5)).build();
    Lease lease = faulty().multiLock(List.of("a", "b", "c"), retried).acquire();
    faults.inject("convert", 0, LOST_REQUEST);
    CompletionStage<?> call = lease.reserveAsync(ANN, TIME);
    fixture.store.takeOver("b");

    fixture.runtime.advance(Duration.ofSeconds(1));

    assertThat(List.of("a", "b", "c")).filteredOn(fixture.store::isHeld).containsExactly("b");
    assertFails(call, LeaseLostException.class);
  }

  @Test
  void reserve_repeatedAfterAnotherClientHasResumed_reportsNoLoss() {
    LockOptions retried = LockOptions.builder().retryTime(Duration.ofSeconds(5)).build();
    Lease lease = fixture.acquire(retried);
    fixture.backend.inject(Fault.LOSES_REPLY);
    CompletionStage<?> call = lease.reserveAsync(ANN, TIME);
    fixture.backend.inject(Fault.NONE);
    Lease resumed = elsewhere.tryResume(ANN).orElseThrow();

    fixture.runtime.advance(Duration.ofSeconds(1));

    assertFails(call, LockUnavailableException.class);
    assertThat(resumed.release()).isEqualTo(ReleaseResult.RELEASED);
  }

  @Test
  void reserve_ofAReleasedLease_throws() {
    Lease lease = fixture.acquire();
    lease.close();

    assertThatIllegalStateException().isThrownBy(() -> lease.reserve(ANN, TIME));
    assertThat(fixture.store.isAnythingHeld()).isFalse();
  }

  // ---- cancellation and shutdown

  @Test
  void tryResume_cancelledBeforeItsReply_putsTheReservationBack() {
    reserve();
    fixture.backend.inject(Fault.DELAYS_REPLY);
    lock.tryResumeAsync(ANN).toCompletableFuture().cancel(false);
    fixture.backend.inject(Fault.NONE);

    fixture.backend.sendDelayedReplies();

    assertThat(fixture.client.admin().localLeases()).isEmpty();
    assertThat(elsewhere.tryResume(ANN)).isPresent();
  }

  @Test
  void tryResume_cancelledWhileItsLeaseIsOnItsWayToTheCaller_putsTheReservationBack() {
    reserve();
    fixture.backend.inject(Fault.DELAYS_REPLY);
    CompletableFuture<Optional<Lease>> call = lock.tryResumeAsync(ANN).toCompletableFuture();
    fixture.backend.inject(Fault.NONE);
    fixture.runtime.beforeCallbacks(() -> call.cancel(false));

    fixture.backend.sendDelayedReplies();
    fixture.runtime.advance(MOMENT);

    assertThat(call).isCancelled();
    assertThat(fixture.client.admin().localLeases()).isEmpty();
    assertThat(elsewhere.tryResume(ANN)).isPresent();
  }

  @Test
  void tryReserve_cancelled_leavesNothing() {
    fixture.backend.inject(Fault.DELAYS_REPLY);
    lock.tryReserveAsync(ANN, TIME).toCompletableFuture().cancel(false);
    fixture.backend.inject(Fault.NONE);

    fixture.backend.sendDelayedReplies();

    assertThat(fixture.store.isAnythingHeld()).isFalse();
  }

  @Test
  void cancelReservation_whoseCallerGivesUpBeforeItsRead_leavesTheNextReservation() {
    CompletableFuture<Void> reserved = new CompletableFuture<>();
    faults.inject("read", 0, send -> reserved.thenCompose(done -> send.get()));
    faulty().lock(NAME).cancelReservationAsync(ANN).toCompletableFuture().cancel(false);
    reserve();

    reserved.complete(null);
    fixture.runtime.advance(MOMENT);

    assertThat(fixture.store.isHeld(NAME)).isTrue();
  }

  @Test
  void tryResume_whoseClientStopsBeforeTheReply_putsTheReservationBack() {
    reserve();
    fixture.backend.inject(Fault.DELAYS_REPLY);
    CompletionStage<?> call = lock.tryResumeAsync(ANN);
    fixture.backend.inject(Fault.NONE);

    ClientShutdown.of(fixture.client).orElseThrow().abandon();
    fixture.backend.sendDelayedReplies();

    assertFails(call, LockUnavailableException.class);
    assertThat(elsewhere.tryResume(ANN)).isPresent();
  }

  @Test
  void reserve_thatWaitsForARetry_failsWhenItsClientStops() {
    Lease lease = fixture.acquire(LockOptions.builder().retryTime(TIME).build());
    fixture.backend.inject(Fault.FAILS);
    CompletionStage<?> call = lease.reserveAsync(ANN, TIME);

    ClientShutdown.of(fixture.client).orElseThrow().abandon();

    assertFails(call, LockUnavailableException.class);
  }

  @Test
  void calls_ofAClosedClient_throw() {
    fixture.client.close();

    assertThatIllegalStateException().isThrownBy(() -> lock.tryResume(ANN).orElseThrow());
    assertThatIllegalStateException()
        .isThrownBy(() -> assertThat(lock.tryReserve(ANN, TIME)).isTrue());
    assertThatIllegalStateException().isThrownBy(() -> lock.cancelReservation(ANN));
    assertThatIllegalStateException()
        .isThrownBy(() -> assertThat(lock.reservationStatus(ANN)).isNull());
  }

  @Test
  void calls_duringAShutdown_areRefused_butAHolderCanReserve() {
    Lease lease = fixture.acquire();
    ClientShutdown.of(fixture.client).orElseThrow().awaitLast(List.of(), Duration.ZERO);

    lease.reserve(ANN, TIME);

    assertFails(lock.tryResumeAsync(ANN), LockUnavailableException.class);
    assertThat(elsewhere.tryResume(ANN)).isPresent();
  }

  @Test
  void duringAShutdown_anOwnerCanReadExtendAndCancel() {
    reserve();
    ClientShutdown.of(fixture.client).orElseThrow().awaitLast(List.of(), Duration.ZERO);

    assertThat(lock.reservationStatus(ANN).owned()).containsExactly(NAME);
    assertThat(lock.tryExtendReservation(ANN, TIME)).isTrue();
    lock.cancelReservation(ANN);

    assertThat(fixture.store.isAnythingHeld()).isFalse();
  }

  // ---- listeners

  @Test
  void tryReserve_thatAFrameworkFailsAfterTheReply_leavesNothing() {
    LockFactory.of(fixture.client).orElseThrow().setCallerListener(new RefusingListener());

    assertThatThrownBy(() -> assertThat(lock.tryReserve(ANN, TIME)).isTrue()).hasMessage("refused");

    assertThat(fixture.store.isAnythingHeld()).isFalse();
  }

  @Test
  void tryResume_thatAFrameworkRefusesAfterTheGrant_putsTheReservationBack() {
    reserve();
    LockFactory.of(fixture.client).orElseThrow().setCallerListener(new RefusingListener());

    assertThatThrownBy(() -> lock.tryResume(ANN).orElseThrow()).hasMessage("refused");

    assertThat(elsewhere.tryResume(ANN)).isPresent();
  }

  private static final class RefusingListener implements CallerListener {
    @Override
    public void beforeAcquisition(List<String> lockNames) {}

    @Override
    public void onAcquired(Lease lease, Supplier<Guard> guard) {
      throw new IllegalStateException("refused");
    }

    @Override
    public void onReserved(String lockName) {
      throw new IllegalStateException("refused");
    }

    @Override
    public void onRelease(Lease lease, boolean freesLock) {}
  }

  @Test
  void callsThatTakeALock_areReportedAsAcquisitions() {
    List<String> ends = new ArrayList<>();
    LockEvents events =
        new LockEvents() {
          @Override
          public Acquiring acquiring(String group, LockKind kind, String lockName) {
            return new Acquiring() {
              @Override
              public void contended() {
                ends.add(lockName + " contended");
              }

              @Override
              public void ended(AcquireEnd end, @Nullable Throwable failure) {
                ends.add(lockName + " " + end);
              }
            };
          }
        };
    DistributedLock seats =
        DefaultLockClient.create(fixture.backend, LockOptions.defaults(), fixture.runtime, events)
            .multiLock(List.of("a", "b"));

    assertThat(seats.tryReserve(ANN, TIME)).isTrue();
    assertThat(seats.tryReserve("bob", TIME)).isFalse();
    assertThat(ends)
        .containsExactly("a GRANTED", "b GRANTED", "a contended", "a TAKEN", "b CANCELLED");
    ends.clear();

    assertThat(seats.tryExtendReservation(ANN, TIME)).isTrue();
    assertThat(seats.reservationStatus(ANN).owned()).hasSize(2);
    seats.cancelReservation(ANN);
    assertThat(seats.tryResume(ANN)).isEmpty();
    assertThat(ends).containsExactly("a TAKEN", "b CANCELLED");
  }

  // ---- refusals

  @Test
  void otherKindsOfLocks_refuseReservations_andKeepTheirLeases() throws Exception {
    for (DistributedLock other :
        List.of(
            fixture.client.readWriteLock(NAME).readLock(),
            fixture.client.readWriteLock(NAME).writeLock(),
            fixture.client.semaphore(NAME, 1).permit())) {
      try (Lease lease = other.acquire()) {
        for (Runnable call :
            List.<Runnable>of(
                () -> assertThat(other.tryReserve(ANN, TIME)).isTrue(),
                () -> assertThat(other.tryExtendReservation(ANN, TIME)).isTrue(),
                () -> assertThat(other.reservationStatus(ANN)).isNull(),
                () -> other.cancelReservation(ANN),
                () -> other.tryResume(ANN).orElseThrow(),
                () -> lease.reserve(ANN, TIME))) {
          assertThatThrownBy(call::run)
              .isInstanceOf(UnsupportedOperationException.class)
              .hasMessageContainingAll("'job' is not a mutex", "multiLock");
        }
        lease.ensureHeld();
      }
    }
  }

  @Test
  void blankOwner_andTimeOutOfRange_areRefused() {
    Lease lease = fixture.acquire();

    assertThatIllegalArgumentException()
        .isThrownBy(() -> lease.reserve(" ", TIME))
        .withMessage("owner must not be blank");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> assertThat(lock.tryReserve(ANN, Duration.ZERO)).isTrue())
        .withMessageStartingWith("time must be more than zero");
    assertThatThrownBy(() -> assertThat(lock.tryExtendReservation(ANN, null)).isTrue())
        .hasMessage("time must not be null");
    lease.ensureHeld();
  }

  @Test
  void id_separatesTheOwnerFromTheNames() {
    assertThat(
            List.of(
                ReservationId.of("a", List.of("b", "c")).name(),
                ReservationId.of("a", List.of("bc")).name(),
                ReservationId.of("ab", List.of("c")).name()))
        .doesNotHaveDuplicates();
  }

  /** Redis stores these digests. The two names are those that commit 1bd4b96a1 computes. */
  @Test
  void id_hasTheSameDigestsInAllVersions() {
    ReservationId id = ReservationId.of("ann", List.of("job", "seat"));
    LeaseKey request = new LeaseKey("job", "0123456789abcdefghijkl", TIME, Duration.ZERO);

    assertThat(id.nameFor("job")).isEqualTo("reservation:035b8536f6f665ea0d759a8dc192bfc3");
    assertThat(id.keyOf(request).token())
        .isEqualTo("0123456789e_-FRnNCQaSl@reservation:451c218f9f49df42f741ee8735e1a5b2");
  }
}
