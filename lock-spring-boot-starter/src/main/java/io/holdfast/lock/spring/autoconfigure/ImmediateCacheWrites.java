package io.holdfast.lock.spring.autoconfigure;

import io.holdfast.lock.spring.internal.checks.Finding;
import io.holdfast.lock.spring.internal.checks.Mistakes;
import io.holdfast.lock.spring.internal.classpath.OptionalClasses;
import io.holdfast.lock.spring.internal.method.LockAnnotations;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.cache.autoconfigure.RedisCacheManagerBuilderCustomizer;
import org.springframework.core.PriorityOrdered;
import org.springframework.data.redis.cache.CacheStatisticsCollector;
import org.springframework.data.redis.cache.RedisCacheManager.RedisCacheManagerBuilder;
import org.springframework.data.redis.cache.RedisCacheWriter;
import org.springframework.data.redis.cache.RedisCacheWriter.RedisCacheWriterConfigurer;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.util.ReflectionUtils;

/**
 * Makes the Redis cache of Spring Boot write immediately in an application with locked methods.
 * Otherwise a write can arrive after the release of its lock. Adds a customizer that runs before
 * those of the application, which can therefore still set their own writer.
 */
final class ImmediateCacheWrites implements BeanFactoryPostProcessor {

  /** Is a bean only if Spring Boot creates the cache manager. */
  private static final String CONFIGURATION =
      "org.springframework.boot.cache.autoconfigure.RedisCacheConfiguration";

  @Override
  public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
    Class<?> configuration = OptionalClasses.find(CONFIGURATION);
    if (configuration != null
        && beans.getBeanNamesForType(configuration, false, /* allowEagerInit= */ false).length
            > 0) {
      beans.registerSingleton("holdfastImmediateCacheWrites", new Customizer(beans));
    }
  }

  /** Is loaded only if the application has Spring Boot's Redis cache. */
  private static final class Customizer
      implements RedisCacheManagerBuilderCustomizer, PriorityOrdered {
    private final ConfigurableListableBeanFactory beans;

    Customizer(ConfigurableListableBeanFactory beans) {
      this.beans = beans;
    }

    @Override
    public int getOrder() {
      return HIGHEST_PRECEDENCE;
    }

    @Override
    public void customize(RedisCacheManagerBuilder builder) {
      if (hasLockedMethods()) {
        builder.cacheWriter(writer());
      }
    }

    /**
     * Creates no bean. {@code CacheCheck} warns if a declared type has hidden all locked methods.
     */
    private boolean hasLockedMethods() {
      return Stream.of(beans.getBeanNamesForType(Object.class, true, /* allowEagerInit= */ false))
          .map(name -> beans.getType(name, /* allowFactoryBeanInit= */ false))
          .anyMatch(type -> type != null && LockAnnotations.arePresent(type));
    }

    private RedisCacheWriter writer() {
      // Among several factories, Spring Boot gets the one with the name of its parameter.
      RedisConnectionFactory connections =
          beans
              .getBeanProvider(RedisConnectionFactory.class)
              .getIfUnique(
                  () -> beans.getBean("redisConnectionFactory", RedisConnectionFactory.class));
      return new Writer(
              RedisCacheWriter.create(connections, RedisCacheWriterConfigurer::immediateWrites),
              RedisCacheWriter.create(connections, defaults -> {}),
              Mistakes.of(beans))
          .proxy();
    }
  }

  /**
   * Writes immediately, except on a thread of the Redis driver. Spring caches the result of an
   * asynchronous method on the thread that has received the miss. If that thread waited for a reply
   * that it has to read itself, all its connections would stall until the command times out.
   *
   * <p>A proxy, so that it also passes on the methods that a later version adds.
   */
  private record Writer(RedisCacheWriter immediate, RedisCacheWriter background, Mistakes mistakes)
      implements InvocationHandler {

    private static final @Nullable Class<?> NETTY_THREAD =
        OptionalClasses.find("io.netty.util.concurrent.FastThreadLocalThread");
    private static final @Nullable Class<?> REACTOR_THREAD =
        OptionalClasses.find("reactor.core.scheduler.NonBlocking");

    private static final Finding BACKGROUND_WRITE =
        new Finding(
            "background-cache-writes",
            "RedisCacheManager",
            "The Redis cache has been written on a thread of Netty, as for a cached method with an"
                + " asynchronous result. That thread must not wait, so the write can arrive after a"
                + " lock has been released, and the next holder can read an old value. This matters"
                + " only for caches that are used under a lock",
            "Under a lock, use the cache only in methods that block");

    RedisCacheWriter proxy() {
      Class<?> type = RedisCacheWriter.class;
      return (RedisCacheWriter)
          Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, this);
    }

    @SuppressWarnings("ReferenceEquality") // A proxy equals only itself.
    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) {
      if (method.getName().equals("equals")) {
        return arguments[0] == proxy;
      }
      if (method.getName().equals("withStatisticsCollector")) {
        CacheStatisticsCollector collector = (CacheStatisticsCollector) arguments[0];
        return new Writer(
                immediate.withStatisticsCollector(collector),
                background.withStatisticsCollector(collector),
                mistakes)
            .proxy();
      }
      // Only a method without a result can return before Redis has replied.
      if (method.getReturnType() == void.class && mayBeThreadOfDriver()) {
        mistakes.warn(BACKGROUND_WRITE);
        return ReflectionUtils.invokeMethod(method, background, arguments);
      }
      return ReflectionUtils.invokeMethod(method, immediate, arguments);
    }

    /** The event loops of WebFlux and R2DBC are Reactor's, and serve no connection to Redis. */
    private static boolean mayBeThreadOfDriver() {
      Thread thread = Thread.currentThread();
      return NETTY_THREAD != null
          && NETTY_THREAD.isInstance(thread)
          && (REACTOR_THREAD == null || !REACTOR_THREAD.isInstance(thread));
    }
  }
}
