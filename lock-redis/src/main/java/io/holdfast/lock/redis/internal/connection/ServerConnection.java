package io.holdfast.lock.redis.internal.connection;

import io.holdfast.lock.redis.RedisNode;
import io.holdfast.lock.redis.ServerFacts;
import io.holdfast.lock.redis.internal.connection.FailureListener.Reason;
import io.holdfast.lock.redis.internal.script.ClockStepDetector;
import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.push.PushMessage;
import io.lettuce.core.cluster.api.async.RedisClusterAsyncCommands;
import io.lettuce.core.protocol.CommandType;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** A connection to one server. */
public final class ServerConnection extends CommandConnection {

  private final StatefulRedisConnection<String, String> connection;
  private final ClockStepDetector clock;
  private final ServerState state;

  private ServerConnection(
      StatefulRedisConnection<String, String> connection,
      Endpoint endpoint,
      FailureListener failures) {
    super(endpoint, failures, connection, connection.async());
    this.connection = connection;
    this.state = newServer(endpoint.address());
    this.clock = new ClockStepDetector(endpoint.address());
  }

  /** Takes over an open connection, which {@link #close()} closes. */
  public static ServerConnection over(
      StatefulRedisConnection<String, String> connection,
      Endpoint endpoint,
      FailureListener failures) {
    ServerConnection server = new ServerConnection(connection, endpoint, failures);
    connection.addListener(server);
    KeepAlive.start(
        connection,
        () -> failures.onFailure(Reason.UNRESPONSIVE, Failures.silent(endpoint.address())));
    return server;
  }

  public StatefulRedisConnection<String, String> connection() {
    return connection;
  }

  @Override
  public CompletionStage<Long> awaitReplicas(int replicas, Duration timeout) {
    return send(server -> server.waitForReplication(replicas, timeout.toMillis()));
  }

  /**
   * Reads the role of the server. Unlike {@link ServerCheck#hello()}, a late reply is not reported
   * as a failure of the connection, because no lock is waiting for it.
   */
  public CompletionStage<ServerHello> pollRole() {
    CompletionStage<List<String>> reply =
        connection.async().dispatch(CommandType.HELLO, new FlatOutput());
    return reply.thenApply(ServerHello::parse);
  }

  /** Returns the reply to CLUSTER NODES. */
  public CompletionStage<String> clusterNodes() {
    return send(RedisClusterAsyncCommands::clusterNodes);
  }

  /** Reads what {@link RedisNode#facts} returns. */
  public CompletionStage<ServerFacts> facts(boolean persistence) {
    CompletionStage<String> appendFsync =
        persistence
            ? send(server -> server.configGet("appendfsync"))
                .thenApply(found -> found.getOrDefault("appendfsync", ""))
            : CompletableFuture.completedStage("unknown");
    return info("server", "replication", "persistence").thenCombine(appendFsync, ServerInfo::facts);
  }

  @Override
  public ClockStepDetector clock(int slot) {
    return clock;
  }

  @Override
  public List<CompletableFuture<StatefulRedisConnection<String, String>>> masters() {
    return List.of(CompletableFuture.completedFuture(connection));
  }

  @Override
  CompletionStage<StatefulRedisConnection<String, String>> masterOf(String key) {
    return CompletableFuture.completedStage(connection);
  }

  @Override
  ServerState serverOf(String[] keys) {
    return state;
  }

  @Override
  void addPushListener(Consumer<PushMessage> listener) {
    connection.addListener(listener::accept);
  }

  /** Ignores a late reply if others have arrived in the meantime. */
  @Override
  void timedOut(String server) {
    if (!hasRepliedSince(System.nanoTime() - endpoint().requestTimeout().toNanos())) {
      super.timedOut(server);
    }
  }

  @Override
  public void onRedisDisconnected(RedisChannelHandler<?, ?> lost) {
    state.replied(); // Lettuce has dropped the requests that timed out.
    connectionLost(address(), any -> true);
  }
}
