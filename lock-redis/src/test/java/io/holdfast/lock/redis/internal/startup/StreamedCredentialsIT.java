package io.holdfast.lock.redis.internal.startup;

import static io.holdfast.lock.redis.testing.ReplicatedServers.inTime;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.redis.testing.RawRedis;
import io.holdfast.lock.redis.testing.RedisContract;
import io.holdfast.lock.redis.testing.ServerFixture;
import io.holdfast.lock.redis.testing.TestServer.OnEmbedded;
import io.lettuce.core.CredentialsProvider;
import io.lettuce.core.RedisCredentials;
import io.lettuce.core.RedisCredentialsProvider;
import io.lettuce.core.Subscription;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A provider with the callbacks of the newest Lettuce, whose errors end no subscription. */
@DisplayName("[embedded] Streamed credentials")
@Tag("ci")
class StreamedCredentialsIT extends ServerFixture implements OnEmbedded {

  private final List<Subscriber> subscribers = new CopyOnWriteArrayList<>();

  private record Subscriber(Consumer<RedisCredentials> onNext, Consumer<Throwable> onError) {}

  private final class Tokens implements CredentialsProvider {
    @Override
    public CompletionStage<RedisCredentials> resolveCredentialsAsync() {
      return CompletableFuture.completedFuture(RedisCredentials.just("first", "token"));
    }

    @Override
    public boolean supportsStreaming() {
      return true;
    }

    @Override
    public Subscription subscribeToCredentials(
        Consumer<RedisCredentials> onNext, Consumer<Throwable> onError) {
      Subscriber subscriber = new Subscriber(onNext, onError);
      subscribers.add(subscriber);
      return () -> subscribers.remove(subscriber);
    }
  }

  @BeforeEach
  @SuppressWarnings("deprecation") // Lettuce 7.8 has only RedisCredentialsProvider.
  void connectAsTheFirstUser() {
    List.of("first", "next").forEach(user -> RawRedis.at(server.port()).createUser(user, "token"));
    connect(
        RedisContract.patient()
            .uri(server.uri())
            .credentials(RedisCredentialsProvider.adapt(new Tokens())));
    inTime().until(() -> subscribers.size() == 2); // For commands and for messages.
  }

  @Test
  void token_afterAnError_reachesAllConnections() {
    subscribers.forEach(one -> one.onError.accept(new IllegalStateException("no token")));

    assertNextTokenIsUsed();
  }

  @Test
  void token_afterOneThatCannotBeRead_reachesAllConnections() {
    RedisCredentials unreadable =
        (RedisCredentials)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {RedisCredentials.class},
                (proxy, method, arguments) -> {
                  throw new IllegalStateException("no token");
                });

    subscribers.forEach(one -> one.onNext.accept(unreadable));

    assertNextTokenIsUsed();
  }

  private void assertNextTokenIsUsed() {
    subscribers.forEach(one -> one.onNext.accept(RedisCredentials.just("next", "token")));

    await()
        .atMost(Duration.ofSeconds(20))
        .untilAsserted(() ->
            assertThat(command("CLIENT", "LIST"))
                .contains("user=next")
                .doesNotContain("user=first"));
  }
}
