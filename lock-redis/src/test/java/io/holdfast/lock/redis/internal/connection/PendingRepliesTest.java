package io.holdfast.lock.redis.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.engine.runtime.RunningTime;
import io.holdfast.lock.redis.internal.connection.PendingReplies.PendingReply;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PendingRepliesTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final Duration STEP = Duration.ofMillis(50);

  private final VirtualRuntime time = new VirtualRuntime();
  private final List<String> silent = new ArrayList<>();
  private final PendingReplies replies =
      new PendingReplies(
          "redis://a",
          new RunningTime(time, STEP, STEP, Runnable::run),
          TIMEOUT,
          silent::add,
          (server, unreachable) -> {});
  private final PendingReply<String> reply = new PendingReply<>(replies);

  @Test
  void reply_isNotFailedForPauses() {
    replies.add(reply);
    reply.sent();

    for (int i = 0; i < 3; i++) {
      time.pause(Duration.ofSeconds(3));
      time.advance(Duration.ofMillis(150));
    }

    assertThat(reply).isNotDone();
    time.advance(TIMEOUT);
    assertThat(reply).isCompletedExceptionally();
  }

  @Test
  void timeout_startsWhenTheCommandWasSent() {
    replies.add(reply);

    time.advance(TIMEOUT.multipliedBy(2));

    assertThat(reply).isNotDone();
  }

  @Test
  void reply_withALongerTimeout_reportsItsSilentServerOnce_andFailsLater() {
    reply.extendTimeoutTo(TIMEOUT.multipliedBy(5));
    replies.add(reply);
    reply.sent();

    time.advance(TIMEOUT.multipliedBy(4));

    assertThat(silent).containsExactly("redis://a");
    assertThat(reply).isNotDone();
    time.advance(TIMEOUT);
    assertThat(reply).isCompletedExceptionally();
  }
}
