package io.holdfast.lock.engine.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.BackendException;
import org.junit.jupiter.api.Test;

class StartupTest {

  private final Startup startup = new Startup(() -> true);

  @Test
  void requireSuccess_afterAFailureAndALaterConnection_throwsTheFailure() {
    BackendException failure = BackendException.permanentFailure("wrong password", null);
    startup.fail(failure);
    startup.succeed();

    assertThatThrownBy(startup::requireSuccess).isSameAs(failure);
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
