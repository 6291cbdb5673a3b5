package io.holdfast.lock.spring.core.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.LockDeclarationException;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.server.embedded.InMemoryRedis;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;

/** An application with two lock clients. */
@Tag("ci")
class SeveralClientsTest extends LockFixture {

  private static InMemoryRedis other;

  @BeforeAll
  static void startOther() {
    other = InMemoryRedis.start();
  }

  @AfterAll
  static void stopOther() {
    other.close();
  }

  /** Neither client is primary. */
  @Configuration(proxyBeanMethods = false)
  static class Two {

    @Bean
    LockClient orders() {
      return LockFixture.connect(redis().uri());
    }

    @Bean
    LockClient reports() {
      return LockFixture.connect(other.uri());
    }
  }

  /** One client is primary. */
  @Configuration(proxyBeanMethods = false)
  static class TwoWithOnePrimary {

    @Bean
    @Primary
    LockClient orders() {
      return LockFixture.connect(redis().uri());
    }

    @Bean
    LockClient reports() {
      return LockFixture.connect(other.uri());
    }
  }

  /** Does not select a client. */
  static class WithoutClient {
    @DistributedLock("work")
    public boolean isLockedOnTheFirst() {
      return !isFree("work");
    }
  }

  /** Selects a client. */
  static class WithClient {
    @DistributedLock(name = "work", client = "orders")
    public boolean isLockedOnTheFirst() {
      return !isFree("work");
    }

    @DistributedLock(name = "work", client = "reports")
    public boolean isLockedOnTheSecond() {
      return isFree("work");
    }
  }

  /** Selects a client that does not exist. */
  static class WithUnknownClient {
    @DistributedLock(name = "work", client = "ordres")
    public void work() {}
  }

  private static ApplicationContextRunner with(Class<?> clients, Class<?> worker) {
    return bare().withUserConfiguration(clients).withBean(worker);
  }

  @Test
  void methodWithoutAClient_isRejectedIfThereAreSeveral() {
    with(Two.class, WithoutClient.class)
        .run(context ->
            assertThat(context)
                .getFailure()
                .isInstanceOf(LockDeclarationException.class)
                .hasMessageContaining("there are several LockClient beans (orders, reports)")
                .hasMessageContaining("@DistributedLock(client = \"orders\")"));
  }

  @Test
  void methodWithoutAClient_usesThePrimaryClient() {
    with(TwoWithOnePrimary.class, WithoutClient.class)
        .run(context ->
            assertThat(context.getBean(WithoutClient.class).isLockedOnTheFirst()).isTrue());
  }

  @Test
  void methodWithAClient_usesThatClient() {
    with(Two.class, WithClient.class)
        .run(context -> {
          WithClient decided = context.getBean(WithClient.class);
          assertThat(decided.isLockedOnTheFirst()).isTrue();
          assertThat(decided.isLockedOnTheSecond()).isTrue();
        });
  }

  @Test
  void unknownClient_isRejected() {
    with(Two.class, WithUnknownClient.class)
        .run(context ->
            assertThat(context)
                .getFailure()
                .hasMessageContaining("there is no LockClient bean named 'ordres'")
                .hasMessageContaining("[orders, reports]"));
  }
}
