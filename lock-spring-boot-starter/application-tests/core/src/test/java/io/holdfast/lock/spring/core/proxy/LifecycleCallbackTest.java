package io.holdfast.lock.spring.core.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.core.LockFixture;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Scope;

/** Locked methods that Spring calls on the bean itself, without its proxy. */
@Tag("ci")
class LifecycleCallbackTest extends LockFixture {

  static class Constructed {
    @PostConstruct
    @DistributedLock("cache")
    public void load() {}
  }

  static class Initializing implements InitializingBean {
    @Override
    @DistributedLock("cache")
    public void afterPropertiesSet() {}
  }

  static class Destroyed {
    @PreDestroy
    @DistributedLock("cache")
    public void save() {}
  }

  static class Disposable implements DisposableBean {
    @Override
    @DistributedLock("cache")
    public void destroy() {}
  }

  /** Is closed by Spring, because it can be. */
  static class Connection implements AutoCloseable {
    @Override
    @DistributedLock("connection")
    public void close() {}
  }

  static class Cache {
    @DistributedLock("cache")
    public void shutdown() {}
  }

  static class InitMethod {
    @Bean(initMethod = "shutdown", destroyMethod = "")
    Cache cache() {
      return new Cache();
    }
  }

  static class DestroyMethod {
    @Bean(destroyMethod = "shutdown")
    Cache cache() {
      return new Cache();
    }
  }

  static class InferredDestroyMethod {
    @Bean
    Cache cache() {
      return new Cache();
    }
  }

  /** A lock for all methods is not meant for the callbacks. */
  @DistributedLock("all")
  static class Whole implements InitializingBean {
    @Override
    public void afterPropertiesSet() {}
  }

  static class NeverClosed {
    @Bean(destroyMethod = "")
    Connection connection() {
      return new Connection();
    }

    @Bean
    @Scope("prototype")
    Connection prototype() {
      return new Connection();
    }
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        Constructed.class,
        Initializing.class,
        Destroyed.class,
        Disposable.class,
        Connection.class,
        InitMethod.class,
        DestroyMethod.class,
        InferredDestroyMethod.class
      })
  void callbackWithALock_failsTheStart(Class<?> bean) {
    application()
        .withUserConfiguration(bean)
        .run(context ->
            assertRejected(context, "Spring calls it without the lock", "@EventListener"));
  }

  @ParameterizedTest
  @ValueSource(classes = {Whole.class, NeverClosed.class})
  void methodThatIsNoLockedCallback_isAccepted(Class<?> bean) {
    application().withUserConfiguration(bean).run(context -> assertThat(context).hasNotFailed());
  }
}
