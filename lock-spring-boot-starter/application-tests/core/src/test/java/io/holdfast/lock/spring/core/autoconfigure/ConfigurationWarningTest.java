package io.holdfast.lock.spring.core.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.DistributedJob;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.autoconfigure.LockProperties;
import io.holdfast.lock.spring.core.LockFixture;
import jakarta.annotation.PostConstruct;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.test.context.support.TestPropertySourceUtils;

/** Mistakes in properties and annotations that do not fail the start. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("ci")
class ConfigurationWarningTest extends LockFixture {

  /** Waits for 5 ms. */
  static class Impatient {

    @DistributedLock(name = "impatient", waitTime = "5")
    public void run() {}
  }

  static class HourInSeconds {

    @DistributedLock(name = "long", maxHold = "3600")
    public void run() {}

    @Scheduled(cron = "-")
    @DistributedJob(name = "nightly", maxHold = "7200")
    public void runNightly() {}
  }

  /** Is called before its bean has a proxy. */
  static class Initialized {

    @PostConstruct
    @DistributedLock("init")
    public void init() {}
  }

  @Test
  void unknownProperty_isLogged(CapturedOutput output) {
    application()
        .withPropertyValues("holdfast.lock.redis.url=redis://elsewhere")
        .run(context -> assertThat(context).hasNotFailed());
    assertThat(output).contains("There is no property holdfast.lock.redis.url");
  }

  @ParameterizedTest
  @ValueSource(strings = {"wait-time", "max-hold", "retain", "shutdown.wait-for-holders"})
  void durationWithoutUnit_isLogged(String property, CapturedOutput output) {
    application()
        .withPropertyValues("holdfast.lock." + property + "=30")
        .run(context -> assertThat(context).hasNotFailed());
    assertThat(output).contains("holdfast.lock." + property + "=30 is in milliseconds. Write 30s");
  }

  @Test
  void durationWithoutUnit_ofAnAnnotation_isLogged(CapturedOutput output) {
    application().withBean(Impatient.class).run(context -> assertThat(context).hasNotFailed());
    assertThat(output).contains("Impatient.run: its waitTime '5' is in milliseconds. Write 5s");
  }

  @Test
  void maxHoldWithoutUnit_ofAnySize_isLogged(CapturedOutput output) {
    application()
        .withPropertyValues("holdfast.lock.max-hold=3600")
        .run(
            context ->
                assertThat(context.getBean(LockProperties.class).maxHold()).hasMillis(3_600));
    assertThat(output).contains("holdfast.lock.max-hold=3600 is in milliseconds. Write 3600s");
  }

  @Test
  void maxHoldWithoutUnit_ofAnAnnotation_isLogged(CapturedOutput output) {
    application().withBean(HourInSeconds.class).run(context -> assertThat(context).hasNotFailed());
    assertThat(output)
        .contains("HourInSeconds.run: its maxHold '3600' is in milliseconds. Write 3600s")
        .contains("HourInSeconds.runNightly: its maxHold '7200' is in milliseconds. Write 7200s");
  }

  @Test
  void lockedInitializationMethod_isLogged(CapturedOutput output) {
    application().withBean(Initialized.class).run(context -> assertThat(context).hasNotFailed());
    assertThat(output).contains("Initialized.init: Spring calls it without the lock");
  }

  @Test
  void openInView_byDefault_isLogged(CapturedOutput output) {
    openInView().run(context -> assertThat(context).hasNotFailed());
    assertThat(output).contains("spring.jpa.open-in-view is enabled by default");
  }

  @Test
  void openInView_thatWasChosen_isNotLogged(CapturedOutput output) {
    openInView()
        .withPropertyValues("spring.jpa.open-in-view=true")
        .run(context -> assertThat(context).hasNotFailed());
    assertThat(output).doesNotContain("open-in-view");
  }

  /** Has the bean of Spring Boot, without JPA. */
  private static ApplicationContextRunner openInView() {
    return application()
        .withBean("openEntityManagerInViewInterceptor", Object.class, Object::new)
        .withBean(Impatient.class);
  }

  @Test
  void validProperties_logNothing(CapturedOutput output) {
    application()
        .withPropertyValues("holdfast.lock.wait-time=0", "holdfast.lock.retain=5000")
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
        .withInitializer(
            context ->
                TestPropertySourceUtils.addInlinedPropertiesToEnvironment(
                    context, "holdfast.lock.embedded=true"))
        .run(context -> assertThat(context).hasSingleBean(LockClient.class));
    assertThat(output).doesNotContain("LOCKS ARE EMBEDDED");
  }

  @Test
  void defaultKeyPrefix_isLoggedOnce(CapturedOutput output) {
    logInfo(() -> application().run(context -> assertThat(context).hasNotFailed()));
    assertThat(output.getOut().split("To separate this application, set holdfast.lock.key-prefix"))
        .hasSize(2);
  }

  @Test
  void ownKeyPrefix_isNotLogged(CapturedOutput output) {
    logInfo(
        () ->
            application()
                .withPropertyValues("holdfast.lock.key-prefix=holdfast")
                .run(context -> assertThat(context).hasNotFailed()));
    assertThat(output).doesNotContain("key-prefix");
  }

  @Test
  void numberOfLockedMethods_isLogged(CapturedOutput output) {
    logInfo(
        () ->
            application()
                .withBean(Impatient.class)
                .run(context -> assertThat(context).hasNotFailed()));
    assertThat(output).contains("Methods with @DistributedLock or @DistributedJob: 1");
  }
}
