package io.holdfast.lock.spring.core.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.core.LockFixture;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.Transports;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.target.SingletonTargetSource;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.ObjectFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.CustomScopeConfigurer;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.dao.DataAccessException;
import org.springframework.data.redis.connection.RedisClusterConnection;
import org.springframework.data.redis.connection.RedisConnection;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.RedisSentinelConnection;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/** The ways in which an application declares its Lettuce connection factory. */
@Tag("ci")
class ConnectionFactoryTest extends LockFixture {

  private static final String REFRESH_WARNING =
      "Locks will not follow a refresh of the Redis connection factory";

  @ParameterizedTest
  @ValueSource(
      classes = {
        AsInterface.class,
        BesidePrimaryJedis.class,
        FromAFactoryBean.class,
        Scoped.class,
        ScopedAsClass.class
      })
  void lettuceFactory_isUsed_whateverItsBeanDeclares(Class<?> declaration) {
    bare()
        .withUserConfiguration(declaration)
        .run(context -> assertLocksOnTheServer(context.getBean(LockClient.class)));
  }

  @ParameterizedTest
  @ValueSource(classes = {Tracing.class, Advising.class})
  void lettuceFactory_isUsed_whateverAPostProcessorPutsAroundIt(
      Class<? extends BeanPostProcessor> wrapping) {
    bare()
        .withUserConfiguration(AsInterface.class)
        .withBean(wrapping)
        .run(context -> {
          assertThat(context.getBean(RedisConnectionFactory.class))
              .isNotInstanceOf(LettuceConnectionFactory.class);
          assertLocksOnTheServer(context.getBean(LockClient.class));
        });
  }

  @ParameterizedTest
  @ValueSource(classes = {Scoped.class, ScopedAsClass.class})
  @ExtendWith(OutputCaptureExtension.class)
  void scopedFactory_causesOneWarningAboutItsPassword(Class<?> declaration, CapturedOutput output) {
    bare()
        .withUserConfiguration(declaration)
        .run(context ->
            assertThat(output)
                .containsOnlyOnce(REFRESH_WARNING + " factory:")
                .contains("lockRedisCredentials"));
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void singletonFactory_causesNoWarningAboutItsPassword(CapturedOutput output) {
    bare()
        .withUserConfiguration(AsInterface.class)
        .run(context -> assertThat(output).doesNotContain(REFRESH_WARNING));
  }

  @Test
  void locks_whileTheApplicationBlocksItsIoThreads_areGranted() {
    CompletableFuture<Void> callbacksEnd = new CompletableFuture<>();
    withRedisOfBoot(bare(), redis().port())
        .withPropertyValues("holdfast.lock.wait-time=10s", "holdfast.lock.redis.request-timeout=5s")
        .run(context -> {
          LockClient locks = context.getBean(LockClient.class);
          context.getBean(RedisConnectionFactory.class).getConnection().ping();
          context
              .getBean(ClientResources.class)
              .eventLoopGroupProvider()
              .allocate(Transports.eventLoopGroupClass())
              .forEach(thread -> thread.execute(callbacksEnd::join));
          try {
            assertLocksOnTheServer(locks);
          } finally {
            callbacksEnd.complete(null);
          }
        });
  }

  @Test
  void severalFactories_areRejectedWithTheirNames() {
    bare()
        .withUserConfiguration(AsInterface.class, AnotherAsInterface.class)
        .run(context ->
            assertRejected(
                context,
                "several Redis connection factories (factory, another)",
                "Mark one as @Primary"));
  }

  @Test
  void wrapperOfAHiddenFactory_isRejectedWithItsClass() {
    bare()
        .withBean(Wrapper.class)
        .run(context ->
            assertRejected(context, "is a " + Wrapper.class.getName(), "as a bean of its own"));
  }

  private static void assertLocksOnTheServer(LockClient client) throws InterruptedException {
    try (Lease lease = client.lock("factory").acquire()) {
      assertThat(lease.isHeld()).isTrue();
      assertThat(isFree("factory")).isFalse();
    }
  }

  private static LettuceConnectionFactory lettuce() {
    return new LettuceConnectionFactory(
        new RedisStandaloneConfiguration("127.0.0.1", redis().port()));
  }

  @Configuration(proxyBeanMethods = false)
  static class AsInterface {

    @Bean
    RedisConnectionFactory factory() {
      return lettuce();
    }
  }

  @Configuration(proxyBeanMethods = false)
  static class AnotherAsInterface {

    @Bean
    RedisConnectionFactory another() {
      return lettuce();
    }
  }

  @Configuration(proxyBeanMethods = false)
  static class BesidePrimaryJedis {

    @Bean
    RedisConnectionFactory factory() {
      return lettuce();
    }

    @Bean
    @Primary
    RedisConnectionFactory jedis() {
      return new JedisConnectionFactory();
    }
  }

  @Configuration(proxyBeanMethods = false)
  static class FromAFactoryBean {

    @Bean
    FactoryBean<RedisConnectionFactory> factory() {
      LettuceConnectionFactory product = lettuce();
      product.afterPropertiesSet();
      product.start();
      return new FactoryBean<>() {
        @Override
        public RedisConnectionFactory getObject() {
          return product;
        }

        @Override
        public Class<?> getObjectType() {
          return RedisConnectionFactory.class;
        }
      };
    }
  }

  /** Has a scope with one object for each name, as the refresh scope of Spring Cloud. */
  @Configuration(proxyBeanMethods = false)
  static class Scoped {

    @Bean
    static CustomScopeConfigurer scopes() {
      CustomScopeConfigurer scopes = new CustomScopeConfigurer();
      scopes.addScope("shared", new SharedScope());
      return scopes;
    }

    @Bean
    @Scope(scopeName = "shared", proxyMode = ScopedProxyMode.INTERFACES)
    LettuceConnectionFactory factory() {
      return lettuce();
    }
  }

  /** Has a subclass as its proxy, which is the default of the refresh scope. */
  @Configuration(proxyBeanMethods = false)
  static class ScopedAsClass {

    @Bean
    static CustomScopeConfigurer scopes() {
      return Scoped.scopes();
    }

    @Bean
    @Scope(scopeName = "shared", proxyMode = ScopedProxyMode.TARGET_CLASS)
    LettuceConnectionFactory factory() {
      return lettuce();
    }
  }

  private static final class SharedScope implements org.springframework.beans.factory.config.Scope {

    private final Map<String, Object> objects = new ConcurrentHashMap<>();

    @Override
    public Object get(String name, ObjectFactory<?> factory) {
      return objects.computeIfAbsent(name, missing -> factory.getObject());
    }

    @Override
    public Object remove(String name) {
      return objects.remove(name);
    }

    @Override
    public Object resolveContextualObject(String key) {
      return null;
    }

    @Override
    public String getConversationId() {
      return null;
    }

    @Override
    public void registerDestructionCallback(String name, Runnable callback) {}
  }

  /** Puts a proxy of the JDK around the factory, as tracing libraries do. */
  static final class Tracing implements BeanPostProcessor {

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
      return bean instanceof RedisConnectionFactory
          ? Proxy.newProxyInstance(
              Tracing.class.getClassLoader(),
              new Class<?>[] {RedisConnectionFactory.class},
              (proxy, method, arguments) -> {
                try {
                  return method.invoke(bean, arguments);
                } catch (InvocationTargetException e) {
                  throw e.getTargetException();
                }
              })
          : bean;
    }
  }

  /** Puts a proxy of Spring around the factory. */
  static final class Advising implements BeanPostProcessor {

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
      return bean instanceof RedisConnectionFactory factory
          ? ProxyFactory.getProxy(RedisConnectionFactory.class, new SingletonTargetSource(factory))
          : bean;
    }
  }

  /** Contains a Lettuce factory that is not a bean. */
  static final class Wrapper implements RedisConnectionFactory {

    private final RedisConnectionFactory inner = lettuce();

    @Override
    public RedisConnection getConnection() {
      return inner.getConnection();
    }

    @Override
    public RedisClusterConnection getClusterConnection() {
      return inner.getClusterConnection();
    }

    @Override
    public boolean getConvertPipelineAndTxResults() {
      return inner.getConvertPipelineAndTxResults();
    }

    @Override
    public RedisSentinelConnection getSentinelConnection() {
      return inner.getSentinelConnection();
    }

    @Override
    public DataAccessException translateExceptionIfPossible(RuntimeException e) {
      return inner.translateExceptionIfPossible(e);
    }
  }
}
