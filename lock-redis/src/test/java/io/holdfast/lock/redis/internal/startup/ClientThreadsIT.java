package io.holdfast.lock.redis.internal.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.redis.testing.LogWarnings;
import io.holdfast.lock.testkit.ExpectedErrors;
import io.holdfast.server.embedded.InMemoryRedis;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.SslOptions;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.resource.Transports;
import io.netty.channel.EventLoopGroup;
import io.netty.util.Timeout;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The order in which the threads of a client end. */
@Tag("ci")
class ClientThreadsIT {

  private final ClientThreads threads =
      ClientThreads.start(
          2,
          new ConnectionOptions(Duration.ofSeconds(1), Duration.ofMinutes(1), SslOptions.create()),
          null,
          null);
  private final RedisClient client = RedisClient.create(threads.resources());
  private final LogWarnings netty = new LogWarnings("io.netty");
  private final LogWarnings lettuce = new LogWarnings("io.lettuce");

  @BeforeEach
  void connectOnce() {
    client.setOptions(ClientOptions.builder().autoReconnect(false).build());
  }

  @AfterEach
  void end() {
    threads.end(client);
    netty.close();
    lettuce.close();
  }

  private CompletionStage<StatefulRedisConnection<String, String>> connect(int port) {
    return client.connectAsync(StringCodec.UTF8, RedisURI.create("127.0.0.1", port));
  }

  /** Lettuce's handshake timeouts submit such tasks long after a connection was refused. */
  @Test
  void end_stopsTimerBeforeIoThreads() {
    EventLoopGroup io =
        threads.resources().eventLoopGroupProvider().allocate(Transports.eventLoopGroupClass());
    CompletableFuture<Boolean> accepted = new CompletableFuture<>();
    Timeout timeout =
        threads
            .resources()
            .timer()
            .newTimeout(
                due -> accepted.complete(acceptsTasksUntilInterrupted(io)),
                1,
                TimeUnit.MILLISECONDS);
    await().until(timeout::isExpired);

    threads.end(client);

    assertThat(accepted).isCompletedWithValue(true);
  }

  /** The timer interrupts its tasks when it is stopped. */
  private static boolean acceptsTasksUntilInterrupted(EventLoopGroup io) {
    try {
      while (true) {
        io.submit(() -> {}).await();
      }
    } catch (InterruptedException stopped) {
      return true;
    } catch (RejectedExecutionException ended) {
      return false;
    }
  }

  @Test
  void end_whileConnecting_failsPendingConnectionsWithoutLogging() throws IOException {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Socket first = new Socket(server.getInetAddress(), server.getLocalPort());
        Socket second = new Socket(server.getInetAddress(), server.getLocalPort())) {
      assertThat(first.isConnected() && second.isConnected()).isTrue(); // The backlog is full.
      List<CompletionStage<?>> connecting = new ArrayList<>();
      for (int i = 0; i < 20; i++) {
        connecting.add(connect(server.getLocalPort()));
      }

      threads.end(client);

      assertThat(connecting)
          .allSatisfy(one -> assertThat(one.toCompletableFuture()).isCompletedExceptionally());
      assertThat(netty.soFar()).isEmpty();
      assertThat(lettuce.soFar()).isEmpty();
    }
  }

  @Test
  void timerTask_thatRunsOutOfMemory_runsAgain() {
    AtomicInteger runs = new AtomicInteger();

    threads
        .resources()
        .timer()
        .newTimeout(
            due -> {
              if (runs.incrementAndGet() == 1) {
                throw new OutOfMemoryError("injected");
              }
            },
            1,
            TimeUnit.MILLISECONDS);

    await().until(() -> runs.get() == 2);
    threads.end(client);
  }

  @Test
  void ioThreadThatHasEnded_isReplaced() throws Exception {
    EventLoopGroup io =
        threads.resources().eventLoopGroupProvider().allocate(Transports.eventLoopGroupClass());
    io.next().shutdownGracefully(0, 0, TimeUnit.SECONDS).await();

    try (InMemoryRedis redis = InMemoryRedis.start();
        ExpectedErrors errors = ExpectedErrors.with("An I/O thread")) {
      for (int i = 0; i < 2; i++) {
        assertThat(connect(redis.port()).toCompletableFuture().get().sync().ping())
            .isEqualTo("PONG");
      }
      assertThat(errors.messages()).hasSize(1);
      threads.end(client);
    }

    assertThat(io).allMatch(loop -> loop.isShuttingDown());
  }

  @Test
  void timerTick_isTenthOfRequestTimeout_atMost100Millis() {
    assertThat(ClientThreads.tick(Duration.ofMillis(10))).isEqualTo(Duration.ofMillis(1));
    assertThat(ClientThreads.tick(Duration.ofMillis(50))).isEqualTo(Duration.ofMillis(5));
    assertThat(ClientThreads.tick(Duration.ofMinutes(1))).isEqualTo(Duration.ofMillis(100));
  }
}
