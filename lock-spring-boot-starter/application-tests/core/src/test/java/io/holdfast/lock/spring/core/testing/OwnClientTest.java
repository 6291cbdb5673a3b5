package io.holdfast.lock.spring.core.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.lock.spring.test.AutoConfigureInMemoryLocks;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.test.context.TestPropertySource;

/** A test with in-memory locks, in an application that defines its own client. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("ci")
class OwnClientTest extends LockFixture {

  private static final String WARNING = "does not replace the application's own LockClient bean";

  @AutoConfigureInMemoryLocks
  static class InMemory {}

  private final ApplicationContextRunner test =
      new ApplicationContextRunner()
          .withPropertyValues(
              AutoConfigureInMemoryLocks.class.getAnnotation(TestPropertySource.class).properties())
          .withUserConfiguration(InMemory.class);

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void ownClient_causesOneWarning(boolean isLazy, CapturedOutput log) {
    (isLazy ? test.withBean(LazyInitializationBeanFactoryPostProcessor.class) : test)
        .withBean(LockClient.class, () -> connect(redis().uri()))
        .run(context ->
            assertThat(log).containsOnlyOnce(WARNING).doesNotContain("The starter does not use"));
  }

  @Test
  void embeddedClient_causesNoWarning(CapturedOutput log) {
    test.run(context -> assertThat(context).hasSingleBean(LockClient.class));

    assertThat(log).doesNotContain(WARNING);
  }
}
