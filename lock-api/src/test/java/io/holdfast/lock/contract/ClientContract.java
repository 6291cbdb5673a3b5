package io.holdfast.lock.contract;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LockClient;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The lock names that a client accepts, and the effects of closing it. */
public abstract class ClientContract extends ContractKit {

  @Test
  void close_releasesTheLeasesOfItsThread() throws Exception {
    LockClient client = clientToClose();
    Lease lease = lock(client, name).acquire();

    client.close();

    assertThat(lease.state()).isEqualTo(LeaseState.RELEASED);
    assertLockIsFree();
  }

  @Test
  void close_leavesALockThatMayBeInUseToExpire() throws Exception {
    LockClient client = clientToClose();
    Lease lease = lock(client, name).acquireAsync().toCompletableFuture().get(20, SECONDS);

    client.close();

    assertThat(lease.state()).isEqualTo(LeaseState.LOST);
    assertThat(lockOfAnotherClient().tryAcquire()).isEmpty();
  }

  @Test
  void close_failsPendingAcquisitions() throws Exception {
    LockClient client = clientToClose();
    try (Lease lease = lockOfAnotherClient().acquire()) {
      CompletableFuture<Lease> waiter = lock(client, name).acquireAsync().toCompletableFuture();

      client.close();

      assertThatThrownBy(() -> waiter.get(20, SECONDS))
          .hasCauseInstanceOf(IllegalStateException.class);
      assertThatThrownBy(() -> lock(client, name).acquire())
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining("closed");
      assertThat(lease.isHeld()).isTrue();
    }
  }

  @Test
  void lock_withInvalidName_throws() {
    LockClient client = client();

    for (String invalid : List.of("", "  ", "a\nb", "\0", "x".repeat(513), "}a", "\ud800")) {
      assertThatThrownBy(() -> lock(client, invalid))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageStartingWith("lock name must");
    }
  }

  @Test
  void lock_withUnusualValidName_works() throws Exception {
    LockClient client = client();

    for (String valid : List.of("größe:π:🔒", "a{b}c", "x".repeat(512), "{", "a b*?[c]")) {
      try (Lease lease = lock(client, valid).acquire()) {
        assertThat(lease.isHeld()).isTrue();
      }
    }
  }
}
