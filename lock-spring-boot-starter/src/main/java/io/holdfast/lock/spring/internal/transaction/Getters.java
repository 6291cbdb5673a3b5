package io.holdfast.lock.spring.internal.transaction;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/** Reads the state of libraries that the starter does not depend on. Thread-safe. */
public final class Getters {

  /** Drivers have hundreds of methods, so a search for each call would be slow. */
  private static final ClassValue<Map<String, Optional<Method>>> METHODS =
      new ClassValue<>() {
        @Override
        protected Map<String, Optional<Method>> computeValue(Class<?> type) {
          return new ConcurrentHashMap<>();
        }
      };

  private Getters() {}

  /** Calls each method on the previous result. Returns null if a method or a result is missing. */
  public static @Nullable Object get(@Nullable Object target, String... methods) {
    Object value = target;
    for (String method : methods) {
      value = value == null ? null : call(value.getClass(), value, method);
    }
    return value;
  }

  static @Nullable Object getStatic(Class<?> type, String method) {
    return call(type, null, method);
  }

  /** Returns whether a field has a value other than null; null if the field cannot be read. */
  static @Nullable Boolean isSet(@Nullable Object target, String name) {
    Field field = target == null ? null : ReflectionUtils.findField(target.getClass(), name);
    if (field == null || !field.trySetAccessible()) {
      return null;
    }
    return ReflectionUtils.getField(field, target) != null;
  }

  /** Returns the value of a field; null if the field cannot be read. */
  static @Nullable Object field(Object target, String name) {
    Field field = ReflectionUtils.findField(target.getClass(), name);
    return field != null && field.trySetAccessible()
        ? ReflectionUtils.getField(field, target)
        : null;
  }

  private static @Nullable Object call(Class<?> type, @Nullable Object target, String name) {
    Optional<Method> method =
        METHODS
            .get(type)
            .computeIfAbsent(
                name,
                any ->
                    Optional.ofNullable(ReflectionUtils.findMethod(type, name))
                        .filter(Method::trySetAccessible));
    return method.isPresent() ? ReflectionUtils.invokeMethod(method.get(), target) : null;
  }
}
