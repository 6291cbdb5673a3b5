package io.holdfast.lock.spring.autoconfigure;

import io.holdfast.lock.LockClient;
import java.util.Optional;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.env.Environment;
import org.springframework.util.StringUtils;

/** Where the locks of an application are. */
enum LockDeployment {
  EMBEDDED("an embedded server", "with holdfast.lock.embedded=true"),
  QUORUM("a quorum", "with any value for holdfast.lock.redlock.nodes"),
  SEPARATE_REDIS("a separate Redis", "with any value for holdfast.lock.redis.uri"),
  APPLICATION_REDIS(
      "the application's Redis", "without an address for locks or holdfast.lock.embedded"),
  OWN_CLIENT("the application's own LockClient bean", "with that bean");

  private final String description;
  private final String setting;

  LockDeployment(String description, String setting) {
    this.description = description;
    this.setting = setting;
  }

  /** Returns how an application chooses this deployment, to complete "Build the application". */
  String setting() {
    return setting;
  }

  @Override
  public String toString() {
    return description;
  }

  /** Returns whether the properties ask for this deployment. An empty value counts as not set. */
  boolean isRequested(LockProperties properties, Environment environment) {
    LockProperties.Redis redis = properties.redis();
    return switch (this) {
      // The bound value does not tell the exact spelling that EmbeddedLockConfiguration requires.
      case EMBEDDED ->
          "true".equalsIgnoreCase(environment.getProperty(EmbeddedLockConfiguration.PROPERTY));
      case QUORUM -> !properties.redlock().nodes().isEmpty();
      case SEPARATE_REDIS -> StringUtils.hasLength(redis.uri()) || !redis.clusterNodes().isEmpty();
      case APPLICATION_REDIS, OWN_CLIENT -> false;
    };
  }

  /** Returns the deployment that the properties ask for now. */
  static LockDeployment requested(LockProperties properties, Environment environment) {
    for (LockDeployment deployment : values()) {
      if (deployment.isRequested(properties, environment)) {
        return deployment;
      }
    }
    return APPLICATION_REDIS;
  }

  /**
   * Returns the deployment that the conditions have chosen, perhaps at build time. Empty if the
   * context has no Redis, or uses the client of its parent or of {@code AutoConfigureNoOpLocks}.
   */
  static Optional<LockDeployment> inUse(
      ConfigurableListableBeanFactory beans, LockDeployment requested) {
    if (hasBean(EmbeddedLockConfiguration.class, beans)) {
      return Optional.of(EMBEDDED);
    }
    if (hasBean(RedLockConfiguration.class, beans)) {
      return Optional.of(QUORUM);
    }
    if (hasBean(DedicatedRedisLockConfiguration.class, beans)) {
      return Optional.of(SEPARATE_REDIS);
    }
    if (hasBean(ApplicationRedisLockConfiguration.class, beans)) {
      return Optional.of(APPLICATION_REDIS);
    }
    if (hasBean(FallbackLockConfiguration.class, beans)) {
      return Optional.of(requested).filter(found -> found != APPLICATION_REDIS);
    }
    BeanMethod noOpClient =
        new BeanMethod(LockClient.class, "NoOpLockAutoConfiguration", "noOpLockClient");
    boolean hasOwnClient = hasBean(LockClient.class, beans) && !noOpClient.isInUse(beans);
    return hasOwnClient ? Optional.of(OWN_CLIENT) : Optional.empty();
  }

  /** Searches by type, because an application's generator may have named the bean. */
  private static boolean hasBean(Class<?> type, ConfigurableListableBeanFactory beans) {
    return beans.getBeanNamesForType(type, true, /* allowEagerInit= */ false).length > 0;
  }
}
