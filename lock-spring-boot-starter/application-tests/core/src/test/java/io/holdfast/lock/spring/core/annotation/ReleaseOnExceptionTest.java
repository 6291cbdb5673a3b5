package io.holdfast.lock.spring.core.annotation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.core.LockFixture;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Mono;

/** A failed call frees its lock for all processes, in spite of its minimum time. */
@Tag("ci")
class ReleaseOnExceptionTest extends LockFixture {

  @Retention(RetentionPolicy.RUNTIME)
  @DistributedLock(
      name = "form",
      key = "#{#p0}",
      minHold = "1h",
      releaseOnException = true,
      allowInTransaction = true)
  @interface Guarded {}

  static class Forms {

    @Guarded
    public String call(String id, Supplier<String> work) {
      return work.get();
    }

    @Guarded
    @Transactional(propagation = Propagation.REQUIRES_NEW)
    public void commitAlone(String id) {}

    @Guarded
    @Transactional
    public void join(String id) {}

    @Guarded
    public CompletableFuture<String> stage(String id) {
      return CompletableFuture.supplyAsync(ReleaseOnExceptionTest::fail);
    }

    @Guarded
    public Mono<String> mono(String id, Supplier<Mono<String>> work) {
      return work.get();
    }
  }

  /** Has no resource, only Spring's synchronization. */
  @SuppressWarnings("serial") // It is never serialized.
  private static final class Transactions extends AbstractPlatformTransactionManager {

    @Override
    protected Object doGetTransaction() {
      return new Object();
    }

    @Override
    protected void doBegin(Object transaction, TransactionDefinition definition) {}

    @Override
    protected void doCommit(DefaultTransactionStatus status) {}

    @Override
    protected void doRollback(DefaultTransactionStatus status) {}
  }

  private static String fail() {
    throw new IllegalStateException("invalid form");
  }

  private static void withForms(Consumer<Forms> test) {
    application().withBean(Forms.class).run(context -> test.accept(context.getBean(Forms.class)));
  }

  private static void assertFreedBy(String id, Consumer<Forms> failingCall) {
    withForms(forms -> {
      assertThatThrownBy(() -> failingCall.accept(forms)).hasMessageContaining("invalid form");
      assertThat(isFree("form:" + id)).isTrue();
    });
  }

  @Test
  void exception_freesTheLock() {
    assertFreedBy("a", forms -> forms.call("a", ReleaseOnExceptionTest::fail));
  }

  @Test
  void failedStage_freesTheLock() {
    assertFreedBy("b", forms -> forms.stage("b").join());
  }

  @Test
  void failedMono_freesTheLock() {
    assertFreedBy(
        "c",
        forms -> forms.mono("c", () -> Mono.fromSupplier(ReleaseOnExceptionTest::fail)).block());
  }

  @Test
  void exceptionInsteadOfAMono_freesTheLock() {
    assertFreedBy("d", forms -> forms.mono("d", () -> Mono.just(fail())).block());
  }

  @Test
  void nestedCallThatFails_leavesTheLockOfAnOuterCallThatSucceeds() {
    withForms(forms -> {
      forms.call(
          "e",
          () -> {
            assertThatThrownBy(() -> forms.call("e", ReleaseOnExceptionTest::fail));
            return "done";
          });

      assertThat(isFree("form:e")).isFalse();
    });
  }

  @Test
  void exceptionWithinATransaction_freesTheLockAtItsEnd() {
    withForms(forms -> {
      new TransactionTemplate(new Transactions())
          .executeWithoutResult(status -> {
            assertThatThrownBy(() -> forms.call("f", ReleaseOnExceptionTest::fail));
            assertThat(isFree("form:f")).isFalse();
          });

      assertThat(isFree("form:f")).isTrue();
    });
  }

  private static void assertFreeAfter(
      String id, boolean isFree, BiConsumer<Forms, TransactionStatus> transaction) {
    withForms(forms -> {
      new TransactionTemplate(new Transactions())
          .executeWithoutResult(status -> transaction.accept(forms, status));
      assertThat(isFree("form:" + id)).isEqualTo(isFree);
    });
  }

  @Test
  void rollbackOfTheCaller_afterAMethodWithoutATransaction_keepsTheLock() {
    assertFreeAfter(
        "l",
        false,
        (forms, status) -> {
          forms.call("l", () -> "a mail has been sent");
          status.setRollbackOnly();
        });
  }

  @Test
  void rollbackOfTheCaller_afterAMethodThatJoins_freesTheLock() {
    assertFreeAfter(
        "h",
        true,
        (forms, status) -> {
          forms.join("h");
          status.setRollbackOnly();
        });
  }

  @Test
  void rollbackOfTheCaller_afterATransactionOfItsOwn_keepsTheLock() {
    assertFreeAfter(
        "i",
        false,
        (forms, status) -> {
          forms.commitAlone("i");
          status.setRollbackOnly();
        });
  }

  @Test
  void twoFailuresWithinATransaction_freeTheLock() {
    assertFreeAfter(
        "j",
        true,
        (forms, status) -> {
          assertThatThrownBy(() -> forms.call("j", ReleaseOnExceptionTest::fail));
          assertThatThrownBy(() -> forms.call("j", () -> forms.call("j", () -> "nested") + fail()));
        });
  }

  @Test
  void failureAfterASuccessWithinATransaction_keepsTheLock() {
    assertFreeAfter(
        "k",
        false,
        (forms, status) -> {
          forms.call("k", () -> "done");
          assertThatThrownBy(() -> forms.call("k", ReleaseOnExceptionTest::fail));
        });
  }

  @Test
  void successfulRepetitionWithinATransaction_keepsTheLock() {
    withForms(forms -> {
      new TransactionTemplate(new Transactions())
          .executeWithoutResult(status -> {
            assertThatThrownBy(() -> forms.call("g", ReleaseOnExceptionTest::fail));
            forms.call("g", () -> "done");
          });

      assertThat(isFree("form:g")).isFalse();
    });
  }
}
