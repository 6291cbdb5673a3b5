package io.holdfast.lock.spring.core.autoconfigure;

import io.holdfast.lock.spring.DistributedLock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.springframework.beans.factory.BeanNameAware;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.context.annotation.ImportResource;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.context.event.ApplicationEventMulticaster;
import org.springframework.context.event.SimpleApplicationEventMulticaster;
import org.springframework.context.support.SimpleThreadScope;
import org.springframework.core.Ordered;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotationMetadata;

/**
 * An application with many kinds of beans, which record how Spring creates them. Its own
 * post-processors have no parameters, so that the application creates no bean early by itself.
 */
@Configuration(proxyBeanMethods = false)
@Import({VariedApplication.Registrar.class, VariedApplication.UntypedFactory.class})
@ImportResource("classpath:io/holdfast/lock/spring/core/autoconfigure/varied-beans.xml")
class VariedApplication {

  /** The events of each phase. Static, because a bean that is created early gets no injection. */
  static final Deque<List<String>> PHASES = new ArrayDeque<>();

  static void beginPhase(String name) {
    PHASES.add(new ArrayList<>(List.of("phase: " + name)));
  }

  private static void note(String event) {
    PHASES.getLast().add(event);
  }

  /** Records its creation, and the values that it was given. */
  static class Part implements BeanNameAware, InitializingBean {

    @Value("${shop.name}")
    String value;

    @Autowired Environment environment;

    private String name;

    Part() {
      note("constructed " + getClass().getSimpleName());
    }

    @Override
    public void setBeanName(String name) {
      this.name = name;
    }

    @Override
    public void afterPropertiesSet() {
      note("initialized %s: %s, autowired %s".formatted(name, value, environment != null));
    }
  }

  static class LockedPart extends Part {

    @DistributedLock("varied")
    public void work() {}
  }

  /** Knows the type of its product only after its initialization. */
  static class UntypedFactory extends Part implements FactoryBean<Object> {

    private Object product;

    @Override
    public void afterPropertiesSet() {
      super.afterPropertiesSet();
      product = new Object();
    }

    @Override
    public Object getObject() {
      note("asked for a product");
      return product;
    }

    @Override
    public Class<?> getObjectType() {
      return product == null ? null : product.getClass();
    }
  }

  static class TypedFactory extends Part implements FactoryBean<Part> {

    @Override
    public Part getObject() {
      return new Part();
    }

    @Override
    public Class<?> getObjectType() {
      return Part.class;
    }
  }

  static class Registrar implements ImportBeanDefinitionRegistrar {

    @Override
    public void registerBeanDefinitions(
        AnnotationMetadata importing, BeanDefinitionRegistry registry) {
      registry.registerBeanDefinition("registered", new RootBeanDefinition(UntypedFactory.class));
    }
  }

  static class Processor implements BeanPostProcessor {

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
      if (bean instanceof Part) {
        note(getClass().getSimpleName() + " saw " + name);
      }
      return bean;
    }
  }

  static class OrderedProcessor extends Processor implements Ordered {

    @Override
    public int getOrder() {
      return 0;
    }
  }

  static class PriorityProcessor extends OrderedProcessor implements PriorityOrdered {}

  static class FactoryProcessor implements BeanFactoryPostProcessor {

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
      beans.registerScope("thread", new SimpleThreadScope());
      beginPhase("post-processors");
    }
  }

  @Bean
  static FactoryProcessor factoryProcessor() {
    return new FactoryProcessor();
  }

  @Bean
  static PriorityProcessor priorityProcessor() {
    return new PriorityProcessor();
  }

  @Bean
  static OrderedProcessor orderedProcessor() {
    return new OrderedProcessor();
  }

  @Bean
  static Processor processor() {
    return new Processor();
  }

  /** Spring creates the multicaster after it has registered the post-processors. */
  @Bean
  static ApplicationEventMulticaster applicationEventMulticaster() {
    beginPhase("singletons");
    return new SimpleApplicationEventMulticaster();
  }

  @Bean
  SmartInitializingSingleton endOfSingletons() {
    return () -> beginPhase("after the singletons");
  }

  @Bean
  Part plain() {
    return new Part();
  }

  @Bean
  LockedPart locked() {
    return new LockedPart();
  }

  @Bean
  UntypedFactory untypedFactory() {
    return new UntypedFactory();
  }

  @Bean
  TypedFactory typedFactory() {
    return new TypedFactory();
  }

  @Bean
  @Lazy
  Part lazy() {
    return new Part();
  }

  @Bean
  @Lazy
  LockedPart lazyLocked() {
    return new LockedPart();
  }

  @Bean
  @Lazy
  TypedFactory lazyTypedFactory() {
    return new TypedFactory();
  }

  @Bean
  @Lazy
  UntypedFactory lazyUntypedFactory() {
    return new UntypedFactory();
  }

  @Bean
  @Scope(BeanDefinition.SCOPE_PROTOTYPE)
  Part prototype() {
    return new Part();
  }

  @Bean
  @Scope(scopeName = "thread", proxyMode = ScopedProxyMode.TARGET_CLASS)
  Part scoped() {
    return new Part();
  }
}
