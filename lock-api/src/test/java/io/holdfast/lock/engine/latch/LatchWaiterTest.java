package io.holdfast.lock.engine.latch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.engine.EngineFixture;
import io.holdfast.lock.testkit.MemoryBackend.Fault;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A wait that ends before the first reply. */
class LatchWaiterTest {

  private static final Duration SHORT = Duration.ofMillis(5);

  private final EngineFixture fixture = new EngineFixture();

  /** Waits for a latch of one party for a time in which no reply arrives. */
  private CompletableFuture<Boolean> awaitWithoutReply(Fault fault) {
    fixture.backend.inject(fault);
    CompletableFuture<Boolean> opened =
        fixture.client.latch("start", 1).awaitAsync(SHORT).toCompletableFuture();
    fixture.runtime.advance(SHORT);
    fixture.backend.inject(Fault.NONE);
    return opened;
  }

  @Test
  void await_whoseFirstReplyIsLate_returnsWhatItSays() {
    CompletableFuture<Boolean> opened = awaitWithoutReply(Fault.DELAYS_REPLY);
    assertThat(opened).isNotDone();

    fixture.backend.sendDelayedReplies();

    assertThat(opened).isCompletedWithValue(false);
  }

  @Test
  void await_withoutReply_failsAfterARequestTimeout() {
    CompletableFuture<Boolean> opened = awaitWithoutReply(Fault.DELAYS_REPLY);

    fixture.runtime.advance(fixture.backend.requestTimeout());

    assertThatThrownBy(opened::join).hasCauseInstanceOf(LockUnavailableException.class);
  }

  @Test
  void await_whoseRequestsFail_failsAtTheEndOfItsWaitTime() {
    CompletableFuture<Boolean> opened = awaitWithoutReply(Fault.FAILS);

    assertThatThrownBy(opened::join).hasCauseInstanceOf(LockUnavailableException.class);
  }
}
