package io.holdfast.lock.engine.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.BackendException;
import org.junit.jupiter.api.Test;

class StartupTest {

  private final Startup startup = new Startup(/* failFast= */ true, () -> false);

  @Test
  void succeed_afterAFailure_replacesIt() {
    BackendException failure = BackendException.permanentFailure("connection refused", null);
    startup.fail(failure);
    assertThatThrownBy(startup::requireSuccess).isSameAs(failure);
    assertThat(startup.isFailing()).isTrue();

    startup.succeed();

    startup.requireSuccess();
    assertThat(startup.isFailing()).isFalse();
  }

  @Test
  void isFailing_ifTheApplicationDoesNotNeedTheConnectionToStart_isFalse() {
    Startup optional = new Startup(/* failFast= */ false, () -> false);
    Startup lazy = new Startup(/* failFast= */ true, () -> true);

    optional.fail(BackendException.permanentFailure("connection refused", null));
    lazy.fail(BackendException.permanentFailure("connection refused", null));

    assertThat(optional.isFailing()).isFalse();
    assertThat(lazy.isFailing()).isFalse();
  }

  @Test
  void requireSuccess_afterAnError_throwsThatError() {
    LinkageError error = new LinkageError("another Netty");
    startup.fail(error);

    assertThatThrownBy(startup::requireSuccess).isSameAs(error);
  }

  @Test
  void requireSuccess_interrupted_throwsAndKeepsTheStatus() {
    Thread.currentThread().interrupt();

    assertThatThrownBy(startup::requireSuccess)
        .isInstanceOf(BackendException.class)
        .hasMessage("interrupted while connecting");
    assertThat(Thread.interrupted()).isTrue();
  }
}
