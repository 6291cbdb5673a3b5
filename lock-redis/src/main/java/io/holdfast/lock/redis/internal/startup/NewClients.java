package io.holdfast.lock.redis.internal.startup;

import io.holdfast.lock.redis.internal.connection.RedisAddress;
import io.holdfast.lock.redis.internal.failover.Route;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.resource.ClientResources;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Creates Lettuce clients that have threads of their own.
 *
 * @param network the application's resources, whose network settings apply; null for the defaults
 */
record NewClients(ConnectionOptions options, @Nullable ClientResources network)
    implements ClientProvider {

  /** One thread for commands and one for the inbox. */
  private static final int IO_THREADS = 2;

  @Override
  public String describe(List<RedisURI> uris) {
    return RedisAddress.describe(uris);
  }

  @Override
  public Provided<RedisClient> singleServer(RedisURI uri) {
    ClientThreads threads = ClientThreads.start(IO_THREADS, options.requestTimeout(), network);
    RedisClient client =
        new AsyncOnlyClient(
            threads.resources(),
            options.withTimeout(uri),
            () -> options.singleServer(List.of(uri)));
    return new Provided<>(client, () -> threads.end(client));
  }

  @Override
  public Route routeTo(RedisClient client, RedisURI uri) {
    return Route.to(client, uri);
  }

  @Override
  public Provided<RedisClusterClient> cluster(List<RedisURI> uris) {
    ClientThreads threads =
        ClientThreads.startForCluster(IO_THREADS, options.requestTimeout(), network);
    RedisClusterClient client =
        new ClusterClient(threads.resources(), uris.stream().map(options::withTimeout).toList());
    client.setOptions(options.cluster(uris));
    return new Provided<>(client, () -> threads.end(client));
  }
}
