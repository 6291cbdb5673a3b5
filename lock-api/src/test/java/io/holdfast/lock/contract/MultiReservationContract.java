package io.holdfast.lock.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.ReservationStatus;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The contract of reservations for a multi-lock, which applies each call to several names. */
public abstract class MultiReservationContract extends ReservationContract {

  @Override
  final List<String> names() {
    return List.of(name, name + ":b", name + ":c");
  }

  @Test
  void tryReserve_withOneMutexHeld_leavesNoneReserved_evenAfterDoubleClicks() throws Exception {
    List<DistributedLock> clicks = List.of(seats(), seats(), seats());
    try (Lease held = lock(client(), lastName()).acquire()) {
      assertThat(onThreads(clicks, seats -> () -> seats.tryReserve(ANN, TIME))).containsOnly(false);
      held.ensureHeld();
    }

    assertSeatsAreFree();
  }

  @Test
  void owner_addsASeat_dropsOne_andPaysForFewer() {
    LockClient client = client();
    DistributedLock first = client.multiLock(names().subList(0, 2));
    DistributedLock last = client.multiLock(names().subList(1, 3));
    assertThat(first.tryReserve(ANN, TIME)).isTrue();

    assertThat(last.tryReserve(ANN, TIME)).isTrue();
    assertThat(seats().tryExtendReservation(ANN, TIME)).isTrue();
    client.lock(name).cancelReservation(ANN);

    assertThat(client.lock(name).tryReserve(BOB, TIME)).isTrue();
    assertThat(last.tryExtendReservation(ANN, TIME)).isTrue();
  }

  @Test
  void tryResume_ofSomeNames_leavesTheOthersReserved() {
    assertThat(seats().tryReserve(ANN, TIME)).isTrue();

    client().multiLock(names().subList(0, 2)).tryResume(ANN).orElseThrow().close();

    assertThat(seats().reservationStatus(ANN).owned()).containsExactly(lastName());
  }

  @Test
  void tryReserve_thatIsRefused_keepsWhatTheOwnerHad() throws Exception {
    LockClient client = client();
    assertThat(client.lock(name).tryReserve(ANN, TIME)).isTrue();
    assertThat(client.lock(lastName()).tryReserve(BOB, TIME)).isTrue();

    assertThat(seats().tryReserve(ANN, TIME)).isFalse();

    lock(client, name + ":b").tryAcquire(LONG).orElseThrow().close();
    assertThat(seats().reservationStatus(ANN).owned()).containsExactly(name);
  }

  @Test
  void owner_whoseSeatWasTakenAway_keepsAndCancelsTheOthers() {
    LockClient client = client();
    DistributedLock seats = seats(client, HELD_FOR_AN_HOUR);
    assertThat(seats.tryReserve(ANN, TIME)).isTrue();
    deleteLock(name);
    assertThat(client.lock(name).tryReserve(BOB, TIME)).isTrue();

    assertThat(seats.tryExtendReservation(ANN, TIME)).isFalse();
    ReservationStatus status = seats.reservationStatus(ANN);
    assertThat(status.taken()).containsExactly(name);
    assertThat(client.multiLock(status.owned()).tryExtendReservation(ANN, TIME)).isTrue();
    seats.cancelReservation(ANN);

    assertThat(seats.reservationStatus(BOB).owned()).containsExactly(name);
    assertThat(seats.reservationStatus(BOB).taken()).isEmpty();
  }

  @Test
  void reservationStatus_hasTheLeastTimeOfTheOwnersNames() {
    LockClient client = client();
    assertThat(client.lock(name).tryReserve(ANN, Duration.ofDays(30))).isTrue();
    assertThat(client.lock(name + ":b").tryReserve(ANN, Duration.ofDays(3))).isTrue();
    assertThat(client.lock(lastName()).tryReserve(BOB, TIME)).isTrue();

    assertThat(seats().reservationStatus(ANN).remaining())
        .isBetween(Duration.ofDays(2), Duration.ofDays(3));
  }

  @Test
  void tryReserve_ofTwoOverlappingCarts_succeedsForOne() throws Exception {
    List<String> row = IntStream.range(10, 20).mapToObj(i -> name + ":" + i).toList();
    LockClient client = client();
    DistributedLock ofAnn = client.multiLock(row.subList(0, 9));
    DistributedLock ofBob = client().multiLock(row.subList(1, 10));

    for (int round = 0; round < 5; round++) {
      CompletableFuture<Boolean> ann = ofAnn.tryReserveAsync(ANN, TIME).toCompletableFuture();
      assertThat(ofBob.tryReserve(BOB, TIME)).isNotEqualTo(ann.get());
      ofAnn.cancelReservation(ANN);
      ofBob.cancelReservation(BOB);
    }
  }

  @Test
  void tryResume_afterOneMutexHasANewHolder_isEmptyAndChangesNothing() throws Exception {
    LockClient client = client();
    DistributedLock seats = seats(client, HELD_FOR_AN_HOUR);
    assertThat(seats.tryReserve(ANN, Duration.ofDays(3))).isTrue();
    deleteLock(lastName());
    Lease next = lock(client(), lastName()).acquire();

    assertThat(seats.tryResume(ANN)).isEmpty();
    assertThat(seats.tryReserve(ANN, Duration.ofDays(30))).isFalse();

    assertThat(remaining(client, name)).isBetween(Duration.ofDays(2), Duration.ofDays(3));
    assertThat(next.release()).isEqualTo(ReleaseResult.RELEASED);
    assertThat(seats.tryReserve(ANN, TIME)).isTrue();
    seats.tryResume(ANN).orElseThrow().close();
  }

  @Test
  void lockOfSeveralRequests_isReservedAndResumedAsAWhole() throws Exception {
    LockClient client = client();
    List<String> many = IntStream.range(1_000, 1_260).mapToObj(i -> name + ":" + i).toList();
    DistributedLock seats = client.multiLock(many, HELD_FOR_AN_HOUR);
    try (Lease held = lock(client, many.get(259)).acquire()) {
      assertThat(seats.tryReserve(BOB, TIME)).isFalse();
      held.ensureHeld();
    }
    seats.tryAcquire(LONG).orElseThrow().reserve(ANN, TIME);

    assertThat(seats.tryReserve(ANN, TIME)).isTrue();

    assertThat(seats.tryResume(ANN).orElseThrow().release()).isEqualTo(ReleaseResult.RELEASED);
  }

  @Test
  void lockOfSeveralRequests_isExtendedReadAndCancelled() {
    List<String> many = IntStream.range(1_000, 1_260).mapToObj(i -> name + ":" + i).toList();
    DistributedLock seats = client().multiLock(many, HELD_FOR_AN_HOUR);
    assertThat(seats.tryReserve(ANN, TIME)).isTrue();

    assertThat(seats.tryExtendReservation(ANN, Duration.ofDays(3))).isTrue();
    ReservationStatus status = seats.reservationStatus(ANN);
    seats.cancelReservation(ANN);

    assertThat(status.owned()).containsExactlyElementsOf(many);
    assertThat(status.remaining()).isGreaterThan(Duration.ofDays(2));
    assertThat(seats.reservationStatus(BOB).taken()).isEmpty();
  }
}
