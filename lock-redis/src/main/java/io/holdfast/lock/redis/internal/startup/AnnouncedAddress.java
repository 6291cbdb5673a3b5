package io.holdfast.lock.redis.internal.startup;

import io.holdfast.lock.redis.internal.connection.Closing;
import io.holdfast.lock.redis.internal.connection.Failures;
import io.holdfast.lock.redis.internal.connection.RedisAddress;
import io.holdfast.lock.redis.internal.connection.RunningTimer;
import io.holdfast.lock.redis.internal.connection.ServerConnection;
import io.holdfast.lock.redis.internal.connection.Timeouts;
import io.holdfast.lock.redis.internal.failover.Master;
import io.holdfast.lock.spi.BackendException;
import io.holdfast.lock.spi.BlockingWait;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.models.partitions.ClusterPartitionParser;
import io.lettuce.core.cluster.models.partitions.RedisClusterNode;
import io.lettuce.core.codec.StringCodec;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;

/**
 * Tries the address that the only master of a cluster announces. Behind NAT, packets to that
 * address are dropped, and a cluster client would wait for the connect timeout twice.
 */
final class AnnouncedAddress {

  private static final Duration SHORTEST_TIMEOUT = Duration.ofSeconds(2);

  private AnnouncedAddress() {}

  /**
   * Throws an exception if the server of the URI is the master, and cannot be reached at the
   * address that it announces. An error reply is a reply, too.
   */
  static void requireReachable(
      Master master, RedisClient client, RedisURI uri, Duration requestTimeout) {
    RedisURI announced =
        BlockingWait.join(
            master
                .send(ServerConnection::clusterNodes)
                .thenApply(nodes -> ofMaster(nodes, uri))
                .exceptionally(unknown -> uri));
    if (RedisAddress.describe(announced).equals(RedisAddress.describe(uri))) {
      return;
    }
    CompletionStage<Void> reached =
        client
            .connectAsync(StringCodec.UTF8, announced)
            .toCompletableFuture()
            .thenCompose(Closing::start);
    try {
      BlockingWait.join(
          Timeouts.copy(
              reached,
              RunningTimer.runningTime(client.getResources().timer()),
              Collections.max(List.of(SHORTEST_TIMEOUT, requestTimeout.multipliedBy(2))),
              late -> late.completeExceptionally(new TimeoutException())));
    } catch (CompletionException e) {
      BackendException failure = Failures.at(RedisAddress.describe(announced), e);
      if (failure.isRetryable()) {
        throw failure;
      }
    }
  }

  /** Returns the given URI for a replica, and for a master that does not know its address. */
  private static RedisURI ofMaster(String nodes, RedisURI uri) {
    return ClusterPartitionParser.parse(nodes).stream()
        .filter(node -> node.is(RedisClusterNode.NodeFlag.MYSELF) && !node.getSlots().isEmpty())
        .map(RedisClusterNode::getUri)
        .filter(Objects::nonNull)
        .map(own -> RedisURI.builder(uri).withHost(own.getHost()).withPort(own.getPort()).build())
        .findFirst()
        .orElse(uri);
  }
}
