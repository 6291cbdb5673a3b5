package io.holdfast.lock.spring.test;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.engine.SystemRuntime;
import io.holdfast.lock.spring.autoconfigure.LockAutoConfiguration;
import io.holdfast.lock.spring.internal.settings.TestLocks;
import org.springframework.boot.autoconfigure.AutoConfigureBefore;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;

/** Replaces the application's lock client; imported by {@link AutoConfigureNoOpLocks} only. */
@AutoConfigureBefore(LockAutoConfiguration.class)
class NoOpLockAutoConfiguration {

  @Bean
  @Primary
  LockClient noOpLockClient() {
    return DefaultLockClient.create(
        new NoOpLockBackend(), LockOptions.defaults(), SystemRuntime.start("no-op"));
  }

  @Bean
  @Primary
  TestLocks holdfastNoOpLocks() {
    return TestLocks.NO_OP;
  }
}
