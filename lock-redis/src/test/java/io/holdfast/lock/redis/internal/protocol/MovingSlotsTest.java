package io.holdfast.lock.redis.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MovingSlotsTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final VirtualRuntime time = new VirtualRuntime();
  private final MovingSlots slots = new MovingSlots(time, TIMEOUT);
  private String reply = "TRYAGAIN Multiple keys request during rehashing of slot";

  private CompletionStage<String> request() {
    return reply.equals("OK")
        ? CompletableFuture.completedStage(reply)
        : CompletableFuture.failedStage(
            BackendException.transientFailure("refused", new IllegalStateException(reply)));
  }

  private CompletableFuture<String> release() {
    return slots.retrying(request(), this::request).toCompletableFuture();
  }

  @Test
  void release_afterTheMove_getsItsReply() {
    CompletableFuture<String> release = release();
    time.advance(TIMEOUT.dividedBy(2));
    reply = "OK";

    time.advance(Duration.ofMillis(20));

    assertThat(release).isCompletedWithValue("OK");
  }

  @Test
  void release_duringALongMove_failsWithinTheRequestTimeout() {
    CompletableFuture<String> release = release();

    time.advance(TIMEOUT);

    assertThat(release).isCompletedExceptionally();
  }

  @Test
  void release_withAnotherError_isNotRepeated() {
    reply = "LOADING Redis is loading the dataset in memory";

    assertThat(release()).isCompletedExceptionally();
  }

  @Test
  void manyReleases_failAtOnce_soThatOtherSlotsGetTheirTurn() {
    List<CompletableFuture<String>> releases = Stream.generate(this::release).limit(100).toList();

    assertThat(releases).filteredOn(release -> !release.isDone()).hasSize(16);
  }

  @Test
  void close_endsAReleaseThatPauses() {
    CompletableFuture<String> release = release();
    reply = "the connection was closed";

    slots.close();

    assertThat(release).isCompletedExceptionally();
  }
}
