package io.holdfast.lock.spring.internal.checks;

import io.holdfast.lock.spring.internal.method.LockAnnotations;
import io.holdfast.lock.spring.internal.method.LockOperation;
import io.holdfast.lock.spring.internal.method.LockedMethod;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.util.ClassUtils;

/**
 * Rejects locked methods that Spring calls when it creates or destroys a bean. It calls them on the
 * bean itself, not on its proxy, so they would run without the lock.
 */
public final class LifecycleCallbacks {

  private LifecycleCallbacks() {}

  public static void reject(
      Collection<LockOperation> operations, ConfigurableListableBeanFactory beans, String name) {
    for (LockOperation operation : operations) {
      LockedMethod locked = operation.method();
      // An annotation on the class is not meant for these methods in particular.
      if (LockAnnotations.isPresentOn(locked.method())
          && locked.method().getParameterCount() == 0) {
        if (isInitialization(locked.method(), beans, name)) {
          throw invalid(locked, "initialization", "ApplicationReadyEvent");
        } else if (isDestruction(locked.method(), beans, name)) {
          throw invalid(locked, "destruction", "ContextClosedEvent");
        }
      }
    }
  }

  private static RuntimeException invalid(LockedMethod locked, String callback, String event) {
    return locked.invalid(
        "Spring calls it without the lock, because it is a callback for the %s of the bean"
            .formatted(callback),
        "Use @EventListener(%s.class) instead, or let the callback call a locked method of another bean"
            .formatted(event));
  }

  private static boolean isInitialization(
      Method method, ConfigurableListableBeanFactory beans, String name) {
    return isAnnotated(method, "PostConstruct")
        || isOf(InitializingBean.class, "afterPropertiesSet", method)
        || declared(beans, name, true).contains(method.getName());
  }

  private static boolean isDestruction(
      Method method, ConfigurableListableBeanFactory beans, String name) {
    if (beans.containsBeanDefinition(name) && beans.getMergedBeanDefinition(name).isPrototype()) {
      return false; // Spring does not destroy such a bean.
    }
    Set<String> declared = declared(beans, name, false);
    boolean isInferred = declared.contains(AbstractBeanDefinition.INFER_METHOD);
    return isAnnotated(method, "PreDestroy")
        || isOf(DisposableBean.class, "destroy", method)
        || declared.contains(method.getName())
        || (declared.isEmpty() && isOf(AutoCloseable.class, "close", method))
        || (isInferred
            && method.getName().equals(inferredDestroyMethod(method.getDeclaringClass())));
  }

  private static String inferredDestroyMethod(Class<?> type) {
    return ClassUtils.hasMethod(type, "close") ? "close" : "shutdown";
  }

  /** The annotations are in {@code jakarta.annotation}, which an application may lack. */
  private static boolean isAnnotated(Method method, String annotation) {
    return Arrays.stream(method.getAnnotations())
        .anyMatch(each -> each.annotationType().getSimpleName().equals(annotation));
  }

  private static boolean isOf(Class<?> callback, String name, Method method) {
    return method.getName().equals(name) && callback.isAssignableFrom(method.getDeclaringClass());
  }

  /** Returns the methods that {@code @Bean(initMethod, destroyMethod)} names. */
  private static Set<String> declared(
      ConfigurableListableBeanFactory beans, String name, boolean initialization) {
    Set<String> names = new HashSet<>();
    if (beans.containsBeanDefinition(name)) {
      BeanDefinition definition = beans.getMergedBeanDefinition(name);
      if (definition instanceof AbstractBeanDefinition declaring) {
        String[] found =
            initialization ? declaring.getInitMethodNames() : declaring.getDestroyMethodNames();
        names.addAll(found == null ? Set.of() : Set.of(found));
      }
    }
    return names;
  }
}
