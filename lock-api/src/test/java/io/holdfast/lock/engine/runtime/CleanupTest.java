package io.holdfast.lock.engine.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.engine.ScriptedBackend;
import io.holdfast.lock.engine.ScriptedBackend.Release;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class CleanupTest {

  private final ScriptedBackend backend = new ScriptedBackend();
  private final TimerQueue timers = new TimerQueue(new VirtualRuntime());
  private final Cleanup cleanup =
      new Cleanup(backend, timers, new RequestLimiter(timers, backend.requestTimeout()));

  private static LeaseKey key(String lockName) {
    return new LeaseKey(lockName, "token", Duration.ofSeconds(30), Duration.ZERO);
  }

  @Test
  void releaseByAnotherThread_duringABatch_isSentImmediately() {
    cleanup.inBatch(
        () -> {
          cleanup.releaseOnce(key("batched"));
          CompletableFuture.runAsync(() -> cleanup.releaseOnce(key("single"))).join();
        });

    assertThat(backend.releases)
        .extracting(Release::key)
        .containsExactly(key("single"), key("batched"));
    assertThat(backend.releasedTogether).containsExactly(1);
  }
}
