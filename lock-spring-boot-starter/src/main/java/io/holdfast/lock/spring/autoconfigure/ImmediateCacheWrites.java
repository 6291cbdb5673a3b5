package io.holdfast.lock.spring.autoconfigure;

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
  private static final String WRITER = "org.springframework.data.redis.cache.RedisCacheWriter";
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
      Object writer =
          ReflectionUtils.invokeMethod(
              OptionalClasses.method(WRITER, "create", type, Consumer.class),
              null,
              connections,
              immediate);
      ReflectionUtils.invokeMethod(
          OptionalClasses.method(BUILDER, "cacheWriter", typeOf(WRITER)), builder, writer);
    }
  }
}
