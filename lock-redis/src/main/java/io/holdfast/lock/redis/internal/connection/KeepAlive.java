package io.holdfast.lock.redis.internal.connection;

import io.holdfast.lock.spi.TimeSource;
import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.api.StatefulRedisConnection;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Sends a PING at intervals, and reports a connection that does not reply.
 *
 * <p>Redis with the setting {@code timeout}, and many proxies and managed services, close a
 * connection without commands. Some of them forget it without a word, and then nothing else shows
 * that a subscription has ended. The keep-alive packets of TCP prevent and detect neither, because
 * they end at the proxy.
 */
public final class KeepAlive {

  /** Shorter than the usual idle timeouts, which begin at 30 seconds. */
  static final Duration INTERVAL = Duration.ofSeconds(20);

  /** After this time a PING is repeated once, because this process may have been paused. */
  static final Duration REPLY_TIMEOUT = Duration.ofSeconds(3);

  /** The connection that is watched. */
  interface Connection {
    /** Returns whether it was closed permanently. */
    boolean isClosed();

    /** Returns whether it is connected now. Otherwise its loss is known already. */
    boolean isOpen();

    CompletionStage<?> ping();
  }

  private final Connection connection;
  private final TimeSource time;
  private final Runnable onSilent;

  KeepAlive(Connection connection, TimeSource time, Runnable onSilent) {
    this.connection = connection;
    this.time = time;
    this.onSilent = onSilent;
  }

  /**
   * Starts to send pings over the connection, until it is closed.
   *
   * @param onSilent replaces the connection after two pings without a reply; must not block
   */
  public static void start(StatefulRedisConnection<String, String> connection, Runnable onSilent) {
    TimeSource time = RunningTimer.realTime(connection.getResources().timer());
    new KeepAlive(new OfLettuce(connection), time, onSilent).start();
  }

  void start() {
    time.schedule(INTERVAL, this::onInterval);
  }

  private void onInterval() {
    if (!connection.isClosed()) {
      AtomicBoolean hasReplied = new AtomicBoolean();
      ping(hasReplied, () -> ping(hasReplied, onSilent));
      start();
    }
  }

  private void ping(AtomicBoolean hasReplied, Runnable withoutReply) {
    if (!connection.isOpen()) {
      return; // Lettuce may queue the command.
    }
    time.schedule(
        REPLY_TIMEOUT,
        () -> {
          if (!hasReplied.get() && connection.isOpen()) {
            withoutReply.run();
          }
        });
    // In a stage, so that a PING that throws counts as one without a reply.
    CompletableFuture.completedStage(connection)
        .thenCompose(Connection::ping)
        .whenComplete((pong, failure) -> {
          // An error is a reply, too: the user may lack the permission.
          if (failure == null || Failures.root(failure) instanceof RedisCommandExecutionException) {
            hasReplied.set(true);
          }
        });
  }

  private record OfLettuce(StatefulRedisConnection<String, String> connection)
      implements Connection {
    @Override
    public boolean isClosed() {
      return !(connection instanceof RedisChannelHandler<?, ?> channel) || channel.isClosed();
    }

    @Override
    public boolean isOpen() {
      return connection.isOpen();
    }

    @Override
    public CompletionStage<?> ping() {
      return connection.async().ping();
    }
  }
}
