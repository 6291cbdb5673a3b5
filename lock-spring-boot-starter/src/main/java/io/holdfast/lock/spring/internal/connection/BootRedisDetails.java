package io.holdfast.lock.spring.internal.connection;

import io.holdfast.lock.redis.RedisLocks;
import io.lettuce.core.StaticCredentialsProvider;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.SslStoreBundle;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Spring Boot's connection details of the application's Redis, for a connection factory that does
 * not use Lettuce. They are read by reflection, because Spring Boot 3 and 4 name their type
 * differently.
 */
public final class BootRedisDetails {

  public static final List<String> TYPES =
      List.of(
          "org.springframework.boot.autoconfigure.data.redis.RedisConnectionDetails",
          "org.springframework.boot.data.redis.autoconfigure.DataRedisConnectionDetails");

  private static final String PREFIX = "spring.data.redis.";

  private final Object details;
  private final Binder properties;
  private final @Nullable SslBundles bundles;

  private BootRedisDetails(Object details, Binder properties, @Nullable SslBundles bundles) {
    this.details = details;
    this.properties = properties;
    this.bundles = bundles;
  }

  /**
   * Returns the details, unless the factory gets its address elsewhere. They would then say
   * localhost, and each instance would lock on a Redis of its own.
   */
  public static Optional<BootRedisDetails> find(
      ConfigurableListableBeanFactory beans, Environment environment) {
    Binder properties = Binder.get(environment);
    if (isAnySet(properties, "spring.redis.redisson.", "file", "config")) {
      return Optional.empty();
    }
    boolean isConfigured =
        hasFactoryOf("Jedis", beans)
            || isAnySet(
                properties, PREFIX, "url", "host", "port", "sentinel.nodes", "cluster.nodes");
    ClassLoader loader = beans.getBeanClassLoader();
    SslBundles bundles = beans.getBeanProvider(SslBundles.class).getIfUnique();
    Optional<BootRedisDetails> found =
        TYPES.stream()
            .filter(type -> ClassUtils.isPresent(type, loader))
            .map(type -> beans.getBeanProvider(ClassUtils.resolveClassName(type, loader)))
            .flatMap(provider -> Stream.<Object>ofNullable(provider.getIfUnique()))
            .filter(
                bean -> isConfigured || !bean.getClass().getSimpleName().startsWith("Properties"))
            .map(bean -> new BootRedisDetails(bean, properties, bundles))
            .findFirst();
    if (found.isPresent() && !hasFactoryOf("Jedis", beans)) {
      RedissonAddresses.warnIfDifferent(found.get().addresses(), beans);
    }
    return found;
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
    Object sentinel = get(details, "getSentinel");
    Object several = sentinel != null ? sentinel : get(details, "getCluster");
    if (several != null) {
      return nodes(several);
    }
    Object server = require(details, "getStandalone");
    return List.of(address(require(server, "getHost"), require(server, "getPort")));
  }

  /** Sets the address, credentials and TLS settings. */
  public RedisLocks.Builder applyTo(RedisLocks.Builder builder) {
    Object sentinel = get(details, "getSentinel");
    Object cluster = get(details, "getCluster");
    boolean isTls =
        sslBundle() != null
            || properties.bind(PREFIX + "url", String.class).orElse("").startsWith("rediss:");
    String scheme = isTls ? "rediss" : "redis";
    List<String> uris;
    if (sentinel != null) {
      uris =
          List.of(
              "%s-sentinel://%s/%s#%s"
                  .formatted(
                      scheme,
                      String.join(",", addresses()),
                      require(sentinel, "getDatabase"),
                      require(sentinel, "getMaster")));
      credentials(sentinel).ifPresent(builder::sentinelCredentials);
    } else if (cluster != null) {
      uris = addresses().stream().map(node -> scheme + "://" + node).toList();
      builder.cluster();
    } else {
      String address = addresses().get(0);
      uris = List.of(scheme + "://" + address + "/" + require(deployment(), "getDatabase"));
    }
    uris.forEach(builder::uri);
    credentials(details).ifPresent(builder::credentials);
    return builder.tls(SslBundleConverter.options(this::sslBundle, uris));
  }

  private Object deployment() {
    Object sentinel = get(details, "getSentinel");
    Object several = sentinel != null ? sentinel : get(details, "getCluster");
    return several != null ? several : require(details, "getStandalone");
  }

  /**
   * Spring Boot 4 has it in the details, 3.5 in the deployment, and earlier versions in neither.
   */
  private @Nullable SslBundle sslBundle() {
    for (Object owner : List.of(deployment(), details)) {
      if (getter(owner, "getSslBundle").isPresent()) {
        return (SslBundle) get(owner, "getSslBundle");
      }
    }
    String name = properties.bind(PREFIX + "ssl.bundle", String.class).orElse("");
    if (!properties.bind(PREFIX + "ssl.enabled", Boolean.class).orElse(!name.isEmpty())) {
      return null;
    }
    return name.isEmpty()
        ? SslBundle.of(SslStoreBundle.NONE)
        : Objects.requireNonNull(bundles, "there is no SslBundles bean").getBundle(name);
  }

  private static Optional<StaticCredentialsProvider> credentials(Object owner) {
    String user = (String) get(owner, "getUsername");
    return Optional.ofNullable((String) get(owner, "getPassword"))
        .filter(password -> !password.isEmpty())
        .map(password ->
            new StaticCredentialsProvider(
                user == null || user.isEmpty() ? null : user, password.toCharArray()));
  }

  private static List<String> nodes(Object deployment) {
    return ((List<?>) require(deployment, "getNodes"))
        .stream().map(node -> address(require(node, "host"), require(node, "port"))).toList();
  }

  private static String address(Object host, Object port) {
    String name = host.toString();
    return (name.contains(":") && !name.startsWith("[") ? "[" + name + "]" : name) + ":" + port;
  }

  private static Object require(Object owner, String getter) {
    return Objects.requireNonNull(get(owner, getter), getter);
  }

  /** Calls the getter of a public type. Returns null if this version does not have it. */
  private static @Nullable Object get(Object owner, String getter) {
    return getter(owner, getter)
        .map(method -> ReflectionUtils.invokeMethod(method, owner))
        .orElse(null);
  }

  private static Optional<Method> getter(Object owner, String name) {
    return Stream.concat(
            ClassUtils.getAllInterfacesAsSet(owner).stream(), Stream.of(owner.getClass()))
        .filter(type -> TYPES.stream().anyMatch(type.getName()::startsWith))
        .flatMap(type -> Stream.ofNullable(ClassUtils.getMethodIfAvailable(type, name)))
        .findFirst();
  }
}
