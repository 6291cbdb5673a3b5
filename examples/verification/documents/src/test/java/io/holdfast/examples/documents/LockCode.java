package io.holdfast.examples.documents;

import io.holdfast.lock.DistributedLatch;
import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.DistributedReadWriteLock;
import io.holdfast.lock.DistributedSemaphore;
import io.holdfast.lock.Leader;
import io.holdfast.lock.LeaderElection;
import io.holdfast.lock.LeaderElection.Candidacy;
import io.holdfast.lock.LeaderElection.Observation;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LossReason;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Code from docs/locks.md: it must compile unchanged. */
@SuppressWarnings({"UnusedVariable", "try"}) // The samples end where the reader's code continues.
final class LockCode {

  private LockCode() {}

  interface Account {
    void withdraw(int amount, long fencingToken);

    void deposit(int amount, long fencingToken);
  }

  interface Scheduler {
    void start(Lease term);
  }

  interface Dashboard {
    void show(Optional<Leader> leader);
  }

  /** The methods of the reader's own class. */
  abstract static class Service {

    abstract void show(String catalog);

    abstract void update(String catalog, long fencingToken);

    abstract void publish(String catalog);

    abstract void train(String model);

    abstract void ship(String what);

    abstract void alert(LossReason reason);

    void refusingRepetitions(LockClient locks, String order) {
      if (locks.lock("ship:42").tryHoldFor(Duration.ofMinutes(5))) {
        ship(order); // at most once in five minutes
      }
    }

    void mutex(LockClient locks, String order, List<String> parcels) throws InterruptedException {
      DistributedLock lock = locks.lock("order:42");

      try (Lease lease = lock.acquire()) { // waits up to 10 s, then LockTimeoutException
        ship(order);
      }

      Optional<Lease> free = lock.tryAcquire(); // empty if it is held
      if (free.isPresent()) {
        try (Lease lease = free.get()) {
          ship(order);
        }
      }

      try (Lease lease = lock.acquire()) {
        lease.onLost(loss -> alert(loss.reason())); // once, on a callback thread
        for (String parcel : parcels) {
          lease.ensureHeld(); // LeaseLostException after a loss
          ship(parcel);
        }
      }

      LockOptions options =
          LockOptions.builder()
              .leaseTime(Duration.ofSeconds(10)) // how long others wait after a crash
              .waitTime(Duration.ofMinutes(1))
              .interruptOnLoss(true)
              .build();

      locks.lock("order:42", options).withLease(lease -> ship(order));
    }

    void readWriteLock(LockClient locks, String catalog) throws InterruptedException {
      DistributedReadWriteLock lock = locks.readWriteLock("catalog");

      try (Lease lease = lock.readLock().acquire()) { // shared with other readers
        show(catalog);
      }
      try (Lease writing = lock.writeLock().acquire()) { // exclusive
        update(catalog, writing.fencingToken());
        try (Lease reading = lock.downgrade(writing)) { // no writer in between
          publish(catalog);
        }
      }
    }

    void semaphore(LockClient locks, String model) throws InterruptedException {
      DistributedSemaphore gpus = locks.semaphore("gpus", 8);

      try (Lease lease = gpus.permits(3).acquire()) { // three permits, or none
        train(model);
      }
      gpus.changeCapacity(12); // for all clients
    }
  }

  static void multiLock(LockClient locks, Account first, Account second)
      throws InterruptedException {
    DistributedLock both = locks.multiLock(List.of("account:1", "account:2"));

    try (Lease lease = both.acquire()) { // both, or neither
      first.withdraw(100, lease.fencingToken("account:1"));
      second.deposit(100, lease.fencingToken("account:2"));
    }
  }

  static void latch(LockClient locks) throws InterruptedException {
    DistributedLatch ready = locks.latch("import:2024-06-01", 3); // opens after three parties

    ready.countDown("orders"); // repeated calls count once
    boolean open = ready.await(Duration.ofMinutes(5));
  }

  static void election(LockClient locks, Scheduler scheduler, Dashboard dashboard) {
    LeaderElection election = locks.election("scheduler");

    Candidacy candidacy = election.campaign(term -> scheduler.start(term)); // until it resigns
    Optional<Leader> leader = election.leader(); // owner name and fencing token
    Observation observation = election.observe(who -> dashboard.show(who));
    candidacy.resign();
    observation.close();
  }
}
