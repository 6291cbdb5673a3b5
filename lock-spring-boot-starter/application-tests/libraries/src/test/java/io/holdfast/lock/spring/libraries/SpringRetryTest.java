package io.holdfast.lock.spring.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LockException;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.fencing.StaleFencingTokenException;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.LockAssert;
import io.holdfast.lock.spring.core.LockFixture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.retry.RetryCallback;
import org.springframework.retry.RetryContext;
import org.springframework.retry.RetryListener;
import org.springframework.retry.annotation.Backoff;
import org.springframework.retry.annotation.EnableRetry;
import org.springframework.retry.annotation.Retryable;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

/** Runs the advice of docs/frameworks.md about Spring Retry, inside and outside the lock. */
class SpringRetryTest extends LockFixture {

  @EnableRetry
  static class Inside {}

  @EnableRetry(order = 0)
  static class Outside {}

  static class Service {
    @Retryable(retryFor = LockTimeoutException.class, backoff = @Backoff(1))
    @DistributedLock(name = "a", waitTime = "0s")
    public String call() {
      return "done";
    }
  }

  @EnableTransactionManagement
  static class Database {
    @Bean
    JdbcTransactionManager transactions() {
      return new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:"));
    }
  }

  static class Payments {
    @Retryable(noRetryFor = {LockException.class, StaleFencingTokenException.class})
    @Transactional
    @DistributedLock(name = "payment", failOnLoss = true)
    public void pay(Runnable work) {
      work.run();
    }

    @Retryable(backoff = @Backoff(1))
    @Transactional
    @DistributedLock(name = "payment", failOnLoss = true)
    public void payWithAllRetries(Runnable work) {
      work.run();
    }
  }

  private record ReleaseOnError(Lease lease) implements RetryListener {
    @Override
    public <T, E extends Throwable> void onError(
        RetryContext context, RetryCallback<T, E> callback, Throwable failure) {
      lease.close();
    }
  }

  /** Holds the lock until Spring Retry has seen a failure. */
  private static void whileBusy(Class<?> configuration, Consumer<Service> test) {
    try (Lease lease = holdElsewhere("a")) {
      application()
          .withUserConfiguration(configuration, Service.class)
          .withBean(RetryListener.class, () -> new ReleaseOnError(lease))
          .run(context -> test.accept(context.getBean(Service.class)));
    }
  }

  @Test
  void byDefault_timeoutIsNotRetried() {
    whileBusy(
        Inside.class,
        service -> assertThatThrownBy(service::call).isInstanceOf(LockTimeoutException.class));
  }

  @Test
  void orderZero_timeoutIsRetried() {
    whileBusy(Outside.class, service -> assertThat(service.call()).isEqualTo("done"));
  }

  @ParameterizedTest
  @ValueSource(classes = {Inside.class, Outside.class})
  void lostLease_withTheExclusions_isNotRetried(Class<?> configuration) {
    assertThat(runsWithALoss(configuration, Payments::pay)).isOne();
  }

  @ParameterizedTest
  @ValueSource(classes = {Inside.class, Outside.class})
  void lostLease_withoutTheExclusions_repeatsCompletedWork(Class<?> configuration) {
    assertThat(runsWithALoss(configuration, Payments::payWithAllRetries)).isEqualTo(3);
  }

  /** Each run loses its lease before it completes. */
  private static int runsWithALoss(Class<?> configuration, BiConsumer<Payments, Runnable> call) {
    AtomicInteger runs = new AtomicInteger();
    Runnable work =
        () -> {
          forceRelease("payment");
          await()
              .pollInSameThread()
              .until(() -> catchThrowable(LockAssert::assertHeld) instanceof LeaseLostException);
          runs.incrementAndGet();
        };
    application()
        .withUserConfiguration(configuration, Database.class, Payments.class)
        .run(context ->
            assertThatThrownBy(() -> call.accept(context.getBean(Payments.class), work))
                .isInstanceOf(LeaseLostException.class));
    return runs.get();
  }
}
