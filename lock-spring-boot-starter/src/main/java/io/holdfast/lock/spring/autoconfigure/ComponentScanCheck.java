package io.holdfast.lock.spring.autoconfigure;

import io.holdfast.lock.spring.internal.settings.Switch;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.context.annotation.ScannedGenericBeanDefinition;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotationMetadata;

/**
 * Warns if a component scan has registered {@link LockAutoConfiguration}, because Spring then
 * ignores the order of the auto-configurations. Fails the start if the client has found no Redis,
 * or if annotated methods would run without their locks.
 */
record ComponentScanCheck(Environment environment) implements ImportBeanDefinitionRegistrar {

  private static final Logger LOG = LoggerFactory.getLogger(ComponentScanCheck.class);

  private static final String PROBLEM =
      "A component scan includes Holdfast's auto-configurations, which breaks their order.";
  private static final String ACTION =
      "Do not scan io.holdfast, or scan with @SpringBootApplication(scanBasePackages = ...).";

  @Override
  public void registerBeanDefinitions(AnnotationMetadata importing, BeanDefinitionRegistry beans) {
    if (!hasScanned(beans, LockAutoConfiguration.class)) {
      return;
    }
    // Spring removes the definition of a configuration that it has skipped.
    boolean lacksAnnotations =
        Switch.ANNOTATIONS.isOn(environment)
            && !hasScanned(beans, LockAnnotationAutoConfiguration.class);
    if (lacksAnnotations
        || beans.containsBeanDefinition(FallbackLockConfiguration.class.getName())) {
      throw new LockSetupException(PROBLEM, ACTION);
    }
    LOG.warn("{} Parts such as the health indicator can be missing. {}", PROBLEM, ACTION);
  }

  private static boolean hasScanned(BeanDefinitionRegistry beans, Class<?> type) {
    return Stream.of(beans.getBeanDefinitionNames())
        .map(beans::getBeanDefinition)
        .filter(ScannedGenericBeanDefinition.class::isInstance)
        .anyMatch(scanned -> type.getName().equals(scanned.getBeanClassName()));
  }
}
