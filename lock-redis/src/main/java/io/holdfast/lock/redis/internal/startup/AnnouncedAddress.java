package io.holdfast.lock.redis.internal.startup;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.redis.internal.address.HostName;
import io.holdfast.lock.redis.internal.address.JvmResolver;
import io.holdfast.lock.redis.internal.address.PinningClient;
import io.holdfast.lock.redis.internal.connection.Closing;
import io.holdfast.lock.redis.internal.connection.Failures;
import io.holdfast.lock.redis.internal.connection.FetchedCredentials;
import io.holdfast.lock.redis.internal.connection.RedisAddress;
import io.holdfast.lock.redis.internal.connection.RunningTimer;
import io.holdfast.lock.redis.internal.connection.ServerConnection;
import io.holdfast.lock.redis.internal.connection.Timeouts;
import io.holdfast.lock.redis.internal.failover.Master;
import io.holdfast.lock.spi.BlockingWait;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.models.partitions.ClusterPartitionParser;
import io.lettuce.core.cluster.models.partitions.RedisClusterNode;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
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
    Duration timeout = Collections.max(List.of(SHORTEST_TIMEOUT, requestTimeout.multipliedBy(2)));
    try {
      // In a stage, because the application's mapping of addresses may throw an exception.
      BlockingWait.join(
          CompletableFuture.completedStage(announced)
              .thenCompose(there -> reach(client, there, timeout)));
    } catch (CompletionException e) {
      BackendException failure = Failures.at(RedisAddress.describe(announced), e);
      if (failure.isRetryable()) {
        throw failure;
      }
    }
  }

  /**
   * Tries all addresses of a host name, and does not count the time of its lookup. Where that is
   * not possible, the cluster client has to try the name.
   */
  private static CompletionStage<Void> reach(RedisClient client, RedisURI uri, Duration timeout) {
    Optional<HostName> name = HostName.of(client, uri);
    if (name.isPresent()) {
      return name.get()
          .connect(address -> PinningClient.pinned(address, () -> connect(client, uri, timeout)));
    }
    return client.getResources().socketAddressResolver().resolve(uri)
                instanceof InetSocketAddress mapped
            && !JvmResolver.isFixed(mapped.getHostString())
        ? CompletableFuture.completedStage(null)
        : connect(client, uri, timeout);
  }

  private static CompletionStage<Void> connect(RedisClient client, RedisURI uri, Duration timeout) {
    return Timeouts.copy(
        FetchedCredentials.connect(client, uri).toCompletableFuture().thenCompose(Closing::start),
        RunningTimer.runningTime(client.getResources().timer()),
        timeout,
        late -> late.completeExceptionally(new TimeoutException()));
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
