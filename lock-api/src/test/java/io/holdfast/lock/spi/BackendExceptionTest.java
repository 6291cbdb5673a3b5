package io.holdfast.lock.spi;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.BackendException;
import org.junit.jupiter.api.Test;

class BackendExceptionTest {

  @Test
  void withoutEffect_keepsEverythingElse() {
    Throwable cause = new IllegalStateException();
    BackendException failure = BackendException.transientFailure("not connected", cause);
    assertThat(failure.isWithoutEffect()).isFalse();

    BackendException harmless = failure.withoutEffect();

    assertThat(harmless).hasMessage("not connected").hasCause(cause);
    assertThat(harmless.isWithoutEffect()).isTrue();
    assertThat(harmless.isRetryable()).isTrue();
    assertThat(harmless.withoutEffect()).isSameAs(harmless);
  }
}
