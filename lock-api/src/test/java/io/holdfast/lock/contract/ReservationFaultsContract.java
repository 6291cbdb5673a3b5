package io.holdfast.lock.contract;

import static io.holdfast.lock.contract.ReservationContract.ANN;
import static io.holdfast.lock.contract.ReservationContract.BOB;
import static io.holdfast.lock.contract.ReservationContract.TIME;
import static io.holdfast.lock.testkit.InterceptedReservations.LOST_REPLY;
import static io.holdfast.lock.testkit.InterceptedReservations.LOST_REQUEST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.engine.SystemRuntime;
import io.holdfast.lock.engine.locks.LockFactory;
import io.holdfast.lock.testkit.InterceptedReservations;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A reservation of two mutexes whose requests are lost, repeated or late. A parameter is the number
 * of requests that succeed before the fault.
 */
public abstract class ReservationFaultsContract extends ContractKit {

  private static final LockOptions RETRIED = HELD_FOR_AN_HOUR.toBuilder().retryTime(LONG).build();

  private final List<String> names = List.of(name, name + ":b");
  private InterceptedReservations faults;
  private LockClient faulty;
  private LockClient healthy;

  @BeforeEach
  void connect() {
    healthy = client();
    faults = new InterceptedReservations(LockFactory.of(client()).orElseThrow().engine().backend);
    faulty =
        DefaultLockClient.create(faults.backend(), HELD_FOR_AN_HOUR, SystemRuntime.start("faulty"));
  }

  @AfterEach
  void closeAndDelete() {
    faulty.close();
    names.forEach(this::deleteLock);
  }

  private DistributedLock seats(LockClient client) {
    return client.multiLock(names, HELD_FOR_AN_HOUR);
  }

  private static void assertUnavailable(ThrowingCallable call) {
    assertThatThrownBy(call)
        .isInstanceOf(LockUnavailableException.class)
        .hasMessageNotContaining(ANN);
  }

  private void assertResumable(String owner) {
    assertThat(seats(healthy).tryResume(owner).orElseThrow().release())
        .isEqualTo(ReleaseResult.RELEASED);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void tryReserve_withALostReply_throwsAndLeavesNothing(int before) throws Exception {
    faults.inject("reserve", before, LOST_REPLY);

    assertUnavailable(() -> assertThat(seats(faulty).tryReserve(ANN, TIME)).isTrue());

    seats(healthy).tryAcquire(LONG).orElseThrow().close();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3})
  void tryReserve_againWithALostReply_keepsTheReservation(int before) {
    assertThat(seats(faulty).tryReserve(ANN, TIME)).isTrue();
    faults.inject("reserve", before, LOST_REPLY);

    assertUnavailable(() -> assertThat(seats(faulty).tryReserve(ANN, TIME)).isTrue());
    faulty.close(); // Waits for its releases.

    assertResumable(ANN);
  }

  @Test
  void tryReserve_whoseFailureComesAfterASecondClick_keepsTheReservation() {
    CompletableFuture<Void> timeout = new CompletableFuture<>();
    CompletableFuture<Boolean> hasRun = new CompletableFuture<>();
    faults.inject(
        "reserve",
        1,
        send ->
            send.get()
                .thenRun(() -> hasRun.complete(true))
                .thenCompose(done -> timeout)
                .thenCompose(done -> LOST_REQUEST.apply(send)));
    CompletableFuture<Boolean> first =
        seats(faulty).tryReserveAsync(ANN, TIME).toCompletableFuture();
    assertThat(hasRun).succeedsWithin(LONG);
    assertThat(seats(healthy).tryReserve(ANN, TIME)).isTrue();

    timeout.complete(null);
    assertThat(first).failsWithin(LONG);
    faulty.close();

    assertResumable(ANN);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void tryResume_withALostReply_throwsAndPutsTheReservationBack(int before) {
    assertThat(seats(healthy).tryReserve(ANN, Duration.ofDays(3))).isTrue();
    faults.inject("resume", before, LOST_REPLY);

    assertUnavailable(() -> assertThat(seats(faulty).tryResume(ANN)).isPresent());

    for (String part : names) {
      assertThat(healthy.admin().inspect(part).holders().get(0).remaining())
          .isBetween(Duration.ofDays(2), Duration.ofDays(3));
    }
    assertResumable(ANN);
  }

  @Test
  void tryResume_whosePutBackFailsAtFirst_putsTheReservationBackLater() {
    assertThat(seats(healthy).tryReserve(ANN, TIME)).isTrue();
    faults.inject("resume", 0, LOST_REPLY);
    faults.inject("putBack", 0, LOST_REQUEST);

    assertUnavailable(() -> assertThat(seats(faulty).tryResume(ANN)).isPresent());

    await().until(() -> seats(healthy).tryResume(ANN), Optional::isPresent).orElseThrow().close();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void callsWithARetryTime_succeedAfterALostReply(int before) {
    DistributedLock seats = faulty.multiLock(names, RETRIED);
    faults.inject("reserve", before, LOST_REPLY);
    faults.inject("resume", before, LOST_REPLY);
    faults.inject("convert", before, LOST_REPLY);

    assertThat(seats.tryReserve(ANN, TIME)).isTrue();
    seats.tryResume(ANN).orElseThrow().reserve(BOB, TIME);

    assertResumable(BOB);
  }

  @ParameterizedTest
  @CsvSource({"0, true", "1, true", "0, false", "1, false"})
  void reserve_withoutAReply_throwsAndIsRepeated(int before, boolean hasRun) throws Exception {
    Lease lease = seats(faulty).acquire();
    faults.inject("convert", before, hasRun ? LOST_REPLY : LOST_REQUEST);

    assertUnavailable(() -> lease.reserve(ANN, TIME));

    assertThat(lease.release()).isEqualTo(ReleaseResult.ALREADY_RELEASED);
    await().until(() -> seats(healthy).tryResume(ANN), Optional::isPresent).orElseThrow().close();
  }

  @Test
  void tryResume_whenTheReservationExpiresBetweenTwoMutexes_isEmptyAndKeepsNoMutex()
      throws Exception {
    assertThat(seats(healthy).tryReserve(ANN, SHORT)).isTrue();
    CompletableFuture<Lease> next = lock(healthy, name + ":b").acquireAsync().toCompletableFuture();
    faults.inject("resume", 1, send -> next.thenCompose(afterTheExpiry -> send.get()));

    assertThat(seats(faulty).tryResume(ANN)).isEmpty();

    assertThat(next.get().release()).isEqualTo(ReleaseResult.RELEASED);
    seats(healthy).tryAcquire(LONG).orElseThrow().close();
  }

  /** Returns the requests of these kinds for both mutexes, as they are sent. */
  private List<Supplier<CompletionStage<?>>> record(String... methods) {
    List<Supplier<CompletionStage<?>>> sent = new CopyOnWriteArrayList<>();
    for (String method : methods) {
      for (int i = 0; i < names.size(); i++) {
        faults.inject(
            method,
            i,
            send -> {
              sent.add(send);
              return send.get();
            });
      }
    }
    return sent;
  }

  private static void repeat(List<Supplier<CompletionStage<?>>> requests, int count) {
    assertThat(requests).hasSize(count);
    requests.forEach(request -> request.get().toCompletableFuture().join());
  }

  @Test
  void repeatedRequests_ofAnEarlierLease_doNotTouchItsReservation() {
    List<Supplier<CompletionStage<?>>> sent = record("resume", "convert");
    assertThat(seats(faulty).tryReserve(BOB, TIME)).isTrue();
    seats(faulty).tryResume(BOB).orElseThrow().reserve(BOB, TIME);

    repeat(sent, 4);

    assertResumable(BOB);
  }

  /** An extension replaces the token, so only the receipt of a retried resume shows its repeat. */
  @Test
  void repeatedRequests_ofAnEarlierLease_doNotTouchTheNextReservation() {
    List<Supplier<CompletionStage<?>>> sent = record("resume", "convert");
    DistributedLock seats = faulty.multiLock(names, RETRIED);
    assertThat(seats.tryReserve(BOB, TIME)).isTrue();
    seats.tryResume(BOB).orElseThrow().reserve(BOB, TIME);
    assertThat(seats.tryReserve(BOB, TIME)).isTrue();

    repeat(sent, 4);

    assertResumable(BOB);
  }

  @ParameterizedTest
  @CsvSource({"0, true", "1, true", "0, false", "1, false"})
  void tryExtendReservation_withoutAReply_throwsAndKeepsTheReservation(int before, boolean hasRun) {
    assertThat(seats(healthy).tryReserve(ANN, TIME)).isTrue();
    faults.inject("reserve", before, hasRun ? LOST_REPLY : LOST_REQUEST);

    assertUnavailable(() -> assertThat(seats(faulty).tryExtendReservation(ANN, TIME)).isTrue());
    faulty.close(); // Waits for any release.

    assertResumable(ANN);
  }

  @Test
  void tryExtendReservation_repeatedAfterACancellation_reservesNothing() {
    assertThat(seats(healthy).tryReserve(ANN, TIME)).isTrue();
    List<Supplier<CompletionStage<?>>> sent = record("reserve");
    assertThat(seats(faulty).tryExtendReservation(ANN, TIME)).isTrue();
    seats(healthy).cancelReservation(ANN);

    repeat(sent, 2);

    assertThat(seats(healthy).reservationStatus(ANN).owned()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"0, true", "1, true", "0, false", "1, false"})
  void cancelReservation_withoutAReply_throwsAndIsRepeated(int before, boolean hasRun)
      throws Exception {
    assertThat(seats(healthy).tryReserve(ANN, TIME)).isTrue();
    faults.inject("releaseAll", before, hasRun ? LOST_REPLY : LOST_REQUEST);

    assertUnavailable(() -> seats(faulty).cancelReservation(ANN));

    seats(healthy).tryAcquire(LONG).orElseThrow().close();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void statusAndCancellation_thatCannotReadAMutex_throw(int before) {
    faults.inject("read", before, LOST_REPLY);
    assertUnavailable(() -> seats(faulty).cancelReservation(ANN));

    faults.inject("read", before, LOST_REPLY);
    assertUnavailable(() -> assertThat(seats(faulty).reservationStatus(ANN)).isNull());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void extensionAndCancellation_withARetryTime_succeedAfterALostReply(int before) {
    DistributedLock seats = faulty.multiLock(names, RETRIED);
    assertThat(seats.tryReserve(ANN, TIME)).isTrue();
    faults.inject("reserve", before, LOST_REPLY);
    faults.inject("read", before, LOST_REPLY);
    faults.inject("releaseAll", before, LOST_REQUEST);

    assertThat(seats.tryExtendReservation(ANN, TIME)).isTrue();
    seats.cancelReservation(ANN);

    assertThat(seats(healthy).tryReserve(BOB, TIME)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void cancelReservation_repeatedAfterTheNextReservation_leavesIt(boolean isExtended) {
    List<Supplier<CompletionStage<?>>> sent = record("releaseAll");
    reserveAndExtend(isExtended);
    seats(faulty).cancelReservation(ANN);
    reserveAndExtend(isExtended);

    repeat(sent, 2);

    assertResumable(ANN);
  }

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void cancelReservation_thatArrivesAfterAnExtension_leavesIt(
      boolean wasExtended, boolean isByTryReserve) {
    reserveAndExtend(wasExtended);
    CountDownLatch haveRead = new CountDownLatch(names.size());
    CompletableFuture<Void> extended = new CompletableFuture<>();
    for (int i = 0; i < names.size(); i++) {
      faults.inject(
          "releaseAll",
          i,
          send -> {
            haveRead.countDown();
            return extended.thenCompose(done -> send.get());
          });
    }
    CompletionStage<Void> late = faulty.multiLock(names, RETRIED).cancelReservationAsync(ANN);
    await().until(() -> haveRead.getCount() == 0);

    DistributedLock seats = seats(healthy);
    assertThat(isByTryReserve ? seats.tryReserve(ANN, TIME) : seats.tryExtendReservation(ANN, TIME))
        .isTrue();
    extended.complete(null);

    assertThat(late).succeedsWithin(LONG);
    assertResumable(ANN);
  }

  private void reserveAndExtend(boolean isExtended) {
    assertThat(seats(healthy).tryReserve(ANN, TIME)).isTrue();
    assertThat(!isExtended || seats(healthy).tryExtendReservation(ANN, TIME)).isTrue();
  }
}
