package io.holdfast.lock.spring.internal.method;

import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Set;
import org.springframework.util.StringUtils;

/** The public methods that Groovy adds to each class. Groovy's types are recognized by name. */
final class GroovyMethods {

  private static final Set<String> META_CLASS = Set.of("getMetaClass", "setMetaClass");
  private static final Set<String> DYNAMIC = Set.of("invokeMethod", "getProperty", "setProperty");

  private GroovyMethods() {}

  /**
   * Returns whether an annotation on the class does not apply to the method. Groovy reads the meta
   * class before each call, so that never takes the lock. The dynamic methods and the accessors of
   * properties lack the parameters of a key. Other generated methods stay locked, because the
   * overload for a default argument calls the real method without the proxy.
   *
   * @param hasKey whether the annotation has a key
   */
  static boolean isExempt(Method method, boolean hasKey) {
    String name = method.getName();
    return isGenerated(method)
        && (META_CLASS.contains(name)
            || (hasKey && (DYNAMIC.contains(name) || isAccessor(method))));
  }

  private static boolean isGenerated(Method method) {
    return method.getDeclaringClass().getName().equals("groovy.lang.GroovyObject")
        || Arrays.stream(method.getDeclaredAnnotations())
            .anyMatch(each -> each.annotationType().getName().equals("groovy.transform.Generated"));
  }

  private static boolean isAccessor(Method method) {
    return Arrays.stream(method.getDeclaringClass().getDeclaredFields())
        .map(field -> StringUtils.capitalize(field.getName()))
        .anyMatch(property ->
            method.getParameterCount() == 0
                ? method.getName().equals("get" + property)
                    || method.getName().equals("is" + property)
                : method.getName().equals("set" + property));
  }
}
