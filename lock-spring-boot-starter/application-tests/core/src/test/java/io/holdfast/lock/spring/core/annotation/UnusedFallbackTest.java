package io.holdfast.lock.spring.core.annotation;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.LockFailureHandler;
import io.holdfast.lock.spring.OnFailure;
import io.holdfast.lock.spring.core.LockFixture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A fallback or handler that no failure policy selects. */
@Tag("ci")
class UnusedFallbackTest extends LockFixture {

  interface Handler extends LockFailureHandler {}

  static class WithFallback implements Runnable {
    @Override
    @DistributedLock(name = "a", fallback = "misspelled")
    public void run() {}
  }

  @DistributedLock(name = "a", onFailure = OnFailure.SKIP, handler = Handler.class)
  static class WithHandler {
    public void open() {}

    public void shut() {}
  }

  static class Used {
    @DistributedLock(name = "a", onFailure = OnFailure.FALLBACK, fallback = "instead")
    public void whenBusy() {}

    @DistributedLock(name = "a", onUnavailable = OnFailure.FALLBACK, fallback = "instead")
    public void whenDown() {}

    public void instead() {}
  }

  @ParameterizedTest
  @ValueSource(classes = {WithFallback.class, WithHandler.class})
  void withoutThePolicy_failsTheStart(Class<?> bean) {
    application()
        .withBean(bean)
        .run(context -> assertRejected(context, "is never called", "OnFailure.FALLBACK"));
  }

  @Test
  void withEitherPolicy_isAccepted() {
    application().withBean(Used.class).run(context -> assertThat(context).hasNotFailed());
  }
}
