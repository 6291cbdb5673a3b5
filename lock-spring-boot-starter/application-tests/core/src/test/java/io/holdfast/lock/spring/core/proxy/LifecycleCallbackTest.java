package io.holdfast.lock.spring.core.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.core.LockFixture;
import jakarta.annotation.PreDestroy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Locked methods that Spring calls on the bean itself, without its proxy. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("ci")
class LifecycleCallbackTest extends LockFixture {

  /** Has a method for each way to declare a callback. */
  static class Cache implements InitializingBean, DisposableBean {

    @Override
    @DistributedLock("cache")
    public void afterPropertiesSet() {}

    @Override
    @DistributedLock("cache")
    public void destroy() {}

    @PreDestroy
    @DistributedLock("cache")
    public void save() {}

    @DistributedLock("cache")
    public void load() {}

    @DistributedLock("cache")
    public void unload() {}

    @DistributedLock("cache")
    public void refresh() {}
  }

  /** Is closed by Spring, because it can be. */
  static class Connection implements AutoCloseable {

    @Override
    @DistributedLock("connection")
    public void close() {}
  }

  /** A lock for all methods is not meant for the callbacks. */
  @DistributedLock("all")
  static class Whole implements InitializingBean {

    @Override
    public void afterPropertiesSet() {}
  }

  @Configuration(proxyBeanMethods = false)
  static class Beans {

    @Bean(initMethod = "load", destroyMethod = "unload")
    Cache cache() {
      return new Cache();
    }

    @Bean
    Connection connection() {
      return new Connection();
    }

    @Bean
    Whole whole() {
      return new Whole();
    }
  }

  @Test
  void callbacksWithALock_areLogged(CapturedOutput output) {
    application()
        .withUserConfiguration(Beans.class)
        .run(context -> assertThat(context).hasNotFailed());

    assertThat(output)
        .contains("Cache.afterPropertiesSet: Spring calls it without the lock")
        .contains("Cache.load: Spring calls it without the lock")
        .contains("Cache.save: Spring calls it without the lock")
        .contains("Cache.destroy: Spring calls it without the lock")
        .contains("Cache.unload: Spring calls it without the lock")
        .contains("Connection.close: Spring calls it without the lock")
        .doesNotContain("Cache.refresh")
        .doesNotContain("Whole");
  }
}
