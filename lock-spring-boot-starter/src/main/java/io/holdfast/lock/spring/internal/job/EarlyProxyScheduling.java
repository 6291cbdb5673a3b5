package io.holdfast.lock.spring.internal.job;

import io.holdfast.lock.spring.internal.method.LockAnnotations;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.MergedBeanDefinitionPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.Ordered;

/**
 * Makes Spring schedule the locked methods of a bean in a circular reference on its proxy.
 *
 * <p>Such a bean gets its proxy early, and post-processors then see the bean itself. So Spring's
 * post-processor for {@code @Scheduled} would schedule calls that take no lock. This one runs
 * directly before it, and replaces the bean with its proxy. {@link Undo} runs after it and puts the
 * bean back, as the container requires. All three are of the kind that the container runs last.
 */
public final class EarlyProxyScheduling implements MergedBeanDefinitionPostProcessor, Ordered {

  private final ConfigurableListableBeanFactory beans;
  private final Map<String, Object> replaced = new ConcurrentHashMap<>();

  /** Creates the post-processor of an application. */
  public EarlyProxyScheduling(ConfigurableListableBeanFactory beans) {
    this.beans = beans;
  }

  @Override
  public int getOrder() {
    return LOWEST_PRECEDENCE - 1;
  }

  @Override
  public void postProcessMergedBeanDefinition(
      RootBeanDefinition definition, Class<?> type, String name) {}

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    if (AopUtils.isAopProxy(bean) || !LockAnnotations.areOnScheduledMethod(bean.getClass())) {
      return bean;
    }
    Object early = beans.getSingleton(name);
    if (early == null || !isProxyOf(early, bean)) {
      return bean;
    }
    replaced.put(name, bean);
    return early;
  }

  @SuppressWarnings("ReferenceEquality") // It has to be the same instance.
  private static boolean isProxyOf(Object proxy, Object bean) {
    Object target = AopProxyUtils.getSingletonTarget(proxy);
    return target != null && (target == bean || isProxyOf(target, bean));
  }

  /** Puts the bean back. It has no order, which places it after Spring's post-processor. */
  public record Undo(EarlyProxyScheduling scheduling) implements MergedBeanDefinitionPostProcessor {

    @Override
    public void postProcessMergedBeanDefinition(
        RootBeanDefinition definition, Class<?> type, String name) {}

    @SuppressWarnings("ReferenceEquality") // It has to be the same instance.
    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
      Object original = scheduling.replaced.remove(name);
      return original != null && bean == scheduling.beans.getSingleton(name) ? original : bean;
    }
  }
}
