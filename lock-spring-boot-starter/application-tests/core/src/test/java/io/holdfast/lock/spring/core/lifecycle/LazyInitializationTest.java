package io.holdfast.lock.spring.core.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.core.Bare;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.server.testing.FreePort;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/** An application with {@code spring.main.lazy-initialization=true}. */
@Tag("ci")
class LazyInitializationTest extends LockFixture {

  /** Its key is misspelt. */
  static class Misspelt {

    @DistributedLock(name = "lazy", key = "#{#idd}")
    public void run(String id) {}
  }

  private static ApplicationContextRunner lazy() {
    return bare()
        .withInitializer(context ->
            context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
        .withBean(
            LettuceConnectionFactory.class,
            () ->
                new LettuceConnectionFactory(
                    new RedisStandaloneConfiguration("127.0.0.1", redis().port())));
  }

  @Test
  void close_endsLeases() {
    lazy()
        .run(context -> {
          Lease lease = context.getBean(LockClient.class).lock("lazy:held").acquire();
          context.getSourceApplicationContext().close();
          assertThat(lease.state()).isEqualTo(LeaseState.LOST);
        });
  }

  @Test
  void stop_keepsLeases() {
    lazy()
        .run(context -> {
          try (Lease lease = context.getBean(LockClient.class).lock("lazy:stopped").acquire()) {
            context.getSourceApplicationContext().stop();
            assertThat(lease.isHeld()).isTrue();
          }
        });
  }

  /** With DevTools, for example, the context's loader is a child of the loader of Holdfast. */
  @Test
  void client_createdByAnyThread_hasTheClassLoaderOfItsContext() {
    ClassLoader ofContext = new ClassLoader(getClass().getClassLoader()) {};
    lazy()
        .withClassLoader(ofContext)
        .run(context -> {
          CompletableFuture<ClassLoader> ofCallback = new CompletableFuture<>();
          Thread.currentThread().setContextClassLoader(getClass().getClassLoader());

          context
              .getBean(LockClient.class)
              .election("lazy:loader")
              .observe(
                  leader -> ofCallback.complete(Thread.currentThread().getContextClassLoader()));

          assertThat(ofCallback).succeedsWithin(Duration.ofMinutes(1)).isSameAs(ofContext);
        });
  }

  @Test
  void lockedMethod_createsNoClientAtTheStart() {
    lazy()
        .withBean(LifecycleTest.Worker.class)
        .run(context ->
            assertThat(context.getBeanFactory().containsSingleton("holdfastLockClient")).isFalse());
  }

  @Test
  void invalidAnnotation_failsTheStart() {
    lazy().withBean(Misspelt.class).run(context -> assertThat(context).hasFailed());
  }

  /** The class path has ShedLock, Spring Integration and the actuator. */
  @Test
  void start_whileRedisIsAway_succeeds() {
    try (ConfigurableApplicationContext context =
        SpringApplication.run(
            Bare.class,
            "--spring.main.lazy-initialization=true",
            "--spring.main.web-application-type=none",
            "--holdfast.lock.redis.uri=redis://127.0.0.1:" + FreePort.next())) {
      assertThat(context.isRunning()).isTrue();
    }
  }
}
