package io.holdfast.lock.redis.matrix;

import static io.holdfast.lock.redis.testing.MovingMasterFixture.NAME;
import static io.holdfast.lock.redis.testing.MovingMasterFixture.canAcquire;
import static io.holdfast.lock.redis.testing.ReplicatedServers.inTime;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.redis.testing.RawRedis;
import io.holdfast.server.faults.LinkFault;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

/** One address for a master and its replica, such as a load balancer, a service or a DNS name. */
@DisplayName("[real]")
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@Tag("ci")
class MovingMasterIT extends ReplicaFixture {

  @Test
  void lease_missingOnNewMaster_isLostImmediately() throws Exception {
    LockClient client = connect(address.uri());
    Lease lease = client.lock(NAME).acquire();
    RawRedis.at(servers.master().port()).awaitTrackedKey();

    servers.swapRoles();
    RawRedis.at(servers.master().port()).command("DEL", "holdfast:{job}");
    moveAddress();

    inTime().until(() -> canAcquire(client));
    inTime().until(() -> lease.state() == LeaseState.LOST); // Its renewal is many minutes away.
  }

  @Test
  void release_lostWithOldMaster_isRepeatedOnNewMaster() throws Exception {
    LockClient client = connect(address.uri());
    Lease lease = client.lock(NAME).acquire();
    inTime().until(() -> atReplica("EXISTS", "holdfast:{job}").equals(":1\r\n"));

    atReplica("REPLICAOF", "NO", "ONE");
    assertThat(lease.release()).isEqualTo(ReleaseResult.RELEASED);
    address.leadTo("127.0.0.1", servers.replica().port());
    address.inject(new LinkFault.Reset());

    inTime().until(() -> atReplica("EXISTS", "holdfast:{job}").equals(":0\r\n")); // Not in an hour.
  }

  private String atReplica(String... words) {
    return RawRedis.at(servers.replica().port()).command(words);
  }

  @Test
  void unresponsiveMaster_afterAddressChange_isReplaced() {
    LockClient client = connectImpatiently();
    inTime().until(() -> canAcquire(client));

    servers.master().stop();
    RawRedis.at(servers.replica().port()).command("REPLICAOF", "NO", "ONE");
    address.leadTo("127.0.0.1", servers.replica().port());

    inTime().until(() -> canAcquire(client));
  }

  @Test
  void droppedPackets_doNotPreventMoveToNewMaster() {
    LockClient client = connectImpatiently();
    inTime().until(() -> canAcquire(client));

    address.inject(new LinkFault.Drop());
    RawRedis.at(servers.replica().port()).command("REPLICAOF", "NO", "ONE");
    address.leadTo("127.0.0.1", servers.replica().port());

    inTime().until(() -> canAcquire(client));
  }

  @Test
  void unresponsiveMaster_thatRecovers_isKept() {
    LockClient client = connectImpatiently();
    inTime().until(() -> canAcquire(client));

    servers.master().stop();
    assertThat(canAcquire(client)).isFalse();
    servers.master().resume();

    inTime().until(() -> canAcquire(client));
  }

  /**
   * A waits through the master, which becomes a replica; B waits through the new one. Replicas
   * forward messages to their subscribers, so A receives what the new master publishes.
   */
  @Test
  void handOver_isNotReceivedThroughReplica() throws Exception {
    LockClient holder = connect(servers.master().uri());
    LockClient staying = connect(servers.master().uri());
    Lease held = holder.lock(NAME).acquire();
    CompletableFuture<Lease> left = staying.lock(NAME).acquireAsync().toCompletableFuture();
    String queue = "holdfast:{job}:queue";
    inTime()
        .until(
            () -> RawRedis.at(servers.replica().port()).command("ZCARD", queue).equals(":1\r\n"));

    servers.swapRoles();
    LockClient moved = connect(servers.master().uri());
    CompletableFuture<Lease> right = moved.lock(NAME).acquireAsync().toCompletableFuture();
    inTime()
        .until(() -> RawRedis.at(servers.master().port()).command("ZCARD", queue).equals(":2\r\n"));
    assertThat(moved.admin().forceRelease(NAME)).isNotNull();

    assertThat(right.get(30, SECONDS).isHeld()).isTrue();
    assertThat(left).isNotDone();
    assertThat(held.state()).isNotEqualTo(LeaseState.RELEASED);
  }
}
