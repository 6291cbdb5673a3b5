package io.holdfast.lock.contract;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseEnd;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.LossReason;
import io.holdfast.lock.ReleaseResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.locks.Lock;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A multi-lock holds all of its mutexes or none. In a cluster, they are in different slots. */
public abstract class MultiLockContract extends ContractKit {

  private final String first = name + ":1";
  private final String second = name + ":2";
  private final String third = name + ":3";
  private final List<String> all = List.of(third, first, second, first);

  private DistributedLock allOfAnotherClient() {
    return client().multiLock(all, HELD_FOR_AN_HOUR);
  }

  private void assertFree(String... names) throws InterruptedException {
    LockClient other = client();
    for (String one : names) {
      try (Lease lease = other.lock(one).tryAcquire(Duration.ofSeconds(20)).orElseThrow()) {
        assertThat(lease.isHeld()).isTrue();
      }
    }
  }

  @Test
  void acquire_holdsEveryMutex_andReleaseFreesEveryMutex() throws Exception {
    LockClient other = client();

    try (Lease lease = allOfAnotherClient().acquire()) {
      assertThat(lease.parts()).extracting(Lease::lockName).containsExactly(first, second, third);
      for (String one : all) {
        assertThat(other.lock(one).tryAcquire()).isEmpty();
      }
    }

    assertFree(first, second, third);
  }

  @Test
  void tryAcquire_whileOneMutexIsHeld_keepsNone() throws Exception {
    try (Lease held = client().lock(second, HELD_FOR_AN_HOUR).acquire()) {
      assertThat(allOfAnotherClient().tryAcquire()).isEmpty();
      assertFree(first, third);
      assertThat(allOfAnotherClient().tryAcquire(SHORT_WAIT)).isEmpty();
      assertFree(first, third);
      assertThat(held.isHeld()).isTrue();
    }
  }

  private List<String> names(int count) {
    return IntStream.range(100, 100 + count).mapToObj(i -> name + ":" + i).toList();
  }

  @Test
  void acquire_whileWaitingForAMutex_keepsOnlyTheEarlierOnes() throws Exception {
    Lease held = client().lock(second, HELD_FOR_AN_HOUR).acquire();
    CompletableFuture<Lease> waiter = allOfAnotherClient().acquireAsync().toCompletableFuture();

    assertFree(third);

    held.release();
    assertThat(waiter.get(20, SECONDS).parts()).hasSize(3).allMatch(Lease::isHeld);
  }

  @Test
  void tryAcquire_thatIsRefused_refusesNoLaterCallOfItsThread() throws Exception {
    List<String> names = names(20);
    LockClient client = client();
    try (Lease held = client().lock(names.get(1), HELD_FOR_AN_HOUR).acquire()) {
      for (String free : names.subList(15, 20)) {
        assertThat(client.multiLock(names, HELD_FOR_AN_HOUR).tryAcquire()).isEmpty();

        client.lock(free).tryAcquire().orElseThrow().release();
      }
      assertThat(held.isHeld()).isTrue();
    }
  }

  @Test
  void acquire_thatWaitsForAMutex_refusesNoCallForALaterOne() throws Exception {
    LockClient holder = client();
    DistributedLock lock = allOfAnotherClient();
    try (Lease held = holder.lock(first, HELD_FOR_AN_HOUR).acquire()) {
      for (int round = 0; round < 10; round++) {
        CompletableFuture<Lease> waiter = lock.acquireAsync().toCompletableFuture();

        holder.lock(third).tryAcquire().orElseThrow().release();

        waiter.cancel(true);
      }
      assertThat(held.isHeld()).isTrue();
    }
  }

  /** One Redis needs two scripts for this many names. */
  @Test
  void acquire_ofHundredsOfMutexes_holdsEachOfThem() throws Exception {
    List<String> names = names(260);
    LockClient other = client();

    try (Lease lease = client().multiLock(names, HELD_FOR_AN_HOUR).acquire()) {
      assertThat(lease.parts()).allMatch(Lease::isHeld).map(Lease::lockName).isEqualTo(names);
      assertThat(other.lock(names.get(259)).tryAcquire()).isEmpty();
    }

    assertFree(names.get(0), names.get(259));
  }

  @Test
  void close_whileWaitingForTheLastMutex_freesTheOthers() throws Exception {
    List<String> names = names(20);
    LockClient closed = clientToClose();
    LockClient other = client();
    try (Lease held = other.lock(names.get(19), HELD_FOR_AN_HOUR).acquire()) {
      CompletableFuture<Lease> waiter =
          closed.multiLock(names, HELD_FOR_AN_HOUR).acquireAsync().toCompletableFuture();
      await().until(() -> other.reentrantLock(names.get(18)).isLocked());

      closed.close();

      assertFree(names.subList(0, 19).toArray(String[]::new));
      assertThat(waiter).failsWithin(Duration.ofSeconds(20));
      assertThat(held.isHeld()).isTrue();
    }
  }

  @Test
  void acquire_withSeveralBusyMutexes_getsEachAfterItsRelease() throws Exception {
    List<String> names = names(20);
    LockClient other = client();
    List<Lease> held = new ArrayList<>();
    for (int index : List.of(0, 1, 7, 19)) {
      held.add(other.lock(names.get(index), HELD_FOR_AN_HOUR).acquire());
    }
    CompletableFuture<Lease> waiter =
        client().multiLock(names, LONG_WAIT).acquireAsync().toCompletableFuture();

    held.forEach(Lease::release);

    try (Lease lease = waiter.get(20, SECONDS)) {
      assertThat(lease.parts()).allMatch(Lease::isHeld).map(Lease::lockName).isEqualTo(names);
    }
  }

  @Test
  void acquireAsync_cancelledAtOnce_freesEveryMutex() throws Exception {
    List<String> names = names(20);
    CompletableFuture<Lease> call =
        client().multiLock(names, HELD_FOR_AN_HOUR).acquireAsync().toCompletableFuture();

    if (!call.cancel(true)) {
      call.join().release();
    }

    assertFree(names.toArray(String[]::new));
  }

  @Test
  void acquire_timesOut_reportsTheMutexThatWasHeld() throws Exception {
    LockOptions shortWait = LockOptions.builder().waitTime(SHORT_WAIT).build();
    DistributedLock lock = client().multiLock(all, shortWait);

    try (Lease held = client().lock(second, HELD_FOR_AN_HOUR).acquire()) {
      assertThat(held.isHeld()).isTrue();
      assertThatThrownBy(lock::acquire)
          .isInstanceOfSatisfying(
              LockTimeoutException.class,
              timeout -> {
                assertThat(timeout.lockName()).isEqualTo(second);
                assertThat(timeout.waitTime()).isEqualTo(SHORT_WAIT);
              });
    }
  }

  @Test
  void acquireAsync_heldMutexReleased_isGranted() throws Exception {
    Lease held = client().lock(third, HELD_FOR_AN_HOUR).acquire();
    CompletableFuture<Lease> waiter = allOfAnotherClient().acquireAsync().toCompletableFuture();
    assertThat(waiter).isNotDone();

    held.release();

    assertThat(waiter.get(20, SECONDS).isHeld()).isTrue();
  }

  @Test
  void acquireAsync_cancelledWhileWaiting_freesEveryMutex() throws Exception {
    Lease held = client().lock(third, HELD_FOR_AN_HOUR).acquire();
    CompletableFuture<Lease> waiter = allOfAnotherClient().acquireAsync().toCompletableFuture();

    waiter.cancel(true);

    assertFree(first, second);
    assertThat(held.release()).isEqualTo(ReleaseResult.RELEASED);
    assertFree(third);
  }

  @Test
  void withLease_mutexesInAnyOrder_neverDeadlocksAndLosesNoUpdate() throws Exception {
    int[] counter = new int[1];
    List<Future<?>> workers = new ArrayList<>();
    for (List<String> order : List.of(List.of(first, second), List.of(second, first, third))) {
      DistributedLock lock = client().multiLock(order, LONG_WAIT);
      for (int t = 0; t < 2; t++) {
        workers.add(
            threads.submit(() -> {
              for (int i = 0; i < 25; i++) {
                lock.withLease(lease -> counter[0]++);
              }
              return null;
            }));
      }
    }

    for (Future<?> worker : workers) {
      worker.get();
    }

    assertThat(counter[0]).isEqualTo(100);
  }

  @Test
  void lease_oneMutexDeleted_isLostAndKeepsTheOthersUntilReleased() throws Exception {
    LockOptions renewed = options().leaseTime(RENEWED).build();
    Lease lease = client().multiLock(all, renewed).acquire();
    CompletableFuture<LeaseLostException> loss = new CompletableFuture<>();
    lease.onLost(loss::complete);

    deleteLock(second);

    assertThat(lease.ended().toCompletableFuture().get(20, SECONDS))
        .isEqualTo(new LeaseEnd.Lost(LossReason.GONE));
    assertThat(loss.get(20, SECONDS).lockName()).isEqualTo(second);
    assertThat(lease.state()).isEqualTo(LeaseState.LOST);
    assertThat(lease.validity()).isZero();
    assertThatThrownBy(lease::ensureHeld).isInstanceOf(LeaseLostException.class);
    assertThat(client().lock(first).tryAcquire()).isEmpty();
    assertThat(lease.release()).isEqualTo(ReleaseResult.EXPIRED);
    assertFree(first, second, third);
  }

  @Test
  void renew_extendsEveryMutex() throws Exception {
    // Renewed, because the first mutex may have to wait for the others for long.
    LockOptions renewed = options().leaseTime(RENEWED).build();

    try (Lease lease = client().multiLock(all, renewed).acquire()) {
      lease.renewAsync(LONG).toCompletableFuture().get(20, SECONDS);

      assertThat(lease.parts())
          .allSatisfy(part -> assertThat(part.validity()).isGreaterThan(RENEWED));
    }
  }

  @Test
  void release_endsTheLeaseAsReleased() throws Exception {
    Lease lease = allOfAnotherClient().acquire();

    assertThat(lease.releaseAsync().toCompletableFuture().get(20, SECONDS))
        .isEqualTo(ReleaseResult.RELEASED);

    assertThat(lease.ended().toCompletableFuture().get(20, SECONDS))
        .isEqualTo(new LeaseEnd.Released());
    assertThat(lease.release()).isEqualTo(ReleaseResult.ALREADY_RELEASED);
    assertThatThrownBy(lease::ensureHeld).isInstanceOf(IllegalStateException.class);
  }

  @Test
  void fencingToken_existsForEveryMutex_andThatOfTheLeaseIncreases() throws Exception {
    DistributedLock lock = allOfAnotherClient();
    long highest = 0;

    for (int i = 0; i < 5; i++) {
      try (Lease lease = lock.acquire()) {
        long tokenOfTheSecond = lease.parts().get(1).fencingToken();
        assertThat(lease.fencingToken(second)).isEqualTo(tokenOfTheSecond);
        assertThat(lease.fencingToken()).isGreaterThan(highest);
        highest = lease.fencingToken();
        assertThatThrownBy(() -> lease.fencingToken("another"))
            .isInstanceOf(IllegalArgumentException.class)
            .hasMessageContaining("another");
      }
    }
  }

  @Test
  void multiLock_withNoNameOrTooMany_throws() {
    LockClient client = client();
    List<String> tooMany = IntStream.range(0, 10_001).mapToObj(i -> "n" + i).toList();

    for (List<String> invalid : List.of(List.<String>of(), tooMany)) {
      assertThatThrownBy(() -> client.multiLock(invalid))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageStartingWith("names must be 1..10000 different ones");
    }
  }

  @Test
  void multiLock_afterTheCallerRefillsItsList_locksTheOriginalNames() throws Exception {
    List<String> names = new ArrayList<>(List.of(first, second));
    DistributedLock lock = client().multiLock(names, HELD_FOR_AN_HOUR);
    names.set(1, third);

    try (Lease lease = lock.acquire()) {
      assertThat(lease.parts()).extracting(Lease::lockName).containsExactly(first, second);
    }
  }

  @Test
  void unlock_afterTheCallerClearsItsList_freesEveryMutex() throws Exception {
    List<String> names = new ArrayList<>(List.of(first, second));
    Lock lock = client().multiLock(names, HELD_FOR_AN_HOUR).asLock();

    lock.lock();
    try {
      names.clear();
    } finally {
      lock.unlock();
    }

    assertFree(first, second);
  }
}
