package io.holdfast.lock.spring.core.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.core.LockFixture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.test.context.support.TestPropertySourceUtils;

/** Mistakes in properties and annotations that do not fail the start. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("ci")
class ConfigurationWarningTest extends LockFixture {

  static class Impatient {

    @DistributedLock(name = "impatient", waitTime = "5ms")
    public void run() {}
  }

  @Test
  void validProperties_logNothing(CapturedOutput output) {
    application()
        .withPropertyValues("holdfast.lock.wait-time=0", "holdfast.lock.retain=5000ms")
        .run(context -> assertThat(context).hasNotFailed());
    assertThat(output).doesNotContain("PropertyCheck");
  }

  @ParameterizedTest
  @CsvSource({"lease-time,48h,leaseTime", "wait-time,-5s,waitTime", "key-prefix,{x},keyPrefix"})
  void valueOutsideItsLimits_isRejected(String property, String value, String option) {
    application()
        .withPropertyValues("holdfast.lock." + property + "=" + value)
        .withBean(Impatient.class)
        .run(context -> assertRejected(context, option + " must be", "Correct its value"));
  }

  @Test
  void embeddedLocks_areLogged(CapturedOutput output) {
    bare()
        .withPropertyValues("holdfast.lock.embedded=true")
        .run(context -> assertThat(context).hasNotFailed());
    assertThat(output).contains("LOCKS ARE EMBEDDED");
  }

  /** As {@code @AutoConfigureInMemoryLocks} does. */
  @Test
  void embeddedLocks_chosenByATest_areNotLogged(CapturedOutput output) {
    bare()
        .withInitializer(context ->
            TestPropertySourceUtils.addInlinedPropertiesToEnvironment(
                context, "holdfast.lock.embedded=true"))
        .run(context -> assertThat(context).hasSingleBean(LockClient.class));
    assertThat(output).doesNotContain("LOCKS ARE EMBEDDED");
  }

  @Test
  void numberOfLockedMethods_isLogged(CapturedOutput output) {
    logInfo(() ->
        application().withBean(Impatient.class).run(context -> assertThat(context).hasNotFailed()));
    assertThat(output).contains("Methods with @DistributedLock or @DistributedJob: 1");
  }
}
