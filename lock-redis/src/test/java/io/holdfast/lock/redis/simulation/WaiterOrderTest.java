package io.holdfast.lock.redis.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The order in which waiters of several clients get a lock. It depends on when they began. */
class WaiterOrderTest extends VirtualServerFixture {

  private static final LockOptions UNFAIR = LockOptions.builder().fair(false).build();

  /** The later waiters of a client have no request at first, but keep their positions. */
  @ParameterizedTest
  @ValueSource(strings = {"0101010101", "0110011001", "0001111100"})
  void waitersOfDifferentClients_areServedInFifoOrder(String clientOfEachWaiter) {
    List<LockClient> clients = List.of(connect(), connect());
    Lease held = acquire(clients.get(0).lock(NAME));
    List<Integer> order = new ArrayList<>();
    for (int i = 0; i < clientOfEachWaiter.length(); i++) {
      int number = i;
      clients
          .get(clientOfEachWaiter.charAt(i) - '0')
          .lock(NAME)
          .acquireAsync()
          .thenAccept(lease -> {
            order.add(number);
            lease.releaseAsync();
          });
      network.advance(Duration.ofMillis(1));
    }

    held.releaseAsync();
    network.advance(Duration.ofMillis(10));

    assertThat(order).containsExactly(0, 1, 2, 3, 4, 5, 6, 7, 8, 9);
  }

  @Test
  void waiter_afterTheHolderDied_isGrantedWhenItsLeaseExpires() {
    LockClient waiting = connect();
    Duration leaseTime = Duration.ofMillis(2_345);
    acquire(connect().lock(NAME, LockOptions.builder().fixedLease(leaseTime).build()));
    CompletableFuture<Lease> waiter = waiting.lock(NAME).acquireAsync().toCompletableFuture();

    network.advance(leaseTime.minusMillis(50));
    assertThat(waiter).isNotDone();

    network.advance(Duration.ofMillis(100));
    assertThat(waiter).isCompleted();
  }

  @Test
  void unfairAcquisition_takesFreeLockAheadOfWaiters() {
    LockClient overtaking = connect();
    acquire(connect().lock(NAME));
    CompletableFuture<Lease> waiter = connect().lock(NAME).acquireAsync().toCompletableFuture();
    network.advance(Duration.ofMillis(100));
    command("DEL", KEY); // As if its lease time had expired.

    Lease lease = acquire(overtaking.lock(NAME, UNFAIR));

    assertThat(waiter).isNotDone();
    lease.releaseAsync();
    assertThat(await(waiter).isHeld()).isTrue();
  }
}
