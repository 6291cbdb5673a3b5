package io.holdfast.lock.redis.internal.startup;

import io.holdfast.lock.redis.internal.address.HostNames;
import io.holdfast.lock.redis.internal.connection.FetchedCredentials;
import io.holdfast.lock.redis.internal.connection.RedisAddress;
import io.holdfast.lock.redis.internal.failover.Route;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.resource.ClientResources;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Creates Lettuce clients that do not use the application's threads.
 *
 * @param network the application's resources, whose network settings apply; null for the defaults
 */
record NewClients(ConnectionOptions options, @Nullable ClientResources network, HostNames names)
    implements ClientProvider {

  /** One thread for commands and one for the inbox. */
  private static final int IO_THREADS = 2;

  /** Creates a provider with the default network settings. */
  NewClients(ConnectionOptions options) {
    this(options, null, new HostNames());
  }

  @Override
  public String describe(List<RedisURI> uris) {
    return RedisAddress.describe(uris);
  }

  @Override
  public Provided<RedisClient> singleServer(RedisURI uri) {
    FetchedCredentials.install(List.of(uri));
    ClientThreads threads = ClientThreads.start(IO_THREADS, options, network, null);
    RedisClient client =
        new AsyncOnlyClient(
            threads.resources(), withTimeout(uri), names, () -> options.singleServer(List.of(uri)));
    return new Provided<>(client, () -> threads.end(client));
  }

  @Override
  public Route routeTo(RedisClient client, RedisURI uri) {
    return Route.to(client, uri);
  }

  @Override
  public Provided<RedisClusterClient> cluster(List<RedisURI> uris) {
    FetchedCredentials.install(uris);
    ClientThreads threads = ClientThreads.start(IO_THREADS, options, network, names);
    RedisClusterClient client =
        new ClusterClient(
            threads.resources(), uris.stream().map(this::withTimeout).toList(), options);
    client.setOptions(options.cluster(uris));
    return new Provided<>(client, () -> threads.end(client));
  }

  /**
   * Sets the timeout of the lookup and of Lettuce's handshake, which includes the wait for the
   * credentials. The application's client may allow more for these than the connect timeout, which
   * then limits only the wait for the server. Changes the URI itself, because Lettuce's copy of a
   * URI loses its Sentinels.
   */
  RedisURI withTimeout(RedisURI uri) {
    Duration timeout =
        network == null
            ? options.connectTimeout()
            : Collections.max(List.of(options.connectTimeout(), uri.getTimeout()));
    uri.setTimeout(names.lookupTimeout(uri, timeout));
    uri.getSentinels()
        .forEach(sentinel -> sentinel.setTimeout(names.lookupTimeout(sentinel, timeout)));
    return uri;
  }
}
