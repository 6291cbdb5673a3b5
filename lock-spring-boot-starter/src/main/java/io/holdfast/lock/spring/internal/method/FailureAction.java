package io.holdfast.lock.spring.internal.method;

import io.holdfast.lock.LockException;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.LockDeclarationException;
import io.holdfast.lock.spring.LockFailureHandler;
import io.holdfast.lock.spring.LockedCall;
import io.holdfast.lock.spring.OnFailure;
import java.lang.reflect.Method;
import java.lang.reflect.TypeVariable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.KotlinDetector;
import org.springframework.core.MethodParameter;

/** What happens if a call does not get its lock. */
@FunctionalInterface
interface FailureAction {

  Logger LOG = LoggerFactory.getLogger(FailureAction.class);

  /**
   * Returns the result of the call, in the return type of its method.
   *
   * @param call the call whose method does not run
   * @param proxy the proxy on which the method was called
   * @param failure the reason
   * @throws Throwable if the caller gets an exception instead
   */
  @Nullable Object apply(LockedCall call, Object proxy, LockException failure) throws Throwable;

  /**
   * Creates the action that an annotation declares.
   *
   * @throws LockDeclarationException if it is not possible for this method
   */
  static FailureAction of(
      OnFailure policy, DistributedLock declared, LockedMethod locked, BeanFactory beans) {
    return switch (policy) {
      case THROW ->
          (call, proxy, failure) -> {
            throw failure;
          };
      case SKIP -> skip(locked);
      case FALLBACK -> fallback(declared, locked, beans);
    };
  }

  private static FailureAction skip(LockedMethod locked) {
    Class<?> type = locked.returnType();
    if (!ExecutionModel.canBeEmpty(type)) {
      throw locked.invalid(
          "it returns %s, which has no empty value for a skipped call".formatted(type),
          "Return Optional or a nullable type, or do not use SKIP");
    }
    if (ExecutionModel.empty(type) == null && forbidsNull(locked.method())) {
      throw locked.invalid(
          "a skipped call returns null, but its Kotlin return type cannot be null",
          "Add ? to the return type, or do not use SKIP");
    }
    return (call, proxy, failure) -> {
      LOG.debug("Skipped {}: {}", locked, failure.getMessage()); // It names lock and holder.
      return ExecutionModel.empty(type);
    };
  }

  /** Returns whether a Kotlin function certainly may not return null. A flow is empty instead. */
  private static boolean forbidsNull(Method method) {
    if (!KotlinDetector.isKotlinReflectPresent()
        || !KotlinDetector.isKotlinType(method.getDeclaringClass())) {
      return false;
    }
    MethodParameter result =
        new MethodParameter(method, -1); // Knows the type of a suspend function.
    Class<?> type = result.getParameterType();
    return type != void.class
        && !result.isOptional()
        && !(result.getGenericParameterType() instanceof TypeVariable<?>)
        && DeferredWork.adapter(type) == null;
  }

  private static FailureAction fallback(
      DistributedLock declared, LockedMethod locked, BeanFactory beans) {
    boolean named = !declared.fallback().isEmpty();
    Class<? extends LockFailureHandler> handler = declared.handler();
    boolean typed = handler != LockFailureHandler.class;
    if (named == typed) {
      throw locked.invalid(
          named ? "it has both a fallback and a handler" : "it has no fallback and no handler",
          "Set exactly one of them");
    }
    return named
        ? FallbackMethod.find(declared.fallback(), locked)
        : (call, proxy, failure) -> beans.getBean(handler).answer(call, failure);
  }
}
