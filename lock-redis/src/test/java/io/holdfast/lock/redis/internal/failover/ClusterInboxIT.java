package io.holdfast.lock.redis.internal.failover;

import static io.holdfast.lock.redis.testing.ReplicatedServers.inTime;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.redis.testing.LogWarnings;
import io.holdfast.lock.redis.testing.MovingMasterFixture;
import io.holdfast.lock.redis.testing.RealCluster;
import io.holdfast.lock.redis.testing.RedisContract;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;

@DisplayName("[real] Subscription in a cluster")
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@Timeout(value = 5, unit = MINUTES)
@Tag("ci")
class ClusterInboxIT {

  /** No request shows the change, and Lettuce refreshes its topology only after a minute. */
  @Test
  void removedNode_ofAnIdleClient_isNoLongerUsedForMessages_withAWarning() {
    try (RealCluster cluster = RealCluster.start(2);
        LockClient client = RedisContract.clientOfCluster(List.of(cluster.nodes().get(0).uri()));
        LogWarnings log = new LogWarnings(ClusterInbox.class.getName())) {
      int leaving = subscriptions(cluster).get(0);

      cluster.remove(leaving);

      inTime()
          .untilAsserted(
              () -> assertThat(subscriptions(cluster)).isNotEmpty().doesNotContain(leaving));
      inTime().until(() -> log.soFar().toString().contains("has left the cluster"));
      inTime().until(() -> MovingMasterFixture.canAcquire(client));
    }
  }

  private static List<Integer> subscriptions(RealCluster cluster) {
    return IntStream.range(0, cluster.nodes().size())
        .filter(node -> cluster.at(node, "PUBSUB", "CHANNELS").contains(":inbox:"))
        .boxed()
        .toList();
  }
}
