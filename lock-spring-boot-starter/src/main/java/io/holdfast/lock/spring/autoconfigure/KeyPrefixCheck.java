package io.holdfast.lock.spring.autoconfigure;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.redis.RedisIdentity;
import io.holdfast.lock.spring.internal.advice.ClientBeans;
import io.holdfast.lock.spring.internal.settings.TestLocks;
import java.util.List;
import java.util.Optional;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/** Finds applications that use the default key prefix without having chosen it. */
final class KeyPrefixCheck implements SmartInitializingSingleton {

  private static final String PROPERTY = "holdfast.lock.key-prefix";

  private final ConfigurableListableBeanFactory beans;

  KeyPrefixCheck(ConfigurableListableBeanFactory beans) {
    this.beans = beans;
  }

  /**
   * Returns whether the starter's client, of this context or of a parent, is on a Redis that other
   * applications may use, and has no key prefix. Creates no client.
   */
  static boolean isMissing(ConfigurableListableBeanFactory beans) {
    if (TestLocks.of(beans) != TestLocks.NONE) {
      return false;
    }
    Environment environment = beans.getBean(Environment.class);
    LockDeployment requested =
        LockDeployment.requested(beans.getBean(LockProperties.class), environment);
    Optional<LockDeployment> inUse = LockDeployment.inUse(beans, requested);
    if (inUse.isEmpty()) {
      return beans.getParentBeanFactory() instanceof ConfigurableListableBeanFactory parent
          && parent.getBeanProvider(LockProperties.class).getIfUnique() != null
          && isMissing(parent);
    }
    return inUse.get() != LockDeployment.OWN_CLIENT
        && inUse.get() != LockDeployment.EMBEDDED
        && keyPrefix(environment).isEmpty();
  }

  private static Optional<String> keyPrefix(Environment environment) {
    return Optional.ofNullable(Binder.get(environment).bind(PROPERTY, String.class).orElse(null));
  }

  /** Fails if the application has set a key prefix, but none of its own clients has one. */
  @Override
  public void afterSingletonsInstantiated() {
    String defaultPrefix = RedisIdentity.ofThisProcess().keyPrefix();
    String wanted = keyPrefix(beans.getBean(Environment.class)).orElse(defaultPrefix);
    List<String> clients =
        List.of(beans.getBeanNamesForType(LockClient.class, true, /* allowEagerInit= */ false));
    if (!wanted.equals(defaultPrefix)
        && !clients.isEmpty()
        && TestLocks.of(beans) == TestLocks.NONE
        && clients.stream().allMatch(this::hasNoKeyPrefix)) {
      throw new LockSetupException(
          "%s is '%s', but the application's own LockClient bean has the default prefix '%s'."
              .formatted(PROPERTY, wanted, defaultPrefix),
          "The property applies only to the starter's client. Call keyPrefix on the builder of that"
              + " bean. To keep its current locks, remove the property.");
    }
  }

  /** The starter names a prefix for its client, and a lazy bean may not exist yet. */
  private boolean hasNoKeyPrefix(String bean) {
    return ClientBeans.unwrap(beans.getSingleton(bean))
        .filter(own -> own.settings().isKeyPrefixImplicit())
        .isPresent();
  }
}
