package io.holdfast.lock.redis.contract;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.contract.ListContractTest;
import io.holdfast.lock.redis.HazardPolicy;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.redis.testing.RawRedis;
import io.holdfast.lock.redis.testing.RedisContract;
import io.holdfast.lock.redis.testing.RedisWarmUp;
import io.holdfast.lock.redis.testing.TestServer;
import io.holdfast.server.embedded.ClusterTopology;
import io.holdfast.server.embedded.Topology;
import io.holdfast.server.testing.RespClient;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.ExtendWith;

/** The contract of lists on one server, with Sentinels and in a cluster. */
@ExtendWith(RedisWarmUp.class)
@Tag("ci")
class ListContractIT {

  private static final String HAS_REDIS = "io.holdfast.server.testing.RealRedis#isAvailable";

  /** So long that a busy machine causes no failover. */
  private static final Duration NODE_TIMEOUT = Duration.ofMinutes(1);

  abstract static class OnRedis extends ListContractTest {

    abstract RedisLocks.Builder builder();

    /** Returns the port of a node, on which a frozen client is subscribed. */
    abstract int port();

    @Override
    protected LockClient connect(String keyPrefix, String owner) {
      return builder().keyPrefix(keyPrefix).owner(owner).hazards(HazardPolicy.OFF).connect();
    }

    @Override
    protected void set(String key, String value) {
      RawRedis.at(port()).command("SET", key, value);
    }

    @Override
    protected AutoCloseable subscribe(String channel) {
      RespClient frozen = RespClient.connect(port());
      frozen.command("SUBSCRIBE", channel);
      return frozen;
    }
  }

  @Nested
  @DisplayName("[real]")
  @EnabledIf(HAS_REDIS)
  class Real extends OnRedis {
    private static TestServer server;

    @BeforeAll
    static void start() {
      server = TestServer.real();
    }

    @AfterAll
    static void stop() {
      server.close();
    }

    @Override
    RedisLocks.Builder builder() {
      return RedisContract.patient().uri(server.uri());
    }

    @Override
    int port() {
      return server.port();
    }
  }

  @Nested
  @DisplayName("[embedded] with Sentinels")
  @Tag("slow")
  class Sentinel extends OnRedis {
    private static Topology topology;

    @BeforeAll
    static void start() {
      topology = Topology.sentinel(1, NODE_TIMEOUT);
    }

    @AfterAll
    static void stop() {
      topology.close();
    }

    @Override
    RedisLocks.Builder builder() {
      return RedisContract.patient().uri(topology.sentinelUri());
    }

    @Override
    int port() {
      return topology.primary().port();
    }
  }

  @Nested
  @DisplayName("[embedded] in a cluster")
  class Cluster extends OnRedis {
    private static ClusterTopology cluster;

    @BeforeAll
    static void start() {
      cluster = Topology.cluster(3, 1, NODE_TIMEOUT);
    }

    @AfterAll
    static void stop() {
      cluster.close();
    }

    @Override
    RedisLocks.Builder builder() {
      return RedisContract.patient().cluster().uri(cluster.uris().get(0));
    }

    /** A replica, on which no script runs. */
    @Override
    int port() {
      return cluster.replicasOf(cluster.masters().get(0)).get(0).port();
    }
  }
}
