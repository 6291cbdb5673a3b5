package io.holdfast.lock.spring.internal.method;

import io.holdfast.lock.spring.DistributedLock;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import org.springframework.aot.hint.BindingReflectionHintsRegistrar;
import org.springframework.aot.hint.ExecutableMode;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.ReflectionHints;
import org.springframework.aot.hint.annotation.ReflectiveProcessor;
import org.springframework.util.ClassUtils;

/**
 * Registers what a native image needs for a locked method: the method, its fallback, the methods of
 * its arguments, and the properties of the objects in them, which a key may use.
 */
public final class LockedMethodHints implements ReflectiveProcessor {

  @Override
  public void registerReflectionHints(ReflectionHints hints, AnnotatedElement element) {
    if (element instanceof Method method) {
      register(hints, method, method.getDeclaringClass());
    } else if (element instanceof Class<?> type) {
      for (Method method : type.getMethods()) {
        if (method.getDeclaringClass() != Object.class) {
          register(hints, method, type);
        }
      }
    }
  }

  private static void register(ReflectionHints hints, Method method, Class<?> type) {
    hints.registerMethod(method, ExecutableMode.INVOKE);
    for (Class<?> parameter : method.getParameterTypes()) {
      if (!parameter.isPrimitive()) {
        hints.registerType(parameter, MemberCategory.INVOKE_PUBLIC_METHODS);
      }
    }
    for (DistributedLock declared : LockAnnotations.of(method, method, type)) {
      if (declared.key().length > 0) {
        registerKeyValues(hints, method);
      }
      for (Method candidate : type.getDeclaredMethods()) {
        if (FallbackMethod.hasName(candidate, declared.fallback())) {
          hints.registerMethod(candidate, ExecutableMode.INVOKE);
        }
      }
    }
  }

  /** {@link KeyDigest} also looks up {@code toString()} of each record within the arguments. */
  private static void registerKeyValues(ReflectionHints hints, Method method) {
    BindingReflectionHintsRegistrar properties = new BindingReflectionHintsRegistrar();
    properties.registerReflectionHints(hints, method.getGenericParameterTypes());
    ReflectionHints ofArguments = new ReflectionHints();
    properties.registerReflectionHints(ofArguments, method.getGenericParameterTypes());
    ClassLoader loader = method.getDeclaringClass().getClassLoader();
    ofArguments
        .typeHints()
        .map(hint -> hint.getType().getName())
        .filter(name -> ClassUtils.isPresent(name, loader))
        .map(name -> ClassUtils.resolveClassName(name, loader))
        .filter(Class::isRecord)
        .map(record -> ClassUtils.getMethod(record, "toString"))
        .forEach(toString -> hints.registerMethod(toString, ExecutableMode.INVOKE));
  }
}
