package io.holdfast.examples.simulate;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Checks that a reservation excludes other holders, and that its owner finds it. Every lock of the
 * simulation has the mutex {@link Worker#LOCK}, so any two calls overlap.
 *
 * <p>The judge sees only calls and their results. A reservation <i>holds</i> from the reply that
 * confirms it, until its time may have passed, a call has resumed it, or a cancellation may have
 * freed it. A call to resume that gives no lease may still have replaced the reservation. The lock
 * then stays held for that lease's time. A cancellation cannot free what was reserved or extended
 * after its end, however late its requests arrive.
 */
final class ReservationJudge {

  /** Redis rounds times to milliseconds, and a lease ends a little before its key. */
  private static final long ROUNDING_NANOS = 4_000_000;

  /** An owner and the lock that it reserves. */
  record Booking(String owner, Want want) {

    /** Returns whether this booking has the owner and all mutexes of the other. */
    boolean covers(Booking other) {
      return owner.equals(other.owner) && (want.equals(other.want) || want.equals(Want.MULTI_LOCK));
    }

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

  /** A call to cancel. */
  static final class Cancellation {
    private final String owner;
    private long endNanos = Long.MAX_VALUE;

    private Cancellation(String owner) {
      this.owner = owner;
    }
  }

  private record Reservation(
      Booking booking, long startNanos, long confirmedNanos, Duration time) {}

  private final Judge judge;
  private final Timeline timeline;
  private final Duration requestTimeout;
  private final List<Reservation> reservations = new ArrayList<>();
  private final List<Resume> resumes = new ArrayList<>();
  private final List<Cancellation> cancellations = new ArrayList<>();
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
        .filter(other -> !other.owner().equals(booking.owner()))
        .map(other -> "it is reserved as " + other)
        .or(() -> judge.mutexHolder().map(grant -> grant.client() + " holds " + grant.want()))
        .ifPresent(other ->
            judge.overlap("%s has reserved %s while %s".formatted(client, booking, other)));
    reservations.add(reservation);
  }

  Cancellation cancels(String owner) {
    Cancellation call = new Cancellation(owner);
    cancellations.add(call);
    return call;
  }

  void ended(Cancellation call) {
    call.endNanos = timeline.nowNanos();
  }

  /** Checks an extension or a status that began at the given time, and has found no reservation. */
  void missed(String client, Booking booking, long startNanos) {
    if (untouchedSince(startNanos).anyMatch(reserved -> reserved.covers(booking))) {
      judge.violate(
          Violation.Invariant.RESERVATION_IS_KEPT,
          "%s has not found the reservation of %s".formatted(client, booking));
    }
  }

  /** Checks a status that began at the given time, and has found a reservation of its owner. */
  void found(String client, Booking booking, long startNanos) {
    untouchedSince(startNanos)
        .filter(other -> !other.owner().equals(booking.owner()))
        .findFirst()
        .ifPresent(other ->
            judge.overlap(
                "%s has found %s while it is reserved as %s".formatted(client, booking, other)));
  }

  /** Returns the reservations that have held since that time, and that no call has resumed. */
  private Stream<Booking> untouchedSince(long startNanos) {
    return reservations.stream()
        .filter(one -> one.confirmedNanos() <= startNanos && holds(one) && resumesOf(one).isEmpty())
        .map(Reservation::booking);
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
      if (reservation.booking().covers(call.booking)
          && holds(reservation)
          && resumesOf(reservation).stream()
              .allMatch(one ->
                  one.isEmpty
                      && reservation.booking().covers(one.booking)
                      && one.startNanos >= reservation.confirmedNanos())) {
        judge.violate(
            Violation.Invariant.RESERVATION_IS_KEPT,
            "%s could not resume %s, and no other call has".formatted(client, call.booking));
        return;
      }
    }
  }

  private boolean holds(Reservation reservation) {
    return lasts(reservation.startNanos(), reservation.time())
        && cancellations.stream()
            .filter(call -> call.owner.equals(reservation.booking().owner()))
            .allMatch(call -> call.endNanos < reservation.startNanos())
        && resumesOf(reservation).stream()
            .allMatch(call ->
                call.grantedAtNanos < reservation.startNanos()
                    && lasts(Math.max(call.startNanos, reservation.startNanos()), call.leaseTime));
  }

  /** Returns the calls whose requests may have found this reservation. */
  private List<Resume> resumesOf(Reservation reservation) {
    return resumes.stream()
        .filter(call -> call.booking.owner().equals(reservation.booking().owner()))
        .filter(call -> call.activeUntilNanos >= reservation.startNanos())
        .toList();
  }

  /** Returns whether a time that began no earlier than the given one still lasts on all clocks. */
  private boolean lasts(long startNanos, Duration time) {
    long nanos = time.toNanos() - 2 * Judge.driftNanos(time.toNanos()) - ROUNDING_NANOS;
    return timeline.nowNanos() < startNanos + nanos;
  }
}
