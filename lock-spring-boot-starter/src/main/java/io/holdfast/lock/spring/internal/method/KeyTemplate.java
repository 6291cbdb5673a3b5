package io.holdfast.lock.spring.internal.method;

import io.holdfast.lock.spring.LockDeclarationException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.expression.Expression;
import org.springframework.expression.ParseException;
import org.springframework.expression.common.CompositeStringExpression;
import org.springframework.expression.common.TemplateParserContext;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.FunctionReference;
import org.springframework.expression.spel.ast.VariableReference;
import org.springframework.expression.spel.standard.SpelExpression;
import org.springframework.expression.spel.standard.SpelExpressionParser;

/**
 * A parsed key of an annotation: text, and parts that depend on the arguments of a call. SpEL is
 * used only if a part is more than a plain argument. Immutable.
 */
record KeyTemplate(List<KeyPart> parts) {

  private static final List<String> BUILT_IN_VARIABLES = List.of("this", "root");
  private static final Pattern ARGUMENT = Pattern.compile("#\\{#(?!this}|root})(\\w+)}");

  /**
   * Parses a template.
   *
   * @param source the template as declared, with its placeholders resolved
   * @param method the method whose arguments it uses
   * @param variables receives each variable that the template uses, with its argument index
   * @throws LockDeclarationException if the template is invalid, or is the same for all calls
   */
  static KeyTemplate parse(String source, LockedMethod method, Map<String, Integer> variables) {
    List<KeyPart> parts =
        ARGUMENT.matcher(source).replaceAll("").contains("#{")
            ? parsed(source, method, variables)
            : withArguments(source, method, variables);
    if (parts.stream().allMatch(KeyPart.Text.class::isInstance)) {
      throw method.invalid(
          "its key '%s' has no #{...}, so it is the same for all calls".formatted(source),
          source.startsWith("#")
              ? "Write #{%s}".formatted(source)
              : "Make it part of the name, or write #{...} around what differs");
    }
    return new KeyTemplate(List.copyOf(parts));
  }

  /**
   * Nearly all templates take this path, so that most applications need not load SpEL at startup.
   */
  private static List<KeyPart> withArguments(
      String source, LockedMethod method, Map<String, Integer> variables) {
    List<KeyPart> parts = new ArrayList<>();
    int end = 0;
    for (Matcher next = ARGUMENT.matcher(source); next.find(); end = next.end()) {
      if (next.start() > end) {
        parts.add(new KeyPart.Text(source.substring(end, next.start())));
      }
      String variable = next.group(1);
      int index = argument(variable, method);
      variables.put(variable, index);
      parts.add(new KeyPart.Argument(index, variable));
    }
    if (end < source.length()) {
      parts.add(new KeyPart.Text(source.substring(end)));
    }
    return parts;
  }

  private static List<KeyPart> parsed(
      String source, LockedMethod method, Map<String, Integer> variables) {
    Expression expression;
    try {
      expression = new SpelExpressionParser().parseExpression(source, new TemplateParserContext());
    } catch (ParseException | IllegalStateException | IllegalArgumentException e) {
      throw method.invalid(
          "its key '%s' cannot be parsed: %s".formatted(source, e.getMessage()),
          "Write text with SpEL in #{...}, such as #{#id}");
    }
    List<KeyPart> parts = new ArrayList<>();
    for (Expression part :
        expression instanceof CompositeStringExpression composite
            ? composite.getExpressions()
            : new Expression[] {expression}) {
      if (part instanceof SpelExpression spel && isDigest(spel.getAST())) {
        parts.add(digest(spel.getAST(), method, variables));
      } else if (part instanceof SpelExpression spel) {
        check(spel.getAST(), method, variables);
        parts.add(new KeyPart.Computed(spel));
      } else {
        parts.add(new KeyPart.Text(part.getExpressionString()));
      }
    }
    return parts;
  }

  private static boolean isDigest(SpelNode node) {
    return node instanceof FunctionReference && node.toStringAST().startsWith("#digest(");
  }

  private static KeyPart digest(
      SpelNode call, LockedMethod method, Map<String, Integer> variables) {
    if (call.getChildCount() == 0) {
      throw method.invalid(
          "its key calls #digest without a value",
          "Write #{#digest(#root.args)} for all arguments");
    }
    for (int i = 0; i < call.getChildCount(); i++) {
      check(call.getChild(i), method, variables);
    }
    return new KeyPart.Digest(call);
  }

  /**
   * Rejects unknown variables: SpEL would evaluate them to null, and all calls would share one
   * lock.
   */
  private static void check(SpelNode node, LockedMethod method, Map<String, Integer> variables) {
    if (isDigest(node)) {
      throw method.invalid(
          "its key calls #digest within another expression",
          "Give it braces of its own, as in #{#id}:#{#digest(#text)}");
    }
    if (node instanceof FunctionReference) {
      throw method.invalid(
          "its key calls %s, and functions are not supported, except #digest"
              .formatted(node.toStringAST()),
          "Call a bean, as in #{@names.of(#id)}");
    }
    if (node instanceof VariableReference) {
      String variable = node.toStringAST().substring(1);
      if (!BUILT_IN_VARIABLES.contains(variable)) {
        variables.put(variable, argument(variable, method));
      }
    }
    for (int i = 0; i < node.getChildCount(); i++) {
      check(node.getChild(i), method, variables);
    }
  }

  private static int argument(String variable, LockedMethod method) {
    int index = method.indexOf(variable);
    if (index >= 0) {
      return index;
    }
    if (!method.hasParameterNames()) {
      throw method.invalid(
          "its key reads #%s, but the class was compiled without parameter names"
              .formatted(variable),
          "Compile with -parameters, or write #p0 for the first argument");
    }
    throw method.invalid(
        "its key reads #%s, and there is no such parameter".formatted(variable),
        "Name one of the method's parameters, or write #p0 for the first. #root.args are all"
            + " arguments, and #root.methodName is the method");
  }

  /**
   * Returns the key for one call. If parts are collections or arrays, there is one key for each of
   * their elements, and for each combination of them.
   *
   * @throws IllegalArgumentException if a part is null, blank, or has no meaningful {@code
   *     toString()}
   */
  List<String> evaluate(KeyEvaluationContext context) {
    List<String> keys = parts.get(0).texts(context);
    for (KeyPart part : parts.subList(1, parts.size())) {
      List<String> texts = part.texts(context);
      Set<String> combined = new LinkedHashSet<>();
      for (String key : keys) {
        texts.forEach(text -> combined.add(key + text));
        KeyPart.requireFew(combined, context);
      }
      keys = List.copyOf(combined);
    }
    return keys;
  }
}
