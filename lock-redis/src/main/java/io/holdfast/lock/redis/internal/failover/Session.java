package io.holdfast.lock.redis.internal.failover;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.engine.runtime.Stages;
import io.holdfast.lock.redis.internal.connection.Closing;
import io.holdfast.lock.redis.internal.connection.Endpoint;
import io.holdfast.lock.redis.internal.connection.FailureListener.Reason;
import io.holdfast.lock.redis.internal.connection.Failures;
import io.holdfast.lock.redis.internal.connection.KeepAlive;
import io.holdfast.lock.redis.internal.connection.ServerCheck;
import io.holdfast.lock.redis.internal.connection.ServerConnection;
import io.holdfast.lock.redis.internal.connection.ServerHello;
import io.holdfast.lock.spi.TimeSource;
import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.RedisConnectionStateListener;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The connections of a client to one server: one for commands and, if it subscribes, one for
 * messages. A lost connection is not used again.
 */
public final class Session implements Reconnector.Connection {

  private static final Duration ROLE_CHECK_INTERVAL = Duration.ofSeconds(20);

  private final Route.Destination destination;
  private final Master master;
  private final ServerConnection server;
  private volatile ServerHello hello = ServerHello.UNKNOWN;
  private volatile boolean splitsKeys;

  /**
   * The connection for messages. Opened together with the first one if the client already has a
   * subscription, otherwise by the subscription. A failed stage once the session has ended.
   */
  private final AtomicReference<
          @Nullable CompletionStage<StatefulRedisPubSubConnection<String, String>>>
      messages;

  private final AtomicBoolean subscribing = new AtomicBoolean();
  private final AtomicBoolean askedRunId = new AtomicBoolean();
  private final CompletableFuture<String> runId = new CompletableFuture<>();

  private Session(
      Route.Destination destination,
      Endpoint endpoint,
      Master master,
      StatefulRedisConnection<String, String> commands,
      @Nullable CompletionStage<StatefulRedisPubSubConnection<String, String>> messages) {
    this.messages = new AtomicReference<>(messages);
    this.destination = destination;
    this.master = master;
    this.server =
        ServerConnection.over(commands, endpoint.withAddress(destination.address()), this::report);
  }

  /**
   * The channels of a subscription, and the receiver of their messages.
   *
   * @param channels the client's own channel first
   * @param onMessage must not block
   * @param isSharded whether the client has found shards behind the address, which a session alone
   *     may not show
   */
  record Subscription(List<String> channels, Consumer<String> onMessage, boolean isSharded) {}

  /** Whether two sessions lead to the same server. */
  enum Identity {
    SAME,
    OTHER,
    /** The servers reveal too little, or are shards that may belong together. */
    UNKNOWN;

    /** Compares two run IDs. An empty one is not known. */
    static Identity ofRunIds(String one, String other) {
      if (one.isEmpty() || other.isEmpty()) {
        return UNKNOWN;
      }
      return one.equals(other) ? SAME : OTHER;
    }

    /** Combines the results of two ways to compare the servers. */
    static Identity combine(Identity one, Identity other, boolean mayBeShards) {
      if (one == SAME || other == SAME) {
        return SAME;
      }
      boolean differs = one == OTHER || other == OTHER;
      return differs && !mayBeShards ? OTHER : UNKNOWN;
    }
  }

  /**
   * Connects to the server.
   *
   * @param subscribes whether to open the connection for messages at the same time
   */
  static CompletionStage<Session> open(
      Route.Destination destination, Endpoint endpoint, Master master, boolean subscribes) {
    CompletionStage<StatefulRedisConnection<String, String>> first = destination.openCommands();
    CompletionStage<StatefulRedisPubSubConnection<String, String>> second =
        subscribes ? destination.openMessages() : null;
    CompletionStage<Session> opening =
        first.handle((commands, failure) -> {
          if (failure != null) {
            throw Failures.at(destination.address(), failure);
          }
          return new Session(destination, endpoint, master, commands, second);
        });
    return second == null
        ? opening
        : Reconnector.endIfFailed(opening, () -> Closing.whenOpened(second));
  }

  /** Completes when the role of the server is known. */
  CompletionStage<Void> checkRole() {
    return new ServerCheck(server).hello().thenAccept(reply -> hello = reply);
  }

  /**
   * Checks the role of a master at intervals, until the session ends. A demoted master that accepts
   * writes refuses no request, so nothing else shows the change.
   */
  void watchRole(TimeSource time) {
    if (hello.isReplica()) {
      return;
    }
    time.schedule(
        ROLE_CHECK_INTERVAL,
        () -> {
          if (server.isConnected()) {
            server.pollRole().thenAccept(this::onRole);
            watchRole(time);
          }
        });
  }

  private void onRole(ServerHello current) {
    if (current.isReplica()) {
      report(Reason.LOST, Failures.replica(address()));
    }
  }

  /** Completes when the server runs scripts, and it is known which keys they may use. */
  CompletionStage<Void> checkScripts(String keyPrefix) {
    return new ServerCheck(server)
        .splitsKeys(keyPrefix, hello.isClustered())
        .thenAccept(split -> splitsKeys = split);
  }

  /**
   * Compares the servers of two sessions. They are the same if they have the same run ID, or if
   * this server has the subscription of the other session. A server may reveal only one of the two.
   */
  CompletionStage<Identity> compareWith(Session other, @Nullable Subscription subscription) {
    ServerCheck check = new ServerCheck(server);
    CompletionStage<Identity> bySubscription =
        subscription == null
            ? CompletableFuture.completedStage(Identity.UNKNOWN)
            : check
                .subscribers(subscription.channels().get(0))
                .thenApply(count -> count > 0 ? Identity.SAME : Identity.OTHER)
                .exceptionally(Failures.unlessTimeout(Identity.UNKNOWN));
    boolean mayBeShards = other.splitsKeys || (subscription != null && subscription.isSharded());
    return check
        .runId()
        .thenCombine(other.runId(), Identity::ofRunIds)
        .thenCombine(bySubscription, (one, second) -> Identity.combine(one, second, mayBeShards));
  }

  /**
   * Returns the run ID of the server, or an empty string if it is not known. Only the first call
   * asks the server, so later calls do not depend on a server that has become silent.
   */
  CompletableFuture<String> runId() {
    if (askedRunId.compareAndSet(false, true)) {
      new ServerCheck(server).runId().exceptionally(late -> "").thenAccept(runId::complete);
    }
    return runId;
  }

  private void report(Reason reason, BackendException cause) {
    master.replace(this, reason, cause);
  }

  public ServerConnection server() {
    return server;
  }

  public ServerHello hello() {
    return hello;
  }

  /** Returns whether a script may only use the keys of one slot. */
  public boolean splitsKeys() {
    return splitsKeys;
  }

  Route.Destination destination() {
    return destination;
  }

  /** Returns the address of the server. */
  String address() {
    return destination.address();
  }

  /** Returns whether the caller has to subscribe: true for the first call only. */
  boolean mustSubscribe() {
    return subscribing.compareAndSet(false, true);
  }

  /**
   * Subscribes on a second connection, and checks that it leads to the same server. The master
   * hands a lock over only if PUBLISH counts a receiver, and it counts its own subscribers only.
   */
  CompletionStage<Void> subscribe(Subscription subscription) {
    return messages()
        .thenCompose(connection -> subscribe(connection, subscription))
        .thenCompose(subscribed -> requireReceiver(subscription));
  }

  /** Sends a PING on the connection for messages, whose reply follows all earlier messages. */
  CompletionStage<?> pingSubscriber() {
    CompletionStage<StatefulRedisPubSubConnection<String, String>> opened = messages.get();
    return opened == null
        ? CompletableFuture.completedStage(null)
        : opened.thenCompose(connection -> connection.async().ping());
  }

  /** Returns the connection for messages, and opens it if there is none yet. */
  private CompletionStage<StatefulRedisPubSubConnection<String, String>> messages() {
    CompletableFuture<StatefulRedisPubSubConnection<String, String>> opened =
        new CompletableFuture<>();
    if (messages.compareAndSet(null, opened)) {
      destination
          .openMessages()
          .whenComplete((connection, failure) -> Stages.complete(opened, connection, failure));
    }
    return Objects.requireNonNull(messages.get());
  }

  private CompletionStage<Void> subscribe(
      StatefulRedisPubSubConnection<String, String> connection, Subscription subscription) {
    connection.addListener(
        new RedisPubSubAdapter<String, String>() {
          @Override
          public void message(String channel, String message) {
            subscription.onMessage().accept(message);
          }
        });
    connection.addListener(
        new RedisConnectionStateListener() {
          @Override
          public void onRedisDisconnected(RedisChannelHandler<?, ?> lost) {
            report(Reason.INCOMPLETE, Failures.connectionLost(destination.address()));
          }
        });
    KeepAlive.start(connection, () -> report(Reason.INCOMPLETE, Failures.silent(address())));
    return subscribeEach(connection, subscription.channels());
  }

  /** Sends a command for each channel, because a service may refuse channels of several slots. */
  static CompletionStage<Void> subscribeEach(
      StatefulRedisPubSubConnection<String, String> connection, List<String> channels) {
    return Stages.allOf(channels.stream().map(connection.async()::subscribe));
  }

  private CompletionStage<Void> requireReceiver(Subscription subscription) {
    if (splitsKeys || subscription.isSharded()) { // Each shard counts its own subscribers.
      return CompletableFuture.completedStage(null);
    }
    String own = subscription.channels().get(0);
    return new ServerCheck(server)
        .subscribers(own)
        .exceptionally(refused -> 1L) // Without permission for PUBSUB NUMSUB the check is skipped.
        .thenCompose(receivers ->
            receivers > 0
                ? CompletableFuture.completedStage(null)
                : CompletableFuture.failedStage(
                    BackendException.transientFailure(
                        "%s led to two different servers; use an address that leads to the master only"
                            .formatted(address()),
                        null)));
  }

  @Override
  public boolean hasAnsweredSince(long nanoTime) {
    return server.hasRepliedSince(nanoTime);
  }

  @Override
  public void abandon() {
    server.abandon();
  }

  @Override
  public CompletionStage<Void> end() {
    master.updateServer(); // This session is no longer in use.
    CompletionStage<Void> first = server.closeAsync();
    // After this, no connection for messages is opened.
    messages.compareAndSet(
        null, CompletableFuture.failedStage(Failures.connectionLost(destination.address())));
    return first.thenCombine(
        Closing.whenOpened(Objects.requireNonNull(messages.get())), (one, other) -> (Void) null);
  }
}
