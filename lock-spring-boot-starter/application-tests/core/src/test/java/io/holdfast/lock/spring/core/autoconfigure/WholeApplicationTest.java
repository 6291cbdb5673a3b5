package io.holdfast.lock.spring.core.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.metrics.AcquisitionContext;
import io.holdfast.lock.metrics.AcquisitionConvention;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.core.LockFixture;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.GlobalObservationConvention;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;

/** An application that uses Spring Boot's auto-configuration without any configuration of locks. */
@Tag("ci")
class WholeApplicationTest extends LockFixture {

  private static ConfigurableApplicationContext application;

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  @EnableAsync
  static class Application {

    @Bean
    Worker worker() {
      return new Worker();
    }

    @Bean
    ShopConvention convention() {
      return new ShopConvention();
    }
  }

  /** Has a locked method. */
  static class Worker {

    @Async
    @DistributedLock("whole")
    public CompletableFuture<Boolean> isFreeInside(CompletableFuture<Thread> thread) {
      thread.complete(Thread.currentThread());
      return CompletableFuture.completedFuture(isFree("whole"));
    }
  }

  /** A custom naming convention for observations. */
  static class ShopConvention extends AcquisitionConvention
      implements GlobalObservationConvention<AcquisitionContext> {

    @Override
    public String getName() {
      return "shop.lock";
    }
  }

  @BeforeAll
  static void start() {
    application =
        new SpringApplicationBuilder(Application.class)
            .web(WebApplicationType.NONE)
            .properties(longTimeouts())
            .properties(
                "spring.main.banner-mode=off",
                "spring.data.redis.host=127.0.0.1",
                "spring.data.redis.port=" + redis().port(),
                "spring.threads.virtual.enabled=true")
            .run();
  }

  @AfterAll
  static void stop() {
    application.close();
  }

  @Test
  void locks_useTheApplicationsRedis() throws InterruptedException {
    try (Lease lease = application.getBean(LockClient.class).lock("whole:redis").acquire()) {
      assertThat(lease.isHeld()).isTrue();
      assertThat(isFree("whole:redis")).isFalse();
    }
  }

  @Test
  void conventionBean_namesTheObservations() throws InterruptedException {
    application.getBean(LockClient.class).lock("whole:observed").acquire().close();

    MeterRegistry meters = application.getBean(MeterRegistry.class);
    assertThat(meters.get("shop.lock").tag("outcome", "granted").timer().count()).isPositive();
    assertThat(meters.get("holdfast.lock.acquire").timers()).isNotEmpty();
  }

  @Test
  void virtualThreads_runLockedMethods() throws Exception {
    CompletableFuture<Thread> thread = new CompletableFuture<>();

    assertThat(application.getBean(Worker.class).isFreeInside(thread).join()).isFalse();
    assertThat(thread.join().isVirtual()).isTrue();
  }
}
