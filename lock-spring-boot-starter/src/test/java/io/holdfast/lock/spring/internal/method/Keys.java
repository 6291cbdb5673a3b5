package io.holdfast.lock.spring.internal.method;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.expression.spel.support.StandardEvaluationContext;
import org.springframework.util.ClassUtils;

/** Evaluates the key of an annotation for a method with one parameter. */
final class Keys {

  private static final LockedMethod METHOD =
      new LockedMethod(
          Object.class,
          ClassUtils.getMethod(Object.class, "equals", Object.class),
          (annotation, place, problem, action) -> {
            throw new AssertionError(problem);
          },
          key -> {});

  private Keys() {}

  static String of(String template, @Nullable Object argument) {
    Map<String, Integer> variables = new HashMap<>();
    KeyTemplate key = KeyTemplate.parse(template, METHOD, variables);
    Object[] arguments = {argument};
    return String.join(
        " and ",
        key.evaluate(
            new KeyEvaluationContext(
                new StandardEvaluationContext(), METHOD, variables, arguments, new Object())));
  }
}
