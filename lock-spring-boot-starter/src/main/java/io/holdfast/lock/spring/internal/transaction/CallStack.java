package io.holdfast.lock.spring.internal.transaction;

import io.holdfast.lock.spring.internal.checks.CallSite;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Finds the application's code on the stack of this thread. */
final class CallStack {

  private static final StackWalker STACK = StackWalker.getInstance();

  /** Code that only passes a call on. Applications also have packages below Spring's. */
  private static final Pattern PLUMBING =
      Pattern.compile(
          "(java|jdk|com\\.sun\\.proxy|kotlinx?)\\.|.*\\$(\\$SpringCGLIB|Proxy\\d)"
              + "|org\\.springframework\\.(aop|cglib|transaction|integration\\.support\\.locks)\\."
              + "|io\\.holdfast\\.lock\\.([A-Z]|engine\\.|kotlin\\.|spring\\.integration\\.Registry"
              + "|spring\\.shedlock\\.|spring\\.internal\\.(lifecycle|checks|transaction)\\."
              + "|spring\\.internal\\.advice\\.LocksInCode)");

  /** The adapters for frameworks that lock inside transactions by design. */
  private static final Pattern ADAPTERS =
      Pattern.compile("io\\.holdfast\\.lock\\.spring\\.(integration\\.Registry|shedlock\\.)");

  /** Code that decides itself when it releases, so that the application has nothing to correct. */
  private static final Pattern FRAMEWORKS =
      Pattern.compile("io\\.holdfast\\.lock\\.(reactive|spring\\.internal)\\.");

  /** Code between the methods of an application, whose lines say nothing about the application. */
  private static final Pattern LIBRARIES =
      Pattern.compile("io\\.holdfast\\.lock\\.spring\\.internal\\.|org\\.(aspectj|hibernate)\\.");

  private static final Pattern SPRING =
      Pattern.compile("org\\.springframework\\.(?!(.*\\.)?samples)");

  /** Limits the cost of a search, and the length of a message. */
  private static final int MAX_CALLERS = 5;

  private static final Pattern METHOD = Pattern.compile("[\\p{L}\\w$.]+\\.\\p{L}[\\p{L}\\w$]*");

  private CallStack() {}

  /** Returns the line that has called the lock client; null if it is not the application's. */
  static @Nullable CallSite lockCaller() {
    return STACK
        .walk(CallStack::firstCaller)
        .filter(site -> !FRAMEWORKS.matcher(site.type()).lookingAt())
        .orElse(null);
  }

  /** Returns whether the lock client was called through Spring Integration or ShedLock. */
  static boolean isThroughAdapter() {
    return STACK.walk(frames ->
        frames
            .takeWhile(CallStack::isPlumbing)
            .anyMatch(frame -> ADAPTERS.matcher(frame.getClassName()).lookingAt()));
  }

  /**
   * Returns the line that has called the annotated method that is about to run; null if unknown.
   */
  static @Nullable CallSite annotatedCaller() {
    return STACK
        .walk(frames -> firstCaller(frames.filter(frame -> !isLibrary(frame))))
        .orElse(null);
  }

  /**
   * Returns the lines that lead to the {@linkplain #lockCaller() caller of the lock client},
   * innermost first. Any of them may be the line that calls a helper, because helpers can be
   * nested.
   *
   * @param owner the method that has begun the transaction, at which the search ends
   */
  static List<CallSite> helperCallers(String owner) {
    return STACK.walk(frames -> {
      Iterator<StackWalker.StackFrame> outwards =
          frames.dropWhile(CallStack::isPlumbing).skip(1).iterator();
      List<CallSite> callers = new ArrayList<>();
      boolean isAtOwner = false;
      while (!isAtOwner && callers.size() < MAX_CALLERS && outwards.hasNext()) {
        StackWalker.StackFrame frame = outwards.next();
        if (!isPlumbing(frame) && !isLibrary(frame)) {
          callers.add(CallSite.of(frame));
        }
        isAtOwner = isOf(owner, frame);
      }
      return callers;
    });
  }

  /** The frame of a proxy counts too, because an aspect runs while its method has no frame. */
  private static boolean isOf(String method, StackWalker.StackFrame frame) {
    String type = frame.getClassName();
    int proxySuffix = type.indexOf("$$");
    String userType = proxySuffix < 0 ? type : type.substring(0, proxySuffix);
    return method.startsWith(userType)
        && method.equals(new CallSite(userType, frame.getMethodName(), null, 0).place());
  }

  private static boolean isPlumbing(StackWalker.StackFrame frame) {
    return PLUMBING.matcher(frame.getClassName()).lookingAt();
  }

  private static boolean isLibrary(StackWalker.StackFrame frame) {
    return LIBRARIES.matcher(frame.getClassName()).lookingAt() || isOfSpring(frame.getClassName());
  }

  /** Returns whether a class or a method is Spring's own. */
  static boolean isOfSpring(String name) {
    return SPRING.matcher(name).lookingAt();
  }

  /** Returns the method that has begun the active transaction; null if it is unknown. */
  static @Nullable String transactionOwner() {
    String method = asMethod(TransactionSynchronizationManager.getCurrentTransactionName());
    return method == null ? templateCaller() : method;
  }

  /** Returns null for the name of a template's transaction, which is free text. */
  static @Nullable String asMethod(@Nullable String transactionName) {
    return transactionName != null && METHOD.matcher(transactionName).matches()
        ? transactionName
        : null;
  }

  /** Returns the method that has called the innermost running template; null if none runs. */
  static @Nullable String templateCaller() {
    String template = TransactionTemplate.class.getName();
    return STACK
        .walk(frames ->
            firstCaller(frames.dropWhile(frame -> !frame.getClassName().equals(template))))
        .map(CallSite::place)
        .orElse(null);
  }

  private static Optional<CallSite> firstCaller(Stream<StackWalker.StackFrame> frames) {
    return frames.filter(frame -> !isPlumbing(frame)).findFirst().map(CallSite::of);
  }
}
