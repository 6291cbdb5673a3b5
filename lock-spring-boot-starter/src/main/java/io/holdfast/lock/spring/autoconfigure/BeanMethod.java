package io.holdfast.lock.spring.autoconfigure;

import java.lang.reflect.Method;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;

/**
 * A bean method of the starter. Recognizes its bean even if a generator has chosen the name.
 *
 * @param type the type of the bean
 * @param configuration the simple name of the class that declares the method
 * @param name the name of the method
 */
record BeanMethod(Class<?> type, String configuration, String name) {

  /** Returns whether this context, without its parents, has the bean of this method. */
  boolean isInUse(ConfigurableListableBeanFactory beans) {
    return Stream.of(beans.getBeanNamesForType(type, true, /* allowEagerInit= */ false))
        .anyMatch(bean -> creates(bean, beans));
  }

  /** Returns whether this context or a parent has a bean of the type from another source. */
  boolean hasOtherBean(ConfigurableListableBeanFactory beans) {
    return Stream.of(BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, type, true, false))
        .anyMatch(bean -> !creates(bean, beans));
  }

  private boolean creates(String bean, ConfigurableListableBeanFactory beans) {
    if (bean.equals(name)) {
      return true; // The replacement of a bean, such as a mock, keeps only its name.
    }
    try {
      BeanDefinition definition = beans.getMergedBeanDefinition(bean);
      // After AOT processing, a definition has the method, but not the name of the method.
      Method method =
          definition instanceof RootBeanDefinition root ? root.getResolvedFactoryMethod() : null;
      return method == null
          ? name.equals(definition.getFactoryMethodName())
          : name.equals(method.getName())
              && configuration.equals(method.getDeclaringClass().getSimpleName());
    } catch (NoSuchBeanDefinitionException e) {
      return false; // A registered singleton has no definition.
    }
  }
}
