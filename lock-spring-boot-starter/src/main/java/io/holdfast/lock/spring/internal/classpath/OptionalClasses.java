package io.holdfast.lock.spring.internal.classpath;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/**
 * Finds the classes of optional libraries by name. Uses the starter's class loader, because the
 * starter's code cannot link to a class that only the application's class loader has.
 *
 * <p>Pass only constants as names, because the hints for native images are derived from them.
 */
public final class OptionalClasses {

  private static final ClassLoader LOADER = OptionalClasses.class.getClassLoader();

  private OptionalClasses() {}

  public static boolean isPresent(String name) {
    return ClassUtils.isPresent(name, LOADER);
  }

  /** Returns the class with this name; null if it is missing. */
  public static @Nullable Class<?> find(String name) {
    return isPresent(name) ? ClassUtils.resolveClassName(name, LOADER) : null;
  }

  /** Returns the classes with these names, without those that are missing. */
  public static List<Class<?>> findAll(String... names) {
    return Stream.of(names).<Class<?>>map(OptionalClasses::find).filter(Objects::nonNull).toList();
  }

  /** Returns a public method of a class that is known to be present. */
  public static Method method(String type, String name, Class<?>... parameters) {
    return ClassUtils.getMethod(ClassUtils.resolveClassName(type, LOADER), name, parameters);
  }
}
