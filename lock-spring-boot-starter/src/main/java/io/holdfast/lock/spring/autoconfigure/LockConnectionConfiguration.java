package io.holdfast.lock.spring.autoconfigure;

import java.util.List;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Connection details from properties. */
class LockConnectionConfiguration {

  @Bean
  @Conditional(OnRedisCondition.class)
  @ConditionalOnMissingBean(LockRedisConnectionDetails.class)
  LockRedisConnectionDetails holdfastLockRedisConnectionDetails(
      LockProperties properties, ObjectProvider<SslBundles> bundles) {
    return PropertiesConnectionDetails.redis(
        PropertyGroup.CURRENT, properties.redis(), bundles.getIfAvailable());
  }

  @Bean
  @Conditional(OnRedlockNodesCondition.class)
  @ConditionalOnMissingBean(RedLockConnectionDetails.class)
  RedLockConnectionDetails holdfastRedLockConnectionDetails(
      LockProperties properties, ObjectProvider<SslBundles> bundles) {
    return PropertiesConnectionDetails.quorum(properties.redlock(), bundles.getIfAvailable());
  }

  /**
   * Matches if the address of a separate Redis is set. An empty value, as a test may set, counts as
   * not set.
   */
  private static final class OnRedisCondition extends OnNonEmptyPropertyCondition {

    OnRedisCondition() {
      super("holdfast.lock.redis.uri", "holdfast.lock.redis.cluster-nodes");
    }
  }

  /** Matches if the nodes of a quorum are set. */
  private static final class OnRedlockNodesCondition extends OnNonEmptyPropertyCondition {

    OnRedlockNodesCondition() {
      super("holdfast.lock.redlock.nodes");
    }
  }

  /** Matches if one of the properties has a value that is not empty. */
  private abstract static class OnNonEmptyPropertyCondition extends SpringBootCondition {

    private final List<String> properties;

    OnNonEmptyPropertyCondition(String... properties) {
      this.properties = List.of(properties);
    }

    @Override
    public ConditionOutcome getMatchOutcome(
        ConditionContext context, AnnotatedTypeMetadata metadata) {
      Binder binder = Binder.get(context.getEnvironment());
      for (String property : properties) {
        if (!binder.bind(property, Bindable.listOf(String.class)).orElse(List.of()).isEmpty()) {
          return ConditionOutcome.match("found " + property);
        }
      }
      return ConditionOutcome.noMatch("found none of " + properties);
    }
  }
}
