package io.holdfast.lock.spring.internal.method;

import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.expression.AccessException;
import org.springframework.expression.EvaluationContext;
import org.springframework.expression.PropertyAccessor;
import org.springframework.expression.TypedValue;

/**
 * The properties of {@code #root} that describe a call, with the names that {@code @Cacheable} has
 * for them. The root object of a key is the bean, whose own properties come first.
 */
final class CallProperties implements PropertyAccessor {

  static final CallProperties INSTANCE = new CallProperties();

  private static final Map<String, Function<KeyEvaluationContext, Object>> PROPERTIES =
      Map.of(
          "method", call -> call.method().method(),
          "methodName", call -> call.method().method().getName(),
          "targetClass", call -> call.method().type(),
          "args", KeyEvaluationContext::arguments);

  private CallProperties() {}

  /** Returns null, because SpEL would ask an accessor for specific classes first. */
  @Override
  public Class<?> @Nullable [] getSpecificTargetClasses() {
    return null;
  }

  @SuppressWarnings("ReferenceEquality") // It has to be the same instance.
  @Override
  public boolean canRead(EvaluationContext context, @Nullable Object target, String name) {
    return target == context.getRootObject().getValue() && PROPERTIES.containsKey(name);
  }

  /** Checks again, because SpEL reuses the accessor of a property for other objects. */
  @Override
  public TypedValue read(EvaluationContext context, @Nullable Object target, String name)
      throws AccessException {
    if (!canRead(context, target, name)) {
      throw new AccessException("only #root has the property " + name);
    }
    return new TypedValue(
        Objects.requireNonNull(PROPERTIES.get(name)).apply((KeyEvaluationContext) context));
  }

  @Override
  public boolean canWrite(EvaluationContext context, @Nullable Object target, String name) {
    return false;
  }

  @Override
  public void write(
      EvaluationContext context, @Nullable Object target, String name, @Nullable Object value)
      throws AccessException {
    throw new AccessException("a key must not assign " + name);
  }
}
