package io.holdfast.lock.spring.core.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.HeldLock;
import io.holdfast.lock.spring.core.LockFixture;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.PriorityOrdered;

/** Beans that the application's own post-processors wrap, and beans from outside the container. */
@Tag("ci")
class WrappedBeanTest extends LockFixture {

  /** The type by which the bean is injected. */
  interface Shipping {
    List<HeldLock> ship();
  }

  /** Has its annotation on the class, where a wrapper hides it. */
  static class LockedShipping implements Shipping {

    @Override
    @DistributedLock("shipping")
    public List<HeldLock> ship() {
      return HeldLock.current();
    }
  }

  /** Puts a proxy around the bean, as for timing or tracing. */
  static class Timing implements BeanPostProcessor {

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
      return bean instanceof Shipping ? timed(bean) : bean;
    }

    static Object timed(Object bean) {
      return Proxy.newProxyInstance(
          Shipping.class.getClassLoader(),
          new Class<?>[] {Shipping.class},
          (proxy, method, arguments) -> {
            try {
              return method.invoke(bean, arguments);
            } catch (InvocationTargetException e) {
              throw e.getTargetException();
            }
          });
    }
  }

  /** Wraps the bean before its lock proxy can be created. */
  static class EarlyTiming implements BeanPostProcessor, PriorityOrdered {

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
      return bean instanceof Shipping ? Timing.timed(bean) : bean;
    }

    @Override
    public int getOrder() {
      return 0;
    }
  }

  @Configuration(proxyBeanMethods = false)
  static class Late {

    @Bean
    static Timing timing() {
      return new Timing();
    }
  }

  @Configuration(proxyBeanMethods = false)
  static class Early {

    @Bean
    static EarlyTiming timing() {
      return new EarlyTiming();
    }
  }

  /** Creates a proxy itself, for a target that is not a bean. */
  @Configuration(proxyBeanMethods = false)
  static class OwnProxy {

    @Bean
    Shipping shipping() {
      return (Shipping) new ProxyFactory(new LockedShipping()).getProxy();
    }
  }

  /** Creates a proxy for a bean. */
  @Configuration(proxyBeanMethods = false)
  static class ProxyOfABean {

    @Bean
    LockedShipping target() {
      return new LockedShipping();
    }

    @Bean
    Shipping shipping(LockedShipping target) {
      return (Shipping) new ProxyFactory(target).getProxy();
    }
  }

  private static ApplicationContextRunner shipping(Class<?> configuration) {
    return application().withUserConfiguration(configuration).withBean(LockedShipping.class);
  }

  @Test
  void wrapperAroundTheLock_isAccepted() {
    shipping(Late.class)
        .run(context -> assertThat(context.getBean(Shipping.class).ship()).hasSize(1));
  }

  @Test
  void wrapperThatHidesTheAnnotation_failsTheStart() {
    shipping(Early.class)
        .run(context ->
            assertThat(context)
                .getFailure()
                .hasStackTraceContaining("its methods would run unlocked"));
  }

  @Test
  void ownProxy_ofAnObjectThatIsNoBean_failsTheStart() {
    application()
        .withUserConfiguration(OwnProxy.class)
        .run(context ->
            assertThat(context)
                .getFailure()
                .hasStackTraceContaining("Declare the target as a bean of its own"));
  }

  @Test
  void ownProxy_ofABean_isAccepted() {
    application()
        .withUserConfiguration(ProxyOfABean.class)
        .run(context -> assertThat(context.getBean("shipping", Shipping.class).ship()).hasSize(1));
  }

  @Test
  void singletonFromOutside_failsTheStart() {
    application()
        .withInitializer(
            context -> context.getBeanFactory().registerSingleton("own", new LockedShipping()))
        .run(context ->
            assertThat(context)
                .getFailure()
                .hasStackTraceContaining("its methods would run unlocked"));
  }
}
