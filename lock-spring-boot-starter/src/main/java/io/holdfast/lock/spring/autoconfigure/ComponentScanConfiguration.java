package io.holdfast.lock.spring.autoconfigure;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.context.annotation.Import;

/**
 * Defines the lock client in time for {@link LockAnnotationAutoConfiguration} if a component scan
 * registers the auto-configurations, which usually happens in alphabetical order. Nothing imports
 * this class, and its annotation hides it from the scan of {@code @SpringBootApplication}. {@link
 * ComponentScanCheck} checks the result.
 */
@AutoConfiguration
@Import(LockClientConfiguration.class)
class ComponentScanConfiguration {}
