package io.holdfast.lock.spring.core.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.core.LockFixture;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** The default options of an application's own client, which annotated methods do not use. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("ci")
class OwnClientOptionsTest extends LockFixture {

  private static final String WARNING =
      "do not use the defaultOptions of the LockClient bean 'own'";
  private static final Duration TIME = Duration.ofSeconds(5);

  static class Orders {
    @DistributedLock("order")
    public void ship() {}

    @DistributedLock(name = "mail", waitTime = "0s")
    public void remind() {}
  }

  static class WithOwnLeaseTime {
    @DistributedLock(name = "order", leaseTime = "30s")
    public void ship() {}
  }

  private static ApplicationContextRunner withOwnClient(LockOptions.Builder defaults) {
    return bare()
        .withBean(
            "own",
            LockClient.class,
            () ->
                RedisLocks.builder()
                    .uri(redis().uri())
                    .connectTimeout(Duration.ofMinutes(2))
                    .defaultOptions(defaults.build())
                    .connect());
  }

  private static void start(ApplicationContextRunner application) {
    application.run(context -> assertThat(context).hasNotFailed());
  }

  private static LockOptions.Builder options() {
    return LockOptions.builder();
  }

  static List<Arguments> changedOptions() {
    String inCode = "works only in code";
    return List.of(
        Arguments.of("leaseTime", options().leaseTime(TIME), "set holdfast.lock.lease-time"),
        Arguments.of("waitTime", options().waitTime(TIME), "set holdfast.lock.wait-time"),
        Arguments.of("maxHold", options().maxHold(TIME), "set holdfast.lock.max-hold"),
        Arguments.of("retain", options().retain(TIME), "set holdfast.lock.retain"),
        Arguments.of("interruptOnLoss", options().interruptOnLoss(true), "in the annotation"),
        Arguments.of("fixedLease", options().renewed(false), inCode),
        Arguments.of("fair", options().fair(false), inCode),
        Arguments.of("localHandover", options().localHandover(2, TIME), inCode),
        Arguments.of("retryTime", options().retryTime(TIME), inCode));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("changedOptions")
  void changedOption_thatAMethodLacks_isNamedWithItsFix(
      String name, LockOptions.Builder defaults, String advice, CapturedOutput output) {
    start(withOwnClient(defaults).withBean(Orders.class));

    assertThat(output).containsOnlyOnce(WARNING).contains("options: " + name + ", as on ", advice);
  }

  @Test
  void changedOption_thatThePropertyRepeats_isNotNamed(CapturedOutput output) {
    start(
        withOwnClient(options().leaseTime(TIME))
            .withBean(Orders.class)
            .withPropertyValues("holdfast.lock.lease-time=5s"));

    assertThat(output).doesNotContain(WARNING);
  }

  @Test
  void changedOption_thatEachAnnotationSets_isNotNamed(CapturedOutput output) {
    start(withOwnClient(options().leaseTime(TIME)).withBean(WithOwnLeaseTime.class));

    assertThat(output).doesNotContain(WARNING);
  }

  @Test
  void changedOption_withoutAnnotatedMethods_isNotNamed(CapturedOutput output) {
    start(withOwnClient(options().leaseTime(TIME).fair(false)));

    assertThat(output).doesNotContain(WARNING);
  }

  @Test
  void unchangedOptions_besideOtherProperties_areNotNamed(CapturedOutput output) {
    start(withOwnClient(options()).withBean(Orders.class));

    assertThat(output).doesNotContain(WARNING);
  }

  @Test
  void maxWaiters_besideAnOwnClient_isNamedAsUnused(CapturedOutput output) {
    start(withOwnClient(options()).withPropertyValues("holdfast.lock.max-waiters=50"));

    assertThat(output)
        .contains("does not use holdfast.lock.max-waiters", "Call maxWaiters on the builder");
  }
}
