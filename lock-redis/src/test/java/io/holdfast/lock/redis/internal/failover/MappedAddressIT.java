package io.holdfast.lock.redis.internal.failover;

import static io.holdfast.lock.redis.testing.ReplicatedServers.inTime;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.redis.testing.LinkedCluster;
import io.holdfast.lock.redis.testing.RawRedis;
import io.holdfast.lock.redis.testing.ServerFixture;
import io.holdfast.lock.redis.testing.TcpLink.Failure;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.models.partitions.Partitions;
import io.lettuce.core.cluster.models.partitions.RedisClusterNode;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

/** An application's subclass of the cluster client maps the addresses that the nodes report. */
@DisplayName("[real] A mapped address")
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@Tag("ci")
class MappedAddressIT {

  /** Reaches one master at another port than the announced one, as a client behind NAT does. */
  private static final class MappingClient extends RedisClusterClient {

    private final int announcedPort;
    private final int mappedPort;

    MappingClient(String seed, int announcedPort, int mappedPort) {
      super(null, List.of(RedisURI.create(seed)));
      this.announcedPort = announcedPort;
      this.mappedPort = mappedPort;
    }

    @Override
    protected Partitions determinePartitions(Partitions current, Map<RedisURI, Partitions> views) {
      Partitions nodes = super.determinePartitions(current, views);
      nodes.stream()
          .map(RedisClusterNode::getUri)
          .filter(uri -> uri.getPort() == announcedPort)
          .forEach(uri -> uri.setPort(mappedPort));
      return nodes;
    }

    /** Does nothing, because with its defaults Lettuce 6 would not refresh either. */
    @Override
    public CompletionStage<Void> refreshPartitionsAsync() {
      return CompletableFuture.completedStage(null);
    }
  }

  @Test
  void master_afterAStall_isReachedAtItsMappedAddress() throws Exception {
    try (LinkedCluster cluster = new LinkedCluster()) {
      cluster.link.fail(Failure.REFUSES_CONNECTIONS);
      RawRedis mapped = RawRedis.at(cluster.linked.port());
      RawRedis peer = RawRedis.at(cluster.healthy.port());
      try (MappingClient lettuce =
              new MappingClient(cluster.healthy.uri(), cluster.link.port(), cluster.linked.port());
          LockClient client = RedisLocks.builder().client(lettuce).connect()) {
        awaitGrant(client, "before");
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

  /** Redis 6 counts all subcommands together. */
  private static long topologyQueries(RawRedis node) {
    String statistics = node.command("INFO", "commandstats");
    return ServerFixture.calls(statistics, "cluster|nodes")
        + ServerFixture.calls(statistics, "cluster");
  }

  private static void awaitGrant(LockClient client, String prefix) {
    inTime()
        .ignoreException(LockUnavailableException.class)
        .untilAsserted(() -> client.lock(LinkedCluster.name(prefix, true)).acquire().release());
  }
}
