package io.holdfast.lock.redis.internal.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.redis.internal.connection.Endpoint;
import io.holdfast.lock.spi.BackendException;
import io.holdfast.server.embedded.InMemoryRedis;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisConnectionException;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * An attempt to connect whose connection for commands is refused while the one for messages is
 * still being opened. A client shuts down when its attempts have ended, and would close that
 * connection a second time.
 */
class SessionIT {

  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final InMemoryRedis server = InMemoryRedis.start();
  private final RedisClient client = RedisClient.create(server.uri());
  private final CompletableFuture<StatefulRedisPubSubConnection<String, String>> messages =
      new CompletableFuture<>();

  @AfterEach
  void end() {
    client.shutdown();
    server.close();
  }

  private CompletionStage<Session> open() {
    Endpoint endpoint = new Endpoint("server", client, TIMEOUT, "holdfast:");
    return Session.open(
        new Route.Destination(
            "server",
            () -> CompletableFuture.failedStage(new RedisConnectionException("refused")),
            () -> messages),
        endpoint,
        new Master(Route.through(client, "server"), endpoint, TIMEOUT),
        true);
  }

  @Test
  void failedAttempt_endsAfterItsConnectionForMessagesIsClosed() {
    StatefulRedisPubSubConnection<String, String> connection = client.connectPubSub();
    CompletionStage<Boolean> openAtTheEnd = open().handle((none, failure) -> connection.isOpen());

    messages.complete(connection);

    assertThat(openAtTheEnd).succeedsWithin(TIMEOUT).isEqualTo(false);
  }

  @Test
  void failedAttempt_whoseConnectionForMessagesFailsToo_reportsTheFirstFailure() {
    CompletionStage<Session> attempt = open();

    messages.completeExceptionally(new RedisConnectionException("reset"));

    assertThat(attempt)
        .failsWithin(TIMEOUT)
        .withThrowableOfType(ExecutionException.class)
        .havingCause()
        .isInstanceOf(BackendException.class)
        .withMessageContaining("refused");
  }
}
