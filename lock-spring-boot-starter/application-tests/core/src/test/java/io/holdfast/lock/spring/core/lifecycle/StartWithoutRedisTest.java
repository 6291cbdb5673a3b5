package io.holdfast.lock.spring.core.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.spring.actuate.LockHealthAutoConfiguration;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.testing.FreePort;
import io.lettuce.core.AbstractRedisClient;
import io.lettuce.core.resource.ClientResources;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.LifecycleProcessor;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/** An application that starts while Redis is unavailable. */
@Tag("ci")
class StartWithoutRedisTest extends LockFixture {

  private final Set<Thread> threadsOfEarlierTests = Thread.getAllStackTraces().keySet();

  private final int port = FreePort.next();

  /** Has a locked method. */
  static class Work {

    @io.holdfast.lock.spring.DistributedLock("work")
    public boolean run() {
      return true;
    }
  }

  private ApplicationContextRunner withoutRedis(String... properties) {
    return bare()
        .withConfiguration(AutoConfigurations.of(LockHealthAutoConfiguration.class))
        .withBean(Work.class)
        .withPropertyValues("holdfast.lock.redis.uri=redis://127.0.0.1:" + port)
        .withPropertyValues(properties);
  }

  private static String health(ApplicationContext context) {
    return "" + context.getBean("locksHealthIndicator", HealthIndicator.class).health();
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void start_waitsForRedisUntilTheConnectTimeout(CapturedOutput output) {
    CompletableFuture<Void> started =
        CompletableFuture.runAsync(() ->
            withoutRedis("holdfast.lock.wait-time=0s")
                .run(context -> assertThat(context.getBean(Work.class).run()).isTrue()));
    Awaitility.await().until(() -> output.getAll().contains("cannot connect to Redis yet"));
    try (InMemoryRedis late = InMemoryRedis.builder().port(port).start()) {
      assertThat(late.port()).isEqualTo(port);
      started.join();
    }
  }

  private boolean hasThreadsOfAClient() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> !threadsOfEarlierTests.contains(thread))
        .anyMatch(thread -> thread.getName().startsWith("lock-"));
  }

  @Test
  void start_afterTheConnectTimeout_fails() {
    withoutRedis("holdfast.lock.redis.connect-timeout=300ms")
        .run(context -> assertThat(context).getFailure().hasStackTraceContaining(":" + port));
  }

  @Test
  void start_ifRedisAppearsLateButBeforeTheBeansAreCreated_succeeds() {
    List<InMemoryRedis> late = new ArrayList<>();
    Function<LockClient, DistributedLock> slowBean =
        client -> {
          DistributedLock lock = client.lock("late"); // Waits for the connect timeout.
          late.add(InMemoryRedis.builder().port(port).start());
          Awaitility.await().ignoreExceptions().until(() -> client.admin().inspect("late") != null);
          return lock;
        };

    try {
      withBeanThatUses(slowBean).run(context -> assertThat(context).hasNotFailed());
    } finally {
      late.forEach(InMemoryRedis::close);
    }
  }

  private ApplicationContextRunner withBeanThatUses(Function<LockClient, ?> constructor) {
    return withoutRedis("holdfast.lock.redis.connect-timeout=2s", "holdfast.lock.wait-time=1h")
        .withInitializer(context ->
            ((GenericApplicationContext) context)
                .registerBean(
                    "user",
                    Object.class,
                    () -> constructor.apply(context.getBean(LockClient.class))));
  }

  /** Waits for Redis in a constructor. */
  enum EarlyWait {
    LOCK,
    MULTI_LOCK,
    LATCH;

    boolean on(LockClient client) {
      try {
        switch (this) {
          case LOCK -> client.lock("early").asLock().lockInterruptibly();
          case MULTI_LOCK -> client.multiLock(List.of("a", "b")).acquire().close();
          case LATCH -> {
            return client.latch("early", 1).await(Duration.ofHours(1));
          }
        }
        return true;
      } catch (InterruptedException e) {
        throw new AssertionError(e);
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  @Timeout(120) // The constructor would wait for an hour.
  void start_ifAConstructorWaitsForRedis_failsAfterTheConnectTimeout(EarlyWait wait) {
    withBeanThatUses(wait::on)
        .run(context ->
            assertThat(context).getFailure().hasCauseInstanceOf(LockUnavailableException.class));
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void lazyClient_withAWrongPassword_logsTheReason(CapturedOutput output) {
    bare()
        .withPropertyValues(
            "holdfast.lock.redis.uri=redis://unknown:wrong@127.0.0.1:" + redis().port())
        .withInitializer(context ->
            context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
        .run(context -> {
          var _ = context.getBean(LockClient.class).lock("lazy");

          assertThat(output).contains("cannot connect to Redis yet", "WRONGPASS");
        });
  }

  @Test
  void start_withoutFailFast_connectsInTheBackground() {
    // As in any outage, a call waits for Redis until its wait time ends.
    withoutRedis("holdfast.lock.fail-fast=false", "holdfast.lock.wait-time=0s")
        .run(context -> {
          Work work = context.getBean(Work.class);
          DistributedLock lock = context.getBean(LockClient.class).lock("later");
          assertThat(health(context)).startsWith("DOWN");
          assertThat(catchThrowable(work::run))
              .isInstanceOf(LockUnavailableException.class)
              .hasMessageContaining("'work'");
          assertThat(catchThrowable(lock::acquire))
              .isInstanceOf(LockUnavailableException.class)
              .hasMessageContaining("'later'");
          assertThat(catchThrowable(lock.acquireAsync().toCompletableFuture()::join))
              .hasCauseInstanceOf(LockUnavailableException.class);

          try (InMemoryRedis late = InMemoryRedis.builder().port(port).start()) {
            assertThat(late.port()).isEqualTo(port);
            Awaitility.await().until(() -> health(context).startsWith("UP"));
            assertThat(work.run()).isTrue();
            lock.acquire().close();
          }
        });
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void refusedAttempts_onTheApplicationsRedis_logNoErrorLater(CapturedOutput output) {
    withRedisOfBoot(bare(), port)
        .withPropertyValues("holdfast.lock.fail-fast=false", "spring.data.redis.timeout=500ms")
        .run(context -> {
          AtomicBoolean handshakesTimedOut = new AtomicBoolean();
          context
              .getBean(ClientResources.class)
              .timer()
              .newTimeout(timeout -> handshakesTimedOut.set(true), 2, TimeUnit.SECONDS);
          Awaitility.await().untilTrue(handshakesTimedOut);

          assertThat(output)
              .contains("cannot connect to Redis yet")
              .doesNotContain("Event loop shut down");
        });
  }

  @Test
  void start_withoutFailFast_connectsToTheApplicationsRedisLater() {
    withRedisOfBoot(bare(), port)
        .withBean(Work.class)
        .withPropertyValues("holdfast.lock.fail-fast=false")
        .run(context -> {
          try (InMemoryRedis late = InMemoryRedis.builder().port(port).start()) {
            assertThat(late.port()).isEqualTo(port);
            Awaitility.await()
                .ignoreException(LockUnavailableException.class)
                .until(context.getBean(Work.class)::run);
          }
        });
  }

  /** Remembers the threads of each Lettuce client that it creates. */
  static final class RecordingFactory extends LettuceConnectionFactory {

    private final List<ClientResources> threads = new CopyOnWriteArrayList<>();

    RecordingFactory(int port) {
      super("127.0.0.1", port);
    }

    @Override
    protected AbstractRedisClient createClient() {
      AbstractRedisClient client = super.createClient();
      threads.add(client.getResources());
      return client;
    }

    void awaitEndOfThreads() {
      assertThat(threads).hasSizeGreaterThan(1);
      Awaitility.await()
          .until(() -> threads.stream().allMatch(each -> each.eventExecutorGroup().isShutdown()));
    }
  }

  @Test
  void close_beforeTheFirstConnection_endsTheThreadsOfLettuce() {
    RecordingFactory factory = new RecordingFactory(port);
    bare()
        .withBean(LettuceConnectionFactory.class, () -> factory)
        .withPropertyValues("holdfast.lock.fail-fast=false")
        .run(context -> {
          context.getSourceApplicationContext().close();

          factory.awaitEndOfThreads();
        });
  }

  @Test
  void failedStart_endsTheThreadsOfLettuce() {
    RecordingFactory factory = new RecordingFactory(port);
    bare()
        .withBean(LettuceConnectionFactory.class, () -> factory)
        .withPropertyValues("holdfast.lock.redis.connect-timeout=300ms")
        .run(context -> assertThat(context).hasFailed());

    factory.awaitEndOfThreads();
  }

  @Test
  void close_whileConnectingInTheBackground_endsTheThreadsOfTheClient() {
    withoutRedis("holdfast.lock.fail-fast=false")
        .run(context -> context.getSourceApplicationContext().close());
    Awaitility.await().until(() -> !hasThreadsOfAClient());
  }

  @Test
  @SuppressWarnings("try") // The test closes the server earlier; closing it twice is harmless.
  void health_reflectsTheStateOfRedis() {
    try (InMemoryRedis own = InMemoryRedis.builder().port(port).start()) {
      withoutRedis()
          .run(context -> {
            Awaitility.await().until(() -> health(context).startsWith("UP"));
            own.close();
            Awaitility.await().until(() -> health(context).startsWith("DOWN"));
          });
    }
  }

  /** A training run for a class archive exits at that point, usually without a Redis. */
  @Test
  void creationOfTheBeans_doesNotWaitForRedis() {
    List<InMemoryRedis> late = new ArrayList<>();
    LifecycleProcessor startsRedisFirst =
        new DefaultLifecycleProcessor() {
          @Override
          public void onRefresh() {
            late.add(InMemoryRedis.builder().port(port).start());
            super.onRefresh();
          }
        };

    try {
      withoutRedis()
          .withBean("lifecycleProcessor", LifecycleProcessor.class, () -> startsRedisFirst)
          .run(context -> assertThat(context).hasNotFailed());
    } finally {
      late.forEach(InMemoryRedis::close);
    }
  }
}
