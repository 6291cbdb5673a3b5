package io.holdfast.lock.spring.internal.method;

import io.holdfast.lock.spring.DistributedJob;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.LockDeclarationException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.core.GenericTypeResolver;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ParameterNameDiscoverer;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.ClassUtils;

/**
 * An annotated method of a bean's class.
 *
 * @param type the bean's class
 * @param method the most specific method, not a bridge method
 * @param exceptions creates the exceptions for its problems
 * @param suspectKeys receives each value of a key that probably names the wrong locks
 * @param isJob whether its lock is that of a {@link DistributedJob}, which an override can replace
 */
public record LockedMethod(
    Class<?> type,
    Method method,
    ExceptionFactory exceptions,
    Consumer<SuspectKey> suspectKeys,
    boolean isJob) {

  /** The constructor of {@link LockDeclarationException}, which is not public. */
  @FunctionalInterface
  public interface ExceptionFactory {
    LockDeclarationException create(
        Class<?> annotation, String place, String problem, String action);
  }

  private static final Logger LOG = LoggerFactory.getLogger(LockedMethod.class);
  private static final ParameterNameDiscoverer NAMES = new DefaultParameterNameDiscoverer();
  private static final Pattern VARIABLE = Pattern.compile("(?U)#(\\w+)");
  private static final int NONE = -1;

  public LockedMethod(
      Class<?> type, Method method, ExceptionFactory exceptions, Consumer<SuspectKey> suspectKeys) {
    this(type, method, exceptions, suspectKeys, declaresJob(method));
  }

  /** Creates the exception for an invalid annotation. */
  public LockDeclarationException invalid(String problem, String action) {
    return invalid(toString(), problem, action);
  }

  /** Creates the exception for a problem of its class or bean. */
  public LockDeclarationException invalid(String place, String problem, String action) {
    return exceptions.create(
        isJob() ? DistributedJob.class : DistributedLock.class, place, problem, action);
  }

  private static boolean declaresJob(Method method) {
    MergedAnnotations all = MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY);
    return all.stream(DistributedJob.class)
        .anyMatch(job ->
            all.stream(DistributedLock.class)
                .allMatch(lock -> job.getAggregateIndex() <= lock.getAggregateIndex()));
  }

  /** Returns the annotations that Spring schedules for the method. */
  public List<Scheduled> schedules() {
    return LockAnnotations.schedulesOf(method);
  }

  /**
   * Logs that fencing does not protect all of the method's work.
   *
   * @param problem what follows "is fenced, but"
   */
  public void warnOfFencing(String problem) {
    LOG.warn("{} is fenced, but {}", this, problem);
  }

  /** Returns the declared asynchronous type whose end Holdfast does not await; null if none. */
  public @Nullable Class<?> unsupportedResult() {
    // The last parameter of a suspending function receives the result.
    return DeferredWork.findUnsupported(
        KotlinDetector.isSuspendingFunction(method)
            ? ResolvableType.forMethodParameter(method, method.getParameterCount() - 1, type)
                .getGeneric()
            : ResolvableType.forMethodReturnType(method, type));
  }

  /** Returns whether a class file contains the parameter names. */
  boolean hasParameterNames() {
    return method.getParameterCount() == 0 || !parameterNames().isEmpty();
  }

  /**
   * Returns the index of the argument that a variable in a key refers to, by name or by position
   * ({@code p0}, {@code a0}).
   */
  int indexOf(String variable) {
    if (variable.matches("[pa]\\d{1,3}")) {
      int position = Integer.parseInt(variable.substring(1));
      if (position < method.getParameterCount()) {
        return position;
      }
    }
    return parameterNames().stream()
        .mapToInt(names -> names.indexOf(variable))
        .filter(index -> index >= 0)
        .findFirst()
        .orElse(NONE);
  }

  /** Returns the indexes of the parameters that the keys of these patterns mention. */
  public Set<Integer> parametersIn(List<NamePattern> patterns) {
    return patterns.stream()
        .flatMap(pattern -> VARIABLE.matcher(pattern.variable()).results())
        .map(found -> indexOf(found.group(1)))
        .filter(index -> index != NONE)
        .collect(Collectors.toSet());
  }

  /**
   * Returns the parameter names where the annotation is, and then those of this method. They differ
   * if an interface has the annotation; a lambda that implements it has no names.
   */
  private List<List<String>> parameterNames() {
    Object annotated =
        MergedAnnotations.from(method, SearchStrategy.TYPE_HIERARCHY)
            .get(DistributedLock.class)
            .getSource();
    return Stream.of(annotated, method)
        .filter(Method.class::isInstance)
        .map(each -> NAMES.getParameterNames((Method) each))
        .filter(Objects::nonNull)
        .map(List::of)
        .toList();
  }

  /** Returns the return type, with the type variables of superclasses resolved. */
  public Class<?> returnType() {
    return GenericTypeResolver.resolveReturnType(method, type);
  }

  /** Returns the index of the first parameter of this type; negative if there is none. */
  int indexOfType(Class<?> parameter) {
    return List.of(method.getParameterTypes()).indexOf(parameter);
  }

  @Override
  public String toString() {
    return ClassUtils.getUserClass(type).getName() + "." + method.getName();
  }
}
