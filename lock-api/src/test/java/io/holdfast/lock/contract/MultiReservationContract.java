package io.holdfast.lock.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.ReleaseResult;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The contract of a reservation for a multi-lock, which is reserved as a whole or not at all. */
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
  void callsWithOtherNames_changeNoReservation() throws Exception {
    LockClient client = client();
    String free = name + ":0";
    assertThat(seats().tryReserve(ANN, TIME)).isTrue();

    for (List<String> others :
        List.of(
            List.of(name),
            names().subList(0, 2),
            List.of(free, name),
            List.of(name, name + ":b", name + ":c", name + ":d"))) {
      assertThat(client.multiLock(others, HELD_FOR_AN_HOUR).tryResume(ANN)).isEmpty();
      assertThat(client.multiLock(others, HELD_FOR_AN_HOUR).tryReserve(ANN, Duration.ofDays(3)))
          .isFalse();
    }

    assertThat(remaining(client, name)).isLessThanOrEqualTo(TIME);
    lock(client, free).tryAcquire(LONG).orElseThrow().close();
    assertThat(seats().tryResume(ANN).orElseThrow().release()).isEqualTo(ReleaseResult.RELEASED);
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
}
