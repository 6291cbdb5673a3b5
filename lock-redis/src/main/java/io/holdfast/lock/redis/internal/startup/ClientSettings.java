package io.holdfast.lock.redis.internal.startup;

import io.holdfast.lock.redis.internal.connection.FetchedCredentials;
import io.lettuce.core.AbstractRedisClient;
import io.lettuce.core.ConnectionEvents;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisConnectionStateListener;
import io.lettuce.core.RedisCredentialsProvider;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.codec.RedisCodec;
import io.lettuce.core.event.command.CommandListener;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;

/**
 * The settings of the application's Lettuce client that have no public getter. They are read by
 * reflection; {@code reflect-config.json} lists the fields for native images.
 *
 * @param uris the client's own URIs, which the application may change
 */
@SuppressWarnings("deprecation") // Lettuce 7.8 has only RedisCredentialsProvider.
record ClientSettings(
    List<RedisURI> uris,
    boolean isCluster,
    List<CommandListener> commandListeners,
    List<RedisConnectionStateListener> connectionListeners) {

  /** Thrown if the settings cannot be read, or do not fully describe how the client connects. */
  static final class UnavailableException extends Exception {

    private static final long serialVersionUID = 1L;

    UnavailableException(String reason) {
      super(reason);
    }
  }

  /**
   * Reads the settings.
   *
   * @param needsCopy whether the lock client will use a new client with these settings
   */
  static ClientSettings of(AbstractRedisClient client, boolean needsCopy)
      throws UnavailableException {
    try {
      requireNoLostOverride(client.getClass(), needsCopy);
      Object events = read(AbstractRedisClient.class, "connectionEvents", client);
      ClientSettings settings =
          new ClientSettings(
              urisOf(client),
              client instanceof RedisClusterClient,
              listOf(
                  CommandListener.class,
                  read(AbstractRedisClient.class, "commandListeners", client)),
              listOf(
                  RedisConnectionStateListener.class,
                  read(ConnectionEvents.class, "listeners", events)));
      var _ = settings.copyUris(); // Throws an exception for a client without a URI.
      return settings;
    } catch (ReflectiveOperationException | RuntimeException e) {
      throw new UnavailableException("its address cannot be read (" + e + ")");
    }
  }

  /** A copy has no method of a subclass, and a connection to a URI bypasses the two named here. */
  private static void requireNoLostOverride(Class<?> type, boolean needsCopy)
      throws UnavailableException, NoSuchMethodException {
    if (type != RedisClient.class
        && type != RedisClusterClient.class
        && (needsCopy || overrides(type, "connect") || overrides(type, "connectPubSub"))) {
      throw new UnavailableException(
          "it is a subclass, %s, that may connect in its own way".formatted(type.getName()));
    }
  }

  private static boolean overrides(Class<?> type, String method) throws NoSuchMethodException {
    return type.getMethod(method, RedisCodec.class).getDeclaringClass() != RedisClient.class;
  }

  private static List<RedisURI> urisOf(AbstractRedisClient client)
      throws ReflectiveOperationException {
    return client instanceof RedisClient
        ? List.of((RedisURI) read(RedisClient.class, "redisURI", client))
        : listOf(RedisURI.class, read(RedisClusterClient.class, "initialUris", client));
  }

  /** Returns copies of the URIs as they are now, which the lock client may change. */
  List<RedisURI> copyUris() {
    List<RedisURI> copies = uris.stream().map(ClientSettings::copy).toList();
    if (isCluster) {
      copies.forEach(node -> node.setDatabase(0)); // The application's client ignores the database.
    }
    return copies;
  }

  /** Lettuce's copy of a URI loses its Sentinels. Throws an exception for an empty URI. */
  private static RedisURI copy(RedisURI source) {
    RedisURI.Builder builder = RedisURI.builder(source);
    List<RedisURI> sentinels = source.getSentinels();
    for (RedisURI sentinel : sentinels) {
      builder.withSentinel(copy(sentinel)).withSentinelMasterId(source.getSentinelMasterId());
    }
    RedisURI copy = builder.build();
    for (int i = 0; i < sentinels.size(); i++) {
      RedisURI sentinel = copy.getSentinels().get(i);
      sentinel.applySsl(sentinels.get(i)); // The builder has applied the master's TLS settings.
      sentinel.setDatabase(0); // A Sentinel has no SELECT.
    }
    if (!ConnectionOptions.hasExpiringCredentials(source)) {
      copy.setCredentialsProvider(currentCredentialsOf(source));
    }
    return copy;
  }

  /**
   * Reads the URI for each connection, because applications rotate a password by changing it. A
   * constant password needs no {@link FetchedCredentials}.
   */
  private static RedisCredentialsProvider currentCredentialsOf(RedisURI source) {
    RedisCredentialsProvider current = () -> source.getCredentialsProvider().resolveCredentials();
    FetchedCredentials.NonBlocking immediate = () -> current.resolveCredentials().toFuture().join();
    return FetchedCredentials.areNeededBy(source) ? current : immediate;
  }

  private static Object read(Class<?> type, String name, Object owner)
      throws ReflectiveOperationException {
    Field field = type.getDeclaredField(name);
    field.setAccessible(true);
    return field.get(owner);
  }

  private static <T> List<T> listOf(Class<T> type, Object elements) {
    List<T> list = new ArrayList<>();
    ((Iterable<?>) elements).forEach(element -> list.add(type.cast(element)));
    return list;
  }
}
