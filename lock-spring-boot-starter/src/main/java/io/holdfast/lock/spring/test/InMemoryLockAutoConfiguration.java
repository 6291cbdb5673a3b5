package io.holdfast.lock.spring.test;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.autoconfigure.LockAutoConfiguration;
import io.holdfast.lock.spring.internal.settings.TestLocks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfigureAfter;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/** Marks the application as a test; imported by {@link AutoConfigureInMemoryLocks} only. */
@AutoConfigureAfter(LockAutoConfiguration.class)
class InMemoryLockAutoConfiguration {

  private static final Logger LOG = LoggerFactory.getLogger(InMemoryLockAutoConfiguration.class);

  @Bean
  TestLocks holdfastInMemoryLocks() {
    return TestLocks.IN_MEMORY;
  }

  @Bean
  @ConditionalOnBean(LockClient.class)
  @ConditionalOnMissingBean(
      value = NoOpLockAutoConfiguration.class,
      type = "io.holdfast.lock.spring.autoconfigure.EmbeddedLockServer")
  SmartInitializingSingleton holdfastOwnClientWarning() {
    return () ->
        LOG.warn(
            "@AutoConfigureInMemoryLocks does not replace the application's own LockClient bean,"
                + " so this test acquires and releases locks on that bean's Redis. If others use"
                + " that Redis, leave the bean out of the test, for example with @Profile");
  }
}
