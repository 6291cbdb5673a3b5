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

  // ---- waiters and losses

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
  void tryReserve_thatASecondClickAndItsSaleOvertake_leavesNoMutexReserved(
      boolean isReserved, int before) {
    List<String> names = List.of("a", "b");
    DistributedLock seats = fixture.other.multiLock(names);
    if (isReserved) {
      assertThat(seats.tryReserve(ANN, TIME)).isTrue();
    }
    CompletableFuture<Void> sold = new CompletableFuture<>();
    faults.inject("reserve", before, send -> sold.thenCompose(done -> send.get()));
    CompletionStage<Boolean> slow = faulty().multiLock(names).tryReserveAsync(ANN, TIME);
    assertThat(seats.tryReserve(ANN, TIME)).isTrue();
    seats.tryResume(ANN).orElseThrow().close();

    sold.complete(null);
    fixture.runtime.advance(MOMENT);

    assertThat(slow).isCompletedWithValue(true);
    assertThat(fixture.store.isAnythingHeld()).isFalse();
  }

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
  }

  @Test
  void calls_duringAShutdown_areRefused_butAHolderCanReserve() {
    Lease lease = fixture.acquire();
    ClientShutdown.of(fixture.client).orElseThrow().awaitLast(List.of(), Duration.ZERO);

    lease.reserve(ANN, TIME);

    assertFails(lock.tryResumeAsync(ANN), LockUnavailableException.class);
    assertThat(elsewhere.tryResume(ANN)).isPresent();
  }

  // ---- listeners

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
    public void onRelease(Lease lease, boolean freesLock) {}
  }

  @Test
  void calls_areReportedAsAcquisitions() {
    List<String> ends = new ArrayList<>();
    LockEvents events =
        new LockEvents() {
          @Override
          public Acquiring acquiring(String group, LockKind kind, String lockName) {
            return new Acquiring() {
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
    assertThat(seats.tryResume("bob")).isEmpty();

    assertThat(ends).containsExactly("a GRANTED", "b GRANTED", "a TAKEN", "b CANCELLED");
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
    lease.ensureHeld();
  }

  @Test
  void id_separatesTheOwnerFromTheNames() {
    assertThat(
            List.of(
                ReservationId.of("a", List.of("b", "c")),
                ReservationId.of("a", List.of("bc")),
                ReservationId.of("ab", List.of("c"))))
        .doesNotHaveDuplicates();
  }
}
