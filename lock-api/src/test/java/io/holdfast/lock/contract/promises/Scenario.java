package io.holdfast.lock.contract.promises;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;

/**
 * One lock and three clients, each of which represents a process.
 *
 * @param name the name of the lock, which no other scenario uses
 * @param own the client whose lease is tested
 * @param other another client
 * @param third a third client
 * @param clock real or virtual time
 * @param deleter deletes a lock on the server, as an operator would
 * @param kept references every lease, so that none is reported as leaked
 */
record Scenario(
    String name,
    LockClient own,
    LockClient other,
    LockClient third,
    Clock clock,
    BiConsumer<LockType, String> deleter,
    List<Object> kept) {

  static final LockOptions HELD_FOR_LONG =
      LockOptions.builder().leaseTime(Duration.ofHours(1)).waitTime(Duration.ofMinutes(10)).build();

  Scenario(
      String name, List<LockClient> clients, Clock clock, BiConsumer<LockType, String> deleter) {
    this(name, clients.get(0), clients.get(1), clients.get(2), clock, deleter, new ArrayList<>());
  }

  /** Real time, or virtual time that the test advances. */
  interface Clock {

    /**
     * Waits for the result, for up to 30 seconds, which is much shorter than most leases of the
     * tests.
     */
    <T> T await(CompletionStage<T> stage);

    /** Waits for that time, or advances the clock by it. */
    void elapse(Duration time);

    /** Returns for how long a test holds a lease to show that it is renewed. */
    Duration beyond(Duration leaseTime);

    /** Waits until the server has a waiter in the queue of the lock. */
    void awaitWaiter(LockType type, String lockName);
  }

  <T> T await(CompletionStage<T> stage) {
    T result = clock.await(stage);
    kept.add(result);
    return result;
  }

  /** Gives the request time to be queued, and returns it. */
  LockRequest waiting(LockRequest request) {
    assertNotGranted(request, GrantPath.QUEUED);
    return request;
  }

  void assertNotGranted(LockRequest request, Duration time) {
    kept.add(request); // It may be granted later.
    clock.elapse(time);
    assertThat(request.granted()).isNotDone();
  }

  Lease granted(LockRequest request) {
    return await(request.granted());
  }

  void deleteLock(TestedLock lockType) {
    deleter.accept(lockType.type(), name);
  }
}
