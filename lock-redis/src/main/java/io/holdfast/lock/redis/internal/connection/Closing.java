package io.holdfast.lock.redis.internal.connection;

import io.holdfast.lock.engine.runtime.Stages;
import io.holdfast.lock.spi.BlockingWait;
import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.api.StatefulConnection;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes each connection once. Lettuce warns of a second time, and its client closes all
 * connections that it still has when it shuts down.
 */
public final class Closing {

  private static final Logger LOG = LoggerFactory.getLogger(Closing.class);

  /**
   * Refused attempts to connect end sooner; attempts without a reply end when the client shuts
   * down.
   */
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private Closing() {}

  /** Closes the connection without blocking, unless the shutdown of its client has done that. */
  public static CompletionStage<Void> start(StatefulConnection<?, ?> connection) {
    return connection instanceof RedisChannelHandler<?, ?> channel && channel.isClosed()
        ? CompletableFuture.completedStage(null)
        : connection.closeAsync();
  }

  /** Closes the connection once it is open. Completes normally, also if it could not be opened. */
  public static CompletionStage<Void> whenOpened(
      CompletionStage<? extends StatefulConnection<?, ?>> connecting) {
    return connecting.thenCompose(Closing::start).exceptionally(neverOpened -> null);
  }

  /**
   * Blocks until connections are closed or a limit has passed. Before that their client must not
   * shut down. An interrupt does not end the wait, and the thread stays interrupted.
   */
  public static void await(Stream<CompletionStage<Void>> connections) {
    await(connections, TIMEOUT);
  }

  /** As {@link #await(Stream)}, with another limit. */
  public static void await(Stream<CompletionStage<Void>> connections, Duration limit) {
    try {
      BlockingWait.join(Stages.allOf(connections), limit);
    } catch (CompletionException | TimeoutException e) {
      LOG.debug("A connection was not closed in time", e);
    }
  }
}
