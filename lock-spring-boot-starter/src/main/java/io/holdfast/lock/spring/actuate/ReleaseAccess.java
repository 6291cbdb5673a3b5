package io.holdfast.lock.spring.actuate;

import io.holdfast.lock.spring.internal.classpath.OptionalClasses;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.EndpointAccessResolver;
import org.springframework.core.env.Environment;

/**
 * Whether the endpoint may release locks. Spring Boot decides it, also by switches that were set
 * for other endpoints or before this one could change anything. Before version 3.4 it would permit
 * every operation, so there the endpoint reads its own switch.
 */
final class ReleaseAccess {

  private static final Logger LOG = LoggerFactory.getLogger(ReleaseAccess.class);

  private static final String OWN_SWITCH = "management.endpoint.locks.access";

  private static final String RESOLVER =
      "org.springframework.boot.actuate.endpoint.EndpointAccessResolver";

  private final BeanFactory beans;
  private final Environment environment;

  ReleaseAccess(BeanFactory beans, Environment environment) {
    this.beans = beans;
    this.environment = environment;
  }

  boolean isOpen() {
    return OptionalClasses.isPresent(RESOLVER)
        ? Resolvers.permitAll(beans)
        : "unrestricted".equalsIgnoreCase(environment.getProperty(OWN_SWITCH, "").strip());
  }

  /** Loaded only with Spring Boot 3.4 or later. */
  private static final class Resolvers {

    private Resolvers() {}

    static boolean permitAll(BeanFactory beans) {
      return beans.getBeanProvider(EndpointAccessResolver.class).stream()
          .map(resolver -> resolver.accessFor(LocksEndpoint.ID, Access.READ_ONLY))
          .anyMatch(Access.UNRESTRICTED::equals);
    }
  }

  /** Logs a warning if the forced release is open although its own switch is not set. */
  void warnIfImplicit() {
    if (environment.containsProperty(OWN_SWITCH) || !isOpen()) {
      return;
    }
    // In the order of their precedence.
    String cause =
        Stream.of(
                "management.endpoint.locks.enabled",
                "management.endpoints.access.default",
                "management.endpoints.enabled-by-default")
            .filter(environment::containsProperty)
            .map(name -> name + "=" + environment.getProperty(name))
            .findFirst()
            .orElse("the application's EndpointAccessResolver");
    LOG.warn(
        "Everyone who can send DELETE to the actuator endpoint 'locks' can force-release the locks"
            + " of all services, because of {}. Set {}=read-only to forbid it, or =unrestricted if"
            + " it is intended. Either replaces management.endpoint.locks.enabled",
        cause,
        OWN_SWITCH);
  }
}
