package io.holdfast.lock.spring.internal.method;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.core.KotlinDetector;
import org.springframework.expression.PropertyAccessor;
import org.springframework.expression.spel.support.StandardEvaluationContext;

/**
 * The SpEL context of one call, which contains its arguments by name and position. The resolvers
 * and accessors are shared between calls, because they cache their reflective lookups.
 */
final class KeyEvaluationContext extends StandardEvaluationContext {

  private final LockedMethod method;
  private final Map<String, Integer> variables;
  private final @Nullable Object[] arguments;

  /** Null until an expression has read all arguments. */
  private @Nullable Object @Nullable [] allArguments;

  /**
   * Creates the context of one call.
   *
   * @param shared is not modified
   * @param method the method that is called
   * @param variables the argument index for each variable
   * @param arguments the arguments of the call
   * @param target the bean, which is the root object of expressions
   */
  KeyEvaluationContext(
      StandardEvaluationContext shared,
      LockedMethod method,
      Map<String, Integer> variables,
      @Nullable Object[] arguments,
      Object target) {
    super(target);
    shared.applyDelegatesTo(this);
    this.method = method;
    this.variables = variables;
    this.arguments = arguments;
  }

  @Nullable Object argument(int index) {
    return arguments[index];
  }

  LockedMethod method() {
    return method;
  }

  /** Returns the arguments, without the continuation of a Kotlin coroutine. */
  @Nullable Object[] arguments() {
    if (allArguments == null) {
      int hidden = KotlinDetector.isSuspendingFunction(method.method()) ? 1 : 0;
      allArguments = Arrays.copyOf(arguments, arguments.length - hidden);
    }
    return allArguments;
  }

  /** Returns whether the value is the result of {@link #arguments()}. */
  @SuppressWarnings("ReferenceEquality") // It has to be the same instance.
  boolean isAllArguments(@Nullable Object value) {
    return value != null && value == allArguments;
  }

  @Override
  public @Nullable Object lookupVariable(String name) {
    Integer index = variables.get(name);
    return index == null ? null : arguments[index];
  }

  @Override
  public void setVariable(@Nullable String name, @Nullable Object value) {
    throw new UnsupportedOperationException("a key must not assign #" + name);
  }

  @Override
  public List<PropertyAccessor> getPropertyAccessors() {
    List<PropertyAccessor> accessors = new ArrayList<>(super.getPropertyAccessors());
    accessors.add(CallProperties.INSTANCE);
    return accessors;
  }
}
