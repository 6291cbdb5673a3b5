package io.holdfast.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.server.testing.VirtualClient;
import java.time.Duration;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Behavior of cluster nodes among themselves. */
@Tag("ci")
class ClusterTest {

  private static final Duration MINUTE = Duration.ofMinutes(1);

  @Nested
  class Membership {

    @Test
    void meet_allNodesLearnAboutEachOtherAndTheirSlots() {
      VirtualCluster cluster = VirtualCluster.of(1, 3, 0);

      for (int i = 0; i < 3; i++) {
        assertThat(cluster.slots(0, i)).isEqualTo("0-5460");
        assertThat(cluster.slots(2, i)).isEqualTo("10922-16383");
      }
    }

    @Test
    void busPort_byDefault_isClientPortPlus10000_andConfigGetReturnsZero() {
      VirtualCluster cluster = new VirtualCluster(1, 1);

      assertThat(cluster.line(0, "CLUSTER NODES")).contains(":6379@16379 ");
      assertThat(cluster.line(0, "CONFIG GET cluster-port")).endsWith("$1\r\n0\r\n");
    }

    @Test
    void replicaNoFailover_isSet_allNodesShowTheFlag() {
      VirtualCluster cluster = VirtualCluster.of(1, 3, 1);

      cluster.line(4, "CONFIG SET cluster-replica-no-failover yes");
      cluster.advance(Duration.ofSeconds(5));

      for (int i = 0; i < 6; i++) {
        assertThat(cluster.flags(4, i)).endsWith("slave,nofailover");
      }
    }

    @Test
    void forget_node_isNotReaddedByGossipForAMinute() {
      VirtualCluster cluster = VirtualCluster.of(1, 3, 0);

      cluster.line(0, "CLUSTER FORGET " + cluster.id(2));
      cluster.advance(Duration.ofSeconds(50));
      assertThat(cluster.flags(2, 0)).isEqualTo("unknown");

      cluster.advance(MINUTE);
      assertThat(cluster.flags(2, 0)).isEqualTo("master");
    }

    @Test
    void restart_withNodesConf_keepsIdAndSlots() {
      VirtualCluster cluster = VirtualCluster.of(1, 3, 0);

      cluster.kill(1);
      cluster.start(1);
      cluster.advanceUntil(MINUTE, cluster::isHealthy);

      assertThat(cluster.line(1, "CLUSTER MYID")).contains(cluster.id(1));
      assertThat(cluster.slots(1, 0)).isEqualTo("5461-10921");
    }

    @Test
    void setslot_lastSlotIsMovedAway_nodeBecomesReplicaOfNewOwner() {
      VirtualCluster cluster = new VirtualCluster(1, 2);
      cluster.line(0, "CLUSTER ADDSLOTS 1");
      cluster.line(1, "CLUSTER ADDSLOTSRANGE 2 16383");
      cluster.meet();

      cluster.line(0, "CLUSTER SETSLOT 1 NODE " + cluster.id(1));

      cluster.advanceUntil(MINUTE, () -> cluster.flags(0, 1).equals("slave"));
      assertThat(cluster.fleet().info(0, "master_host")).isEqualTo("10.0.0.2");
    }

    @Test
    void configEpoch_sharedByTwoMasters_isIncreasedByOne() {
      VirtualCluster cluster = new VirtualCluster(1, 2);
      cluster.line(0, "CLUSTER SET-CONFIG-EPOCH 5");
      cluster.line(1, "CLUSTER SET-CONFIG-EPOCH 5");

      cluster.meet();
      cluster.advance(MINUTE);

      assertThat(cluster.line(0, "CLUSTER INFO")).contains("cluster_current_epoch:6");
      assertThat(cluster.line(1, "CLUSTER INFO")).contains("cluster_current_epoch:6");
    }
  }

  @Nested
  class Waiting {

    private final VirtualCluster cluster = VirtualCluster.of(1, 3, 0);
    private final VirtualClient sourceClient = cluster.fleet().server(0).client();
    private final VirtualClient targetClient = cluster.fleet().server(1).client();

    @Test
    void blpop_whileItsSlotIsMigrating_staysBlockedOnBothNodes_untilTheSlotHasMoved() {
      sourceClient.line("BLPOP b 0");
      cluster.line(1, "CLUSTER SETSLOT 3300 IMPORTING " + cluster.id(0));
      cluster.line(0, "CLUSTER SETSLOT 3300 MIGRATING " + cluster.id(1));
      targetClient.line("ASKING");
      targetClient.line("BLPOP b 0");

      cluster.advance(Duration.ofSeconds(5));
      assertThat(sourceClient.read()).isEmpty();
      assertThat(targetClient.read()).isEmpty();

      cluster.line(1, "CLUSTER SETSLOT 3300 NODE " + cluster.id(1));
      cluster.advance(Duration.ofSeconds(5));
      assertThat(sourceClient.read()).isEqualTo("-MOVED 3300 10.0.0.2:6379\r\n");
      assertThat(targetClient.read()).isEmpty();
    }

    @Test
    void blpop_clusterGoesDown_failsWithClusterDown() {
      sourceClient.line("BLPOP b 0");

      cluster.kill(1);
      cluster.advance(Duration.ofSeconds(10));

      assertThat(sourceClient.read()).startsWith("-CLUSTERDOWN ");
    }
  }

  @Nested
  class Failure {

    @Test
    void master_isKilled_replicaTakesItsSlots_andFormerMasterFollowsIt() {
      VirtualCluster cluster = VirtualCluster.of(1, 3, 1);
      cluster.line(0, "SET b 1");
      cluster.advance(Duration.ofSeconds(1));

      cluster.kill(0);
      cluster.advanceUntil(
          Duration.ofSeconds(10), () -> cluster.slots(3, 1).equals("0-5460") && cluster.isOk(3));

      assertThat(cluster.flags(0, 1)).isEqualTo("master,fail");
      assertThat(cluster.line(3, "GET b")).isEqualTo("$1\r\n1\r\n");
      cluster.start(0);
      cluster.advanceUntil(MINUTE, cluster::isHealthy);
      assertThat(cluster.flags(0, 1)).isEqualTo("slave");
      assertThat(cluster.fleet().info(0, "master_link_status")).isEqualTo("up");
    }

    @Test
    void master_isKilledAfterReceivingASlot_replicaTakesThatSlotToo() {
      VirtualCluster cluster = VirtualCluster.of(1, 3, 1);
      cluster.line(1, "CLUSTER SETSLOT 0 IMPORTING " + cluster.id(0));
      cluster.line(0, "CLUSTER SETSLOT 0 MIGRATING " + cluster.id(1));
      cluster.line(1, "CLUSTER SETSLOT 0 NODE " + cluster.id(1));
      cluster.line(0, "CLUSTER SETSLOT 0 NODE " + cluster.id(1));
      cluster.advance(Duration.ofMillis(50));

      cluster.kill(1);

      cluster.advanceUntil(
          Duration.ofSeconds(10), () -> cluster.slots(4, 0).equals("0 5461-10921"));
    }

    @Test
    void master_withoutReplicaIsKilled_clusterIsDownUntilItRestarts() {
      VirtualCluster cluster = VirtualCluster.of(1, 3, 0);

      cluster.kill(0);
      cluster.advance(Duration.ofSeconds(10));

      assertThat(cluster.line(1, "GET foo")).startsWith("-CLUSTERDOWN ");
      cluster.start(0);
      cluster.advanceUntil(MINUTE, cluster::isHealthy);
    }

    @Test
    void master_isIsolated_stopsServing_andLosesItsUnreplicatedWrites() {
      VirtualCluster cluster = VirtualCluster.of(1, 3, 1);
      cluster.isolate(0);
      assertThat(cluster.line(0, "SET b lost")).isEqualTo("+OK\r\n");

      cluster.advance(Duration.ofSeconds(10));

      assertThat(cluster.line(0, "SET b 1")).startsWith("-CLUSTERDOWN ");
      assertThat(cluster.line(3, "SET b kept")).isEqualTo("+OK\r\n");
      cluster.heal();
      cluster.advanceUntil(MINUTE, cluster::isHealthy);
      cluster.line(0, "READONLY");
      assertThat(cluster.line(0, "GET b")).isEqualTo("$4\r\nkept\r\n");
    }

    @Test
    void replica_withLowerOffset_isNotPromotedBeforeTheOther() {
      VirtualCluster cluster = VirtualCluster.of(1, 3, 2);
      cluster.fleet().network().partition(cluster.fleet().host(0), cluster.fleet().host(3));
      cluster.line(0, "SET b 1");
      cluster.advance(Duration.ofMillis(1_500));

      cluster.kill(0);
      cluster.advanceUntil(MINUTE, () -> cluster.slots(0, 1).isEmpty());

      assertThat(cluster.slots(4, 1)).isEqualTo("0-5460");
    }

    @Test
    void master_losesAllReplicas_replicaOfAnotherMasterMigratesToIt() {
      VirtualCluster cluster = VirtualCluster.of(1, 3, 2);

      cluster.kill(3);
      cluster.kill(4);
      cluster.advanceUntil(
          MINUTE, () -> cluster.line(1, "CLUSTER REPLICAS " + cluster.id(0)).startsWith("*3\r\n"));

      assertThat(cluster.isOk(1)).isTrue();
    }
  }

  @Nested
  class Scripts {

    private final VirtualCluster cluster = VirtualCluster.of(1, 1, 1);

    /** Runs a script on a replica in READONLY mode, with a key of its master's slots. */
    private String evalOnReplica(String shebang) {
      VirtualClient client = cluster.fleet().server(1).client();
      client.line("READONLY");
      return client.command("EVAL", shebang + "return 7", "1", "b");
    }

    @Test
    void eval_withFlagsThatAllowWrites_isRedirectedToTheMaster() {
      assertThat(evalOnReplica("#!lua\n")).isEqualTo("-MOVED 3300 10.0.0.1:6379\r\n");
    }

    @Test
    void eval_withNoWritesFlag_runsOnTheReplica() {
      assertThat(evalOnReplica("#!lua flags=no-writes\n")).isEqualTo(":7\r\n");
    }

    @Test
    void eval_withoutFlags_runsOnTheReplica() {
      assertThat(evalOnReplica("")).isEqualTo(":7\r\n");
    }
  }

  @Nested
  class ManualFailover {

    @Test
    void failover_masterIsUp_changesRolesWithoutDataLoss() {
      VirtualCluster cluster = VirtualCluster.of(1, 3, 1);
      cluster.line(0, "SET b 1");

      assertThat(cluster.line(3, "CLUSTER FAILOVER")).isEqualTo("+OK\r\n");
      cluster.advance(Duration.ofMillis(50));
      assertThat(cluster.line(0, "SET {b}2 1")).isIn("", "-MOVED 3300 10.0.0.4:6379\r\n");
      cluster.advanceUntil(Duration.ofSeconds(2), () -> cluster.slots(3, 1).equals("0-5460"));
      cluster.advanceUntil(MINUTE, cluster::isHealthy);

      assertThat(cluster.line(3, "GET b")).isEqualTo("$1\r\n1\r\n");
      assertThat(cluster.flags(0, 1)).isEqualTo("slave");
    }

    @Test
    void shardId_isSharedByMasterAndReplicas_alsoAfterFailover() {
      VirtualCluster cluster = VirtualCluster.of(1, 3, 1, "server-version", "7.2");
      String shard = cluster.line(0, "CLUSTER MYSHARDID");
      assertThat(cluster.line(3, "CLUSTER MYSHARDID")).isEqualTo(shard);
      assertThat(cluster.line(1, "CLUSTER MYSHARDID")).isNotEqualTo(shard);

      cluster.line(3, "CLUSTER FAILOVER");
      cluster.advanceUntil(MINUTE, () -> cluster.flags(0, 1).equals("slave"));

      assertThat(cluster.line(3, "CLUSTER MYSHARDID")).isEqualTo(shard);
      assertThat(cluster.line(0, "CLUSTER MYSHARDID")).isEqualTo(shard);
    }

    @Test
    void failoverForce_masterIsDown_replicaIsElected() {
      VirtualCluster cluster = VirtualCluster.of(1, 3, 1, "cluster-replica-no-failover", "yes");
      cluster.kill(0);
      cluster.advance(Duration.ofSeconds(10));
      assertThat(cluster.slots(3, 1)).isEmpty();

      cluster.line(3, "CLUSTER FAILOVER FORCE");

      cluster.advanceUntil(Duration.ofSeconds(2), () -> cluster.slots(3, 1).equals("0-5460"));
    }

    @Test
    void failoverTakeover_withoutMajority_succeeds() {
      VirtualCluster cluster = VirtualCluster.of(1, 3, 1);
      cluster.kill(0);
      cluster.kill(1);
      cluster.advance(Duration.ofSeconds(5));

      cluster.line(3, "CLUSTER FAILOVER TAKEOVER");
      cluster.line(4, "CLUSTER FAILOVER TAKEOVER");

      cluster.advanceUntil(MINUTE, () -> cluster.isOk(2));
      assertThat(cluster.slots(4, 2)).isEqualTo("5461-10921");
    }
  }

  @Nested
  class Channels {

    @Test
    void publish_untilSent_countsTowardsLinkMemory() {
      VirtualCluster cluster = VirtualCluster.of(1, 2, 0);
      VirtualClient client = cluster.fleet().server(0).client();

      client.line("MULTI");
      client.line("PUBLISH channel " + "x".repeat(10_000));
      client.line("INFO memory");
      long used = linkBytes(client.line("EXEC"));
      cluster.advance(Duration.ofSeconds(1));

      assertThat(used - linkBytes(client.line("INFO memory"))).isBetween(10_000L, 20_000L);
    }

    private long linkBytes(String info) {
      return Long.parseLong(info.replaceAll("(?s).*mem_cluster_links:(\\d+).*", "$1"));
    }

    @Test
    void publish_onOneNode_reachesSubscribersOnAllNodes() {
      VirtualCluster cluster = VirtualCluster.of(1, 3, 1);
      VirtualClient subscriber = cluster.fleet().server(5).client();
      subscriber.line("SUBSCRIBE news");

      cluster.line(0, "PUBLISH news hello");
      cluster.advance(Duration.ofMillis(10));

      assertThat(subscriber.read()).endsWith("$4\r\nnews\r\n$5\r\nhello\r\n");
    }

    @Test
    void spublish_onMaster_reachesSubscribersInItsShardOnly() {
      VirtualCluster cluster = VirtualCluster.of(1, 3, 1);
      VirtualClient subscriber = cluster.fleet().server(3).client();
      subscriber.line("SSUBSCRIBE b");

      cluster.line(0, "SPUBLISH b hello");
      cluster.advance(Duration.ofMillis(10));

      assertThat(subscriber.read()).endsWith("$1\r\nb\r\n$5\r\nhello\r\n");
      assertThat(cluster.line(4, "SSUBSCRIBE b")).startsWith("-MOVED 3300 ");
      assertThat(cluster.line(5, "CLUSTER INFO")).doesNotContain("publishshard");
    }

    @Test
    void shardChannel_slotIsMovedAway_unsubscribesClients() {
      VirtualCluster cluster = VirtualCluster.of(1, 3, 0);
      VirtualClient subscriber = cluster.fleet().server(0).client();
      subscriber.line("SSUBSCRIBE b");

      cluster.line(0, "CLUSTER SETSLOT 3300 NODE " + cluster.id(1));
      cluster.advance(Duration.ofMillis(10));

      assertThat(subscriber.read()).isEqualTo("*3\r\n$12\r\nsunsubscribe\r\n$1\r\nb\r\n:0\r\n");
    }
  }
}
