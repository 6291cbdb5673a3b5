package io.holdfast.lock.redis.internal.failover;

import io.holdfast.lock.redis.internal.connection.Closing;
import io.holdfast.lock.redis.internal.connection.Endpoint;
import io.holdfast.lock.redis.internal.connection.FailureListener.Reason;
import io.holdfast.lock.redis.internal.connection.Failures;
import io.holdfast.lock.redis.internal.connection.KeepAlive;
import io.holdfast.lock.redis.internal.connection.NettyTimeSource;
import io.holdfast.lock.redis.internal.script.Inbox;
import io.holdfast.lock.redis.internal.script.ServerProfile;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The inbox of a cluster client. The nodes of a cluster forward messages to each other, so it may
 * subscribe to any of them. Lettuce opens a lost connection again; this class replaces a silent
 * one.
 */
public final class ClusterInbox implements Inbox, Reconnector.Owner<ClusterInbox.Subscriber> {

  private static final Logger LOG = LoggerFactory.getLogger(ClusterInbox.class);
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(1);
  private static final Duration ATTEMPT_INTERVAL = Duration.ofSeconds(5);

  private final Channels channels;
  private final RedisClusterClient client;
  private final Endpoint endpoint;
  private final Reconnector<Subscriber> subscribers;
  private volatile Consumer<String> onMessage = message -> {};
  private volatile Runnable onSubscribed = () -> {};

  /** Connects, and blocks until then. */
  public ClusterInbox(Channels channels, RedisClusterClient client, Endpoint endpoint) {
    this.channels = channels;
    this.client = client;
    this.endpoint = endpoint;
    this.subscribers =
        new Reconnector<>(
            this,
            new NettyTimeSource(client.getResources().timer()),
            MAX_BACKOFF,
            ATTEMPT_INTERVAL);
    subscribers.start(new Subscriber(client.connectPubSub()));
  }

  /** One connection for messages. */
  record Subscriber(StatefulRedisPubSubConnection<String, String> connection)
      implements Reconnector.Connection {
    @Override
    public boolean hasAnsweredSince(long nanoTime) {
      return false;
    }

    @Override
    public CompletionStage<Void> end() {
      return Closing.start(connection);
    }
  }

  @Override
  public String channel() {
    return channels.inbox();
  }

  @Override
  public void listen(ServerProfile profile, Consumer<String> onMessage, Runnable onSubscribed) {
    this.onMessage = onMessage;
    this.onSubscribed = onSubscribed;
    MasterInbox.await(
        subscribe(Objects.requireNonNull(subscribers.current())),
        new NettyTimeSource(client.getResources().timer()),
        endpoint.requestTimeout());
  }

  private CompletionStage<Void> subscribe(Subscriber subscriber) {
    subscriber.connection.addListener(
        new RedisPubSubAdapter<String, String>() {
          @Override
          public void message(String from, String message) {
            onMessage.accept(message);
          }

          @Override
          public void subscribed(String to, long count) {
            if (to.equals(channel())) {
              onSubscribed.run();
            }
          }
        });
    KeepAlive.start(subscriber.connection, () -> replace(subscriber));
    return subscriber.connection.async().subscribe(channels.all().toArray(String[]::new));
  }

  private void replace(Subscriber silent) {
    if (subscribers.replace(silent, Reason.INCOMPLETE)) {
      LOG.warn(
          "Connecting to {} again: {}",
          endpoint.address(),
          Failures.silent(endpoint.address()).getMessage());
    }
  }

  @Override
  public CompletionStage<Void> attempt(Reconnector.Attempt<Subscriber> attempt) {
    return attempt.open(this::open);
  }

  private CompletionStage<Subscriber> open() {
    CompletionStage<Subscriber> connecting =
        client.connectPubSubAsync(StringCodec.UTF8).thenApply(Subscriber::new);
    return connecting.thenCompose(
        opened ->
            Reconnector.endIfFailed(subscribe(opened), opened::end)
                .thenApply(subscribed -> opened));
  }

  @Override
  public void opened(Subscriber subscriber) {
    // Its subscription has notified the listener.
  }

  @Override
  public void kept(Subscriber subscriber) {
    // Not called: a silent connection is always replaced.
  }

  @Override
  public void failed(Throwable cause) {
    LOG.debug("Could not subscribe again at {}", endpoint.address(), cause);
  }

  @Override
  public void close() {
    Closing.await(Stream.of(subscribers.close()));
  }
}
