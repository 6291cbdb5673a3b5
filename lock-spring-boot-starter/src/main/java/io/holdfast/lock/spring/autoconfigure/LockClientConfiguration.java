package io.holdfast.lock.spring.autoconfigure;

import io.holdfast.lock.spring.MistakePolicy;
import io.holdfast.lock.spring.internal.connection.JedisWarning;
import io.holdfast.lock.spring.internal.mistakes.Mistakes;
import io.holdfast.lock.spring.internal.settings.ConditionalOnSwitch;
import io.holdfast.lock.spring.internal.settings.EarlyConfiguration;
import io.holdfast.lock.spring.internal.settings.Switch;
import io.lettuce.core.RedisCredentialsProvider;
import java.util.List;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportRuntimeHints;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;

/** The lock client, its properties and its checks. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnSwitch(Switch.LOCKS)
@Role(BeanDefinition.ROLE_INFRASTRUCTURE)
@EnableConfigurationProperties(LockProperties.class)
@ImportRuntimeHints(LockRuntimeHints.class)
// The order matters: each of these applies only if the earlier ones have not created a client.
@Import({
  MicrometerLockConfiguration.class,
  EmbeddedLockConfiguration.class,
  LockConnectionConfiguration.class,
  RedLockConfiguration.class,
  DedicatedRedisLockConfiguration.class,
  ApplicationRedisLockConfiguration.class,
  FallbackLockConfiguration.class,
  ShutdownConfiguration.class
})
@SuppressWarnings("deprecation") // Lettuce 6 has only RedisCredentialsProvider.
class LockClientConfiguration extends EarlyConfiguration {

  @Bean
  @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
  static ShortBeanNames holdfastShortBeanNames() {
    return new ShortBeanNames();
  }

  /** Reads the environment, because post-processors need it before the properties bean exists. */
  @Bean
  @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
  Mistakes holdfastMistakes() {
    Binder binder = Binder.get(context().getEnvironment());
    return new Mistakes(
        binder
            .bind("holdfast.lock.mistakes", MistakePolicy.class)
            .orElseGet(() -> MistakePolicy.WARN),
        binder
            .bind("holdfast.lock.accepted-mistakes", Bindable.listOf(String.class))
            .orElseGet(List::of));
  }

  @Bean
  @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
  ReleaseCheckProcessor holdfastReleaseCheck() {
    return new ReleaseCheckProcessor(bean(Mistakes.class));
  }

  @Bean
  DisabledAnnotationWarning holdfastDisabledAnnotationWarning(
      ConfigurableListableBeanFactory beans, Environment environment) {
    return new DisabledAnnotationWarning(beans, Switch.ANNOTATIONS.isOn(environment));
  }

  @Bean
  JedisWarning holdfastJedisWarning(
      ConfigurableListableBeanFactory beans, Environment environment) {
    return new JedisWarning(beans, environment);
  }

  @Bean
  @ConditionalOnMissingBean
  LockClientFactory holdfastLockClientFactory(
      LockProperties properties,
      ObjectProvider<LockClientBuilderCustomizer> instrumentation,
      @Qualifier("lockRedisCredentials") ObjectProvider<RedisCredentialsProvider> credentials,
      Environment environment,
      ConfigurableListableBeanFactory beans) {
    PropertyCheck.check(properties, environment, beans);
    String owner = properties.owner();
    return new LockClientFactory(
        properties,
        owner != null
            ? owner
            : DefaultOwnerName.of(environment.getProperty("spring.application.name")),
        Binder.get(environment).bind("holdfast.lock.key-prefix", String.class).isBound(),
        instrumentation.getIfAvailable(() -> LockClientBuilderCustomizer.NONE),
        credentials.getIfAvailable());
  }
}
