package io.holdfast.examples.executablejar;

import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Profile;
import org.springframework.stereotype.Component;

/**
 * The database of the {@link Checkout}. Only the lock of a booking protects its row. A sale checks
 * that its seats are unsold, but two simultaneous sales could both pass that check. So the tests
 * see it if the reservations fail to keep them apart.
 */
@Component
@Profile("box-office")
final class Bookings {

  enum State {
    OPEN,
    PAYING,
    SOLD,
    REFUNDED
  }

  /** An attempt to pay. */
  record Payment(String id, String booking, Set<String> seats) {}

  /** A row. Its last payment has the number {@code attempts}. */
  record Booking(String id, Instant deadline, State state, int attempts, Set<String> seats) {

    Duration timeLeft() {
      Duration left = Duration.between(Instant.now(), deadline);
      if (!left.isPositive()) {
        throw new Closed();
      }
      return left;
    }

    Payment lastPayment() {
      return new Payment(id + "#" + attempts, id, seats);
    }

    private Booking with(State next) {
      return new Booking(id, deadline, next, attempts + (next == State.PAYING ? 1 : 0), seats);
    }

    private Booking with(Stream<String> next) {
      return new Booking(id, deadline, state, attempts, next.collect(Collectors.toSet()));
    }
  }

  /** The state or the deadline of a booking does not permit a call. */
  @SuppressWarnings("serial") // Never serialized.
  static final class Closed extends RuntimeException {}

  /** A booking no longer has the reservations of all its seats. */
  @SuppressWarnings("serial") // Never serialized.
  static final class SeatsLost extends RuntimeException {}

  private final Rows bookings;
  private final Rows sales;

  Bookings(@Value("${journal}") String journal) {
    this.bookings = new Rows(journal, "bookings");
    this.sales = new Rows(journal, "sales");
  }

  /** Creates a booking, unless it exists. */
  void open(String id, Duration time) {
    bookings.insert(id, format(new Booking(id, Instant.now().plus(time), State.OPEN, 0, Set.of())));
  }

  Booking get(String id) {
    String[] fields = bookings.find(id).orElseThrow().split(" ", -1);
    return new Booking(
        id,
        Instant.parse(fields[0]),
        State.valueOf(fields[1]),
        Integer.parseInt(fields[2]),
        fields[3].isEmpty() ? Set.of() : Set.of(fields[3].split(",", -1)));
  }

  private static String format(Booking row) {
    String seats = String.join(",", new TreeSet<>(row.seats()));
    return "%s %s %s %s".formatted(row.deadline(), row.state(), row.attempts(), seats);
  }

  private void save(Booking row) {
    bookings.update(row.id(), format(row));
  }

  Booking requireOpen(String id) {
    return require(get(id), Set.of(State.OPEN));
  }

  Booking requireUnpaid(String id) {
    Booking row = get(id);
    return require(row, row.seats().isEmpty() ? Set.of() : Set.of(State.OPEN, State.PAYING));
  }

  private static Booking require(Booking row, Set<State> states) {
    if (!states.contains(row.state()) || Instant.now().isAfter(row.deadline())) {
      throw new Closed();
    }
    return row;
  }

  boolean isAnySold(Set<String> seats) {
    return seats.stream().anyMatch(seat -> sales.find(seat).isPresent());
  }

  void addSeats(String id, Set<String> seats) {
    Booking row = get(id);
    save(row.with(Stream.concat(row.seats().stream(), seats.stream())));
  }

  void removeSeats(Booking row, Set<String> seats) {
    save(row.with(row.seats().stream().filter(seat -> !seats.contains(seat))));
  }

  Payment pendingPayment(Booking row) {
    Booking paying = row.state() == State.PAYING ? row : row.with(State.PAYING);
    save(paying);
    return paying.lastPayment();
  }

  boolean isPending(Payment payment) {
    Booking row = get(payment.booking());
    return row.state() == State.PAYING && row.lastPayment().id().equals(payment.id());
  }

  void reopen(Payment payment) {
    save(get(payment.booking()).with(State.OPEN));
  }

  /** May be repeated after a crash, which can leave some of the seats sold to this booking. */
  boolean sell(Payment payment) {
    String id = payment.booking();
    if (!payment.seats().stream().allMatch(seat -> sales.find(seat).orElse(id).equals(id))) {
      return false;
    }
    payment.seats().forEach(seat -> sales.update(seat, id));
    save(get(id).with(State.SOLD));
    return true;
  }

  void markForRefund(Payment payment) {
    save(get(payment.booking()).with(State.REFUNDED));
  }
}
