package io.holdfast.lock.spring.shedlock;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.LockKind;
import io.holdfast.lock.spring.autoconfigure.LockSetupException;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.core.LockConfigurationExtractor;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.support.KeepAliveLockProvider;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.core.annotation.MergedAnnotations.SearchStrategy;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Fails the start if a method takes the same lock through ShedLock and through an annotation of
 * Holdfast. The inner one would always find it taken, so the method would never run.
 */
record DoubleLockCheck(ConfigurableListableBeanFactory beans)
    implements SmartInitializingSingleton {

  /** By name, because the provider needs only ShedLock's core. */
  private static final String SCHEDULER_LOCK =
      "net.javacrumbs.shedlock.spring.annotation.SchedulerLock";

  @Override
  public void afterSingletonsInstantiated() {
    if (!isShedLockEnabled()) {
      return;
    }
    for (String name : beans.getBeanDefinitionNames()) {
      Class<?> type =
          beans.getBeanDefinition(name).isAbstract()
              ? null
              : AutoProxyUtils.determineTargetClass(beans, name);
      if (type != null && !type.getName().startsWith("org.springframework.boot.")) {
        check(ClassUtils.getUserClass(type));
      }
    }
  }

  /** Without the bean that {@code @EnableSchedulerLock} adds, nothing reads the annotation. */
  private boolean isShedLockEnabled() {
    return beans.getBeanNamesForType(LockConfigurationExtractor.class, true, false).length > 0;
  }

  /**
   * During a migration, the old provider has locks of its own. Creates the providers and their
   * client, which a lazy application does not need for its start, so it is asked last.
   */
  private boolean hasOnlyHoldfast() {
    Collection<LockProvider> providers = beans.getBeansOfType(LockProvider.class).values();
    return !providers.isEmpty() && providers.stream().allMatch(DoubleLockCheck::isOfHoldfast);
  }

  /** A provider that renews locks does not tell which one it wraps. */
  private static boolean isOfHoldfast(Object provider) {
    List<Object> parts = new ArrayList<>(List.of(provider));
    if (provider instanceof KeepAliveLockProvider) {
      ReflectionUtils.doWithFields(
          provider.getClass(),
          field -> {
            ReflectionUtils.makeAccessible(field);
            parts.add(field.get(provider));
          },
          field -> LockProvider.class.isAssignableFrom(field.getType()));
    }
    return parts.stream().anyMatch(HoldfastLockProvider.class::isInstance);
  }

  private void check(Class<?> type) {
    Method[] methods;
    try {
      methods =
          ReflectionUtils.getUniqueDeclaredMethods(type, ReflectionUtils.USER_DECLARED_METHODS);
    } catch (IllegalStateException | LinkageError missingClass) {
      return; // ShedLock cannot find its annotation there, either.
    }
    for (Method method : methods) {
      MergedAnnotation<?> scheduled = annotationsOf(method).get(SCHEDULER_LOCK);
      String name = scheduled.isPresent() ? resolve(scheduled.getString("name")) : null;
      if (name != null && lockNamesOf(method, type).contains(name) && hasOnlyHoldfast()) {
        throw new LockSetupException(
            "%s.%s takes lock '%s' twice, with @SchedulerLock and with an annotation of Holdfast,"
                    .formatted(type.getName(), method.getName(), name)
                + " so it would never run.",
            "Remove one of the two annotations. Both together need the old LockProvider, during a"
                + " migration.");
      }
    }
  }

  /** Returns the names of the mutexes that do not depend on arguments, on the default client. */
  private List<String> lockNamesOf(Method method, Class<?> type) {
    boolean hasOwn = annotationsOf(method).isPresent(DistributedLock.class);
    return annotationsOf(hasOwn ? method : type).stream(DistributedLock.class)
        .map(MergedAnnotation::synthesize)
        .filter(lock -> lock.kind() == LockKind.MUTEX && lock.client().isEmpty())
        .flatMap(lock ->
            lock.key().length == 0
                ? Stream.of(lock.name())
                : Stream.of(lock.key()).map(key -> lock.name() + ":" + key))
        .map(this::resolve)
        .toList();
  }

  private static MergedAnnotations annotationsOf(AnnotatedElement element) {
    return MergedAnnotations.from(element, SearchStrategy.TYPE_HIERARCHY);
  }

  private String resolve(String text) {
    return String.valueOf(beans.resolveEmbeddedValue(text));
  }
}
