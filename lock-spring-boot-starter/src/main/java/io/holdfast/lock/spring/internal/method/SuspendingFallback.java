package io.holdfast.lock.spring.internal.method;

import java.lang.reflect.Method;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A call of a fallback that needs a coroutine, and has not been made yet.
 *
 * @param receiver the bean or its proxy
 * @param method the suspending function
 * @param arguments its arguments, of which the last is the continuation of the locked call
 */
public record SuspendingFallback(
    Object receiver, Method method, List<@Nullable Object> arguments) {}
