package io.holdfast.lock.spring.core.annotation;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.holdfast.lock.Lease;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.HeldLock;
import io.holdfast.lock.spring.OnFailure;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.lock.spring.core.transaction.TransactionTest;
import io.holdfast.lock.testkit.Logback;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** What runs instead of a method that did not get its lock. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("ci")
class FallbackTest extends LockFixture {

  /** Has a fallback with a transaction. */
  static class Accounts {

    @DistributedLock(
        name = "account",
        waitTime = "0s",
        onFailure = OnFailure.FALLBACK,
        fallback = "later")
    public boolean close() {
      return false;
    }

    @Transactional
    public boolean later() {
      return TransactionSynchronizationManager.isActualTransactionActive();
    }
  }

  /** Its lock applies to all methods but the fallback. */
  @DistributedLock(
      name = "account",
      waitTime = "0s",
      onFailure = OnFailure.FALLBACK,
      fallback = "otherwise")
  static class Whole {

    public String run() {
      return "locked " + HeldLock.current().size();
    }

    public String otherwise() {
      return "fallback " + HeldLock.current().size();
    }
  }

  /** Runs in one process only. */
  static class Job {

    @DistributedLock(name = "account", waitTime = "0s", onFailure = OnFailure.SKIP)
    public void report() {}
  }

  /** Leaves its return type to a subclass. */
  static class Template<R> {

    @DistributedLock(name = "account", waitTime = "0s", onFailure = OnFailure.SKIP)
    public R run(R result) {
      return result;
    }
  }

  static class Lookup extends Template<Optional<String>> {}

  @Test
  void skippedCall_withAnInheritedGenericReturnType_returnsAnEmptyResult() {
    application()
        .withBean(Lookup.class)
        .run(context -> {
          try (Lease elsewhere = holdElsewhere("account")) {
            assertThat(elsewhere.isHeld()).isTrue();
            assertThat(context.getBean(Lookup.class).run(Optional.of("ran"))).isEmpty();
          }
        });
  }

  @Test
  void transactionalFallback_hasItsTransaction() {
    application()
        .withUserConfiguration(TransactionTest.Managed.class)
        .withBean(Accounts.class)
        .run(context -> {
          try (Lease elsewhere = holdElsewhere("account")) {
            assertThat(elsewhere.isHeld()).isTrue();
            assertThat(context.getBean(Accounts.class).close()).isTrue();
          }
        });
  }

  @Test
  void fallbackOfALockedClass_isNotLockedItself() {
    application()
        .withBean(Whole.class)
        .run(context -> {
          assertThat(context.getBean(Whole.class).run()).isEqualTo("locked 1");
          try (Lease elsewhere = holdElsewhere("account")) {
            assertThat(elsewhere.isHeld()).isTrue();
            assertThat(context.getBean(Whole.class).run()).isEqualTo("fallback 0");
          }
        });
  }

  @Test
  void skippedRun_writesOneDebugLine(CapturedOutput output) {
    Logger logger = Logback.logger("io.holdfast.lock.spring.internal.method");
    logger.setLevel(Level.DEBUG);
    try {
      application()
          .withBean(Job.class)
          .run(context -> {
            try (Lease elsewhere = holdElsewhere("account")) {
              assertThat(elsewhere.isHeld()).isTrue();
              context.getBean(Job.class).report();
            }
          });
    } finally {
      logger.setLevel(null);
    }
    assertThat(output.getOut().lines().filter(line -> line.contains("Skipped")))
        .singleElement()
        .asString()
        .contains("Job.report", "account");
  }
}
