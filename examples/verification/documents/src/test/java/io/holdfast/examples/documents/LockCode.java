package io.holdfast.examples.documents;

import io.holdfast.lock.DistributedLatch;
import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.DistributedReadWriteLock;
import io.holdfast.lock.DistributedSemaphore;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LossReason;
import java.time.Duration;
import java.util.List;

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

  static void resume(DistributedLock seats, String bookingId, Bookings bookings) {
    try (Lease lease = seats.tryResume(bookingId).orElseThrow(ReservationEnded::new)) {
      if (!bookings.chargeAndConfirm(bookingId)) { // has its own transaction
        lease.reserve(bookingId, Duration.ofMinutes(5)); // the buyer may try another card
      }
    }
  }

  static void latch(LockClient locks) throws InterruptedException {
    DistributedLatch ready = locks.latch("import:2024-06-01", 3); // opens after three parties

    ready.countDown("orders"); // repeated calls count once
    boolean open = ready.await(Duration.ofMinutes(5));
  }
}
