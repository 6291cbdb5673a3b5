package io.holdfast.lock.spring.internal.method;

import io.holdfast.lock.spring.DistributedLock;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.security.CodeSource;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.util.ReflectionUtils;

/** Finds the {@link DistributedLock} annotations that apply to a class or method. */
public final class LockAnnotations {

  /**
   * Whether a class or one of the methods that it declares is annotated. Remembered for each class,
   * so that the superclasses and interfaces that most beans share are searched once.
   */
  private static final ClassValue<Boolean> DECLARED =
      new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
          return !type.getName().startsWith("java.") && isDeclaredIn(type);
        }
      };

  private LockAnnotations() {}

  private static boolean isDeclaredIn(Class<?> type) {
    try {
      if (isPresentOn(type)) {
        return true;
      }
      for (Method method : ReflectionUtils.getDeclaredMethods(type)) {
        if (isPresentOn(method)) {
          return true;
        }
      }
      return false;
    } catch (IllegalStateException | LinkageError e) {
      // The methods need a class that is missing here. Spring cannot create such a bean, either.
      return false;
    }
  }

  public static boolean isPresentOn(AnnotatedElement element) {
    return MergedAnnotations.from(element).isPresent(DistributedLock.class);
  }

  /**
   * Returns whether the class, a superclass or an interface has an annotation, on itself or on a
   * method.
   */
  public static boolean arePresent(@Nullable Class<?> type) {
    if (type == null || type == Object.class) {
      return false;
    }
    if (DECLARED.get(type) || arePresent(type.getSuperclass())) {
      return true;
    }
    for (Class<?> each : type.getInterfaces()) {
      if (arePresent(each)) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether a method of the class is both locked and scheduled. */
  public static boolean areOnScheduledMethod(Class<?> type) {
    return arePresent(type)
        && Arrays.stream(ReflectionUtils.getUniqueDeclaredMethods(type))
            .anyMatch(
                method -> !schedulesOf(method).isEmpty() && !of(method, method, type).isEmpty());
  }

  /** Returns the annotations that Spring schedules for a method. */
  static List<Scheduled> schedulesOf(Method method) {
    return List.copyOf(
        AnnotatedElementUtils.getMergedRepeatableAnnotations(
            method, Scheduled.class, Schedules.class));
  }

  /**
   * Returns the annotations of a method: its own, or those of the class. Empty if it takes no lock.
   *
   * @param method the most specific method
   * @param called the method that is called, perhaps of an interface
   * @param type the class of the bean
   */
  static List<DistributedLock> of(Method method, Method called, Class<?> type) {
    List<DistributedLock> own = nearest(method);
    if (own.isEmpty() && !method.equals(called)) {
      own = nearest(called);
    }
    if (!own.isEmpty() || !isOfClassLevel(method, type)) {
      return own;
    }
    return nearest(type).stream()
        .filter(each -> !FallbackMethod.isFallback(each.fallback(), method, type))
        .filter(each -> !GroovyMethods.isExempt(method, /* hasKey= */ each.key().length > 0))
        .toList();
  }

  /**
   * Returns the annotations of the element, or else those that it inherits. An annotation replaces
   * those of overridden methods and of supertypes. Two unrelated interfaces both count.
   */
  private static List<DistributedLock> nearest(AnnotatedElement element) {
    List<MergedAnnotation<DistributedLock>> all =
        MergedAnnotations.from(element, SearchStrategy.TYPE_HIERARCHY).stream(DistributedLock.class)
            .toList();
    return all.stream()
        .filter(one -> all.stream().noneMatch(other -> replaces(other, one)))
        .map(MergedAnnotation::synthesize)
        .distinct()
        .toList();
  }

  private static boolean replaces(MergedAnnotation<?> other, MergedAnnotation<?> one) {
    Class<?> lower = place(other);
    Class<?> upper = place(one);
    return lower != upper && upper.isAssignableFrom(lower);
  }

  private static Class<?> place(MergedAnnotation<?> annotation) {
    Object source = Objects.requireNonNull(annotation.getSource(), "it was found on an element");
    return source instanceof Method method ? method.getDeclaringClass() : (Class<?>) source;
  }

  /**
   * An annotation on a class applies to its public instance methods. It does not apply to those of
   * {@link Object}, which logs and collections call, nor to final ones of Spring's base classes,
   * which configure the bean and cannot be intercepted, nor to its own fallback.
   */
  private static boolean isOfClassLevel(Method method, Class<?> type) {
    int modifiers = method.getModifiers();
    return Modifier.isPublic(modifiers)
        && !Modifier.isStatic(modifiers)
        && !ReflectionUtils.isObjectMethod(method)
        && !(Modifier.isFinal(modifiers) && isOfSpringBaseClass(method.getDeclaringClass(), type));
  }

  /** Applications also have packages below {@code org.springframework}, but not Spring's jars. */
  private static boolean isOfSpringBaseClass(Class<?> declaring, Class<?> type) {
    return declaring.getName().startsWith("org.springframework.")
        && (sourceOf(declaring) == null || !Objects.equals(sourceOf(declaring), sourceOf(type)));
  }

  private static @Nullable CodeSource sourceOf(Class<?> type) {
    return type.getProtectionDomain().getCodeSource();
  }
}
