package io.holdfast.lock.redis.internal.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.cluster.models.partitions.ClusterPartitionParser;
import org.junit.jupiter.api.Test;

/** Whether the node of a subscription has left the cluster, by its reply to CLUSTER NODES. */
class ClusterInboxTest {

  private static final String MASTER = "a 127.0.0.1:1@2 master - 0 0 1 connected 0-16383\n";
  private static final String REPLICA = "b 127.0.0.1:3@4 myself,slave a 0 0 1 connected\n";
  private static final String ALONE = "b 127.0.0.1:3@4 myself,master - 0 0 0 connected\n";

  private static boolean isRemoved(String report, String cluster) {
    return ClusterInbox.isRemoved(
        ClusterPartitionParser.parse(report), ClusterPartitionParser.parse(cluster));
  }

  @Test
  void replica_isAMember() {
    assertThat(isRemoved(MASTER + REPLICA, MASTER + REPLICA)).isFalse();
  }

  @Test
  void nodeThatWasReset_isRemoved_beforeTheClientHasRefreshedItsTopology() {
    assertThat(isRemoved(ALONE, MASTER + REPLICA)).isTrue();
  }

  @Test
  void nodeThatTheOthersHaveForgotten_isRemoved() {
    assertThat(isRemoved(MASTER + REPLICA, MASTER)).isTrue();
  }

  @Test
  void nodeOfAClusterWithoutSlots_isAMember() {
    assertThat(isRemoved(ALONE, ALONE)).isFalse();
  }
}
