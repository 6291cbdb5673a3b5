package io.holdfast.lock.spring.core.annotation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.LockAssert;
import io.holdfast.lock.spring.core.LockFixture;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** A known loss fails the call. The tests with databases are in the module of fencing. */
@Tag("ci")
class FailOnLossTest extends LockFixture {

  static class Work {
    @DistributedLock("work")
    public void call(Runnable work) {
      work.run();
    }

    @DistributedLock(name = "work", failOnLoss = false)
    public void tolerant(Runnable work) {
      work.run();
    }

    @DistributedLock("work")
    public CompletableFuture<String> stage(Runnable work) {
      work.run();
      return CompletableFuture.completedFuture("done");
    }

    @DistributedLock("work")
    public Flux<String> flux(Flux<String> work) {
      return work;
    }
  }

  private static void withWork(Consumer<Work> test) {
    application()
        .withPropertyValues("holdfast.lock.fail-on-loss=true")
        .withBean(Work.class)
        .run(context -> test.accept(context.getBean(Work.class)));
  }

  private static void loseLock() {
    forceRelease("work");
    await().pollInSameThread().untilAsserted(() -> assertThatThrownBy(LockAssert::assertHeld));
  }

  @Test
  void call_withoutALoss_returns() {
    withWork(work -> assertThatNoException().isThrownBy(() -> work.call(() -> {})));
  }

  @Test
  void call_afterALoss_fails() {
    withWork(work ->
        assertThatThrownBy(() -> work.call(FailOnLossTest::loseLock))
            .isInstanceOf(LeaseLostException.class));
  }

  @Test
  void attribute_overridesTheProperty() {
    withWork(
        work -> assertThatNoException().isThrownBy(() -> work.tolerant(FailOnLossTest::loseLock)));
  }

  @Test
  void stage_afterALoss_fails() {
    withWork(work ->
        assertThatThrownBy(work.stage(FailOnLossTest::loseLock)::join)
            .hasCauseInstanceOf(LeaseLostException.class));
  }

  @Test
  void flux_atALoss_isCancelledAndFails() {
    AtomicBoolean isCancelled = new AtomicBoolean();
    Flux<String> endless =
        Mono.fromRunnable(() -> forceRelease("work"))
            .thenMany(Flux.<String>never())
            .doOnCancel(() -> isCancelled.set(true));

    withWork(work ->
        assertThatThrownBy(work.flux(endless)::blockLast).isInstanceOf(LeaseLostException.class));
    assertThat(isCancelled).isTrue();
  }
}
