package io.holdfast.lock.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

/** At most one lease of a lock is valid at a time. */
public abstract class ExclusionContract extends ContractKit {

  @Test
  void tryAcquire_whileAnotherClientHoldsTheLock_returnsEmpty() throws Exception {
    DistributedLock mine = lockOfAnotherClient();
    DistributedLock theirs = lockOfAnotherClient();

    try (Lease lease = mine.acquire()) {
      assertThat(lease.isHeld()).isTrue();
      assertThat(theirs.tryAcquire()).isEmpty();
    }
  }

  @Test
  void tryAcquire_onTheHoldersThread_returnsEmpty() throws Exception {
    DistributedLock lock = lockOfAnotherClient();

    try (Lease lease = lock.acquire()) {
      assertThat(lease.isHeld()).isTrue();
      assertThat(lock.tryAcquire()).isEmpty();
    }
  }

  @Test
  void acquire_ofAnotherLock_succeeds() throws Exception {
    LockClient client = client();

    try (Lease one = lock(client, name).acquire();
        Lease other = lock(client, name + ":other").acquire()) {
      assertThat(one.isHeld()).isTrue();
      assertThat(other.isHeld()).isTrue();
    }
  }

  @Test
  void withLease_byManyThreadsOfManyClients_losesNoUpdate() throws Exception {
    int[] counter = new int[1];
    List<Future<?>> workers = new ArrayList<>();

    for (int c = 0; c < 3; c++) {
      DistributedLock lock = lock(client(), name, LONG_WAIT);
      for (int t = 0; t < 4; t++) {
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

    assertThat(counter[0]).isEqualTo(300);
  }
}
