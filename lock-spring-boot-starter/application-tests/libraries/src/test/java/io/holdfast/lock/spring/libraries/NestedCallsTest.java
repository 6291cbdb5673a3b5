package io.holdfast.lock.spring.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.autoconfigure.LockAnnotationAutoConfiguration;
import io.holdfast.lock.spring.autoconfigure.LockAutoConfiguration;
import io.holdfast.lock.spring.core.LockFixture;
import io.reactivex.rxjava3.core.Single;
import io.smallrye.mutiny.Uni;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Which asynchronous calls reuse the lock of the call that encloses them, as the manual says. */
class NestedCallsTest extends LockFixture {

  @DistributedLock(name = "nested", waitTime = "0s")
  static class Service extends ReturnTypes {
    @Override
    protected Mono<String> fallbackResult() {
      return Mono.empty();
    }
  }

  private final AnnotationConfigApplicationContext context =
      new AnnotationConfigApplicationContext();
  private Service service;

  @BeforeEach
  void startApplication() {
    TestPropertyValues.of(longTimeouts())
        .and("holdfast.lock.redis.uri=" + redis().uri())
        .applyTo(context);
    context.register(
        LockAutoConfiguration.class, LockAnnotationAutoConfiguration.class, Service.class);
    context.refresh();
    service = context.getBean(Service.class);
  }

  @AfterEach
  void stopApplication() {
    context.close();
  }

  @Test
  void nestedMono_reusesTheLock() {
    assertThat(service.call(service.call(Mono.just("done"))).block()).isEqualTo("done");
  }

  @Test
  void nestedFlux_reusesTheLock() {
    assertThat(service.call(service.call(Flux.just("done"))).blockLast()).isEqualTo("done");
  }

  @Test
  void nestedSingle_timesOut() {
    Single<String> inner = service.call(Single.just("done"));

    assertThat(inner.blockingGet()).isEqualTo("done");
    assertThatThrownBy(service.call(inner)::blockingGet).isInstanceOf(LockTimeoutException.class);
  }

  @Test
  void nestedUni_timesOut() {
    Uni<String> inner = service.call(Uni.createFrom().item("done"));

    assertThat(inner.await().indefinitely()).isEqualTo("done");
    assertThatThrownBy(service.call(inner).await()::indefinitely)
        .isInstanceOf(LockTimeoutException.class);
  }

  @Test
  void call_inALaterThenCompose_timesOut() {
    CompletableFuture<String> first = new CompletableFuture<>();
    CompletableFuture<String> outer = service.call(first.thenCompose(any -> service.call(first)));

    first.complete("done");

    assertThatThrownBy(outer::join).hasCauseInstanceOf(LockTimeoutException.class);
  }
}
