package io.holdfast.lock.redis.internal.startup;

import io.holdfast.lock.redis.internal.connection.FetchedCredentials;
import io.holdfast.lock.redis.internal.failover.Route;
import io.lettuce.core.AbstractRedisClient;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides the application's own Lettuce client, or a new client with the same settings. Never
 * changes the application's client.
 *
 * <p>A cluster needs a new client, because a cluster client has one topology for all connections,
 * and locks need other rules for refreshing it. Other credentials need a new client too, because
 * the options of a client decide whether its connections authenticate again with a new token. So
 * does a host name, because Lettuce's client tries only its first address.
 *
 * @param address the address for messages
 * @param copies creates clients with the settings of the application's client
 */
record ApplicationClient(
    AbstractRedisClient client,
    ClientSettings settings,
    String address,
    boolean hasOtherCredentials,
    NewClients copies)
    implements ClientProvider {

  private static final Logger LOG = LoggerFactory.getLogger(ApplicationClient.class);

  @Override
  public String describe(List<RedisURI> uris) {
    return address;
  }

  @Override
  public Provided<RedisClient> singleServer(RedisURI uri) {
    if (hasOtherCredentials || (client.getClass() == RedisClient.class && hasHostName(uri))) {
      return withListeners(copies.singleServer(uri));
    }
    if (hasHostName(uri)) {
      LOG.warn(
          "Locks on {} try only the first address of a host name, and cannot reconnect while DNS is"
              + " down, because the application's Lettuce client is a subclass, {}. Set a URI"
              + " instead: uri(...), or holdfast.lock.redis.uri in Spring Boot",
          address,
          client.getClass().getName());
    }
    // Waits for a slow first token, which would not arrive within the timeout below.
    FetchedCredentials.install(settings.copyUris().get(0).getSentinels());
    // Lettuce's default of a minute would let connections to a silent Sentinel pile up.
    Duration timeout = copies.options().connectTimeout();
    uri.getSentinels().forEach(sentinel -> sentinel.setTimeout(timeout));
    return new Provided<>((RedisClient) client, () -> {});
  }

  private static boolean hasHostName(RedisURI uri) {
    return !Route.isFixed(uri) || !uri.getSentinels().stream().allMatch(Route::isFixed);
  }

  @Override
  public Route routeTo(RedisClient provided, RedisURI uri) {
    if (provided != client) {
      return Route.through(provided, () -> currentUri(uri), address);
    }
    return client.getClass() == RedisClient.class && FetchedCredentials.areNeededBy(uri)
        ? Route.through(provided, () -> settings.uris().get(0), address)
        : Route.through(provided, address);
  }

  /** Returns the application's URI as it is now, with the credentials of its first copy. */
  private RedisURI currentUri(RedisURI first) {
    RedisURI current = settings.copyUris().get(0);
    current.applyAuthentication(first);
    return copies.withTimeout(current);
  }

  @Override
  public Provided<RedisClusterClient> cluster(List<RedisURI> uris) {
    return withListeners(copies.cluster(uris));
  }

  private <C extends AbstractRedisClient> Provided<C> withListeners(Provided<C> copy) {
    settings.commandListeners().forEach(copy.client()::addListener);
    settings.connectionListeners().forEach(copy.client()::addListener);
    return copy;
  }
}
