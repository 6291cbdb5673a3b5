package io.holdfast.lock.redis.internal.failover;

import static io.holdfast.lock.redis.testing.MovingMasterFixture.canAcquire;
import static io.holdfast.lock.redis.testing.ReplicatedServers.inTime;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.redis.testing.ServerFixture;
import io.holdfast.lock.redis.testing.TestServer;
import io.holdfast.server.embedded.FaultyRedis;
import io.holdfast.server.testing.FreePort;
import io.holdfast.server.testing.MovingHost;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A client finds the working address of a host name, whether it names a server or a cluster. */
abstract class AddressChoiceContract extends ServerFixture {

  MovingHost host;

  abstract LockClient connectByName();

  @BeforeEach
  final void nameTheServer() {
    host = closed(new MovingHost(server.port()));
  }

  /** Closes the connections of the client, and waits until it has new ones. */
  final void reconnect(LockClient client) {
    command("CLIENT", "KILL", "TYPE", "normal");
    inTime().until(() -> canAcquire(client));
  }

  final void assertKeepsItsLeaseInAReconnect(Runnable fault) {
    LockClient client = connectByName();
    Lease lease = acquire(client, NAME);

    fault.run();
    reconnect(client);

    assertThat(lease.release()).isEqualTo(ReleaseResult.RELEASED);
  }

  @Test
  void connect_whenTheFirstAddressRefuses_usesTheSecond() {
    host.pointAt(FreePort.next(), server.port());

    assertThat(acquire(connectByName(), NAME).isHeld()).isTrue();
  }

  @Test
  void connect_whenTheFirstAddressIsSilent_usesTheSecond() {
    TestServer silent = closed(start());
    silent.stop();
    closed(silent::resume);
    host.pointAt(silent.port(), server.port());

    assertThat(acquire(connectByName(), NAME).isHeld()).isTrue();
  }

  @Test
  void firstAddressDies_leaseIsKeptThroughTheSecond() {
    FaultyRedis first = link();
    host.pointAt(first.port(), server.port());
    LockClient client = connectByName();
    Lease lease = acquire(client, NAME);

    cutOff(first);

    inTime().until(() -> canAcquire(client));
    assertThat(lease.release()).isEqualTo(ReleaseResult.RELEASED);
  }

  @Test
  void reconnect_whileLookupsFail_keepsTheLease() {
    assertKeepsItsLeaseInAReconnect(host::pointAt);
  }

  @Test
  void reconnect_whileLookupsHang_keepsTheLease() {
    assertKeepsItsLeaseInAReconnect(host::hang);
  }
}
