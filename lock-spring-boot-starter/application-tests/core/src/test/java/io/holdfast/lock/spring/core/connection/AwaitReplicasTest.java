package io.holdfast.lock.spring.core.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Guarantee;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.server.embedded.Topology;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** The properties that make grants wait for replicas. */
@Tag("ci")
class AwaitReplicasTest extends LockFixture {

  private static final String REPLICAS = "holdfast.lock.redis.await-replicas.replicas=";

  private static void assertGrants(ApplicationContextRunner application, Guarantee expected) {
    application.run(context -> {
      try (Lease lease = context.getBean(LockClient.class).lock("order").acquire()) {
        assertThat(lease.guarantee()).isEqualTo(expected);
      }
    });
  }

  @Test
  void separateRedis_awaitsThem() {
    try (Topology servers = Topology.primaryWithReplicas(1)) {
      assertGrants(
          bare()
              .withPropertyValues(
                  "holdfast.lock.redis.uri=" + servers.primary().uri(), REPLICAS + 1),
          new Guarantee.Replicas(1));
    }
  }

  @Test
  void redisOfTheApplication_awaitsThem() {
    try (Topology servers = Topology.primaryWithReplicas(1)) {
      assertGrants(
          withRedisOfBoot(bare(), servers.primary().port()).withPropertyValues(REPLICAS + 1),
          new Guarantee.Replicas(1));
    }
  }

  @Test
  void embeddedServer_awaitsNone() {
    assertGrants(
        bare().withPropertyValues("holdfast.lock.embedded=true", REPLICAS + 1),
        Guarantee.ONE_SERVER);
  }

  @Test
  void negativeNumber_isRejected() {
    application()
        .withPropertyValues(REPLICAS + "-1")
        .run(context -> assertRejected(context, "replicas must be", ""));
  }

  @Test
  void timeoutAboveThatOfARequest_isRejected() {
    application()
        .withPropertyValues(REPLICAS + 1, "holdfast.lock.redis.await-replicas.timeout=40s")
        .run(context ->
            assertRejected(context, "less than the requestTimeout", "holdfast.lock.redis"));
  }
}
