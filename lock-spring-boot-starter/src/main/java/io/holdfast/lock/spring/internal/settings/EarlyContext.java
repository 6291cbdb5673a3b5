package io.holdfast.lock.spring.internal.settings;

import java.lang.reflect.Method;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanNameAware;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.RuntimeBeanReference;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.context.support.ApplicationObjectSupport;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Gives the context to a bean method. Spring passes this bean by name, if it is the first parameter
 * of a static method whose name starts with "holdfast". The configuration imports the {@link
 * Registrar}.
 *
 * <p>The method of a post-processor, or of a bean that a post-processor needs, takes no other
 * parameter except an {@code ObjectProvider}. To resolve a parameter by its type, Spring would
 * create each factory bean whose type is still unknown, and the beans that it refers to. These
 * beans would miss their proxies and the application's own post-processors.
 */
public final class EarlyContext extends ApplicationObjectSupport
    implements BeanFactoryPostProcessor, BeanNameAware {

  private static final String BEAN_NAME = "holdfastEarlyContext";

  private String ownName = BEAN_NAME;

  /**
   * Registers the bean once. If several configurations imported the class itself, Spring would
   * evaluate the conditions of all of them at the first import.
   */
  public static final class Registrar implements ImportBeanDefinitionRegistrar {

    @Override
    public void registerBeanDefinitions(
        AnnotationMetadata importing, BeanDefinitionRegistry registry) {
      if (!registry.containsBeanDefinition(BEAN_NAME)) {
        RootBeanDefinition definition = new RootBeanDefinition(EarlyContext.class);
        definition.setRole(BeanDefinition.ROLE_INFRASTRUCTURE);
        registry.registerBeanDefinition(BEAN_NAME, definition);
      }
    }
  }

  @Override
  public void setBeanName(String name) {
    ownName = name;
  }

  /**
   * Adds the argument to the definitions, because no annotation of a parameter does that. If a
   * later post-processor changes such a definition to a method without parameters, it must remove
   * the argument, or the start fails.
   */
  @Override
  public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
    for (String name : beans.getBeanDefinitionNames()) {
      BeanDefinition definition = beans.getBeanDefinition(name);
      if (takesEarlyContext(definition, beans.getBeanClassLoader())) {
        // With its type, Spring does not pass the argument to a parameter of another type.
        definition
            .getConstructorArgumentValues()
            .addIndexedArgumentValue(
                0, new RuntimeBeanReference(ownName), EarlyContext.class.getName());
      }
    }
  }

  /** Looks at the method itself, because applications copy and change definitions. */
  private static boolean takesEarlyContext(
      BeanDefinition definition, @Nullable ClassLoader loader) {
    String type = definition.getBeanClassName();
    String name = definition.getFactoryMethodName();
    if (type == null
        || name == null
        || !name.startsWith("holdfast")
        || !ClassUtils.isPresent(type, loader)) {
      return false;
    }
    Method method =
        ReflectionUtils.findMethod(
            ClassUtils.resolveClassName(type, loader), name, (Class<?>[]) null);
    return method != null && List.of(method.getParameterTypes()).indexOf(EarlyContext.class) == 0;
  }

  /** Returns the context in which the bean is being created. */
  public ConfigurableApplicationContext context() {
    return (ConfigurableApplicationContext) obtainApplicationContext();
  }

  /** Returns the bean of a type. Creates no other bean if this context has only one candidate. */
  public <T> T bean(Class<T> type) {
    String[] names = context().getBeanNamesForType(type, true, /* allowEagerInit= */ false);
    return names.length == 1 ? context().getBean(names[0], type) : context().getBean(type);
  }
}
