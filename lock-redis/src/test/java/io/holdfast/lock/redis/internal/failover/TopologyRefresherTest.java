package io.holdfast.lock.redis.internal.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.models.partitions.ClusterPartitionParser;
import io.lettuce.core.cluster.models.partitions.Partitions;
import io.lettuce.core.cluster.models.partitions.RedisClusterNode;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How a reply to {@code CLUSTER NODES} becomes the topology of the client. */
class TopologyRefresherTest {

  private static final String KNOWN = "a 10.0.0.1:6379@16379 master - 0 0 1 connected 0-16383";
  private static final RedisURI KNOWN_URI = RedisURI.create("rediss://locks:secret@a.test:7000");

  private static List<RedisClusterNode> topologyAfter(String reply) {
    Partitions current = ClusterPartitionParser.parse(KNOWN);
    current.getPartition(0).setUri(KNOWN_URI);
    return TopologyRefresher.withUris(ClusterPartitionParser.parse(reply), current);
  }

  @Test
  void knownNode_keepsItsUri() {
    assertThat(topologyAfter(KNOWN).get(0).getUri()).isSameAs(KNOWN_URI);
  }

  @Test
  @SuppressWarnings("deprecation") // Lettuce 7.8 has no other way to read the credentials.
  void newNode_getsTheCredentialsAndTlsOfAKnownOne() {
    RedisURI uri =
        topologyAfter("b 10.0.0.2:6380@16380 master - 0 0 2 connected 0-16383").get(0).getUri();

    assertThat(uri.getHost() + ":" + uri.getPort()).isEqualTo("10.0.0.2:6380");
    assertThat(uri.isSsl()).isTrue();
    assertThat(uri.getCredentialsProvider().resolveCredentials().block().getPassword())
        .isEqualTo("secret".toCharArray());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "b :0@0 slave,noaddr a 0 0 1 disconnected",
        "b 10.0.0.2:6380@16380 master,fail - 0 0 1 disconnected"
      })
  void nodeThatCannotBeReached_isLeftOut(String node) {
    assertThat(topologyAfter(KNOWN + "\n" + node))
        .extracting(RedisClusterNode::getNodeId)
        .containsExactly("a");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          a 10.0.0.2:6379@16379 master - 0 0 1 connected        | true
          a 10.0.0.1:6380@16380 master - 0 0 1 connected        | true
          a 10.0.0.1:6379@16379 master - 0 0 1 connected        | false
          a 10.0.0.2:6379@16379 master - 0 0 1 disconnected     | false
          a 10.0.0.2:6379@16379 master,fail? - 0 0 1 connected  | false
          a 10.0.0.2:6379@16379 myself,master - 0 0 1 connected | false
          a :0@0 master,noaddr - 0 0 1 connected                | false
          """)
  void newAddress_countsOnlyFromAPeerThatReachesIt(String line, boolean hasMoved) {
    RedisClusterNode seen = ClusterPartitionParser.parse(line).getPartition(0);

    assertThat(TopologyRefresher.hasMoved(RedisURI.create("10.0.0.1", 6379), seen))
        .isEqualTo(hasMoved);
  }
}
