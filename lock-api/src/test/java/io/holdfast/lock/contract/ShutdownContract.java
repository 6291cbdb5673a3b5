package io.holdfast.lock.contract;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.internal.Durations;
import io.holdfast.lock.testkit.RealTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A shutdown lets holders finish, and frees no lock that is in use. */
public abstract class ShutdownContract extends ContractKit {

  private final ExecutorService holder = Executors.newSingleThreadExecutor();
  private LockClient client;
  private Lease lease;

  @BeforeEach
  void holdOnAnotherThread() throws Exception {
    client = clientToClose();
    assumeImplemented(client::shutdown);
    lease = holder.submit(lock(client, name)::acquire).get();
  }

  @AfterEach
  void release() {
    holder.shutdownNow();
    if (lease != null) {
      lease.close();
    }
  }

  /** Returns when the shutdown has refused a waiter. */
  private Future<?> beginShutdown() {
    Future<Lease> waiter = threads.submit(lock(client, name)::acquire);
    await().until(() -> !client.admin().localWaiters().isEmpty());
    Future<?> shutdown = threads.submit(() -> client.shutdown(RealTime.OUTLASTS_WAITS));
    assertThatThrownBy(waiter::get).hasCauseInstanceOf(LockUnavailableException.class);
    return shutdown;
  }

  private void assertRefused() {
    assertThatThrownBy(lock(client, name + ":new")::acquire)
        .isInstanceOf(LockUnavailableException.class)
        .hasMessageContaining("shutting down");
  }

  @Test
  void shutdown_refusesNewCallers_alsoAfterItsEnd() throws Exception {
    Future<?> shutdown = beginShutdown();
    assertRefused();

    lease.close();
    shutdown.get();

    assertRefused();
    assertLockIsFree();
  }

  @Test
  void shutdown_awaitsAFurtherLockOfAHolder() throws Exception {
    Future<?> shutdown = beginShutdown();

    try (Lease further = holder.submit(lock(client, name + ":further")::acquire).get()) {
      lease.close();

      assertThatThrownBy(() -> shutdown.get(200, MILLISECONDS))
          .isInstanceOf(TimeoutException.class);
      assertThat(further.isHeld()).isTrue();
    }
    shutdown.get();
  }

  @Test
  void shutdown_afterItsTimeout_leavesTheLockToExpire() throws Exception {
    client.shutdown(Duration.ofMillis(50));

    assertThat(lease.state()).isEqualTo(LeaseState.LOST);
    assertThat(lockOfAnotherClient().tryAcquire(SHORT_WAIT)).isEmpty();
  }

  @Test
  void close_duringAShutdown_hasNoEffect() throws Exception {
    Future<?> shutdown = beginShutdown();

    client.close();

    holder.submit(lock(client, name + ":further")::acquire).get().close();
    assertThat(lease.isHeld()).isTrue();
    assertThat(shutdown).isNotDone();
  }

  @Test
  void shutdown_withAnInvalidTimeout_closesNothing() throws Exception {
    for (Duration invalid : List.of(Duration.ofNanos(-1), Duration.ofSeconds(Long.MAX_VALUE))) {
      assertThatThrownBy(() -> client.shutdown(invalid))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessage("timeout must be 0 ms to 365 d, was " + Durations.exact(invalid));
    }
    assertThatThrownBy(() -> client.shutdown(null)).hasMessage("timeout must not be null");

    assertThat(lease.isHeld()).isTrue();
    lock(client, name + ":new").acquire().close();
  }
}
