package io.holdfast.lock.spring.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.core.LockFixture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.springframework.retry.RetryCallback;
import org.springframework.retry.RetryContext;
import org.springframework.retry.RetryListener;
import org.springframework.retry.annotation.Backoff;
import org.springframework.retry.annotation.EnableRetry;
import org.springframework.retry.annotation.Retryable;

/** Spring Retry sees a timeout of the lock only if its advice runs outside the lock. */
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
}
