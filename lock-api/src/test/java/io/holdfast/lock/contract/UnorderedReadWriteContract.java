package io.holdfast.lock.contract;

import static io.holdfast.lock.testkit.RealTime.awaitRenewal;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.DistributedReadWriteLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockType;
import io.holdfast.lock.ReentrantDistributedReadWriteLock;
import io.holdfast.lock.ReleaseResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Readers share the lock, and a writer holds it alone, in whatever order waiters are served. */
public abstract class UnorderedReadWriteContract extends ContractKit {

  DistributedReadWriteLock readWriteLockOfAnotherClient() {
    return client().readWriteLock(name, HELD_FOR_AN_HOUR);
  }

  static CompletableFuture<Lease> waiting(DistributedLock lock) {
    CompletableFuture<Lease> waiter = lock.acquireAsync().toCompletableFuture();
    assertThat(waiter).isNotDone();
    return waiter;
  }

  static Lease granted(CompletableFuture<Lease> waiter) throws Exception {
    return waiter.get(20, SECONDS);
  }

  @Test
  void readers_ofOneAndOfSeveralClients_shareTheLock() throws Exception {
    DistributedReadWriteLock mine = readWriteLockOfAnotherClient();

    try (Lease one = mine.readLock().acquire();
        Lease two = mine.readLock().acquire();
        Lease three = readWriteLockOfAnotherClient().readLock().acquire()) {
      assertThat(List.of(one, two, three)).allMatch(Lease::isHeld);
    }
  }

  @Test
  void isLocked_tellsReadersFromWriters() throws Exception {
    ReentrantDistributedReadWriteLock views = readWriteLockOfAnotherClient().asReadWriteLock();

    try (Lease reader = readWriteLockOfAnotherClient().readLock().acquire()) {
      assertThat(views.readLock().isLocked()).isTrue();
      assertThat(views.writeLock().isLocked()).isFalse();
      reader.ensureHeld();
    }
    try (Lease writer = readWriteLockOfAnotherClient().writeLock().acquire()) {
      assertThat(views.readLock().isLocked()).isFalse();
      assertThat(views.writeLock().isLocked()).isTrue();
      writer.ensureHeld();
    }
  }

  @Test
  void writer_excludesReadersAndWriters() throws Exception {
    try (Lease writer = readWriteLockOfAnotherClient().writeLock().acquire()) {
      assertThat(readWriteLockOfAnotherClient().readLock().tryAcquire()).isEmpty();
      assertThat(readWriteLockOfAnotherClient().writeLock().tryAcquire()).isEmpty();
      writer.ensureHeld();
    }
  }

  @Test
  void readers_excludeWritersUntilTheLastOneReleases() throws Exception {
    DistributedLock write = readWriteLockOfAnotherClient().writeLock();
    Lease one = readWriteLockOfAnotherClient().readLock().acquire();
    Lease two = readWriteLockOfAnotherClient().readLock().acquire();

    one.release();
    assertThat(write.tryAcquire()).isEmpty();
    two.release();

    assertThat(write.tryAcquire()).isPresent();
  }

  @Test
  void readWriteLock_isIndependentOfTheMutexWithTheSameName() throws Exception {
    try (Lease mutex = client().lock(name, HELD_FOR_AN_HOUR).acquire();
        Lease writer = readWriteLockOfAnotherClient().writeLock().acquire()) {
      assertThat(mutex.isHeld()).isTrue();
      assertThat(writer.isHeld()).isTrue();
    }
  }

  /** Waits until the request is in the backend's queue, so that no other client overtakes it. */
  void assertQueued(CompletableFuture<Lease> waiter) throws Exception {
    DistributedLock probe = readWriteLockOfAnotherClient().readLock();
    await().until(() -> probe.tryAcquire().map(Lease::release).isEmpty());
    assertThat(waiter).isNotDone();
  }

  @Test
  void adjacentQueuedReaders_areGrantedTogether() throws Exception {
    Lease writer = readWriteLockOfAnotherClient().writeLock().acquire();
    List<CompletableFuture<Lease>> readers = new ArrayList<>();
    for (int c = 0; c < 2; c++) {
      DistributedLock read = readWriteLockOfAnotherClient().readLock();
      for (int i = 0; i < 5; i++) {
        readers.add(waiting(read));
      }
    }

    writer.release();

    List<Lease> leases = new ArrayList<>();
    for (CompletableFuture<Lease> reader : readers) {
      leases.add(granted(reader));
    }
    assertThat(leases).hasSize(10).allMatch(Lease::isHeld);
  }

  @Test
  @UndoneByFailover
  void reader_queuedBehindACancelledWriter_isGranted() throws Exception {
    Lease first = readWriteLockOfAnotherClient().readLock().acquire();
    CompletableFuture<Lease> writer = waiting(readWriteLockOfAnotherClient().writeLock());
    assertQueued(writer);
    CompletableFuture<Lease> reader = waiting(readWriteLockOfAnotherClient().readLock());

    writer.cancel(true);

    try (Lease second = granted(reader)) {
      assertThat(second.isHeld()).isTrue();
      assertThat(first.isHeld()).isTrue();
    }
  }

  @Test
  void writer_withConstantReaders_doesNotStarve() throws Exception {
    AtomicBoolean stopped = new AtomicBoolean();
    List<Future<?>> readers = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      DistributedLock read = readWriteLockOfAnotherClient().readLock();
      readers.add(
          threads.submit(() -> {
            while (!stopped.get()) {
              read.withLease(Lease::ensureHeld);
            }
            return null;
          }));
    }
    DistributedLock write = readWriteLockOfAnotherClient().writeLock();

    for (int i = 0; i < 20; i++) {
      assertThat(write.tryAcquire(LONG).map(Lease::release)).contains(ReleaseResult.RELEASED);
    }

    stopped.set(true);
    for (Future<?> reader : readers) {
      reader.get(20, SECONDS);
    }
  }

  @Test
  void reader_withConstantWriters_doesNotStarveAndSeesEveryUpdate() throws Exception {
    AtomicBoolean stopped = new AtomicBoolean();
    AtomicInteger written = new AtomicInteger();
    int[] value = new int[1];
    List<Future<?>> writers = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      DistributedLock write = readWriteLockOfAnotherClient().writeLock();
      writers.add(
          threads.submit(() -> {
            while (!stopped.get()) {
              write.withLease(lease -> {
                value[0]++;
                written.incrementAndGet();
              });
            }
            return null;
          }));
    }
    DistributedLock read = readWriteLockOfAnotherClient().readLock();

    for (int i = 0; i < 20; i++) {
      int seen = read.callWithLease(lease -> value[0] - written.get());
      assertThat(seen).isZero();
    }

    stopped.set(true);
    for (Future<?> writer : writers) {
      writer.get(20, SECONDS);
    }
    assertThat(value[0]).isEqualTo(written.get());
  }

  @Test
  void writer_afterAReaderDied_isGrantedWhenItsLeaseExpires() throws Exception {
    LockOptions fixed = options().fixedLease(SHORT).build();
    Lease dead = clientForShortLeases().readWriteLock(name, fixed).readLock().acquire();

    try (Lease writer =
        readWriteLockOfAnotherClient().writeLock().tryAcquire(EXPIRY_WAIT).orElseThrow()) {
      assertThat(writer.isHeld()).isTrue();
      assertThat(dead.state()).isEqualTo(LeaseState.LOST);
    }
  }

  @Test
  void watchdog_renewsAReadersLease() throws Exception {
    LockOptions renewed = options().leaseTime(RENEWED).build();

    try (Lease reader = client().readWriteLock(name, renewed).readLock().acquire()) {
      awaitRenewal(reader);

      assertThat(readWriteLockOfAnotherClient().writeLock().tryAcquire()).isEmpty();
    }
  }

  @Test
  void fencingToken_increasesAcrossReadersAndWriters() throws Exception {
    DistributedReadWriteLock lock = readWriteLockOfAnotherClient();
    long highest = 0;

    for (int i = 0; i < 10; i++) {
      try (Lease lease = (i % 2 == 0 ? lock.readLock() : lock.writeLock()).acquire()) {
        assertThat(lease.fencingToken()).isGreaterThan(highest);
        highest = lease.fencingToken();
      }
    }
  }

  // ---- downgrade

  @Test
  void downgrade_admitsReadersButNoWriter() throws Exception {
    DistributedReadWriteLock lock = readWriteLockOfAnotherClient();
    Lease writer = lock.writeLock().acquire();

    try (Lease reader = lock.downgrade(writer)) {
      assertThat(writer.state()).isEqualTo(LeaseState.RELEASED);
      assertThat(writer.release()).isEqualTo(ReleaseResult.ALREADY_RELEASED);
      assertThat(reader.fencingToken()).isGreaterThan(writer.fencingToken());
      assertThat(readWriteLockOfAnotherClient().writeLock().tryAcquire()).isEmpty();
      assertThat(readWriteLockOfAnotherClient().readLock().tryAcquire()).isPresent();
    }
  }

  @Test
  void downgrade_grantsWaitingReaders() throws Exception {
    DistributedReadWriteLock lock = readWriteLockOfAnotherClient();
    Lease writer = lock.writeLock().acquire();
    CompletableFuture<Lease> waiter = waiting(readWriteLockOfAnotherClient().readLock());

    try (Lease reader = lock.downgradeAsync(writer).toCompletableFuture().get(20, SECONDS)) {
      assertThat(granted(waiter).isHeld()).isTrue();
      assertThat(reader.isHeld()).isTrue();
    }
  }

  @Test
  void downgrade_ofADeletedLock_throwsLeaseLostException() throws Exception {
    DistributedReadWriteLock lock = readWriteLockOfAnotherClient();
    Lease writer = lock.writeLock().acquire();
    deployment().delete(LockType.READ_WRITE, name);

    assertThatThrownBy(() -> lock.downgrade(writer)).isInstanceOf(LeaseLostException.class);

    assertThat(writer.state()).isEqualTo(LeaseState.LOST);
    assertThat(readWriteLockOfAnotherClient().writeLock().tryAcquire(Duration.ofSeconds(20)))
        .isPresent();
  }

  @Test
  void downgrade_ofAReleasedLease_throws() throws Exception {
    DistributedReadWriteLock lock = readWriteLockOfAnotherClient();
    Lease writer = lock.writeLock().acquire();
    writer.release();

    assertThatThrownBy(() -> lock.downgrade(writer)).isInstanceOf(IllegalStateException.class);
  }

  @Test
  void downgrade_ofAReadLeaseOrAnotherLocksLease_throws() throws Exception {
    DistributedReadWriteLock lock = readWriteLockOfAnotherClient();
    Lease othersWriter =
        client().readWriteLock(name + ":other", HELD_FOR_AN_HOUR).writeLock().acquire();
    Lease reader = lock.readLock().acquire();

    for (Lease wrong : List.of(reader, othersWriter)) {
      assertThatThrownBy(() -> lock.downgrade(wrong))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining(name);
      assertThat(wrong.isHeld()).isTrue();
    }
  }
}
