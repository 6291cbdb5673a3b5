package io.holdfast.lock.spring.internal.connection;

import io.holdfast.lock.redis.RedisLocks;
import io.lettuce.core.StaticCredentialsProvider;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.data.redis.autoconfigure.DataRedisConnectionDetails;
import org.springframework.boot.data.redis.autoconfigure.DataRedisConnectionDetails.Cluster;
import org.springframework.boot.data.redis.autoconfigure.DataRedisConnectionDetails.Node;
import org.springframework.boot.data.redis.autoconfigure.DataRedisConnectionDetails.Sentinel;
import org.springframework.boot.data.redis.autoconfigure.DataRedisConnectionDetails.Standalone;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/**
 * Spring Boot's connection details of the application's Redis, for a connection factory that does
 * not use Lettuce. The static methods also work in an application that lacks their type.
 */
public final class BootRedisDetails {

  private static final String TYPE =
      "org.springframework.boot.data.redis.autoconfigure.DataRedisConnectionDetails";

  private static final String PREFIX = "spring.data.redis.";

  private final DataRedisConnectionDetails details;
  private final Binder properties;

  private BootRedisDetails(DataRedisConnectionDetails details, Binder properties) {
    this.details = details;
    this.properties = properties;
  }

  /**
   * Returns the details, unless the factory gets its address elsewhere. They would then say
   * localhost, and each instance would lock on a Redis of its own.
   */
  public static Optional<BootRedisDetails> find(
      ConfigurableListableBeanFactory beans, Environment environment) {
    Binder properties = Binder.get(environment);
    if (!ClassUtils.isPresent(TYPE, beans.getBeanClassLoader())
        || isAnySet(properties, "spring.redis.redisson.", "file", "config")) {
      return Optional.empty();
    }
    boolean isConfigured =
        hasFactoryOf("Jedis", beans)
            || isAnySet(
                properties, PREFIX, "url", "host", "port", "sentinel.nodes", "cluster.nodes");
    DataRedisConnectionDetails bean =
        beans.getBeanProvider(DataRedisConnectionDetails.class).getIfUnique();
    if (bean == null
        || (!isConfigured && bean.getClass().getSimpleName().startsWith("Properties"))) {
      return Optional.empty();
    }
    BootRedisDetails found = new BootRedisDetails(bean, properties);
    if (!hasFactoryOf("Jedis", beans)) {
      RedissonAddresses.warnIfDifferent(found.addresses(), beans);
    }
    return Optional.of(found);
  }

  /** Returns whether Spring Boot has created the connection factory, for Jedis or Lettuce. */
  static boolean hasFactoryOf(String library, ConfigurableListableBeanFactory beans) {
    return Stream.of("redisConnectionFactory", "redisConnectionFactoryVirtualThreads")
        .filter(beans::containsBeanDefinition)
        .map(bean -> beans.getBeanDefinition(bean).getFactoryBeanName())
        .anyMatch(declaring ->
            declaring != null
                && declaring.startsWith("org.springframework.boot.")
                && declaring.endsWith("." + library + "ConnectionConfiguration"));
  }

  private static boolean isAnySet(Binder properties, String prefix, String... names) {
    return Stream.of(names)
        .anyMatch(name -> properties.bind(prefix + name, Bindable.listOf(String.class)).isBound());
  }

  /** Returns the Sentinels, the nodes of the cluster, or the one server, as host:port. */
  List<String> addresses() {
    Sentinel sentinel = details.getSentinel();
    if (sentinel != null) {
      return addresses(sentinel.getNodes());
    }
    Cluster cluster = details.getCluster();
    if (cluster != null) {
      return addresses(cluster.getNodes());
    }
    Standalone server = standalone();
    return List.of(address(server.getHost(), server.getPort()));
  }

  private static List<String> addresses(List<Node> nodes) {
    return nodes.stream().map(node -> address(node.host(), node.port())).toList();
  }

  /** Sets the address, credentials and TLS settings. */
  public RedisLocks.Builder applyTo(RedisLocks.Builder builder) {
    Sentinel sentinel = details.getSentinel();
    boolean isTls =
        details.getSslBundle() != null
            || properties
                .bind(PREFIX + "url", String.class)
                .orElseGet(() -> "")
                .startsWith("rediss:");
    String scheme = isTls ? "rediss" : "redis";
    List<String> uris;
    if (sentinel != null) {
      uris =
          List.of(
              "%s-sentinel://%s/%s#%s"
                  .formatted(
                      scheme,
                      String.join(",", addresses()),
                      sentinel.getDatabase(),
                      sentinel.getMaster()));
      credentials(sentinel.getUsername(), sentinel.getPassword())
          .ifPresent(builder::sentinelCredentials);
    } else if (details.getCluster() != null) {
      uris = addresses().stream().map(node -> scheme + "://" + node).toList();
      builder.cluster();
    } else {
      String address = addresses().get(0);
      uris = List.of(scheme + "://" + address + "/" + standalone().getDatabase());
    }
    uris.forEach(builder::uri);
    credentials(details.getUsername(), details.getPassword()).ifPresent(builder::credentials);
    return builder.tls(SslBundleConverter.options(details::getSslBundle, uris));
  }

  private Standalone standalone() {
    return Objects.requireNonNull(details.getStandalone(), "getStandalone");
  }

  private static Optional<StaticCredentialsProvider> credentials(
      @Nullable String user, @Nullable String password) {
    if (password == null || password.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new StaticCredentialsProvider(
            user == null || user.isEmpty() ? null : user, password.toCharArray()));
  }

  private static String address(String host, int port) {
    return (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host) + ":" + port;
  }
}
