package io.holdfast.lock.spring.autoconfigure;

import io.holdfast.lock.spring.internal.settings.Switch;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.SpringBootVersion;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Fails the start on a Spring Boot that is too old. Runs before the auto-configuration, which would
 * fail there with a missing class, or start and fail at some later call.
 */
final class BootVersionCheck
    implements ApplicationContextInitializer<ConfigurableApplicationContext> {

  @Override
  public void initialize(ConfigurableApplicationContext context) {
    if (Switch.LOCKS.isOn(context.getEnvironment())) {
      check(SpringBootVersion.getVersion());
    }
  }

  /** Old versions read their number from a manifest, which a repackaged application may lack. */
  static void check(@Nullable String version) {
    if (version != null && version.matches("[123]\\..*")) {
      throw new LockSetupException(
          "Holdfast's starter needs Spring Boot 4.0 or later, and this application has %s."
              .formatted(version),
          "Upgrade Spring Boot. Or replace the starter by io.holdfast:lock-redis, and declare a"
              + " LockClient bean.");
    }
  }
}
