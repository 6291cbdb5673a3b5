package io.holdfast.lock.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.spi.AcquireReply;
import io.holdfast.lock.spi.GrantListener;
import io.holdfast.lock.spi.LeaseKey;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A test looks at the store while the threads of a client send requests. */
class MemoryBackendTest {

  private static final int WAITERS = 2_000;
  private static final Duration HOUR = Duration.ofHours(1);

  private static final class IdleListener implements GrantListener {
    @Override
    public void granted(AcquireReply.Granted grant) {}

    @Override
    public void askAgain() {}
  }

  @Test
  void waiting_whileAnotherThreadQueuesRequests_countsThem() {
    MemoryBackend.Store store = new MemoryBackend.Store(new VirtualRuntime());
    MemoryBackend backend = new MemoryBackend(store);
    store.takeOver("busy");
    Runnable queueAll =
        () -> {
          for (int i = 0; i < WAITERS; i++) {
            backend.acquire(new LeaseKey("busy", "waiter " + i, HOUR, HOUR), new IdleListener());
          }
        };

    CompletableFuture<Void> queued = CompletableFuture.runAsync(queueAll);
    while (!queued.isDone()) {
      assertThat(store.waiting()).isBetween(0, WAITERS);
    }

    assertThat(store.waiting()).isEqualTo(WAITERS);
  }
}
