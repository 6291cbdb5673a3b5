package io.holdfast.lock.spring.fencing.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.lock.fencing.StaleFencingTokenException;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** A refresh binds the properties of each bean again. */
class SpringCloudRefreshTest {

  @Configuration(proxyBeanMethods = false)
  @EnableConfigurationProperties
  static class WithoutPool {
    @Bean
    @ConfigurationProperties("app.db")
    DriverManagerDataSource database() {
      return new DriverManagerDataSource();
    }
  }

  /** Spring Cloud leaves it alone if it recognizes its class. */
  @Configuration(proxyBeanMethods = false)
  @EnableConfigurationProperties
  static class Hikari {
    @Bean
    @ConfigurationProperties("app.pool")
    HikariDataSource database() {
      return new HikariDataSource();
    }
  }

  private final ApplicationContextRunner application =
      Bank.application()
          .withPropertyValues(
              "app.db.url=jdbc:h2:mem:refresh;DB_CLOSE_DELAY=-1", "app.pool.jdbc-url=${app.db.url}")
          .withConfiguration(
              AutoConfigurations.of(
                  RefreshAutoConfiguration.class,
                  ConfigurationPropertiesRebinderAutoConfiguration.class));

  @ParameterizedTest
  @ValueSource(classes = {WithoutPool.class, Hikari.class})
  void dataSource_afterARefresh_worksAndIsFenced(Class<?> database) {
    application
        .withUserConfiguration(database)
        .run(context -> {
          Bank bank = context.getBean(Bank.class);

          context.publishEvent(new EnvironmentChangeEvent(Set.of("unrelated")));

          assertThatThrownBy(() -> bank.locked(bank::addTooLate))
              .isInstanceOf(StaleFencingTokenException.class);
          assertThat(bank.read()).isEqualTo(101);
        });
  }

  @Test
  void dataSource_afterARefresh_hasTheNewProperties() {
    application
        .withUserConfiguration(WithoutPool.class)
        .run(context -> {
          TestPropertyValues.of("app.db.url=jdbc:h2:mem:other").applyTo(context);

          context.publishEvent(new EnvironmentChangeEvent(Set.of("app.db.url")));

          assertThat(context.getBean(DriverManagerDataSource.class).getUrl())
              .isEqualTo("jdbc:h2:mem:other");
        });
  }
}
