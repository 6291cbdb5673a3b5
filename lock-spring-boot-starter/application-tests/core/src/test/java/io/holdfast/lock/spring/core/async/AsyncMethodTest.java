package io.holdfast.lock.spring.core.async;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.FencingToken;
import io.holdfast.lock.spring.LockAssert;
import io.holdfast.lock.spring.core.LockFixture;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.reactivestreams.Publisher;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;

/** Locked methods that complete after they have returned. */
@Tag("ci")
class AsyncMethodTest extends LockFixture {

  /** Completes when the test completes its results. */
  static class Work {

    final CompletableFuture<String> stage = new CompletableFuture<>();
    final Sinks.One<String> mono = Sinks.one();
    final Sinks.Many<String> flux = Sinks.many().unicast().onBackpressureBuffer();
    final List<Long> tokens = new ArrayList<>();

    @DistributedLock("stage")
    public CompletionStage<String> stage() {
      return stage;
    }

    @DistributedLock("future")
    public CompletableFuture<String> future() {
      LockAssert.assertHeld();
      return stage;
    }

    @DistributedLock("future")
    public CompletableFuture<String> failsAtOnce() {
      throw new IllegalStateException("of the body");
    }

    @DistributedLock("mono")
    public Mono<String> mono() {
      LockAssert.assertHeld();
      return mono.asMono();
    }

    @DistributedLock("flux")
    public Flux<String> flux() {
      return flux.asFlux();
    }

    @DistributedLock("publisher")
    public Publisher<String> publisher() {
      return flux.asFlux();
    }

    @DistributedLock("token")
    public Mono<Integer> token(FencingToken token) {
      tokens.add(token.value());
      return Mono.just(tokens.size());
    }

    @DistributedLock(name = "lost", maxHold = "50ms", interruptOnLoss = true)
    public Mono<String> lost() {
      return Mono.never();
    }

    @DistributedLock("around")
    public void around(Runnable inner) {
      inner.run();
    }

    @DistributedLock("around")
    public CompletableFuture<String> inside() {
      return stage;
    }

    @Async
    @DistributedLock("async")
    public CompletableFuture<String> async(Thread caller) {
      LockAssert.assertHeld();
      return CompletableFuture.completedFuture(
          Thread.currentThread() != caller && !isFree("async") ? "elsewhere, locked" : "wrong");
    }
  }

  @Configuration(proxyBeanMethods = false)
  @EnableAsync
  static class WithAsync {}

  private static ApplicationContextRunner working() {
    return application().withBean(Work.class);
  }

  private static void work(Consumer<Work> what) {
    working().run(context -> what.accept(context.getBean(Work.class)));
  }

  private static Work target(Work proxy) {
    return (Work) org.springframework.test.util.AopTestUtils.getUltimateTargetObject(proxy);
  }

  @Test
  void completionStage_holdsUntilItCompletes() {
    work(proxy -> {
      CompletionStage<String> result = proxy.stage();
      assertThat(isFree("stage")).isFalse();
      target(proxy).stage.complete("done");
      assertThat(result.toCompletableFuture().join()).isEqualTo("done");
      assertThat(isFree("stage")).isTrue();
    });
  }

  @Test
  void failedCompletableFuture_releases() {
    work(proxy -> {
      CompletableFuture<String> result = proxy.future();
      target(proxy).stage.completeExceptionally(new IllegalStateException("of the body"));
      assertThat(catchThrowable(result::join)).hasRootCauseMessage("of the body");
      assertThat(isFree("future")).isTrue();
    });
  }

  @Test
  void completableFuture_cancelledByTheCaller_holdsUntilTheBodyCompletes() {
    work(proxy -> {
      CompletableFuture<String> result = proxy.future();
      assertThat(result.cancel(true)).isTrue();
      assertThat(isFree("future")).isFalse();
      target(proxy).stage.complete("done");
      Awaitility.await().until(() -> isFree("future"));
    });
  }

  @Test
  void throwingStageMethod_releases() {
    work(proxy -> {
      assertThat(catchThrowable(proxy::failsAtOnce)).hasMessage("of the body");
      Awaitility.await().until(() -> isFree("future"));
    });
  }

  @Test
  void nestedStage_sharesTheLock_untilItCompletes() {
    work(proxy -> {
      proxy.around(() -> assertThat(proxy.inside()).isNotDone());
      assertThat(isFree("around")).isFalse();
      target(proxy).stage.complete("done");
      Awaitility.await().until(() -> isFree("around"));
    });
  }

  @Test
  void mono_withoutASubscription_acquiresNothing() {
    work(proxy -> {
      assertThat(proxy.mono()).isNotNull();
      assertThat(isFree("mono")).isTrue();
    });
  }

  @Test
  void mono_holdsUntilItCompletes() {
    work(proxy -> {
      CompletableFuture<String> result = proxy.mono().toFuture();
      Awaitility.await().until(() -> !isFree("mono"));
      target(proxy).mono.tryEmitValue("done").orThrow();
      assertThat(result.join()).isEqualTo("done");
      assertThat(isFree("mono")).isTrue();
    });
  }

  @Test
  void failedMono_releases() {
    work(proxy -> {
      CompletableFuture<String> result = proxy.mono().toFuture();
      target(proxy).mono.tryEmitError(new IllegalStateException("of the body")).orThrow();
      assertThat(catchThrowable(result::join)).hasRootCauseMessage("of the body");
      assertThat(isFree("mono")).isTrue();
    });
  }

  @Test
  void cancelledMono_releases() {
    work(proxy -> {
      Disposable subscription = proxy.mono().subscribe();
      Awaitility.await().until(() -> !isFree("mono"));
      subscription.dispose();
      Awaitility.await().until(() -> isFree("mono"));
    });
  }

  @Test
  void mono_acquiresALeaseForEachSubscription() {
    work(proxy -> {
      Mono<Integer> twice = proxy.token(null);
      assertThat(twice.block()).isEqualTo(1);
      assertThat(twice.block()).isEqualTo(2);
      List<Long> tokens = target(proxy).tokens;
      assertThat(tokens.get(1)).isGreaterThan(tokens.get(0));
    });
  }

  @Test
  void mono_withInterruptOnLoss_failsWhenItsLeaseIsLost() {
    work(proxy ->
        assertThat(catchThrowable(() -> proxy.lost().block()))
            .isInstanceOf(LeaseLostException.class));
  }

  @Test
  void flux_holdsUntilItCompletes() {
    work(proxy -> {
      CompletableFuture<List<String>> result = proxy.flux().collectList().toFuture();
      target(proxy).flux.tryEmitNext("a").orThrow();
      Awaitility.await().until(() -> !isFree("flux"));
      target(proxy).flux.tryEmitNext("b").orThrow();
      target(proxy).flux.tryEmitComplete().orThrow();
      assertThat(result.join()).containsExactly("a", "b");
      assertThat(isFree("flux")).isTrue();
    });
  }

  @Test
  void publisher_isTreatedAsAFlux() {
    work(proxy -> {
      Disposable subscription = Flux.from(proxy.publisher()).subscribe();
      Awaitility.await().until(() -> !isFree("publisher"));
      subscription.dispose();
      Awaitility.await().until(() -> isFree("publisher"));
    });
  }

  @Test
  void asyncMethod_acquiresItsLockOnItsOwnThread() {
    working()
        .withUserConfiguration(WithAsync.class)
        .run(context ->
            assertThat(context.getBean(Work.class).async(Thread.currentThread()).join())
                .isEqualTo("elsewhere, locked"));
  }
}
