package io.holdfast.lock.spring.internal.settings;

import java.util.Optional;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * A property that switches a part of the starter off. Each switch is on by default, and means what
 * Spring Boot binds it to: {@code on}, {@code yes} and {@code 1} are true, too. A value that is not
 * a boolean fails the start.
 */
public enum Switch {
  /** All of the starter. The other switches count only if this switch is on. */
  LOCKS("holdfast.lock.enabled", "locks"),
  /** The annotations and their fencing. */
  ANNOTATIONS("holdfast.lock.annotation.enabled", "the locks of annotated methods"),
  /** The lock registry for Spring Integration. */
  INTEGRATION("holdfast.lock.integration.enabled", "Holdfast's locks for Spring Integration"),
  /** The lock provider for ShedLock. */
  SHEDLOCK("holdfast.lock.shedlock.enabled", "Holdfast's locks for ShedLock");

  private final String property;
  private final String subject;

  Switch(String property, String subject) {
    this.property = property;
    this.subject = subject;
  }

  /** Returns the name of the property. */
  public String property() {
    return property;
  }

  /** Returns what the property switches, as a plural noun for messages. */
  public String subject() {
    return subject;
  }

  /** Returns whether the property is true or not set. */
  public boolean isOn(Environment environment) {
    return value(environment).orElse(false);
  }

  /** Returns whether the property is a boolean or not set. */
  public boolean isValid(Environment environment) {
    return value(environment).isPresent();
  }

  private Optional<Boolean> value(Environment environment) {
    // Unlike the binder, the environment fails the start if a placeholder has no value.
    if (environment.getProperty(property) == null) {
      return Optional.of(true);
    }
    try {
      return Optional.ofNullable(
          Binder.get(environment).bind(property, Boolean.class).orElse(null));
    } catch (BindException noBoolean) {
      return Optional.empty();
    }
  }
}
