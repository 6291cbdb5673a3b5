package io.holdfast.lock.spring.core.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.lock.testkit.ExpectedErrors;
import io.holdfast.server.embedded.FaultyRedis;
import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.faults.LinkFault;
import io.holdfast.server.testing.FreePort;
import io.holdfast.server.testing.MovingHost;
import io.lettuce.core.resource.ClientResources;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** An application that has a host name in {@code spring.data.redis.host}. */
@Tag("ci")
class HostNameTest extends LockFixture {

  private static final Duration LIMIT = Duration.ofMinutes(1);

  private final MovingHost host = new MovingHost(redis().port());
  private final InMemoryRedis other = InMemoryRedis.start();

  @AfterEach
  void stop() {
    other.close();
    host.close();
  }

  private ApplicationContextRunner named() {
    return withRedisOfBoot(bare(), redis().port())
        .withPropertyValues("spring.data.redis.host=" + MovingHost.NAME)
        .withBean(ClientResources.class, host::resources);
  }

  @Test
  void firstAddressThatIsDead_isSkipped() {
    host.pointAt(FreePort.next(), redis().port());

    named()
        .run(context -> {
          context.getBean(LockClient.class).lock("second").acquire();

          assertThat(isFree("second")).isFalse();
        });
  }

  @Test
  void reconnect_whileLookupsFail_succeeds() {
    try (FaultyRedis link = FaultyRedis.inFrontOf(redis())) {
      host.pointAt(link.port());
      named()
          .run(context -> {
            LockClient client = context.getBean(LockClient.class);

            host.pointAt();
            link.inject(new LinkFault.Reset());

            assertThat(client.lock("reconnected").tryAcquire(LIMIT)).isPresent();
          });
    }
  }

  @Test
  void oneWrongAnswer_keepsTheLease() {
    named()
        .run(context -> {
          Lease lease = context.getBean(LockClient.class).lock("kept").acquire();

          host.answerOnce(other.port());
          await().atMost(LIMIT).until(host.nextCheck());

          assertThat(lease.release()).isEqualTo(ReleaseResult.RELEASED);
        });
  }

  @Test
  void answerWithTwoMasters_isLoggedAsAnError() {
    host.pointAt(redis().port(), other.port());

    try (ExpectedErrors errors = ExpectedErrors.with(":" + other.port())) {
      named().run(context -> errors.await(1, ":" + redis().port()));
    }
  }
}
