package io.holdfast.lock.spring.autoconfigure;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.ActiveCalls;
import io.holdfast.lock.spring.LockAdvisor;
import io.holdfast.lock.spring.LockVerification;
import io.holdfast.lock.spring.internal.job.DistributedJobs;
import io.holdfast.lock.spring.internal.job.EarlyProxyScheduling;
import io.holdfast.lock.spring.internal.settings.ConditionalOnSwitch;
import io.holdfast.lock.spring.internal.settings.EarlyConfiguration;
import io.holdfast.lock.spring.internal.settings.Switch;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Role;

/**
 * Intercepts methods that are annotated with {@link io.holdfast.lock.spring.DistributedLock},
 * checks the annotations at startup, and waits for active calls at shutdown.
 */
@AutoConfiguration(after = LockAutoConfiguration.class)
@ConditionalOnBean(LockClient.class)
@ConditionalOnSwitch(Switch.ANNOTATIONS)
@Import({
  LockAnnotationAutoConfiguration.AnnotationPostProcessors.class,
  AutoProxyRegistrar.class,
  ShutdownConfiguration.class
})
public class LockAnnotationAutoConfiguration {

  @Bean
  @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
  static ActiveCalls holdfastActiveCalls() {
    return new ActiveCalls();
  }

  /**
   * The beans that Spring creates together with the post-processors. Not a component, because a
   * scan would ignore the conditions of the outer class. Imported, because Spring finds no nested
   * class for a subclass that is not a component.
   */
  @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
  static class AnnotationPostProcessors extends EarlyConfiguration {

    /** Applications with Spring 7's fully qualified name generator use names with this prefix. */
    private static final String QUALIFIED =
        "io.holdfast.lock.spring.autoconfigure.LockAnnotationAutoConfiguration.";

    /**
     * Each context has its own, also below a parent with locks: keys, handlers, clients and
     * placeholders belong to the context of the locked bean. {@code UnusedPropertyCheck} needs the
     * first name, also with a name generator.
     */
    @Bean({"holdfastLockAdvisor", QUALIFIED + "holdfastLockAdvisor"})
    @ConditionalOnMissingBean(search = SearchStrategy.CURRENT)
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    LockAdvisor holdfastLockAdvisor() {
      ConfigurableListableBeanFactory beans = context().getBeanFactory();
      ApplicationLockSettings settings = new ApplicationLockSettings(beans);
      context().addApplicationListener(settings);
      LockAdvisor advisor = new LockAdvisor(beans, settings, bean(ActiveCalls.class));
      // Read from the environment, because the advisor is created before most beans and must not
      // create the properties bean early.
      advisor.setOrder(
          Binder.get(context().getEnvironment())
              .bind("holdfast.lock.annotation.order", Integer.class)
              .orElse(LockAdvisor.DEFAULT_ORDER));
      return advisor;
    }

    @Bean({"holdfastLockVerification", QUALIFIED + "holdfastLockVerification"})
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    LockVerification holdfastLockVerification() {
      return new LockVerification(context().getBeanFactory(), bean(LockAdvisor.class));
    }

    @Bean({"holdfastEarlyProxyScheduling", QUALIFIED + "holdfastEarlyProxyScheduling"})
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    EarlyProxyScheduling holdfastEarlyProxyScheduling() {
      return new EarlyProxyScheduling(context().getBeanFactory());
    }

    @Bean({"holdfastEarlyProxySchedulingUndo", QUALIFIED + "holdfastEarlyProxySchedulingUndo"})
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    EarlyProxyScheduling.Undo holdfastEarlyProxySchedulingUndo() {
      return new EarlyProxyScheduling.Undo(bean(EarlyProxyScheduling.class));
    }
  }

  @Bean
  LockedMethodReport holdfastLockedMethodReport(
      LockVerification verification, LockAdvisor advisor, ApplicationContext context) {
    return new LockedMethodReport(verification, advisor, context);
  }

  @Bean
  DistributedJobs holdfastJobs(ConfigurableListableBeanFactory beans) {
    return new DistributedJobs(beans);
  }
}
