package io.holdfast.lock.spring.core.proxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.core.LockFixture;
import java.io.Serial;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;

/** A client bean that wraps Holdfast's client has the same rules and options. */
@Tag("ci")
class WrappedClientTest extends LockFixture {

  private final class Manager extends AbstractPlatformTransactionManager {
    @Serial private static final long serialVersionUID = 1;

    @Override
    protected Object doGetTransaction() {
      return this;
    }

    @Override
    protected void doBegin(Object transaction, TransactionDefinition definition) {}

    @Override
    protected void doCommit(DefaultTransactionStatus status) {
      ends.add("commit");
    }

    @Override
    protected void doRollback(DefaultTransactionStatus status) {
      ends.add("rollback");
    }
  }

  static class Service {
    @DistributedLock("endless")
    public CompletableFuture<?> endless() {
      return new CompletableFuture<>();
    }
  }

  private final List<String> ends = new ArrayList<>();
  private final TransactionTemplate transactions = new TransactionTemplate(new Manager());
  private final ApplicationContextRunner application =
      bare()
          .withBean(TransactionTemplate.class, () -> transactions)
          .withBean(Service.class)
          .withBean(
              LockClient.class,
              () ->
                  wrapped(
                      RedisLocks.builder()
                          .uri(redis().uri())
                          .requestTimeout(Duration.ofSeconds(30))
                          .defaultOptions(LockOptions.builder().interruptOnLoss(true).build())
                          .connect()));

  @Test
  void lockInCode_insideATransaction_isRefused() {
    application.run(context -> {
      LockClient locks = context.getBean(LockClient.class);

      assertThatIllegalStateException()
          .isThrownBy(() -> transactions.execute(any -> locks.reentrantLock("inside").tryLock()))
          .withMessageContaining("lock-in-transaction");
    });
  }

  @Test
  void knownLoss_rollsBack() {
    application.run(context -> {
      LockClient locks = context.getBean(LockClient.class);

      assertThatThrownBy(() ->
              locks
                  .lock("lost")
                  .withLease(lease ->
                      transactions.executeWithoutResult(any -> {
                        forceRelease("lost");
                        await().until(() -> !lease.isHeld());
                      })))
          .isInstanceOf(LeaseLostException.class);

      assertThat(ends).containsExactly("rollback");
    });
  }

  @Test
  void annotatedMethod_inheritsTheOptionsOfTheClient() {
    application
        .withPropertyValues("holdfast.lock.shutdown.wait-for-holders=0s")
        .run(context -> {
          CompletableFuture<?> result = context.getBean(Service.class).endless();

          forceRelease("endless");

          assertThat(result)
              .failsWithin(Duration.ofSeconds(40))
              .withThrowableThat()
              .withCauseInstanceOf(LeaseLostException.class);
        });
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void wrapperThatHidesTheClient_causesAWarning(CapturedOutput log) {
    ProxyFactory hiding = new ProxyFactory(LockClient.class, (MethodInterceptor) call -> null);

    bare()
        .withBean("hiding", LockClient.class, () -> (LockClient) hiding.getProxy())
        .run(context -> assertThat(context).hasNotFailed());

    assertThat(log).containsOnlyOnce("bean 'hiding' does not return the admin()");
  }

  /** Kotlin's {@code TODO()} throws an error too. */
  @Test
  void fakeWhoseAdminThrowsAnError_starts() {
    MethodInterceptor unfinished =
        call -> {
          if (call.getMethod().getName().equals("admin")) {
            throw new AssertionError("not implemented");
          }
          return null;
        };

    bare()
        .withBean(LockClient.class, () -> ProxyFactory.getProxy(LockClient.class, unfinished))
        .run(context -> assertThat(context).hasNotFailed());
  }
}
