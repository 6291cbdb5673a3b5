package io.holdfast.lock.redis.internal.failover;

import static io.holdfast.lock.redis.testing.ReplicatedServers.inTime;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.redis.testing.LinkedCluster;
import io.holdfast.lock.redis.testing.RawRedis;
import io.holdfast.lock.redis.testing.ServerFixture;
import io.holdfast.lock.redis.testing.TcpLink;
import io.holdfast.lock.redis.testing.TcpLink.Failure;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.models.partitions.Partitions;
import io.lettuce.core.cluster.models.partitions.RedisClusterNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An application's subclass of the cluster client may map the addresses that nodes report. */
@DisplayName("[real] A mapped address")
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@Tag("ci")
class MappedAddressIT {

  /** Shorter than a default lease, and than the minute for which Lettuce awaits a silent node. */
  private static final Duration SOON = Duration.ofSeconds(20);

  /** Reaches some masters at other ports than the announced ones, as a client behind NAT does. */
  private static final class MappingClient extends RedisClusterClient {

    final Map<Integer, Integer> mappedPorts = new ConcurrentHashMap<>();
    volatile boolean ignoresRefreshes;

    MappingClient(String seed) {
      super(null, List.of(RedisURI.create(seed)));
      setOptions(ClusterClientOptions.builder().topologyRefreshOptions(new NoRefresh()).build());
    }

    @Override
    protected Partitions determinePartitions(Partitions current, Map<RedisURI, Partitions> views) {
      Partitions nodes = super.determinePartitions(current, views);
      nodes.stream()
          .map(RedisClusterNode::getUri)
          .forEach(uri -> uri.setPort(mappedPorts.getOrDefault(uri.getPort(), uri.getPort())));
      return nodes;
    }

    @Override
    public CompletionStage<Void> refreshPartitionsAsync() {
      return ignoresRefreshes
          ? CompletableFuture.completedStage(null)
          : super.refreshPartitionsAsync();
    }
  }

  /** The default of Lettuce 6, which never refreshes its topology by itself. */
  private static final class NoRefresh extends ClusterTopologyRefreshOptions {

    NoRefresh() {
      super(ClusterTopologyRefreshOptions.create());
    }

    @Override
    public Set<RefreshTrigger> getAdaptiveRefreshTriggers() {
      return Set.of();
    }
  }

  @Test
  void master_afterAStall_isReachedAtItsMappedAddress() throws Exception {
    try (LinkedCluster cluster = new LinkedCluster()) {
      cluster.link.fail(Failure.REFUSES_CONNECTIONS);
      RawRedis mapped = RawRedis.at(cluster.linked.port());
      RawRedis peer = RawRedis.at(cluster.healthy.port());
      try (MappingClient lettuce = new MappingClient(cluster.healthy.uri());
          LockClient client = connect(lettuce, cluster.link.port(), cluster.linked.port())) {
        awaitGrant(client, "before");
        lettuce.ignoresRefreshes = true; // A refresh would repair an address that was replaced.
        peer.command("CONFIG", "RESETSTAT");

        mapped.command("CLIENT", "PAUSE", "60000", "WRITE");
        assertThatThrownBy(client.lock(LinkedCluster.name("during", true))::tryAcquire)
            .isInstanceOf(LockUnavailableException.class);
        inTime().until(() -> topologyQueries(peer) >= 3);
        mapped.command("CLIENT", "UNPAUSE");

        awaitGrant(client, "after");
      }
    }
  }

  /** The subclass maps the address of the other master. */
  @ParameterizedTest
  @EnumSource(names = {"REFUSES_CONNECTIONS", "DROPS_PACKETS"})
  void unmappedMaster_withANewAddress_isFollowed(Failure atOldAddress) throws Exception {
    try (LinkedCluster cluster = new LinkedCluster();
        TcpLink toOther = new TcpLink(cluster.healthy.port());
        TcpLink newAddress = new TcpLink(cluster.linked.port());
        MappingClient lettuce = new MappingClient(cluster.healthy.uri());
        LockClient client = connect(lettuce, cluster.healthy.port(), toOther.port())) {
      awaitGrant(client, "before");

      announce(cluster, newAddress);
      cluster.link.fail(atOldAddress);

      awaitGrant(client, "after");
    }
  }

  @Test
  void mappedMaster_withANewAddress_isFollowedToTheNewMappedAddress() throws Exception {
    try (LinkedCluster cluster = new LinkedCluster();
        TcpLink oldMapped = new TcpLink(cluster.linked.port());
        TcpLink newAddress = new TcpLink(cluster.linked.port());
        MappingClient lettuce = new MappingClient(cluster.healthy.uri());
        LockClient client = connect(lettuce, cluster.link.port(), oldMapped.port())) {
      cluster.link.fail(Failure.REFUSES_CONNECTIONS);
      newAddress.fail(Failure.REFUSES_CONNECTIONS);
      lettuce.mappedPorts.put(newAddress.port(), cluster.linked.port());
      awaitGrant(client, "before");

      announce(cluster, newAddress);
      oldMapped.fail(Failure.REFUSES_CONNECTIONS);

      awaitGrant(client, "after");
    }
  }

  private static LockClient connect(MappingClient lettuce, int announcedPort, int mappedPort) {
    lettuce.mappedPorts.put(announcedPort, mappedPort);
    return RedisLocks.builder().client(lettuce).connect();
  }

  private static void announce(LinkedCluster cluster, TcpLink address) {
    String port = Integer.toString(address.port());
    RawRedis.at(cluster.linked.port()).command("CONFIG", "SET", "cluster-announce-port", port);
    RawRedis peer = RawRedis.at(cluster.healthy.port());
    inTime().until(() -> peer.command("CLUSTER", "NODES").contains(":" + port + "@"));
  }

  /** Redis 6 counts all subcommands together. */
  private static long topologyQueries(RawRedis node) {
    String statistics = node.command("INFO", "commandstats");
    return ServerFixture.calls(statistics, "cluster|nodes")
        + ServerFixture.calls(statistics, "cluster");
  }

  private static void awaitGrant(LockClient client, String prefix) {
    inTime()
        .atMost(SOON)
        .ignoreException(LockUnavailableException.class)
        .untilAsserted(() -> client.lock(LinkedCluster.name(prefix, true)).acquire().release());
  }
}
