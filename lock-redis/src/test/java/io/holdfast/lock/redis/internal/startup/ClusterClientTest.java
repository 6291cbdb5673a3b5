package io.holdfast.lock.redis.internal.startup;

import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.RedisURI;
import io.lettuce.core.SslOptions;
import io.lettuce.core.cluster.models.partitions.ClusterPartitionParser;
import io.lettuce.core.cluster.models.partitions.Partitions;
import io.lettuce.core.cluster.models.partitions.RedisClusterNode;
import io.lettuce.core.resource.ClientResources;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ClusterClientTest {

  private static final RedisURI REMOVED_URI = RedisURI.create("127.0.0.1", 1);
  private static final RedisURI LEFT_URI = RedisURI.create("127.0.0.1", 2);
  private static final String REMOVED = "removed 127.0.0.1:1@11 master - 0 0 1 connected\n";
  private static final String LEFT = "left 127.0.0.1:2@12 master - 0 0 2 connected 0-16383\n";

  private final ClientResources resources = ClientResources.create();
  private final ClusterClient client =
      new ClusterClient(
          resources,
          List.of(REMOVED_URI),
          new ConnectionOptions(Duration.ofSeconds(1), Duration.ofSeconds(1), SslOptions.create()));
  private final Partitions current = nodes(REMOVED + LEFT);

  private static Partitions nodes(String reply) {
    return ClusterPartitionParser.parse(reply);
  }

  @AfterEach
  void shutDown() {
    client.shutdown();
    resources.shutdown().syncUninterruptibly();
  }

  @Test
  void topology_ofAResetNodeAndTheOnlyOtherNode_isAlwaysThatOfTheOther() {
    Partitions left = nodes(LEFT);
    Map<RedisURI, Partitions> reports = Map.of(REMOVED_URI, nodes(REMOVED), LEFT_URI, left);

    for (int i = 0; i < 64; i++) { // Lettuce decides a tie at random.
      assertThat(client.determinePartitions(current, reports).getPartitionByNodeId("left"))
          .isNotNull();
    }
  }

  @Test
  void topology_ifOnlyAResetNodeReplies_stays() {
    Partitions next = client.determinePartitions(current, Map.of(REMOVED_URI, nodes(REMOVED)));

    current.reload(next.getPartitions());

    assertThat(current.stream().map(RedisClusterNode::getNodeId))
        .containsExactly("removed", "left");
  }

  @Test
  void topology_ofANewClusterWithoutSlots_isAccepted() {
    Partitions first = client.determinePartitions(null, Map.of(REMOVED_URI, nodes(REMOVED)));

    assertThat(first.stream().map(RedisClusterNode::getNodeId)).containsExactly("removed");
  }

  /** The manual promises that time. Lettuce makes one attempt after the other. */
  @Test
  void attemptsToReconnect_whosePacketsAreDropped_areLessThanTwoSecondsApart() {
    for (long attempt = 1; attempt < 100_000; attempt *= 2) {
      assertThat(ClientThreads.RECONNECT_DELAY.createDelay(attempt).plus(ClusterClient.TCP_TIMEOUT))
          .isLessThan(Duration.ofSeconds(2));
    }
  }
}
