package io.holdfast.lock.spring.internal.method;

import io.holdfast.lock.LockException;
import io.holdfast.lock.spring.LockDeclarationException;
import io.holdfast.lock.spring.LockedCall;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.KotlinDetector;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Calls another method of the same object. Like any call from outside, it goes through the proxy,
 * so that a {@code @Transactional} fallback has its transaction.
 *
 * @param method made accessible
 */
record FallbackMethod(Method method) implements FailureAction {

  /**
   * Finds the fallback method that an annotation names.
   *
   * @throws LockDeclarationException if there is none
   */
  static FallbackMethod find(String name, LockedMethod locked) {
    Class<?> type = ClassUtils.getUserClass(locked.type());
    List<Method> candidates = new ArrayList<>();
    for (Class<?> at = type; at != null && at != Object.class; at = at.getSuperclass()) {
      for (Method candidate : at.getDeclaredMethods()) {
        if (hasName(candidate, name)
            && !candidate.equals(locked.method())
            && isFallbackFor(locked.method(), candidate)) {
          candidates.add(candidate);
        }
      }
    }
    if (candidates.isEmpty()) {
      throw locked.invalid(
          "its class has no fallback method %s with the same parameters and return type"
              .formatted(name),
          "Add it%s; an additional last parameter of type LockException is optional"
              .formatted(
                  KotlinDetector.isSuspendingFunction(locked.method())
                      ? " as a suspend function"
                      : ""));
    }
    Method found =
        candidates.stream().filter(each -> each.getName().equals(name)).findFirst().orElse(null);
    if (found == null) {
      if (candidates.stream().map(Method::getName).distinct().count() > 1) {
        throw locked.invalid(
            "several functions named %s fit as its fallback, because Kotlin compiles a value class to the type of its value"
                .formatted(name),
            "Give the fallback a name of its own");
      }
      found = candidates.get(0);
    }
    return new FallbackMethod(found);
  }

  /**
   * Returns whether a method has this name in its source. Kotlin appends {@code -hash} to the name
   * of a function with value classes, and {@code $module} to that of an internal function.
   */
  static boolean hasName(Method method, String name) {
    String compiled = method.getName();
    return compiled.equals(name)
        || ((compiled.startsWith(name + "-") || compiled.startsWith(name + "$"))
            && !Modifier.isStatic(method.getModifiers())
            && KotlinDetector.isKotlinType(method.getDeclaringClass()));
  }

  /**
   * Returns whether a method is the fallback of another one, so that an annotation on their class
   * does not apply to it.
   *
   * @param name the fallback that the annotation names
   */
  static boolean isFallback(String name, Method method, Class<?> type) {
    return hasName(method, name)
        && Arrays.stream(type.getMethods())
            .anyMatch(other -> !other.equals(method) && isFallbackFor(other, method));
  }

  private static boolean isFallbackFor(Method method, Method candidate) {
    List<Class<?>> wanted = List.of(method.getParameterTypes());
    List<Class<?>> offered = new ArrayList<>(List.of(candidate.getParameterTypes()));
    if (offered.size() == wanted.size() + 1 && indexOfFailure(candidate) >= 0) {
      Class<?> failure = offered.remove(indexOfFailure(candidate));
      if (!failure.isAssignableFrom(LockException.class)
          || !Throwable.class.isAssignableFrom(failure)) {
        return false;
      }
    }
    return offered.equals(wanted)
        && method.getReturnType().isAssignableFrom(candidate.getReturnType());
  }

  /**
   * Returns the last parameter in the source. A suspending function has its continuation after it.
   */
  private static int indexOfFailure(Method fallback) {
    return fallback.getParameterCount() - (KotlinDetector.isSuspendingFunction(fallback) ? 2 : 1);
  }

  @Override
  public @Nullable Object apply(LockedCall call, Object proxy, LockException failure)
      throws Throwable {
    List<@Nullable Object> arguments = new ArrayList<>(call.arguments());
    if (method.getParameterCount() > arguments.size()) {
      arguments.add(indexOfFailure(method), failure);
    }
    Method ofProxy = methodOf(proxy);
    return ofProxy == null
        ? invoke(call.target(), method, arguments)
        : invoke(proxy, ofProxy, arguments);
  }

  /**
   * Spring calls a suspending function with Kotlin's reflection. That is needed to box a value
   * class, but it fails for a static function, and it replaces null with a default argument.
   */
  private static @Nullable Object invoke(
      Object receiver, Method method, List<@Nullable Object> arguments) throws Throwable {
    boolean hasValueClass = method.getName().contains("-");
    return KotlinDetector.isSuspendingFunction(method) && !hasValueClass
        ? new SuspendingFallback(receiver, method, arguments)
        : AopUtils.invokeJoinpointUsingReflection(receiver, method, arguments.toArray());
  }

  /** Returns null for a method that the proxy does not have, such as a private one. */
  private @Nullable Method methodOf(Object proxy) {
    if (Proxy.isProxyClass(proxy.getClass())) {
      Method ofInterface = ClassUtils.getInterfaceMethodIfPossible(method, proxy.getClass());
      return ofInterface.getDeclaringClass().isInstance(proxy) ? ofInterface : null;
    }
    // Does not return the override, because Kotlin's reflection cannot call a generated method.
    Method override =
        ReflectionUtils.findMethod(proxy.getClass(), method.getName(), method.getParameterTypes());
    return override != null && override.getDeclaringClass() == proxy.getClass() ? method : null;
  }
}
