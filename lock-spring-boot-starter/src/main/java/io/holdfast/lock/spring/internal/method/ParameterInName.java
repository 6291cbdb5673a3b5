package io.holdfast.lock.spring.internal.method;

import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.springframework.core.KotlinDetector;
import org.springframework.expression.ExpressionException;
import org.springframework.expression.spel.SpelNode;
import org.springframework.expression.spel.ast.OpPlus;
import org.springframework.expression.spel.ast.StringLiteral;
import org.springframework.expression.spel.standard.SpelExpressionParser;

/**
 * Finds a lock name that mentions a parameter in the syntax of another library, such as {@code
 * 'order:' + #id} or {@code order:{0}}, and translates the name to a name and a key.
 */
final class ParameterInName {

  private static final Pattern REFERENCE =
      Pattern.compile("(?U)\\{#?(\\w[\\w.()]*)}|#(\\w+(?:\\.\\w+(?:\\(\\))?)*)");
  private static final Pattern HASH_TAG = Pattern.compile("(?U)\\{\\w[\\w.()]*}");
  private static final Pattern VARIABLE = Pattern.compile("(?U)#(\\w+)");

  /** The same for all methods, so that methods with equal values still share a lock. */
  private static final String DEFAULT_NAME = "lock";

  private ParameterInName() {}

  /** Returns the attributes that the method needs instead; empty if the name is a constant. */
  static Optional<String> correction(LockNameResolver.Source declared, LockedMethod method) {
    // Most names need no parameter names, which Kotlin is slow to provide.
    String template =
        REFERENCE.matcher(declared.name()).find() ? template(declared.name(), method) : "";
    int start = template.indexOf("#{");
    if (start < 0) {
      return Optional.empty();
    }
    String name = template.substring(0, start).replaceFirst("[-:_./#\\s]+$", "");
    String key = template.substring(start);
    List<String> keys = declared.keys().isEmpty() ? List.of(key) : declared.keys();
    if (!declared.keys().isEmpty()
        && keys.stream()
            .allMatch(each -> variables(each, method).containsAll(variables(key, method)))) {
      return Optional.empty(); // The name is only a label, and the keys have the values.
    }
    String list =
        keys.stream()
            .map(each -> each.contains(key) ? each : key + ":" + each)
            .collect(Collectors.joining("\", \"", "\"", "\""));
    boolean isKotlin = KotlinDetector.isKotlinType(method.method().getDeclaringClass());
    return Optional.of(
        "name = \"%s\", key = %s%s"
            .formatted(
                name.isEmpty() ? DEFAULT_NAME : name,
                isKotlin ? "[" + list + "]" : keys.size() > 1 ? "{" + list + "}" : list,
                method.hasParameterNames() ? "" : ", and compile with -parameters"));
  }

  /** Returns whether the name mentions a parameter only in braces, which also mark a hash tag. */
  static boolean mayBeHashTag(LockNameResolver.Source declared, LockedMethod method) {
    String rest = HASH_TAG.matcher(declared.name()).replaceAll("");
    return correction(new LockNameResolver.Source(rest, declared.keys()), method).isEmpty();
  }

  /** Returns the variables of a key, with one spelling for each parameter. */
  private static List<String> variables(String key, LockedMethod method) {
    return VARIABLE
        .matcher(withPositions(key, method))
        .results()
        .map(found -> found.group(1))
        .map(name -> method.indexOf(name) < 0 ? name : "p" + method.indexOf(name))
        .toList();
  }

  private static String withPositions(String text, LockedMethod method) {
    String arguments = method.indexOf("args") < 0 ? "#(?:root\\.)?args" : "#root\\.args";
    return text.replaceAll(arguments + "\\[(\\d+)]", "#p$1");
  }

  /** Returns the name in the syntax of a key. */
  private static String template(String declared, LockedMethod method) {
    String name = withPositions(declared, method);
    String template =
        REFERENCE
            .matcher(name)
            .replaceAll(found -> Matcher.quoteReplacement(template(found, name, method)));
    if (template.equals(name) || !name.matches("(['\"#@]|T\\().*")) {
      return template;
    }
    try {
      return template(new SpelExpressionParser().parseRaw(name.replace(".concat(", "+(")).getAST());
    } catch (ExpressionException | IllegalStateException notSpel) {
      return template;
    }
  }

  /** Returns a reference to a parameter as an expression, and any other reference unchanged. */
  private static String template(MatchResult found, String name, LockedMethod method) {
    boolean hasBraces = found.group(1) != null;
    String path = hasBraces ? found.group(1).replaceFirst("^\\d", "p$0") : found.group(2);
    if (!hasBraces
        && found.start() > 0
        && Character.isLetterOrDigit(name.charAt(found.start() - 1))) {
      return found.group(); // Such as job#nightly, or Mailer#message for a method.
    }
    // Without the names of the parameters, {shard} counts as a constant.
    boolean mayBeParameter = !method.hasParameterNames() && found.group().matches("\\{?#\\p{L}.*");
    return mayBeParameter || method.indexOf(path.split("\\.", 2)[0]) >= 0
        ? "#{#" + path + "}"
        : found.group();
  }

  private static String template(SpelNode node) {
    if (node instanceof OpPlus && node.getChildCount() == 2) {
      return template(node.getChild(0)) + template(node.getChild(1));
    }
    return node instanceof StringLiteral text
        ? String.valueOf(text.getLiteralValue().getValue())
        : "#{" + node.toStringAST() + "}";
  }
}
