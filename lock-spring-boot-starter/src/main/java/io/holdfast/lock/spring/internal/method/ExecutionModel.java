package io.holdfast.lock.spring.internal.method;

import io.holdfast.lock.spring.LockDeclarationException;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;

/** How a method completes, which follows from its return type. The lock is held until then. */
public enum ExecutionModel {
  /** The method completes when it returns. */
  BLOCKING,
  /** It completes when the returned {@link CompletionStage} completes. */
  COMPLETION_STAGE,
  /** It completes when the returned publisher has been subscribed to and has terminated. */
  REACTIVE,
  /** It completes when the Kotlin coroutine has completed. */
  COROUTINE,
  /**
   * It completes when Spring MVC has completed the returned work, such as an {@code SseEmitter}.
   */
  WEB_REQUEST;

  private static final String[] HANDLER_ANNOTATIONS = {
    "org.springframework.web.bind.annotation.RequestMapping",
    "org.springframework.web.bind.annotation.ExceptionHandler",
    "org.springframework.web.service.annotation.HttpExchange"
  };

  /**
   * Returns how a method completes.
   *
   * @throws LockDeclarationException if its work can go on when nothing tells that it has ended
   */
  static ExecutionModel of(LockedMethod locked) {
    Method method = locked.method();
    ResolvableType returned = ResolvableType.forMethodReturnType(method, locked.type());
    if (KotlinDetector.isSuspendingFunction(method)) {
      // The last parameter receives the result.
      ResolvableType continuation =
          ResolvableType.forMethodParameter(method, method.getParameterCount() - 1, locked.type());
      requireFinished(DeferredWork.find(continuation.getGeneric()), locked);

      return COROUTINE;
    }
    if (isOfWebRequest(returned, locked)) {
      return WEB_REQUEST;
    }
    Class<?> type = locked.returnType();
    requireFinished(DeferredWork.isWithoutEnd(type) ? type : null, locked);
    requireFinished(DeferredWork.within(returned), locked);

    if (CompletionStage.class.isAssignableFrom(type)) {
      if (!type.isAssignableFrom(CompletableFuture.class)) {
        throw locked.invalid(
            "it returns %s, which the lock interceptor cannot create"
                .formatted(type.getSimpleName()),
            "Return CompletionStage or CompletableFuture");
      }
      return COMPLETION_STAGE;
    }
    return DeferredWork.adapter(type) == null ? BLOCKING : REACTIVE;
  }

  private static boolean isOfWebRequest(ResolvableType returned, LockedMethod locked) {
    Class<?> type = returned.resolve(Object.class);
    Class<?> body =
        type.getName().equals("org.springframework.http.ResponseEntity")
            ? returned.getGeneric().resolve(Object.class)
            : type;
    if (!DeferredWork.isOfWebRequest(body)) {
      return Callable.class.isAssignableFrom(type) && isHandler(locked);
    }
    if (!isHandler(locked) && !body.getSimpleName().equals("ServerResponse")) {
      throw locked.invalid(
          "it returns %s, and only Spring MVC tells when that has ended"
              .formatted(body.getSimpleName()),
          "Annotate the controller method, or return CompletableFuture");
    }
    return true;
  }

  /** Returns whether Spring MVC calls the method; a functional endpoint has no annotation. */
  private static boolean isHandler(LockedMethod locked) {
    MergedAnnotations annotations =
        MergedAnnotations.from(locked.method(), SearchStrategy.TYPE_HIERARCHY);
    return Arrays.stream(HANDLER_ANNOTATIONS).anyMatch(annotations::isPresent);
  }

  private static void requireFinished(@Nullable Class<?> work, LockedMethod locked) {
    if (work != null) {
      throw locked.invalid(
          "it returns %s, whose work can go on after the lock has been released"
              .formatted(work.getSimpleName()),
          "Return the result itself, or a CompletableFuture, Mono or Flux of it");
    }
  }

  /** Returns whether the method runs when something subscribes, not when it is called. */
  public boolean isPublisher() {
    return this == REACTIVE || this == COROUTINE;
  }

  /** Returns whether a skipped call can return an empty result of this type. */
  public static boolean canBeEmpty(Class<?> type) {
    return !type.isPrimitive() || type == void.class;
  }

  /**
   * Returns the result of a skipped call. The caller turns null into an empty publisher if
   * necessary.
   */
  public static @Nullable Object empty(Class<?> type) {
    if (CompletionStage.class.isAssignableFrom(type)) {
      CompletionStage<?> nothing = CompletableFuture.completedFuture(null);
      return nothing;
    }
    if (type == Optional.class) {
      return Optional.empty();
    }
    if (type == OptionalInt.class) {
      return OptionalInt.empty();
    }
    if (type == OptionalLong.class) {
      return OptionalLong.empty();
    }
    return type == OptionalDouble.class ? OptionalDouble.empty() : null;
  }
}
