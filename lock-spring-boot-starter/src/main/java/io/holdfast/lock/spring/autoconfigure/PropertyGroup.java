package io.holdfast.lock.spring.autoconfigure;

import io.holdfast.lock.spring.autoconfigure.LockProperties.Previous;

/** The properties that configure one side of a move. Advice must name those of the right side. */
enum PropertyGroup {
  /** Also the only side of an application that does not move its locks. */
  CURRENT(KnownProperty.PREFIX),
  PREVIOUS(Previous.PREFIX);

  private final String prefix;

  PropertyGroup(String prefix) {
    this.prefix = prefix;
  }

  String prefix() {
    return prefix;
  }

  /** Returns the full name of a property, such as {@code redis.uri}. */
  String name(String property) {
    return prefix + "." + property;
  }

  /** Returns where an address comes from. Only the current side can have it in a bean. */
  String nameOrBean(String property, Class<?> bean) {
    return this == CURRENT
        ? "%s, or the %s bean".formatted(name(property), bean.getSimpleName())
        : name(property);
  }
}
