package io.holdfast.lock.spring.internal.connection;

import io.holdfast.lock.spring.autoconfigure.LockSetupException;
import io.lettuce.core.SslOptions;
import io.lettuce.core.resource.ClientResources;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.Ordered;
import org.springframework.core.PriorityOrdered;
import org.springframework.data.redis.connection.RedisConfiguration;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/**
 * Finds the application's Lettuce connection factory by what it is, not by the type that its bean
 * declares. Runs before other post-processors, so that it also knows a factory that one of them
 * wraps, for example for tracing.
 */
public final class ApplicationRedis
    implements BeanPostProcessor, BeanFactoryAware, PriorityOrdered, DisposableBean {

  public static final String BEAN_NAME = "holdfastApplicationRedis";

  private static final Logger LOG = LoggerFactory.getLogger(ApplicationRedis.class);

  private static final String SEPARATE_CONNECTION =
      "Configure a separate connection for locks: holdfast.lock.redis.uri=redis://host:6379. The"
          + " application's own connection can stay as it is.";

  private final Map<String, LettuceConnectionFactory> originals = new ConcurrentHashMap<>();
  private @Nullable ConfigurableListableBeanFactory beans;
  private volatile @Nullable ApplicationRedisConnector connector;

  @Override
  public void setBeanFactory(BeanFactory factory) {
    beans = (ConfigurableListableBeanFactory) factory;
  }

  @Override
  public int getOrder() {
    return Ordered.HIGHEST_PRECEDENCE;
  }

  @Override
  public Object postProcessBeforeInitialization(Object bean, String name) {
    if (bean instanceof LettuceConnectionFactory factory) {
      originals.put(name, factory);
    } else if (bean instanceof ClientResources) {
      // The lock client depends on this bean, so its threads are destroyed after it.
      requireBeans().registerDependentBean(name, BEAN_NAME);
    }
    return bean;
  }

  /** Returns whether one of the factories uses Lettuce. Creates only the primary one if it does. */
  public boolean hasLettuceFactory(ObjectProvider<RedisConnectionFactory> factories) {
    return lettuceIn(factories.getIfUnique()) != null
        || factories.stream().anyMatch(factory -> lettuceIn(factory) != null);
  }

  /**
   * Returns the only Lettuce factory, or the primary one of several.
   *
   * @param factories the application's connection factories, of any client
   * @throws LockSetupException if there is none, or no primary one
   */
  public LettuceConnectionFactory lettuceFactory(ObjectProvider<RedisConnectionFactory> factories) {
    LettuceConnectionFactory preferred = lettuceIn(factories.getIfUnique());
    if (preferred != null) {
      return preferred;
    }
    List<RedisConnectionFactory> all = factories.stream().toList();
    List<LettuceConnectionFactory> found =
        all.stream().map(this::lettuceIn).filter(Objects::nonNull).toList();
    if (found.size() == 1) {
      return found.get(0);
    }
    throw found.isEmpty() ? withoutLettuce(all) : ambiguous();
  }

  /**
   * Returns the connector for the starter's client. It is closed with this bean, and therefore
   * after that client.
   *
   * @param tls adapts the TLS options of the factory for locks
   */
  public ApplicationRedisConnector connectorFor(
      LettuceConnectionFactory factory, UnaryOperator<SslOptions> tls) {
    destroy(); // A lazy bean is created again after a failure.
    ApplicationRedisConnector created = new ApplicationRedisConnector(factory, tls);
    connector = created;
    return created;
  }

  @Override
  public void destroy() {
    ApplicationRedisConnector last = connector;
    connector = null;
    if (last != null) {
      last.close();
    }
  }

  /**
   * Warns if a scope can replace the connection factory, as Spring Cloud's refresh scope does. A
   * lock client keeps the settings with which it has connected.
   *
   * @param used the factory that locks use; null if they use Spring Boot's connection details
   */
  @SuppressWarnings("ReferenceEquality") // It has to be the same instance.
  public void warnOfRefreshScope(@Nullable LettuceConnectionFactory used) {
    List<String> scoped =
        Stream.of(requireBeans().getBeanNamesForType(RedisConnectionFactory.class, true, false))
            .filter(this::hasCustomScope)
            .filter(
                name -> used == null || used instanceof ScopedObject || originals.get(name) == used)
            .map(name ->
                ScopedProxyUtils.isScopedTarget(name)
                    ? ScopedProxyUtils.getOriginalBeanName(name)
                    : name)
            .toList();
    if (!scoped.isEmpty()) {
      LOG.warn(
          "Locks will not follow a refresh of the Redis connection factory {}: they keep its"
              + " address and password, and cannot reconnect once that password is revoked. To"
              + " rotate the password, define a RedisCredentialsProvider bean named"
              + " lockRedisCredentials that returns the current password",
          String.join(", ", scoped));
    }
  }

  /**
   * Warns of the beans that Spring Boot prefers to its connection details when it sets up Jedis.
   */
  public void warnOfJedisConfiguration(BootRedisDetails used) {
    String[] names = requireBeans().getBeanNamesForType(RedisConfiguration.class, true, false);
    if (names.length > 0 && BootRedisDetails.hasFactoryOf("Jedis", requireBeans())) {
      LOG.warn(
          "Locks use the Redis at {} (spring.data.redis.*), but Jedis may get another address from"
              + " the bean {}. All instances must lock on the same Redis: set"
              + " holdfast.lock.redis.uri to confirm or change the address",
          String.join(",", used.addresses()),
          String.join(", ", names));
    }
  }

  private boolean hasCustomScope(String name) {
    if (!requireBeans().containsBeanDefinition(name)) {
      return false;
    }
    BeanDefinition definition = requireBeans().getMergedBeanDefinition(name);
    return !definition.isSingleton() && !definition.isPrototype();
  }

  private LockSetupException ambiguous() {
    return new LockSetupException(
        "There are several Redis connection factories (%s), and all locks must use the same Redis."
            .formatted(names()),
        "Mark one as @Primary, or set holdfast.lock.redis.uri.");
  }

  private LockSetupException withoutLettuce(List<RedisConnectionFactory> all) {
    if (all.stream()
        .allMatch(factory -> factory.getClass().getSimpleName().matches("(Jedis|Redisson).*"))) {
      return new LockSetupException(
          "The application's Redis connection factory (%s) does not use Lettuce, which locks need,"
                  .formatted(names())
              + " and does not get its address from spring.data.redis.*.",
          SEPARATE_CONNECTION);
    }
    return new LockSetupException(
        "The application's Redis connection factory (%s) is a %s, in which no Lettuce client can be"
                .formatted(names(), all.get(0).getClass().getName())
            + " found.",
        "Declare the LettuceConnectionFactory inside it as a bean of its own. Or: "
            + SEPARATE_CONNECTION);
  }

  private String names() {
    return String.join(
        ", ", requireBeans().getBeanNamesForType(RedisConnectionFactory.class, true, false));
  }

  private ConfigurableListableBeanFactory requireBeans() {
    return Objects.requireNonNull(beans, "set by the container");
  }

  private @Nullable LettuceConnectionFactory lettuceIn(@Nullable RedisConnectionFactory factory) {
    Object found = factory;
    while (found instanceof Advised proxy && !(found instanceof LettuceConnectionFactory)) {
      found = targetOf(proxy);
    }
    return found instanceof LettuceConnectionFactory lettuce ? lettuce : originalOf(factory);
  }

  private static @Nullable Object targetOf(Advised proxy) {
    try {
      return proxy.getTargetSource().getTarget();
    } catch (Exception e) {
      throw new IllegalStateException("The Redis connection factory has no target now", e);
    }
  }

  @SuppressWarnings("ReferenceEquality") // It has to be the same instance.
  private @Nullable LettuceConnectionFactory originalOf(@Nullable RedisConnectionFactory factory) {
    return originals.entrySet().stream()
        .filter(original -> requireBeans().getSingleton(original.getKey()) == factory)
        .map(Map.Entry::getValue)
        .findAny()
        .orElse(null);
  }
}
