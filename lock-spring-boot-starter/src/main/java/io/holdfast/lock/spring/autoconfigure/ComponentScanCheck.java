package io.holdfast.lock.spring.autoconfigure;

import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.context.annotation.ScannedGenericBeanDefinition;
import org.springframework.core.type.AnnotationMetadata;

/**
 * Fails the start if a component scan has registered {@link LockAutoConfiguration}. Spring then
 * ignores the order of the auto-configurations, and skips those that need the lock client.
 */
final class ComponentScanCheck implements ImportBeanDefinitionRegistrar {

  @Override
  public void registerBeanDefinitions(AnnotationMetadata importing, BeanDefinitionRegistry beans) {
    for (String name : beans.getBeanDefinitionNames()) {
      if (beans.getBeanDefinition(name) instanceof ScannedGenericBeanDefinition scanned
          && LockAutoConfiguration.class.getName().equals(scanned.getBeanClassName())) {
        throw new LockSetupException(
            "A component scan includes Holdfast's auto-configurations, which breaks their order.",
            "Do not scan io.holdfast, or scan with @SpringBootApplication(scanBasePackages ="
                + " ...).");
      }
    }
  }
}
