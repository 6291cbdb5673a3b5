package io.holdfast.lock.spring.internal.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.LockClient;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ClientConnectorTest {

  @Test
  void await_afterACloseWhileConnecting_failsAsUnavailable() {
    CompletableFuture<LockClient> attempt = new CompletableFuture<>();
    ClientConnector connector =
        ClientConnector.start(
            ClientSource.of(attempt::join), Duration.ofHours(1), null, client -> {});

    connector.close(client -> {});

    assertThatThrownBy(connector::await)
        .isInstanceOf(BackendException.class)
        .hasMessageContaining("stopped while connecting");
    attempt.cancel(false);
  }

  @Test
  void close_duringAnAttempt_cleansUpAfterIt() {
    CompletableFuture<Void> begun = new CompletableFuture<>();
    CompletableFuture<LockClient> attempt = new CompletableFuture<>();
    CompletableFuture<Void> cleanedUp = new CompletableFuture<>();
    ClientSource<LockClient> source =
        new ClientSource<>(
            () -> {
              begun.complete(null);
              return attempt.join();
            },
            LockClient::close,
            () -> cleanedUp.complete(null));
    ClientConnector connector = ClientConnector.start(source, null, null, client -> {});
    begun.join();

    connector.close(client -> {});

    assertThat(cleanedUp).isNotDone();
    attempt.cancel(false);
    assertThat(cleanedUp).succeedsWithin(Duration.ofMinutes(1));
  }

  @Test
  void backoff_doublesFromItsInitialValueUpToItsMaximum() {
    assertThat(
            IntStream.of(0, 1, 4, 5, 6, 1_000).mapToObj(n -> ClientConnector.backoff(n).toMillis()))
        .containsExactly(100L, 200L, 1_600L, 2_000L, 2_000L, 2_000L);
  }
}
