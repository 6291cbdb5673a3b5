package io.holdfast.lock.spring.integration;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.autoconfigure.LockProperties;
import io.holdfast.lock.spring.internal.settings.ConditionalOnSwitch;
import io.holdfast.lock.spring.internal.settings.Switch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Creates the lock registry of an application that uses Spring Integration and has no registry.
 * This configuration is ordered last, and therefore also backs off for the registries of other
 * auto-configurations.
 *
 * <p>A binder of Spring Cloud Stream can have a registry of its own. Holdfast's registry is then
 * hidden from the binder, so that the binder's locks do not move to Redis by accident. The binder
 * does use Holdfast's registry in these cases:
 *
 * <ul>
 *   <li>A bean of the application injects Holdfast's registry.
 *   <li>The application declares a {@link HoldfastLockRegistry} bean itself.
 *   <li>The application uses lazy initialization. The starter then cannot tell whether a bean needs
 *       the registry.
 *   <li>The application's settings contain {@code holdfast.lock.integration.enabled=true}. Leaving
 *       the property out also creates the registry, but keeps it hidden from the binder.
 * </ul>
 */
@AutoConfiguration(afterName = "io.holdfast.lock.spring.autoconfigure.LockAutoConfiguration")
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE)
@ConditionalOnSwitch(Switch.INTEGRATION)
@ConditionalOnClass(LockRegistry.class)
@ConditionalOnSingleCandidate(LockClient.class)
public class IntegrationLockAutoConfiguration {

  private static final Logger LOG = LoggerFactory.getLogger(IntegrationLockAutoConfiguration.class);

  /** Before the registry, so that it has the same condition. */
  @Bean
  @ConditionalOnMissingBean(LockRegistry.class)
  BinderCheck holdfastBinderCheck(ConfigurableListableBeanFactory beans, Environment environment) {
    return new BinderCheck(
        beans, environment.containsProperty("holdfast.lock.integration.enabled"));
  }

  @Bean
  @ConditionalOnMissingBean(LockRegistry.class)
  HoldfastLockRegistry holdfastLockRegistry(
      LockClient client, LockProperties properties, Environment environment) {
    String inUse =
        "Spring Integration's LockRegistry is Holdfast's, because the application has no other. To"
            + " switch it off, set holdfast.lock.integration.enabled=false";
    if (Binder.get(environment).bind("holdfast.lock.key-prefix", String.class).isBound()) {
      LOG.info(inUse);
    } else {
      LOG.warn(
          "{}. It has no registry key, so all applications on this Redis share its locks, and only"
              + " one of them has a leader for each role. Set holdfast.lock.key-prefix to the"
              + " former registry key, or to '{}' to share the locks",
          inUse,
          properties.keyPrefix());
    }
    return new HoldfastLockRegistry(
        client,
        "",
        properties.explicitOptions(environment).toBuilder().group("integration").build());
  }
}
