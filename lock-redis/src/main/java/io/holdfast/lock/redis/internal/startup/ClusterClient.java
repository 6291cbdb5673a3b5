package io.holdfast.lock.redis.internal.startup;

import static io.holdfast.lock.redis.internal.failover.ClusterInbox.hasSlots;

import io.holdfast.lock.redis.internal.connection.FetchedCredentials;
import io.lettuce.core.ConnectionBuilder;
import io.lettuce.core.ConnectionEvents;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.models.partitions.Partitions;
import io.lettuce.core.resource.ClientResources;
import java.net.SocketAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * A cluster client that never takes its topology from a node that was removed and reset.
 *
 * <p>Such a node reports a cluster of itself alone. Lettuce prefers the report with the most known
 * nodes, and decides a tie at random. So if one node remains, it may never find that node again.
 */
final class ClusterClient extends RedisClusterClient {

  ClusterClient(ClientResources resources, List<RedisURI> uris) {
    super(resources, uris);
  }

  @Override
  protected Partitions determinePartitions(
      @Nullable Partitions current, Map<RedisURI, Partitions> reports) {
    Map<RedisURI, Partitions> withSlots = new LinkedHashMap<>(reports);
    withSlots.values().removeIf(report -> !hasSlots(report));
    if (!withSlots.isEmpty()) {
      return super.determinePartitions(current, withSlots);
    }
    // A copy, because Lettuce empties the current topology before it reads the result.
    return current != null && hasSlots(current)
        ? current.clone()
        : super.determinePartitions(current, reports);
  }

  @Override
  @SuppressWarnings("deprecation") // Lettuce 6 has only the methods with Reactor's types.
  protected void connectionBuilder(
      Mono<SocketAddress> address,
      ConnectionBuilder builder,
      ConnectionEvents events,
      RedisURI uri) {
    super.connectionBuilder(address, builder, events, uri);
    FetchedCredentials.attach(builder, uri);
  }
}
