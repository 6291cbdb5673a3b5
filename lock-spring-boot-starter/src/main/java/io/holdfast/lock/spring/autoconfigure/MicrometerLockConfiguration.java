package io.holdfast.lock.spring.autoconfigure;

import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.redlock.RedLocks;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import java.util.Optional;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/** Records metrics and observations of locks if the application has registries for them. */
@ConditionalOnClass({MeterRegistry.class, ObservationRegistry.class})
class MicrometerLockConfiguration {

  @Bean
  @ConditionalOnMissingBean
  LockClientBuilderCustomizer holdfastLockInstrumentation(
      ObjectProvider<MeterRegistry> meters, ObjectProvider<ObservationRegistry> observations) {
    return new MicrometerCustomizer(
        Optional.ofNullable(meters.getIfUnique()), Optional.ofNullable(observations.getIfUnique()));
  }

  private record MicrometerCustomizer(
      Optional<MeterRegistry> meters, Optional<ObservationRegistry> observations)
      implements LockClientBuilderCustomizer {

    @Override
    public void of(RedisLocks.Builder builder) {
      meters.ifPresent(builder::meterRegistry);
      observations.ifPresent(builder::observationRegistry);
    }

    @Override
    public void of(RedLocks.Builder builder) {
      meters.ifPresent(builder::meterRegistry);
      observations.ifPresent(builder::observationRegistry);
    }
  }
}
