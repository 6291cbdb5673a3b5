package io.holdfast.lock.spring.core.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.autoconfigure.LockSetupException;
import io.holdfast.lock.spring.core.LockFixture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.FilteredClassLoader;

/** Applications without optional libraries. */
@Tag("ci")
class AbsentLibraryTest extends LockFixture {

  /** Has a locked method. */
  public static class Bean {

    @DistributedLock("absent")
    public boolean isFreeInside() {
      return isFree("absent");
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "org.springframework.data.redis",
        "org.springframework.boot.actuate",
        "org.springframework.boot.health",
        "io.micrometer",
        "reactor",
        "org.reactivestreams",
        "org.springframework.transaction",
        "io.holdfast.server",
        "org.aspectj",
        "kotlin"
      })
  void withoutIt_methodsAreLocked(String library) {
    application()
        .withClassLoader(new FilteredClassLoader(library))
        .withBean(Bean.class)
        .run(context -> assertThat(context.getBean(Bean.class).isFreeInside()).isFalse());
  }

  @Test
  void withoutTheServer_embeddedFailsTheStart() {
    bare()
        .withClassLoader(new FilteredClassLoader("io.holdfast.server"))
        .withPropertyValues("holdfast.lock.embedded=true")
        .run(context ->
            assertThat(context)
                .getFailure()
                .rootCause()
                .isInstanceOf(LockSetupException.class)
                .hasMessageContaining("io.holdfast:lock-test-server"));
  }

  @Test
  void withoutAnyRedis_theStartFails() {
    bare()
        .withClassLoader(new FilteredClassLoader("org.springframework.data.redis"))
        .run(context -> {
          assertThat(context).hasFailed();
          assertThat(context).getFailure().rootCause().isInstanceOf(LockSetupException.class);
        });
  }

  @Test
  void withAllLibraries_thereIsOneClient() {
    application().run(context -> assertThat(context).hasSingleBean(LockClient.class));
  }
}
