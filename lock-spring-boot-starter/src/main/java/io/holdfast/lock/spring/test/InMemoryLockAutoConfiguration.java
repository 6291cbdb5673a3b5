package io.holdfast.lock.spring.test;

import io.holdfast.lock.spring.internal.settings.TestLocks;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.context.annotation.Bean;

/** Marks the application as a test; imported by {@link AutoConfigureInMemoryLocks} only. */
@AutoConfiguration
class InMemoryLockAutoConfiguration {

  @Bean
  TestLocks holdfastInMemoryLocks() {
    return TestLocks.IN_MEMORY;
  }
}
