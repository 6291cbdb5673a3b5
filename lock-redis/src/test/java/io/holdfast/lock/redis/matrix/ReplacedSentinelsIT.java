package io.holdfast.lock.redis.matrix;

import static io.holdfast.lock.redis.testing.MovingMasterFixture.NAME;
import static io.holdfast.lock.redis.testing.MovingMasterFixture.canAcquire;
import static io.holdfast.lock.redis.testing.ReplicatedServers.inTime;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.redis.testing.LogWarnings;
import io.holdfast.lock.redis.testing.RawRedis;
import io.holdfast.server.testing.RealRedis;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

/** Sentinels that move to other addresses while a client is connected. */
@DisplayName("[real] Replaced Sentinels")
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@Tag("ci")
class ReplacedSentinelsIT extends ReplicaFixture {

  private RealRedis configured;
  private LogWarnings log;

  @BeforeEach
  void startSentinel() {
    configured = newSentinel();
    log = closed(new LogWarnings("io.holdfast.lock.redis.internal.failover.SentinelGroup"));
  }

  private RealRedis newSentinel() {
    return closed(RealRedis.startSentinel(servers.master().port(), "user app on >pw &* +@all"));
  }

  private LockClient connect() {
    return settings("redis-sentinel://127.0.0.1:" + configured.port() + "#main")
        .sentinelUser("app", "pw")
        .connect();
  }

  private static String at(RealRedis server, String command) {
    return RawRedis.at(server.port()).command(command.split(" ", -1));
  }

  private static boolean hasSubscriber(RealRedis sentinel) {
    return at(sentinel, "CLIENT LIST TYPE pubsub").contains("user=app");
  }

  /** Starts a Sentinel, and stops the old one some seconds after they have found each other. */
  private RealRedis replace(RealRedis old) {
    RealRedis next = newSentinel();
    inTime()
        .during(Duration.ofSeconds(3))
        .until(() -> at(old, "SENTINEL SENTINELS main").contains("\n" + next.port() + "\r"));
    old.kill();
    inTime().until(() -> hasSubscriber(next));
    return next;
  }

  private void awaitWarning(String text) {
    inTime()
        .untilAsserted(() ->
            assertThat(log.soFar())
                .anyMatch(line -> line.contains(text) && line.contains(":" + configured.port())));
  }

  @Test
  void failover_afterAllSentinelsWereReplacedTwice_isFollowed() throws Exception {
    LockClient client = connect();
    Lease lease = client.lock(NAME).acquire();
    RealRedis last = replace(replace(configured));

    inTime().until(() -> at(last, "SENTINEL FAILOVER main").equals("+OK\r\n"));
    inTime().until(() -> at(servers.replica(), "ROLE").contains("master"));
    servers.master().kill();

    inTime().until(() -> canAcquire(client));
    assertThat(lease.release()).isEqualTo(ReleaseResult.RELEASED);
    awaitWarning("Following other Sentinels");
  }

  @Test
  @Tag("slow")
  void configuredSentinel_thatIsBack_replacesTheDiscoveredOnes() {
    connect();
    RealRedis discovered = replace(configured);

    configured.restart();

    inTime().until(() -> hasSubscriber(configured) && !hasSubscriber(discovered));
  }

  @Test
  @Tag("slow")
  void discoveredSentinel_thatAnswers_causesOneWarning() {
    connect();

    replace(configured);

    awaitWarning("Following other Sentinels");
    assertThat(log.soFar()).filteredOn(line -> line.contains(":" + configured.port())).hasSize(1);
  }

  @Test
  void lossOfTheLastSentinel_isLogged_alsoWithoutTheRightToListThem() {
    at(configured, "ACL SETUSER app -sentinel +sentinel|master +sentinel|get-master-addr-by-name");
    LockClient client = connect();
    inTime().until(() -> hasSubscriber(configured));

    configured.kill();

    awaitWarning("cannot follow a failover");
    inTime().until(() -> canAcquire(client));
  }
}
