package io.holdfast.lock.spring.core.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.redlock.RedLockClient;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.server.embedded.ClusterTopology;
import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.embedded.Topology;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** The settings of a quorum work as people write them, or are refused with their cause. */
@Tag("ci")
class QuorumSettingsTest extends LockFixture {

  private static final String NODES = "holdfast.lock.redlock.nodes";

  private final List<InMemoryRedis> masters =
      Stream.generate(InMemoryRedis::start).limit(3).toList();

  @AfterEach
  void stopMasters() {
    masters.forEach(InMemoryRedis::close);
  }

  /** Returns an application whose property has the addresses of the masters in place of %s. */
  private ApplicationContextRunner withNodes(String value) {
    Object[] uris = masters.stream().map(InMemoryRedis::uri).toArray();
    return bare()
        .withPropertyValues(
            NODES + value.formatted(uris), "holdfast.lock.redlock.delayed-restart=no-node");
  }

  private static void assertHasThreeMasters(AssertableApplicationContext context) {
    assertThat(context.getBean(RedLockClient.class).status().nodes()).hasSize(3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"=%s,%s,%s,", "=,%s, ,%s,%s", "=%s %s\n%s", "[0]=%s,%s,%s"})
  void list_withEmptyEntriesOrOtherSeparators_formsAQuorum(String value) {
    withNodes(value).run(QuorumSettingsTest::assertHasThreeMasters);
  }

  @Test
  void maxWaiters_limitsTheClientOfAQuorum() {
    withNodes("=%s,%s,%s")
        .withPropertyValues("holdfast.lock.max-waiters=1")
        .run(context -> {
          DistributedLock lock = context.getBean(RedLockClient.class).lock("item");
          Lease held = lock.acquireAsync().toCompletableFuture().get();
          CompletableFuture<Lease> first = lock.acquireAsync().toCompletableFuture();

          assertThatThrownBy(lock::acquire).hasMessageContaining("its limit is 1");

          held.release();
          first.get().release();
        });
  }

  @Test
  void maxWaiters_zero_failsTheStart() {
    withNodes("=%s,%s,%s")
        .withPropertyValues("holdfast.lock.max-waiters=0")
        .run(context -> assertRejected(context, "maxWaiters must be 1 or more", "Correct"));
  }

  @Test
  void clusterNodes_withATrailingComma_areAccepted() {
    try (ClusterTopology cluster = Topology.cluster(1, 0)) {
      bare()
          .withPropertyValues("holdfast.lock.redis.cluster-nodes=" + cluster.uris().get(0) + ",")
          .run(context -> assertThat(context).hasNotFailed());
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ="%s,%s,%s"          | quotes or brackets are part of the value
          ="%s %s %s"          | quotes or brackets are part of the value
          =[%s, %s, %s]        | quotes or brackets are part of the value
          =${UNSET_MASTERS}    | a variable, such as ${NAME}, that was not replaced
          =%s,%s,${UNSET_HOST} | a variable, such as ${NAME}, that was not replaced
          =%s;%s;%s            | it lists several servers
          """)
  void invalidList_isRejectedWithItsCause(String value, String cause) {
    withNodes(value).run(context -> assertRejected(context, cause, "Correct " + NODES));
  }

  @Test
  void map_withoutAnotherRedis_isRejectedWithItsCause() {
    withNodes(".first=%s")
        .run(context -> assertRejected(context, NODES + " is written as a map", "with commas"));
  }

  @Test
  void map_besideTheApplicationsRedis_isRejected() {
    withRedisOfBoot(withNodes(".first=%s"), redis().port())
        .run(context -> assertRejected(context, NODES + " is written as a map", "with commas"));
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void listElement_inAnEnvironmentVariable_isNotTakenForAMap(CapturedOutput output) {
    var variables =
        new SystemEnvironmentPropertySource(
            "test-systemEnvironment", Map.of("HOLDFAST_LOCK_ACCEPTED_MISTAKES_0_", "x"));

    withNodes("=%s,%s,%s")
        .withInitializer(
            context -> context.getEnvironment().getPropertySources().addFirst(variables))
        .run(context -> assertThat(context).hasNotFailed());

    assertThat(output).doesNotContain("accepted-mistakes is written as a map");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          key-prefix={a}                 | keyPrefix        | Correct its value
          redlock.drift-factor=2         | driftFactor      | Correct its value
          redlock.longest-lease-time=25h | longestLeaseTime | Correct its value
          redlock.node-timeout=1h        | nodeTimeout      | Correct its value
          redlock.longest-lease-time=1m  | longestLeaseTime | holdfast.lock.lease-time
          lease-time=15s                 | nodeTimeout      | holdfast.lock.lease-time
          retain=1s                      | cannot retain    | holdfast.lock.retain=0s
          """)
  void invalidSetting_getsAdviceForThatSetting(String setting, String problem, String advice) {
    withNodes("=%s,%s,%s")
        .withPropertyValues("holdfast.lock." + setting)
        .run(context -> assertRejected(context, problem, advice));
  }

  @Test
  void inheritedUri_isRejected_untilItIsEmptyAsAdvised() {
    ApplicationContextRunner both =
        withNodes("=%s,%s,%s").withPropertyValues("holdfast.lock.redis.uri=" + redis().uri());

    both.run(context -> assertRejected(context, "both a quorum", "'holdfast.lock.redis.uri='"));
    both.withPropertyValues("holdfast.lock.redis.uri=")
        .run(QuorumSettingsTest::assertHasThreeMasters);
  }
}
