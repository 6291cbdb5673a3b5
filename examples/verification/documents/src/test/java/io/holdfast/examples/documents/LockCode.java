package io.holdfast.examples.documents;

import io.holdfast.lock.DistributedLatch;
import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.DistributedReadWriteLock;
import io.holdfast.lock.DistributedSemaphore;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LossReason;
import io.holdfast.lock.ReservationStatus;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** Code from docs/locks.md: it must compile unchanged. */
@SuppressWarnings({"UnusedVariable", "try"}) // The samples end where the reader's code continues.
final class LockCode {

  private LockCode() {}

  /** The reader's own class, whose methods all do the same work. */
  record Service(Runnable work) {

    private void show(String catalog) {
      work.run();
    }

    private void train(String model) {
      work.run();
    }

    private void ship(String what) {
      work.run();
    }

    private void alert(LossReason reason) {}

    void refusingRepetitions(LockClient locks, String order) {
      if (locks.lock("ship:42").tryHoldFor(Duration.ofMinutes(5))) {
        ship(order); // at most once in five minutes
      }
    }

    void mutex(LockClient locks, String order) throws InterruptedException {
      DistributedLock lock = locks.lock("order:42");

      try (Lease lease = lock.acquire()) { // waits up to 10 s, then LockTimeoutException
        ship(order);
      }
    }

    void checkingForALoss(DistributedLock lock, List<String> parcels) throws InterruptedException {
      try (Lease lease = lock.acquire()) {
        lease.onLost(loss -> alert(loss.reason())); // once, on a callback thread
        for (String parcel : parcels) {
          lease.ensureHeld(); // LeaseLostException after a loss
          ship(parcel);
        }
      }
    }

    void readWriteLock(LockClient locks, String catalog) throws InterruptedException {
      DistributedReadWriteLock lock = locks.readWriteLock("catalog");

      try (Lease lease = lock.readLock().acquire()) { // shared with other readers
        show(catalog);
      }
    }

    void semaphore(LockClient locks, String model) throws InterruptedException {
      DistributedSemaphore gpus = locks.semaphore("gpus", 8);

      try (Lease lease = gpus.permits(3).acquire()) { // three permits, or none
        train(model);
      }
    }
  }

  /** The reader's own service. */
  interface Bookings {
    boolean chargeAndConfirm(String bookingId);
  }

  /** The reader's own exception. */
  @SuppressWarnings("serial")
  static final class ReservationEnded extends RuntimeException {}

  static boolean reserve(LockClient locks, String bookingId) {
    DistributedLock seats = locks.multiLock(List.of("seat:7a", "seat:7b"));

    boolean isReserved = seats.tryReserve(bookingId, Duration.ofMinutes(10));
    return isReserved;
  }

  /** The checkout of the manual of commit 1bd4b96a1, which must keep working. */
  static void resume(DistributedLock seats, String bookingId, Bookings bookings) {
    try (Lease lease = seats.tryResume(bookingId).orElseThrow(ReservationEnded::new)) {
      if (!bookings.chargeAndConfirm(bookingId)) { // has its own transaction
        lease.reserve(bookingId, Duration.ofMinutes(5)); // the buyer may try another card
      }
    }
  }

  record SeatMap(Set<String> own, Set<String> ofOthers, Duration timeLeft) {}

  static SeatMap seatMap(LockClient locks, List<String> allSeats, String bookingId) {
    ReservationStatus status = locks.multiLock(allSeats).reservationStatus(bookingId);

    return new SeatMap(status.owned(), status.taken(), status.remaining());
  }

  static boolean reservePatiently(
      LockClient locks, List<String> seats, String bookingId, Duration time) {
    LockOptions patient = LockOptions.builder().retryTime(Duration.ofSeconds(10)).build();

    boolean isReserved = locks.multiLock(seats, patient).tryReserve(bookingId, time);
    return isReserved;
  }

  interface ExportQueue {
    void send(String exportId);
  }

  interface Exports {
    void run(String exportId, long fencingToken);
  }

  static void handOver(Lease lease, String exportId, ExportQueue queue) {
    lease.reserve(exportId, Duration.ofMinutes(10));
    queue.send(exportId);
  }

  static void takeOver(DistributedLock lock, String exportId, Exports exports) {
    try (Lease lease = lock.tryResume(exportId).orElseThrow()) {
      exports.run(exportId, lease.fencingToken());
    }
  }

  static void latch(LockClient locks) throws InterruptedException {
    DistributedLatch ready = locks.latch("import:2024-06-01", 3); // opens after three parties

    ready.countDown("orders"); // repeated calls count once
    boolean open = ready.await(Duration.ofMinutes(5));
  }
}
