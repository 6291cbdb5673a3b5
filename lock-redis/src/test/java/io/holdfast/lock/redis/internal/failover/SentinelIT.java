package io.holdfast.lock.redis.internal.failover;

import static io.holdfast.lock.redis.testing.ReplicatedServers.inTime;
import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.redis.testing.ServerFixture;
import io.holdfast.lock.redis.testing.TestServer;
import io.holdfast.server.testing.RealRedis;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The connections to one real Sentinel. */
@DisplayName("[real] Sentinel")
@Tag("ci")
class SentinelIT extends ServerFixture {

  private RealRedis sentinel;

  @Override
  public TestServer start(String... config) {
    return TestServer.real(config);
  }

  @BeforeEach
  void startSentinel() {
    sentinel = closed(RealRedis.startSentinel(server.port()));
  }

  /** Otherwise Lettuce may close the connection of the query twice, and warns of that. */
  @Test
  void close_waitsForAQueryInFlight() throws Exception {
    try (RedisClient client = RedisClient.create()) {
      CompletableFuture<Void> subscribed = new CompletableFuture<>();
      Sentinel asked =
          new Sentinel(
              client,
              RedisURI.create(sentinel.uri()),
              null,
              "main",
              () -> subscribed.complete(null));
      asked.start();
      subscribed.get(30, SECONDS);
      sentinel.stop();
      asked.query(/* isFirst= */ false);

      CompletionStage<Void> closed = asked.close();

      assertThat(closed)
          .failsWithin(Duration.ofMillis(500))
          .withThrowableOfType(TimeoutException.class);
      sentinel.resume();
      assertThat(closed).succeedsWithin(30, SECONDS);
    }
  }

  @Test
  void discoveredAddress_withAnotherSentinel_isNotBelieved() {
    Sentinel stranger =
        new Sentinel(
            closed(RedisClient.create()),
            RedisURI.create(sentinel.uri()),
            "gone",
            "main",
            () -> {});

    inTime()
        .untilAsserted(
            () ->
                assertThatThrownBy(stranger.query(/* isFirst= */ false).toCompletableFuture()::join)
                    .hasMessageContaining("is another Sentinel now"));
    assertThat(stranger.close()).succeedsWithin(1, MINUTES);
  }
}
