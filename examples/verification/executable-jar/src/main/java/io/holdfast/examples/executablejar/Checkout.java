package io.holdfast.examples.executablejar;

import io.holdfast.examples.executablejar.Bookings.Booking;
import io.holdfast.examples.executablejar.Bookings.Payment;
import io.holdfast.examples.executablejar.Bookings.SeatsLost;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.DistributedLock;
import java.time.Duration;
import java.util.Set;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Profile;
import org.springframework.stereotype.Service;

/** The sample of docs/reservations.md. */
@Profile("box-office")
@Service
class Checkout {
  @Autowired LockClient locks;
  @Autowired Bookings bookings; // your rows: each method has its own transaction

  @DistributedLock(name = "booking", key = "#{#id}")
  public boolean add(String id, Set<String> seats) {
    Duration left = bookings.requireOpen(id).timeLeft(); // throws if expired or in a payment
    if (bookings.isAnySold(seats) || !locks.multiLock(seats).tryReserve(id, left)) {
      return false;
    }
    bookings.addSeats(id, seats);
    return true;
  }

  @DistributedLock(name = "booking", key = "#{#id}")
  public void drop(String id, Set<String> seats) {
    bookings.removeSeats(bookings.requireOpen(id), seats);
    locks.multiLock(seats).cancelReservation(id);
  }

  @DistributedLock(name = "booking", key = "#{#id}")
  public Payment beginPayment(String id) {
    Booking booking = bookings.requireUnpaid(id); // throws if expired or without seats
    if (!locks.multiLock(booking.seats()).tryExtendReservation(id, Duration.ofMinutes(5))) {
      throw new SeatsLost(); // your exception
    }
    return bookings.pendingPayment(booking); // the same payment until it is settled
  }

  @DistributedLock(name = "booking", key = "#{#payment.booking}")
  public void settle(Payment payment, boolean isPaid) {
    if (!bookings.isPending(payment)) {
      return; // the webhook or another click was first
    }
    var seats = locks.multiLock(payment.seats());
    if (!isPaid) {
      bookings.reopen(payment);
    } else if (!seats.tryReserve(payment.booking(), Duration.ofMinutes(1)) // also if expired
        || !bookings.sell(payment)) { // false if a seat's unique key is taken
      bookings.markForRefund(payment);
    }
  }
}
