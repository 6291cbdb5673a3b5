package io.holdfast.lock.redlock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.holdfast.lock.Lease;
import io.holdfast.lock.engine.DefaultLockClient;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients that compete for one lock, with different distances to the masters. */
@Tag("ci")
class QuorumFairnessTest {

  private static final String LOCK = "job";
  private static final Duration SOON = Duration.ofMillis(5);

  private final Masters masters = new Masters(3);
  private final DefaultLockClient near = masters.locks(client(Duration.ofNanos(100_000)));
  private final Masters.Client farLinks = client(Duration.ofMillis(1));
  private final DefaultLockClient far = masters.locks(farLinks);

  private Masters.Client client(Duration oneWay) {
    Masters.Client client = masters.client();
    client.each(link -> link.delays(oneWay, oneWay));
    return client;
  }

  /** Acquires the lock, holds it for 5 ms, releases it, and begins again immediately. */
  private void lockRepeatedly(DefaultLockClient client, AtomicInteger grants) {
    client
        .lock(LOCK)
        .acquireAsync()
        .thenAccept(lease -> {
          grants.incrementAndGet();
          masters.time.schedule(
              Duration.ofMillis(5),
              () -> lease.releaseAsync().thenRun(() -> lockRepeatedly(client, grants)));
        });
  }

  private Lease acquire(DefaultLockClient client) {
    CompletableFuture<Lease> lease = client.lock(LOCK).acquireAsync().toCompletableFuture();
    masters.time.advance(SOON);
    return lease.join();
  }

  private void startWaiting(DefaultLockClient client) {
    client.lock(LOCK).acquireAsync();
    masters.time.advance(SOON);
  }

  @Test
  void clientFurtherAway_isServedAsOftenAsOthers() {
    AtomicInteger nearGrants = new AtomicInteger();
    AtomicInteger farGrants = new AtomicInteger();
    lockRepeatedly(near, nearGrants);
    lockRepeatedly(far, farGrants);

    masters.time.advance(Duration.ofSeconds(10));

    assertThat(farGrants.get()).isGreaterThan(500).isCloseTo(nearGrants.get(), within(20));
  }

  @Test
  void waiterThatStopsResponding_delaysOthersOnce() {
    Lease held = acquire(near);
    startWaiting(far);
    farLinks.each(SimulatedNode::pause);
    held.releaseAsync();
    AtomicInteger nearGrants = new AtomicInteger();

    lockRepeatedly(near, nearGrants);
    masters.time.advance(Duration.ofSeconds(1));

    assertThat(nearGrants.get()).isGreaterThan(150);
  }

  @Test
  void tryAcquire_ofALockReservedForAWaiter_succeeds() {
    Lease held = acquire(near);
    startWaiting(far);
    held.releaseAsync();
    masters.time.advance(Duration.ofNanos(300_000));

    CompletableFuture<Optional<Lease>> lease =
        near.lock(LOCK).tryAcquireAsync(Duration.ZERO).toCompletableFuture();
    masters.time.advance(Duration.ofMillis(1));

    assertThat(lease.getNow(Optional.empty())).isPresent();
  }
}
