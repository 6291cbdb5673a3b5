package io.holdfast.lock.redis.internal.failover;

import static io.holdfast.lock.redis.testing.ReplicatedServers.inTime;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.redis.testing.LogWarnings;
import io.holdfast.lock.redis.testing.MovingMasterFixture;
import io.holdfast.lock.redis.testing.RawRedis;
import io.holdfast.lock.redis.testing.RedisContract;
import io.holdfast.server.testing.MovingHost;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A host name that is pointed at another address while the old server stays up. */
@DisplayName("[real] Moved host name")
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@Timeout(value = 5, unit = MINUTES)
@Tag("ci")
class MovedHostIT extends MovingMasterFixture {

  private MovingHost host;
  private RawRedis old;
  private RawRedis copy;

  @BeforeEach
  void nameTheMaster() {
    host = closed(new MovingHost(servers.master().port()));
    old = RawRedis.at(servers.master().port());
    copy = RawRedis.at(servers.replica().port());
  }

  @Test
  void promotedCopy_isFollowed_andLeasesAreVerified() throws Exception {
    LockClient client = connect(builder(""));
    Lease copied = client.lock("copied").acquire();
    inTime().until(() -> copy.command("EXISTS", "holdfast:{copied}").equals(":1\r\n"));
    copy.command("REPLICAOF", "NO", "ONE");
    Lease missing = client.lock("missing").acquire();
    LogWarnings log = closed(new LogWarnings(Master.class.getName()));

    host.pointAt(servers.replica().port());

    inTime().until(() -> missing.state() == LeaseState.LOST);
    assertThat(copied.release()).isEqualTo(ReleaseResult.RELEASED);
    assertThat(copy.command("EXISTS", "holdfast:{copied}")).isEqualTo(":0\r\n");
    inTime()
        .until(() ->
            log.soFar()
                .toString()
                .contains("the host name locks.test now leads to another master"));
  }

  @Test
  @Tag("slow")
  void serversThatHideTheirIds_areToldApart() throws Exception {
    old.createUser("app", "pw", "-info");
    copy.createUser("app", "pw", "-info");
    copy.command("REPLICAOF", "NO", "ONE");
    Lease missing = connect(builder("app:pw@")).lock(NAME).acquire();

    host.pointAt(servers.replica().port());

    inTime().until(() -> missing.state() == LeaseState.LOST);
  }

  @Test
  @Tag("slow")
  void connectionThatAwaitsReplicas_followsToo() {
    connect(builder("").awaitReplicas(1, Duration.ofSeconds(1)));
    copy.command("REPLICAOF", "NO", "ONE");

    host.pointAt(servers.replica().port());

    inTime().until(() -> connections(old).isEmpty() && connections(copy).size() == 3);
  }

  @Test
  void newAddressOfABalancer_keepsTheConnections() {
    assertKeepsTheConnections("", address.port());
  }

  @ParameterizedTest
  @ValueSource(strings = {"-info", "-pubsub"})
  @Tag("slow")
  void newAddressOfABalancer_withoutARight_keepsTheConnections(String withheld) {
    old.createUser("app", "pw", withheld);

    assertKeepsTheConnections("app:pw@", address.port());
  }

  @Test
  @Tag("slow")
  void replica_isNotFollowed() {
    assertKeepsTheConnections("", servers.replica().port());
  }

  private RedisLocks.Builder builder(String user) {
    return RedisContract.patient().client(host.client(user));
  }

  private void assertKeepsTheConnections(String user, int port) {
    connect(builder(user));
    List<String> before = connections(old);

    host.pointAt(port);
    inTime().until(host.nextCheck());

    inTime().untilAsserted(() -> assertThat(connections(old)).hasSize(2).isEqualTo(before));
  }

  /** Returns the IDs of the connections, without those of replicas and of this test. */
  private static List<String> connections(RawRedis server) {
    return server
        .command("CLIENT", "LIST")
        .lines()
        .filter(line ->
            line.matches("id=.* flags=[Pt]+ .*|id=.* flags=N .*cmd=(eval|ping|info|hello).*"))
        .map(line -> line.substring(0, line.indexOf(' ')))
        .toList();
  }
}
