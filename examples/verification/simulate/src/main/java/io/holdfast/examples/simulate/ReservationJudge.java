package io.holdfast.examples.simulate;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Checks that a reservation excludes other holders, and that its owner can resume it.
 *
 * <p>The judge sees only calls and their results. A reservation <i>holds</i> from the reply that
 * confirms it, until its time may have passed or a call has resumed it. A call to resume that gives
 * no lease may still have replaced the reservation. The lock then stays held for that lease's time.
 */
final class ReservationJudge {

  /** Redis rounds times to milliseconds, and a lease ends a little before its key. */
  private static final long ROUNDING_NANOS = 4_000_000;

  /** An owner and the lock that it reserves. */
  record Booking(String owner, Want want) {
    @Override
    public String toString() {
      return want + " for " + owner;
    }
  }

  /** A call to resume. */
  static final class Resume {
    private final Booking booking;
    private final long startNanos;
    private final Duration leaseTime;

    /** When its last request can run. */
    private long activeUntilNanos = Long.MAX_VALUE;

    private long grantedAtNanos = -1;
    private boolean isEmpty;

    private Resume(Booking booking, long startNanos, Duration leaseTime) {
      this.booking = booking;
      this.startNanos = startNanos;
      this.leaseTime = leaseTime;
    }
  }

  private record Reservation(
      Booking booking, long startNanos, long confirmedNanos, Duration time) {}

  private final Judge judge;
  private final Timeline timeline;
  private final Duration requestTimeout;
  private final List<Reservation> reservations = new ArrayList<>();
  private final List<Resume> resumes = new ArrayList<>();
  private int resumed;

  ReservationJudge(Judge judge, Timeline timeline, Duration requestTimeout) {
    this.judge = judge;
    this.timeline = timeline;
    this.requestTimeout = requestTimeout;
  }

  /** Returns how many calls to resume have got a lease. */
  int resumed() {
    return resumed;
  }

  /** Returns the booking of a reservation that holds now. */
  Optional<Booking> holder() {
    return reservations.stream().filter(this::holds).map(Reservation::booking).findFirst();
  }

  /** Called when a call that began at the given time has confirmed a reservation. */
  void reserved(String client, Booking booking, long startNanos, Duration time) {
    reservations.removeIf(earlier -> !holds(earlier));
    Reservation reservation = new Reservation(booking, startNanos, timeline.nowNanos(), time);
    if (!holds(reservation)) {
      return;
    }
    holder()
        .filter(other -> !other.equals(booking))
        .map(other -> "it is reserved as " + other)
        .or(() -> judge.mutexHolder().map(grant -> grant.client() + " holds " + grant.want()))
        .ifPresent(other ->
            judge.overlap("%s has reserved %s while %s".formatted(client, booking, other)));
    reservations.add(reservation);
  }

  Resume resumes(Booking booking, Duration leaseTime) {
    Resume call = new Resume(booking, timeline.nowNanos(), leaseTime);
    resumes.add(call);
    return call;
  }

  /**
   * Called when a call to resume has ended in any way.
   *
   * @param mayRunLate whether one of its requests may have got no reply
   */
  void ended(Resume call, boolean mayRunLate) {
    call.activeUntilNanos = timeline.nowNanos() + (mayRunLate ? 3 * requestTimeout.toNanos() : 0);
  }

  void granted(Resume call) {
    resumed++;
    call.grantedAtNanos = timeline.nowNanos();
  }

  /** Checks that not all calls which began after a reservation was confirmed have found none. */
  void foundNothing(String client, Resume call) {
    call.isEmpty = true;
    for (Reservation reservation : reservations) {
      if (reservation.booking().equals(call.booking)
          && holds(reservation)
          && resumesOf(reservation).stream()
              .allMatch(one -> one.isEmpty && one.startNanos >= reservation.confirmedNanos())) {
        judge.violate(
            Violation.Invariant.RESERVATION_IS_KEPT,
            "%s could not resume %s, and no other call has".formatted(client, call.booking));
        return;
      }
    }
  }

  private boolean holds(Reservation reservation) {
    return lasts(reservation.startNanos(), reservation.time())
        && resumesOf(reservation).stream()
            .allMatch(call ->
                call.grantedAtNanos < reservation.startNanos()
                    && lasts(Math.max(call.startNanos, reservation.startNanos()), call.leaseTime));
  }

  /** Returns the calls whose requests may have found this reservation. */
  private List<Resume> resumesOf(Reservation reservation) {
    return resumes.stream()
        .filter(call -> call.booking.equals(reservation.booking()))
        .filter(call -> call.activeUntilNanos >= reservation.startNanos())
        .toList();
  }

  /** Returns whether a time that began no earlier than the given one still lasts on all clocks. */
  private boolean lasts(long startNanos, Duration time) {
    long nanos = time.toNanos() - 2 * Judge.driftNanos(time.toNanos()) - ROUNDING_NANOS;
    return timeline.nowNanos() < startNanos + nanos;
  }
}
