package io.holdfast.lock.spring.core.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.autoconfigure.LockAnnotationAutoConfiguration;
import io.holdfast.lock.spring.autoconfigure.LockAutoConfiguration;
import io.holdfast.lock.spring.core.Bare;
import io.holdfast.lock.spring.core.LockFixture;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.support.PropertySourcesPlaceholderConfigurer;
import org.springframework.core.env.MapPropertySource;

/** The boolean properties that decide which beans exist. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("ci")
class SwitchTest extends LockFixture {

  /** Unlike {@code withPropertyValues}, keeps blanks and types. */
  private static ApplicationContextRunner with(
      ApplicationContextRunner application, String name, Object value) {
    MapPropertySource file = new MapPropertySource("file", Map.of("holdfast.lock." + name, value));
    return application
        .withBean(Bare.Worker.class)
        .withInitializer(context -> context.getEnvironment().getPropertySources().addFirst(file));
  }

  @ParameterizedTest
  @CsvSource({
    "enabled, 'true '",
    "enabled, on",
    "enabled, 1",
    "annotation.enabled, 'true '",
    "annotation.enabled, yes",
    "annotation.enabled, 1"
  })
  void spellingOfTrue_locksMethods(String name, String value) {
    with(application(), name, value)
        .run(context ->
            assertThat(context.getBean(Bare.Worker.class).work("1")).isEqualTo("locked"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"false ", "off", "0"})
  void spellingOfFalse_switchesLocksOff_withoutAnError(String value, CapturedOutput output) {
    with(bare(), "enabled", value)
        .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(LockClient.class));
    assertThat(output).doesNotContain("SwitchCheck");
  }

  @Test
  void locksOff_areNamedInOneLine(CapturedOutput output) {
    with(bare(), "enabled", "false").run(context -> assertThat(context).hasNotFailed());
    assertThat(output.getAll().lines().filter(line -> line.contains("holdfast.lock.enabled")))
        .singleElement()
        .asString()
        .contains("WARN", "enabled=false, so annotated methods run without their locks");
  }

  @Test
  void locksOn_areNotNamed(CapturedOutput output) {
    with(application(), "enabled", "true").run(context -> assertThat(context).hasNotFailed());
    assertThat(output).doesNotContain("holdfast.lock.enabled");
  }

  /** To find a bean by type, Spring creates such a factory, even before it can inject fields. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void factoryBean_whoseTypeIsUnknownAtFirst_getsItsValues(boolean isOn) {
    with(application(), "enabled", isOn)
        .withBean(PropertySourcesPlaceholderConfigurer.class)
        .withUserConfiguration(Greeting.class)
        .withPropertyValues("greeting=hello")
        .run(context ->
            assertThat(context.getBean(AtomicReference.class).toString()).isEqualTo("hello"));
  }

  /** Spring reads the nested classes of a configuration only if it is a component. */
  @Test
  void subclassOfTheAutoConfiguration_withoutAnnotations_locksMethods() {
    new ApplicationContextRunner()
        .withPropertyValues(longTimeouts())
        .withPropertyValues("holdfast.lock.embedded=true")
        .withUserConfiguration(LockAutoConfiguration.class, OwnAnnotations.class)
        .withBean(Bare.Worker.class)
        .run(context ->
            assertThat(context.getBean(Bare.Worker.class).work("1")).isEqualTo("locked"));
  }

  /** An application's configuration may be conditional on this bean. */
  @Test
  void locksOff_leaveNoBeanOfTheAutoConfiguration() {
    with(bare(), "enabled", "false")
        .run(context -> assertThat(context).doesNotHaveBean(LockAutoConfiguration.class));
  }

  @Test
  void spellingOfFalse_forAnnotations_namesTheUnlockedBeans(CapturedOutput output) {
    with(application(), "annotation.enabled", "off")
        .run(context -> assertThat(context).hasNotFailed());
    assertThat(output).contains("annotation.enabled=false, so", "Worker] run without their locks");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ture", "\"true\"", "", "true # comment"})
  void noBoolean_failsTheStart(String value) {
    with(bare(), "enabled", value)
        .run(context ->
            assertRejected(
                context,
                "enabled is [" + value + "], which is not a boolean",
                "Write true or false"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"annotation.enabled", "integration.enabled", "shedlock.enabled"})
  void noBoolean_forAPart_failsTheStart(String name) {
    with(application(), name, "ture")
        .run(context -> assertRejected(context, name + " is [ture]", "Write true or false"));
  }

  /** YAML makes a number of {@code enabled: 1}, which Spring Boot does not bind to a boolean. */
  @Test
  void number_failsTheStart() {
    with(bare(), "enabled", 1)
        .run(context -> assertRejected(context, "is not a boolean", "Write true or false"));
  }

  @Test
  void placeholderWithoutValue_failsTheStart() {
    with(application(), "enabled", "${absent}")
        .run(context -> assertThat(context).getFailure().hasStackTraceContaining("absent"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"integration.enabled", "shedlock.enabled"})
  void placeholderWithoutValue_inASwitchThatNoConditionReads_isIgnored(String name) {
    ApplicationContextRunner application =
        new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(LockAutoConfiguration.class))
            .withPropertyValues(longTimeouts())
            .withPropertyValues("holdfast.lock.redis.uri=" + redis().uri())
            .withConfiguration(AutoConfigurations.of(LockAnnotationAutoConfiguration.class));

    with(application, name, "${absent}").run(context -> assertThat(context).hasNotFailed());
  }

  @Test
  void spellingOfTrue_forEmbedded_withoutARedis_startsTheServer(CapturedOutput output) {
    with(bare(), "embedded", "on")
        .run(context ->
            assertThat(context.getBean(Bare.Worker.class).work("1")).isEqualTo("locked"));
    assertThat(output).contains("LOCKS ARE EMBEDDED");
  }

  @Test
  void spellingOfTrue_forEmbedded_leavesLocksOnARedis_withAWarning(CapturedOutput output) {
    with(application(), "embedded", "on")
        .run(context -> {
          try (Lease lease = context.getBean(LockClient.class).lock("switch").acquire()) {
            assertThat(isFree(lease.lockName())).isFalse();
          }
        });
    assertThat(output)
        .contains("does not use holdfast.lock.embedded, because locks use a separate");
  }

  @Test
  void missingConfigurationOfAnnotations_failsTheStart() {
    new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(LockAutoConfiguration.class))
        .withPropertyValues(longTimeouts())
        .withPropertyValues("holdfast.lock.redis.uri=" + redis().uri())
        .withBean(Bare.Worker.class)
        .run(context ->
            assertRejected(context, "Worker] would run without their locks", "do not exclude it"));
  }

  static class OwnAnnotations extends LockAnnotationAutoConfiguration {}

  static class Greeting implements FactoryBean<Object>, InitializingBean {

    @Value("${greeting}")
    String text;

    private Object product;

    @Override
    public void afterPropertiesSet() {
      product = new AtomicReference<>(text);
    }

    @Override
    public Object getObject() {
      return product;
    }

    @Override
    public Class<?> getObjectType() {
      return product == null ? null : product.getClass();
    }
  }
}
