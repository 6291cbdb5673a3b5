package io.holdfast.lock.redis.internal.failover;

import static io.holdfast.lock.redis.testing.MovingMasterFixture.canAcquire;
import static io.holdfast.lock.redis.testing.ReplicatedServers.inTime;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.redis.testing.RedisContract;
import io.holdfast.lock.redis.testing.ServerFixture;
import io.holdfast.lock.redis.testing.TestServer;
import io.holdfast.server.embedded.FaultyRedis;
import io.holdfast.server.testing.FreePort;
import io.holdfast.server.testing.MovingHost;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.internal.HostAndPort;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.MappingSocketAddressResolver;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

/** A cluster with one node, whose host name has several addresses or cannot be looked up. */
class ClusterHostNameIT {

  @Nested
  @DisplayName("[embedded]")
  class Embedded extends Contract {
    @Override
    public TestServer start(String... config) {
      return TestServer.embedded(config);
    }
  }

  @Nested
  @DisplayName("[real]")
  @EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
  @Tag("slow")
  class Real extends Contract {
    @Override
    public TestServer start(String... config) {
      return TestServer.real(config);
    }
  }

  abstract static class Contract extends ServerFixture {

    private MovingHost host;
    private RedisClusterClient own;

    @Override
    public String[] config() {
      return new String[] {"--cluster-enabled", "yes"};
    }

    /** The mapping has the effect of a node that announces the host name. */
    @BeforeEach
    void nameTheCluster() {
      command("CLUSTER", "ADDSLOTSRANGE", "0", "16383");
      inTime().until(() -> command("CLUSTER", "INFO").contains("state:ok"));
      host = closed(new MovingHost(server.port()));
      ClientResources resources =
          ClientResources.builder()
              .addressResolverGroup(host.resources().addressResolverGroup())
              .socketAddressResolver(
                  MappingSocketAddressResolver.create(
                      (HostAndPort any) -> HostAndPort.of(MovingHost.NAME, 6379)))
              .build();
      closed(() -> resources.shutdown(0, 0, TimeUnit.SECONDS).get());
      own = closed(RedisClusterClient.create(resources, "redis://" + MovingHost.NAME));
    }

    private LockClient connectByName() {
      return connect(RedisContract.patient().connectTimeout(Duration.ofMinutes(1)).client(own));
    }

    private void assertKeepsItsLease(Runnable fault) {
      LockClient client = connectByName();
      Lease lease = acquire(client, NAME);

      fault.run();
      command("CLIENT", "KILL", "TYPE", "normal");

      inTime().until(() -> canAcquire(client));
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
    void connect_whenAllAddressesRefuse_reportsTheRefusal() {
      host.pointAt(FreePort.next(), FreePort.next());
      RedisLocks.Builder builder =
          RedisLocks.builder().connectTimeout(Duration.ofSeconds(3)).client(own);

      assertThatThrownBy(builder::connect).hasMessageContaining("refused");
    }

    @Test
    void connect_whenTheFirstAddressWorks_leavesTheSecondAlone() {
      FaultyRedis second = link();
      host.pointAt(server.port(), second.port());

      acquire(connectByName(), NAME);

      assertThat(second.requests()).isZero();
    }

    @Test
    void firstAddressDies_leaseIsKeptThroughTheSecond() {
      FaultyRedis first = link();
      host.pointAt(first.port(), server.port());

      assertKeepsItsLease(() -> cutOff(first));
    }

    @Test
    void reconnect_whileLookupsFail_keepsTheLease() {
      assertKeepsItsLease(host::pointAt);
    }

    @Test
    void reconnect_whileLookupsHang_keepsTheLease() {
      assertKeepsItsLease(host::hang);
    }

    @Test
    void reconnect_afterTheNameHasMoved_usesTheNewAddress() {
      FaultyRedis old = link();
      host.pointAt(old.port());

      assertKeepsItsLease(
          () -> {
            host.pointAt(server.port());
            cutOff(old);
          });
    }
  }
}
