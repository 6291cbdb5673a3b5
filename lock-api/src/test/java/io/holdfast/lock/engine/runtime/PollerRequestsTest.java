package io.holdfast.lock.engine.runtime;

import static io.holdfast.lock.engine.EngineFixture.NAME;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.LockType;
import io.holdfast.lock.engine.EngineFixture;
import io.holdfast.lock.spi.LockEvents;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** A poller whose replies the test completes. */
class PollerRequestsTest {

  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final EngineFixture fixture = new EngineFixture();
  private final Engine engine = new Engine(fixture.backend, fixture.runtime, LockEvents.NONE);
  private final List<CompletableFuture<String>> requests = new ArrayList<>();
  private final List<String> replies = new ArrayList<>();

  private Poller<String> poller(Consumer<String> replyHandler) {
    return new Poller<>(
        engine,
        _ -> {
          requests.add(new CompletableFuture<>());
          return requests.get(requests.size() - 1);
        },
        replyHandler,
        failure -> {},
        new Poller.WatchTarget(fixture.backend, LockType.LATCH, NAME));
  }

  @Test
  void notifications_duringARequest_causeOneMoreRequest() {
    Poller<String> poller = poller(replies::add);
    poller.poll();
    poller.poll();
    poller.poll();
    assertThat(requests).hasSize(1);

    requests.get(0).complete("old");
    assertThat(requests).hasSize(2);
    requests.get(1).complete("new");

    assertThat(requests).hasSize(2);
    assertThat(replies).containsExactly("old", "new");
  }

  @Test
  void stop_duringARequest_ignoresItsReplyAndLaterNotifications() {
    Poller<String> poller = poller(replies::add);
    poller.poll();

    poller.stop();
    requests.get(0).complete("late");
    poller.poll();
    fixture.runtime.advance(MINUTE);

    assertThat(replies).isEmpty();
    assertThat(requests).hasSize(1);
  }

  @Test
  void stop_byTheReplyHandler_cancelsTheNextPoll() {
    List<Poller<String>> pollers = new ArrayList<>();
    pollers.add(poller(reply -> pollers.get(0).stop()));
    pollers.get(0).poll();

    requests.get(0).complete("last");
    fixture.runtime.advance(MINUTE);

    assertThat(requests).hasSize(1);
  }
}
