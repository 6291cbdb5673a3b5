package io.holdfast.lock.engine.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.spi.LockEvents;
import io.holdfast.lock.testkit.MemoryBackend;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Calls with an hour for their retries, in an application that has not got its connection. */
class FailingStartTest {

  private static final Duration HOUR = Duration.ofHours(1);

  private final VirtualRuntime runtime = new VirtualRuntime();

  enum Call {
    MUTEX,
    MULTI_LOCK,
    MULTI_LOCK_WITHOUT_A_WAIT_TIME,
    RESERVATION,
    LATCH;

    CompletionStage<?> start(LockClient client) {
      return switch (this) {
        case MUTEX -> client.lock("a").acquireAsync();
        case MULTI_LOCK -> client.multiLock(List.of("a", "b")).acquireAsync();
        case MULTI_LOCK_WITHOUT_A_WAIT_TIME ->
            client.multiLock(List.of("a", "b")).tryAcquireAsync(Duration.ZERO);
        case RESERVATION -> client.lock("a").tryReserveAsync("ann", HOUR);
        case LATCH -> client.latch("a", 1).awaitAsync(HOUR);
      };
    }
  }

  private CompletableFuture<?> afterASecond(Call call, boolean failFast) {
    MemoryBackend backend = new MemoryBackend(new MemoryBackend.Store(runtime));
    backend.inject(MemoryBackend.Fault.FAILS);
    Startup startup = new Startup(failFast, () -> false);
    startup.fail(BackendException.transientFailure("connection refused", null));
    EngineSettings settings =
        new EngineSettings(
            LockOptions.builder().waitTime(HOUR).retryTime(HOUR).build(),
            LockEvents.NONE,
            /* isKeyPrefixImplicit= */ false,
            /* maxWaiters= */ null,
            startup);
    CompletionStage<?> result = call.start(new DefaultLockClient(backend, runtime, settings));
    runtime.advance(Duration.ofSeconds(1));
    return result.toCompletableFuture();
  }

  @ParameterizedTest
  @EnumSource
  void call_whileTheStartFails_isNotRetried(Call call) {
    assertThat(afterASecond(call, /* failFast= */ true).exceptionNow())
        .isInstanceOf(LockUnavailableException.class);
  }

  @ParameterizedTest
  @EnumSource
  void call_ifTheApplicationStartsWithoutAConnection_isRetried(Call call) {
    assertThat(afterASecond(call, /* failFast= */ false)).isNotDone();
  }
}
