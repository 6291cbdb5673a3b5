package io.holdfast.lock.spring.actuate;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.internal.settings.ConditionalOnSwitch;
import io.holdfast.lock.spring.internal.settings.Switch;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.context.annotation.Bean;

/**
 * The health indicator of the locks. Classes are named by strings, because this class must also
 * load when these classes are absent.
 */
@AutoConfiguration(afterName = "io.holdfast.lock.spring.autoconfigure.LockAutoConfiguration")
@ConditionalOnSwitch(Switch.LOCKS)
@ConditionalOnClass(name = "org.springframework.boot.health.contributor.HealthIndicator")
@ConditionalOnSingleCandidate(LockClient.class)
public class LockHealthAutoConfiguration {

  @Bean
  @ConditionalOnEnabledHealthIndicator("locks")
  LockHealthIndicator locksHealthIndicator(ObjectProvider<LockClient> client) {
    return new LockHealthIndicator(client::getObject);
  }
}
