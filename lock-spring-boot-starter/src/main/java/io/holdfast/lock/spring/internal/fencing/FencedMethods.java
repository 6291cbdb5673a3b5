package io.holdfast.lock.spring.internal.fencing;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ClassUtils;

/** Finds the fenced methods of an application. */
public final class FencedMethods {

  /**
   * A method whose transactions check the fencing token.
   *
   * @param type the class of the bean that has it
   */
  record FencedMethod(Class<?> type, Method method) {
    FencedMethod {
      type = ClassUtils.getUserClass(type);
    }

    @Override
    public String toString() {
      return type.getName() + "." + method.getName();
    }
  }

  private final ConfigurableListableBeanFactory beans;
  private final Function<Class<?>, List<Method>> ofClass;
  private volatile @Nullable Boolean exist;

  /**
   * Creates the search of one application.
   *
   * @param ofClass returns the fenced methods of a bean's class
   */
  public FencedMethods(
      ConfigurableListableBeanFactory beans, Function<Class<?>, List<Method>> ofClass) {
    this.beans = beans;
    this.ofClass = ofClass;
  }

  /**
   * Returns whether there are any. Without them, data sources need no proxy. So this is called when
   * the first one is created, and relies on the declared types of beans that do not exist yet.
   */
  boolean exist() {
    Boolean known = exist;
    if (known == null) {
      known = !find().isEmpty();
      exist = known;
    }
    return known;
  }

  /**
   * Notes that there is one, which {@link #exist} may have missed behind an interface.
   *
   * @return false if a data source has been left without a proxy
   */
  boolean expect() {
    if (exist == null) {
      exist = true;
    }
    return exist();
  }

  /** Returns those that are known now. */
  List<FencedMethod> find() {
    List<FencedMethod> found = new ArrayList<>();
    for (String name : beans.getBeanDefinitionNames()) {
      Class<?> type = typeOf(name);
      if (type != null) {
        ofClass.apply(type).forEach(method -> found.add(new FencedMethod(type, method)));
      }
    }
    return found;
  }

  private @Nullable Class<?> typeOf(String name) {
    if (beans.getBeanDefinition(name).isAbstract()) {
      return null;
    }
    Object bean =
        beans.containsSingleton(name) && !beans.isFactoryBean(name)
            ? beans.getSingleton(name)
            : null;
    return bean == null ? beans.getType(name, false) : AopUtils.getTargetClass(bean);
  }
}
