package io.holdfast.lock.spring.actuate;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.EndpointAccessResolver;
import org.springframework.core.env.Environment;

/**
 * Whether the endpoint may release locks. Only its own switch opens that operation, because a
 * general one may have been set for other endpoints. Spring Boot can still forbid it.
 */
final class ReleaseAccess {

  private static final String OWN_SWITCH = "management.endpoint.locks.access";

  private final BeanFactory beans;
  private final Environment environment;

  ReleaseAccess(BeanFactory beans, Environment environment) {
    this.beans = beans;
    this.environment = environment;
  }

  boolean isOpen() {
    return "unrestricted".equalsIgnoreCase(environment.getProperty(OWN_SWITCH, "").strip())
        && beans.getBeanProvider(EndpointAccessResolver.class).stream()
            .map(resolver -> resolver.accessFor(LocksEndpoint.ID, Access.READ_ONLY))
            .anyMatch(Access.UNRESTRICTED::equals);
  }
}
