package io.holdfast.lock.engine.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

class FatalErrorsTest {

  private static String fail(String value) {
    throw new NoClassDefFoundError(value);
  }

  @Test
  void errorOfTheSubscriber_afterTheLastSignal_isThrown() {
    Mono<String> result = FatalErrors.signal(Mono.just("a")).map(FatalErrorsTest::fail);

    assertThatThrownBy(result::toFuture).isInstanceOf(NoClassDefFoundError.class);
  }

  @Test
  void errorOfTheSubscriber_beforeTheLastSignal_isSignalled() {
    Flux<String> values = Flux.from(FatalErrors.signal(Flux.just("a", "b")));

    assertThat(values.map(FatalErrorsTest::fail).then().toFuture()).isCompletedExceptionally();
  }
}
