package io.holdfast.lock.spring.autoconfigure;

import io.holdfast.lock.spring.LockSettings;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.core.env.Environment;

/** Finds mistakes in {@code holdfast.lock.*} that Spring Boot accepts. */
final class PropertyCheck {

  private static final Logger LOG = LoggerFactory.getLogger(PropertyCheck.class);
  private static final String PREFIX = "holdfast.lock";
  private static final String LEASE_TIME = PREFIX + ".lease-time";

  private static final List<String> WRONG_PREFIXES =
      List.of("holdfast", "holdfast.locks", "spring.holdfast.lock");

  /** Only conditions read these, so they are not part of {@link LockProperties}. */
  static final Set<ConfigurationPropertyName> SWITCHES =
      Set.of(
          ConfigurationPropertyName.of(PREFIX + ".integration.enabled"),
          ConfigurationPropertyName.of(PREFIX + ".shedlock.enabled"));

  private PropertyCheck() {}

  /**
   * Logs a warning for each property that has no effect or lacks its unit.
   *
   * @throws LockSetupException if the lease time lacks its unit: a lease of 30 ms would be lost
   *     before its first renewal
   */
  static void check(LockProperties properties, Environment environment) {
    if (lacksUnit(LEASE_TIME, properties, environment)) {
      String leaseTime = textOf(LEASE_TIME, environment);
      throw new LockSetupException(
          "%s=%s is in milliseconds, and one request to Redis may take %s of them."
              .formatted(LEASE_TIME, leaseTime, properties.redis().requestTimeout().toMillis()),
          "Write %s=%ss for seconds.".formatted(LEASE_TIME, leaseTime));
    }
    for (String name : List.of("wait-time", "max-hold", "retain")) {
      String property = PREFIX + "." + name;
      String text = textOf(property, environment);
      if (lacksUnit(property, properties, environment) && !text.equals("0")) {
        LOG.warn("{}={} is in milliseconds. Write {}s or {}ms", property, text, text, text);
      }
    }
    warnOfUnknown(environment);
    WRONG_PREFIXES.forEach(prefix -> warnOfPrefix(prefix, environment));
  }

  /** Binds the properties under a wrong prefix, to find those that are meant for the locks. */
  private static void warnOfPrefix(String prefix, Environment environment) {
    BindHandler warning =
        new BindHandler() {
          @Override
          public <T> @Nullable Bindable<T> onStart(
              ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
            if (target.getType().toClass().isRecord()) {
              return isSet(name, context) ? target : null;
            }
            ConfigurationPropertyName meant =
                ConfigurationPropertyName.of(PREFIX + name.toString().substring(prefix.length()));
            // If both are set, one may be a variable that the other refers to.
            if (isSet(name, context) && !isSet(meant, context)) {
              LOG.warn("There is no property {}, so it has no effect. Write {}", name, meant);
            }
            return null; // Its value may be invalid, and is not needed.
          }
        };
    Binder.get(environment).bind(prefix, Bindable.of(LockProperties.class), warning);
  }

  private static boolean isSet(ConfigurationPropertyName name, BindContext context) {
    for (ConfigurationPropertySource source : context.getSources()) {
      if (source.getConfigurationProperty(name) != null
          || source.containsDescendantOf(name) == ConfigurationPropertyState.PRESENT) {
        return true;
      }
    }
    return false;
  }

  private static boolean lacksUnit(
      String property, LockProperties properties, Environment environment) {
    return LockSettings.lacksUnit(
        textOf(property, environment), properties.redis().requestTimeout());
  }

  private static String textOf(String property, Environment environment) {
    return Binder.get(environment).bind(property, String.class).orElse("");
  }

  /** A misspelt address, for example, would leave the locks on the application's own Redis. */
  private static void warnOfUnknown(Environment environment) {
    BindHandler strict =
        new NoUnboundElementsBindHandler(BindHandler.DEFAULT, new UnboundElementsSourceFilter());
    try {
      Binder.get(environment).bind(PREFIX, Bindable.of(LockProperties.class), strict);
    } catch (BindException e) {
      if (e.getCause() instanceof UnboundConfigurationPropertiesException unknown) {
        unknown.getUnboundProperties().stream()
            .filter(property -> !SWITCHES.contains(property.getName()))
            .forEach(
                property ->
                    LOG.warn(
                        "There is no property {}, so it has no effect ({})",
                        property.getName(),
                        property.getOrigin()));
      }
    }
  }
}
