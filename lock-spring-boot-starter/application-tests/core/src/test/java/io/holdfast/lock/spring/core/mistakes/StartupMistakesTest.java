package io.holdfast.lock.spring.core.mistakes;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.LockKind;
import io.holdfast.lock.spring.core.LockFixture;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.env.MapPropertySource;
import org.springframework.transaction.annotation.Transactional;

/**
 * Annotations that disagree, properties without effect, and what the policy does about findings.
 */
@ExtendWith(OutputCaptureExtension.class)
@Tag("ci")
class StartupMistakesTest extends LockFixture {

  static class Kinds {
    @DistributedLock(name = "prices", key = "#{#id}", kind = LockKind.READ)
    public void read(long id) {}

    @DistributedLock(name = "prices", key = "#{#p0}")
    public void update(long id) {}
  }

  static class Permits {
    @DistributedLock(name = "export", kind = LockKind.PERMIT, permits = 2)
    public void few(long id) {}

    @DistributedLock(name = "export", kind = LockKind.PERMIT, permits = 5)
    public void many(long id) {}
  }

  static class Fences {
    @DistributedLock(name = "account", fenced = true)
    public void deposit(long id) {}

    @DistributedLock("account")
    public void withdraw(long id) {}
  }

  static class Right {
    @DistributedLock(name = "prices", kind = LockKind.READ)
    public void read(long id) {}

    @DistributedLock(name = "prices", kind = LockKind.WRITE, fenced = true)
    public void write(long id) {}

    @Transactional(readOnly = true, timeoutString = "${unset:5}")
    @DistributedLock(name = "prices", kind = LockKind.WRITE)
    public void view(long id) {}

    @DistributedLock(name = "prices", key = "shop/#{#id}")
    public void ofShop(long id) {}

    @DistributedLock(name = "prices", key = "article/#{#id}", kind = LockKind.READ)
    public void ofArticle(long id) {}
  }

  private static ApplicationContextRunner with(String policy, Class<?>... beans) {
    return application()
        .withUserConfiguration(beans)
        .withBean(NoDatabases.class)
        .withPropertyValues("holdfast.lock.mistakes=" + policy);
  }

  private static void assertStarts(ApplicationContextRunner application) {
    application.run(context -> assertThat(context).hasNotFailed());
  }

  @Test
  void mutexAndReadLock_ofOneName_areReported(CapturedOutput output) {
    assertStarts(with("warn", Kinds.class));

    assertThat(output)
        .containsSubsequence(
            "Lock 'prices:*' is READ in", "Kinds.read and MUTEX in", "Kinds.update");
  }

  @Test
  void twoNumbersOfPermits_areReported(CapturedOutput output) {
    assertStarts(with("warn", Permits.class));

    assertThat(output)
        .containsSubsequence("permits = 2 in", "Permits.few and 5 in", "Permits.many");
  }

  @Test
  void writerWithoutTheFence_isReported(CapturedOutput output) {
    assertStarts(with("warn", Fences.class));

    assertThat(output).containsSubsequence("Fences.deposit, but not in", "Fences.withdraw");
  }

  @Test
  void annotationsThatAgree_start() {
    assertStarts(with("fail", Right.class));
  }

  @Test
  void fail_refusesTheStartupWithAllFindings() {
    with("fail", Kinds.class, Permits.class)
        .run(context ->
            assertThat(context)
                .getFailure()
                .hasMessageContainingAll("mixed-kinds:prices:*", "mixed-permits:export"));
  }

  @Test
  void off_asYamlReadsIt_reportsNothing(CapturedOutput output) {
    assertStarts(
        application()
            .withBean(Kinds.class)
            .withInitializer(context ->
                context
                    .getEnvironment()
                    .getPropertySources()
                    .addFirst(
                        new MapPropertySource("yaml", Map.of("holdfast.lock.mistakes", false)))));

    assertThat(output).doesNotContain("mixed-kinds");
  }

  @Test
  void lineOfTheWarning_acceptsItAndTheEarlierOnes(CapturedOutput output) {
    String earlier = "holdfast.lock.accepted-mistakes=mixed-permits:export";
    assertStarts(with("warn", Kinds.class, Permits.class).withPropertyValues(earlier));
    String line =
        output
            .getAll()
            .substring(output.getAll().lastIndexOf(earlier))
            .lines()
            .findFirst()
            .orElseThrow();

    assertStarts(with("fail", Kinds.class, Permits.class).withPropertyValues(line));
  }

  @Test
  void disabledAnnotations_areAPlainWarning(CapturedOutput output) {
    assertStarts(
        with("fail", Kinds.class).withPropertyValues("holdfast.lock.annotation.enabled=false"));

    assertThat(output).contains("Kinds] run without their locks");
  }

  @Test
  void disabledAnnotations_thatNoBeanHas_areNotReported(CapturedOutput output) {
    assertStarts(application().withPropertyValues("holdfast.lock.annotation.enabled=false"));

    assertThat(output).doesNotContain("without their locks");
  }

  @Test
  void otherPropertiesBelowHoldfast_areNotReported(CapturedOutput output) {
    assertStarts(
        application()
            .withPropertyValues("holdfast.version=1", "holdfast.redis.uri=" + redis().uri()));

    assertThat(output).doesNotContain("There is no property");
  }

  @ParameterizedTest
  @CsvSource({
    "holdfast.redis.uri, redis.uri",
    "holdfast.redlock.nodes[0], redlock.nodes",
    "holdfast.locks.keyPrefix, key-prefix",
    "spring.holdfast.lock.max-hold, max-hold"
  })
  void wrongPrefix_failsTheStart(String wrong, String meant, CapturedOutput output) {
    withoutKeyPrefix()
        .withPropertyValues("holdfast.lock.embedded=true", wrong + "=secret")
        .run(context ->
            assertRejected(context, "There is no property", "Write holdfast.lock." + meant));

    assertThat(output).doesNotContain("secret");
  }
}
