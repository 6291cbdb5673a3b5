package io.holdfast.lock.engine.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.engine.ScriptedBackend;
import io.holdfast.lock.engine.ScriptedBackend.Release;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CleanupTest {

  private final ScriptedBackend backend = new ScriptedBackend();
  private final VirtualRuntime time = new VirtualRuntime();
  private final TimerQueue timers = new TimerQueue(time);
  private final Cleanup cleanup = new Cleanup(backend, timers, new RequestLimiter(timers, backend));

  private static LeaseKey key(String lockName) {
    return new LeaseKey(lockName, "token", Duration.ofSeconds(30), Duration.ZERO);
  }

  @Test
  void releaseByAnotherThread_duringABatch_isSentImmediately() {
    cleanup.inBatch(() -> {
      cleanup.releaseOnce(key("batched"));
      CompletableFuture.runAsync(() -> cleanup.releaseOnce(key("single"))).join();
    });

    assertThat(backend.releases)
        .extracting(Release::key)
        .containsExactly(key("single"), key("batched"));
    assertThat(backend.releasedTogether).containsExactly(1);
  }

  /** After a lost reply, the second release adds one lease time. */
  @ParameterizedTest
  @CsvSource({"6, false, 6", "6, true, 66", "100, true, 200"})
  void refusedRelease_isRetriedWhileItsGrantMayExist(
      int leaseSeconds, boolean hasLostReply, long retrySeconds) {
    cleanup.release(
        new LeaseKey("job", "token", Duration.ofSeconds(leaseSeconds), Duration.ZERO),
        hasLostReply);

    long lastMillis = 0;
    for (long millis = 0; millis < 300_000; millis += 50) {
      Throwable refusal = BackendException.transientFailure("silent", null).withoutEffect();
      if (backend.lastRelease().reply().completeExceptionally(refusal)) {
        lastMillis = millis;
      }
      time.advance(Duration.ofMillis(50));
    }

    assertThat(lastMillis / 1_000).isBetween(retrySeconds - 1, retrySeconds + 1);
  }
}
