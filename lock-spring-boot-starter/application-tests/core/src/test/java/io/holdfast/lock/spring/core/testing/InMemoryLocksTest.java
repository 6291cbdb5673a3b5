package io.holdfast.lock.spring.core.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.LockAssert;
import io.holdfast.lock.spring.autoconfigure.LockAutoConfiguration;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.lock.spring.test.AutoConfigureInMemoryLocks;
import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.embedded.Node;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.AutoConfigureAfter;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** A test of an application without a Redis. */
@SpringBootTest(
    classes = InMemoryLocksTest.Application.class,
    properties = {
      "spring.main.banner-mode=off",
      "holdfast.lock.redis.request-timeout=10s",
      "holdfast.lock.previous.key-prefix=shop" // Only production has the old address.
    })
@AutoConfigureInMemoryLocks
class InMemoryLocksTest {

  @Configuration(proxyBeanMethods = false)
  static class Application {

    @Bean
    Worker worker() {
      return new Worker();
    }
  }

  /** Has a locked method. */
  static class Worker {

    @DistributedLock("worker")
    public boolean work() {
      LockAssert.assertHeld("worker");
      return true;
    }
  }

  @Autowired private LockClient locks;
  @Autowired private Worker worker;

  @Test
  void client_returnsRealLeases() throws InterruptedException {
    try (Lease lease = locks.lock("memory").acquire()) {
      assertThat(lease.fencingToken()).isPositive();
      assertThat(locks.lock("memory").tryAcquire()).isEmpty();
    }
  }

  @Test
  void annotatedMethod_isLocked() {
    assertThat(worker.work()).isTrue();
  }

  @Test
  void ownServerBean_staysTheOnlyOne() {
    LockFixture.bare()
        .withPropertyValues("holdfast.lock.embedded=true")
        .withBean("own", InMemoryRedis.class, InMemoryRedis::start)
        .run(context -> assertThat(context).getBeanNames(InMemoryRedis.class).containsOnly("own"));
  }

  @AutoConfigureAfter(LockAutoConfiguration.class)
  static class LaterServer {
    @Bean
    Node own() {
      return InMemoryRedis.start();
    }
  }

  @Test
  void serverBeanOfALaterAutoConfiguration_staysTheOnlyOne() {
    LockFixture.bare()
        .withPropertyValues("holdfast.lock.embedded=true")
        .withConfiguration(AutoConfigurations.of(LaterServer.class))
        .run(context -> assertThat(context).getBeanNames(Node.class).containsOnly("own"));
  }

  @Test
  void overlappingOutages_lastUntilBothAreClosed(@Autowired InMemoryRedis redis) throws Exception {
    AutoCloseable first = redis.outage();
    AutoCloseable second = redis.outage();
    try (second) {
      first.close();
      first.close();

      assertThatThrownBy(worker::work).hasMessageContaining("simulated outage");
    }
    assertThat(worker.work()).isTrue();
  }
}
