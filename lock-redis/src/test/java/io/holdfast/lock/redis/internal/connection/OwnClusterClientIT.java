package io.holdfast.lock.redis.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.redis.testing.RedisWarmUp;
import io.holdfast.server.embedded.ClusterTopology;
import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.embedded.Topology;
import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.RedisConnectionStateAdapter;
import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.api.StatefulRedisClusterConnection;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** A cluster client has many connections, and only some of them are used for locks. */
@DisplayName("[embedded]")
@ExtendWith(RedisWarmUp.class)
@Tag("ci")
class OwnClusterClientIT {

  private final ClusterTopology cluster = Topology.cluster(3, 0, Duration.ofSeconds(60));
  private final RedisClusterClient own =
      RedisClusterClient.create(RedisURI.create(cluster.uris().get(0)));
  private LockClient locks;

  @AfterEach
  void close() {
    locks.close();
    own.shutdown();
    cluster.close();
  }

  private CompletableFuture<Optional<Lease>> tryAcquireOnPausedCluster(Duration requestTimeout) {
    locks = RedisLocks.builder().client(own).requestTimeout(requestTimeout).connect();
    cluster.nodes().forEach(InMemoryRedis::stop);
    return locks.lock("job").tryAcquireAsync(Duration.ZERO).toCompletableFuture();
  }

  private static void useEachMaster(StatefulRedisClusterConnection<String, String> connection) {
    connection.sync().upstream().commands().ping();
  }

  @Test
  void closingAnotherConnection_doesNotFailRequestsInFlight() {
    StatefulRedisClusterConnection<String, String> another = own.connect();
    useEachMaster(another);
    AtomicInteger closed = new AtomicInteger();
    own.addListener(
        new RedisConnectionStateAdapter() {
          @Override
          public void onRedisDisconnected(RedisChannelHandler<?, ?> connection) {
            closed.incrementAndGet();
          }
        });
    CompletableFuture<Optional<Lease>> pending = tryAcquireOnPausedCluster(Duration.ofSeconds(20));

    another.close();
    await().until(() -> closed.get() >= 3);
    cluster.nodes().forEach(InMemoryRedis::resume);

    assertThat(pending).succeedsWithin(Duration.ofSeconds(20)).matches(Optional::isPresent);
  }

  @Test
  void lostConnection_failsRequestInFlight() {
    CompletableFuture<Optional<Lease>> pending = tryAcquireOnPausedCluster(Duration.ofSeconds(5));

    cluster.nodes().forEach(InMemoryRedis::close);

    assertThat(pending)
        .failsWithin(Duration.ofSeconds(10))
        .withThrowableThat()
        .withMessageContaining("the connection was lost");
  }
}
