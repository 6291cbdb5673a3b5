package io.holdfast.lock.spring.core.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.core.LockFixture;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.autoproxy.BeanNameAutoProxyCreator;
import org.springframework.aop.framework.autoproxy.DefaultAdvisorAutoProxyCreator;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.config.CustomScopeConfigurer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.context.support.SimpleThreadScope;

/** The ways in which the container can create a bean and its proxies. */
@Tag("ci")
class BeanKindsTest extends LockFixture {

  /** The type that the bean methods declare; only its implementation is annotated. */
  interface Work {

    boolean isLocked();
  }

  /** Has a locked method. */
  static class LockedWork implements Work {

    @Override
    @DistributedLock("work")
    public boolean isLocked() {
      return !isFree("work");
    }
  }

  @Configuration(proxyBeanMethods = false)
  static class DeclaredAsInterface {

    @Bean
    Work work() {
      return new LockedWork();
    }
  }

  @Configuration(proxyBeanMethods = false)
  static class LazyBean {

    @Bean
    @Lazy
    Work work() {
      return new LockedWork();
    }
  }

  @Configuration(proxyBeanMethods = false)
  static class Prototype {

    @Bean
    @Scope("prototype")
    Work work() {
      return new LockedWork();
    }
  }

  /** As {@code @RefreshScope}, {@code @RequestScope} and {@code @SessionScope}. */
  @Configuration(proxyBeanMethods = false)
  static class ScopedClass {

    @Bean
    static CustomScopeConfigurer scopes() {
      CustomScopeConfigurer scopes = new CustomScopeConfigurer();
      scopes.addScope("thread", new SimpleThreadScope());
      return scopes;
    }

    @Bean
    @Scope(scopeName = "thread", proxyMode = ScopedProxyMode.TARGET_CLASS)
    LockedWork work() {
      return new LockedWork();
    }
  }

  @Configuration(proxyBeanMethods = false)
  static class ScopedInterface {

    @Bean
    static CustomScopeConfigurer scopes() {
      return ScopedClass.scopes();
    }

    @Bean
    @Scope(scopeName = "thread", proxyMode = ScopedProxyMode.INTERFACES)
    LockedWork work() {
      return new LockedWork();
    }
  }

  @Configuration(proxyBeanMethods = false)
  static class FromAFactoryBean {

    @Bean
    FactoryBean<Work> work() {
      return new FactoryBean<>() {
        @Override
        public Work getObject() {
          return new LockedWork();
        }

        @Override
        public Class<?> getObjectType() {
          return Work.class;
        }
      };
    }
  }

  @Configuration(proxyBeanMethods = false)
  static class BesideANameProxyCreator {

    @Bean
    static BeanNameAutoProxyCreator creator() {
      BeanNameAutoProxyCreator creator = new BeanNameAutoProxyCreator();
      creator.setBeanNames("work");
      creator.setInterceptorNames("tracing");
      return creator;
    }

    @Bean
    static MethodInterceptor tracing() {
      return invocation -> invocation.proceed();
    }

    @Bean
    Work work() {
      return new LockedWork();
    }
  }

  @Configuration(proxyBeanMethods = false)
  static class BesideAnAdvisorProxyCreator {

    @Bean
    static DefaultAdvisorAutoProxyCreator creator() {
      return new DefaultAdvisorAutoProxyCreator();
    }

    @Bean
    Work work() {
      return new LockedWork();
    }
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        DeclaredAsInterface.class,
        LazyBean.class,
        Prototype.class,
        ScopedClass.class,
        ScopedInterface.class,
        FromAFactoryBean.class,
        BesideANameProxyCreator.class,
        BesideAnAdvisorProxyCreator.class
      })
  void annotatedMethod_isLocked_howeverItsBeanIsCreated(Class<?> declaration) {
    application()
        .withUserConfiguration(declaration)
        .run(context -> assertThat(context.getBean("work", Work.class).isLocked()).isTrue());
  }

  @Test
  void annotatedMethod_isLocked_ifItsBeanIsCreatedOnDemand() {
    application()
        .run(context -> {
          LockedWork created = context.getAutowireCapableBeanFactory().createBean(LockedWork.class);
          assertThat(created.isLocked()).isTrue();
        });
  }

  @Test
  void registeredObject_isRejected_becauseItHasNoProxy() {
    application()
        .withInitializer(
            context -> context.getBeanFactory().registerSingleton("work", new LockedWork()))
        .run(context ->
            assertThat(context)
                .getFailure()
                .hasMessageContaining("its methods would run unlocked"));
  }
}
