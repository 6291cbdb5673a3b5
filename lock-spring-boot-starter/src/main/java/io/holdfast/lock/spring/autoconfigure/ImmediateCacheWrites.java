package io.holdfast.lock.spring.autoconfigure;

import io.holdfast.lock.spring.internal.checks.Finding;
import io.holdfast.lock.spring.internal.checks.Mistakes;
import io.holdfast.lock.spring.internal.classpath.OptionalClasses;
import io.holdfast.lock.spring.internal.method.LockAnnotations;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.PriorityOrdered;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Makes the Redis cache of Spring Boot 4 write immediately in an application with locked methods.
 * Otherwise a write can arrive after the release of its lock. Adds a customizer that runs before
 * those of the application, which can therefore still set their own writer.
 *
 * <p>Uses reflection, because the starter is compiled against Spring Boot 3.
 */
final class ImmediateCacheWrites implements BeanFactoryPostProcessor {

  static final String CUSTOMIZER =
      "org.springframework.boot.cache.autoconfigure.RedisCacheManagerBuilderCustomizer";

  /** Is a bean only if Spring Boot creates the cache manager. */
  private static final String CONFIGURATION =
      "org.springframework.boot.cache.autoconfigure.RedisCacheConfiguration";

  private static final String CONNECTIONS =
      "org.springframework.data.redis.connection.RedisConnectionFactory";
  static final String WRITER = "org.springframework.data.redis.cache.RedisCacheWriter";
  private static final String CONFIGURER =
      "org.springframework.data.redis.cache.RedisCacheWriter$RedisCacheWriterConfigurer";
  private static final String BUILDER =
      "org.springframework.data.redis.cache.RedisCacheManager$RedisCacheManagerBuilder";

  @Override
  public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
    Class<?> customizer = OptionalClasses.find(CUSTOMIZER);
    if (customizer != null
        && OptionalClasses.isPresent(CONFIGURER)
        && OptionalClasses.isPresent(CONFIGURATION)
        && beans.getBeanNamesForType(typeOf(CONFIGURATION), false, /* allowEagerInit= */ false)
                .length
            > 0) {
      Class<?>[] types = {customizer, PriorityOrdered.class};
      beans.registerSingleton(
          "holdfastImmediateCacheWrites",
          Proxy.newProxyInstance(customizer.getClassLoader(), types, new Customizer(beans)));
    }
  }

  private static Class<?> typeOf(String name) {
    return ClassUtils.resolveClassName(name, ImmediateCacheWrites.class.getClassLoader());
  }

  /** Implements the customizer. */
  private static final class Customizer implements InvocationHandler {
    private final ConfigurableListableBeanFactory beans;

    Customizer(ConfigurableListableBeanFactory beans) {
      this.beans = beans;
    }

    @SuppressWarnings("ReferenceEquality") // A proxy equals only itself.
    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) {
      return switch (method.getName()) {
        case "customize" -> {
          if (hasLockedMethods()) {
            setWriter(arguments[0]);
          }
          yield null;
        }
        case "getOrder" -> PriorityOrdered.HIGHEST_PRECEDENCE;
        case "equals" -> arguments[0] == proxy;
        case "hashCode" -> hashCode();
        default -> toString();
      };
    }

    /**
     * Creates no bean. {@code CacheCheck} warns if a declared type has hidden all locked methods.
     */
    private boolean hasLockedMethods() {
      return Stream.of(beans.getBeanNamesForType(Object.class, true, /* allowEagerInit= */ false))
          .map(name -> beans.getType(name, /* allowFactoryBeanInit= */ false))
          .anyMatch(type -> type != null && LockAnnotations.arePresent(type));
    }

    private void setWriter(Object builder) {
      Class<?> type = typeOf(CONNECTIONS);
      // Among several factories, Spring Boot gets the one with the name of its parameter.
      Object unique = beans.getBeanProvider(type).getIfUnique();
      Object connections = unique == null ? beans.getBean("redisConnectionFactory") : unique;
      Consumer<Object> immediate =
          settings ->
              ReflectionUtils.invokeMethod(
                  OptionalClasses.method(CONFIGURER, "immediateWrites"), settings);
      Consumer<Object> asByDefault = settings -> {};
      Method create = OptionalClasses.method(WRITER, "create", type, Consumer.class);
      Writer writer =
          new Writer(
              ReflectionUtils.invokeMethod(create, null, connections, immediate),
              ReflectionUtils.invokeMethod(create, null, connections, asByDefault),
              Mistakes.of(beans));
      ReflectionUtils.invokeMethod(
          OptionalClasses.method(BUILDER, "cacheWriter", typeOf(WRITER)), builder, writer.proxy());
    }
  }

  /**
   * Writes immediately, except on a thread of the Redis driver. Spring caches the result of an
   * asynchronous method on the thread that has received the miss. If that thread waited for a reply
   * that it has to read itself, all its connections would stall until the command times out.
   */
  private record Writer(@Nullable Object immediate, @Nullable Object background, Mistakes mistakes)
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

    Object proxy() {
      Class<?> type = typeOf(WRITER);
      return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, this);
    }

    @SuppressWarnings("ReferenceEquality") // A proxy equals only itself.
    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) {
      if (method.getName().equals("equals")) {
        return arguments[0] == proxy;
      }
      if (method.getName().equals("withStatisticsCollector")) {
        return new Writer(
                ReflectionUtils.invokeMethod(method, immediate, arguments),
                ReflectionUtils.invokeMethod(method, background, arguments),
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
