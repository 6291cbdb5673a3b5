package io.holdfast.server.sentinel;

import static io.holdfast.server.sentinel.SentinelFleet.MASTER;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Monitoring, agreement and failover, in virtual time. */
@Tag("ci")
class SentinelTest {

  private static final Duration FAILOVER_TIME = Duration.ofSeconds(40);

  @Test
  void start_discoversReplicasAndOtherSentinels() {
    SentinelFleet fleet = SentinelFleet.of(2, 3);

    for (int i = 0; i < 3; i++) {
      assertThat(fleet.field(i, "num-slaves")).isEqualTo("2");
      assertThat(fleet.field(i, "num-other-sentinels")).isEqualTo("2");
      assertThat(fleet.field(i, "flags")).isEqualTo("master");
    }
  }

  // ---- passwords

  @Test
  void set_wrongPassword_reconnectsAndIsRejected() {
    SentinelFleet fleet = new SentinelFleet(1);
    fleet.addServer("requirepass", "right");
    fleet.addSentinel(1, "auth-pass " + MASTER + " right");
    fleet.advance(Duration.ofSeconds(2));
    assertThat(fleet.field(0, "flags")).isEqualTo("master");

    fleet.sentinel(0, "SENTINEL SET " + MASTER + " auth-pass wrong");
    fleet.advance(Duration.ofSeconds(2));
    assertThat(fleet.field(0, "flags")).contains("disconnected");

    fleet.sentinel(0, "SENTINEL SET " + MASTER + " auth-pass right");
    fleet.advance(Duration.ofSeconds(5));
    assertThat(fleet.field(0, "flags")).isEqualTo("master");
  }

  @Test
  void configSet_sentinelPass_isUsedImmediately() {
    SentinelFleet fleet = SentinelFleet.of(0, 2);
    fleet.sentinel(1, "ACL SETUSER default >secret");
    fleet.sentinel(0, "SENTINEL CONFIG SET sentinel-pass secret");
    fleet.advance(Duration.ofSeconds(5));
    assertThat(fleet.sentinel(0, "SENTINEL SENTINELS " + MASTER)).doesNotContain("s_down");

    fleet.sentinel(0, "SENTINEL CONFIG SET sentinel-pass wrong");
    fleet.advance(Duration.ofSeconds(5));

    assertThat(fleet.sentinel(0, "SENTINEL SENTINELS " + MASTER)).contains("s_down");
  }

  // ---- down

  @Test
  void master_unresponsiveForLessThanDownAfter_isUp() {
    SentinelFleet fleet = SentinelFleet.of(1, 3);
    fleet.killServer(0);

    fleet.advance(Duration.ofMillis(1_500));

    assertThat(fleet.count("+sdown")).isZero();
  }

  @Test
  void master_unreachableForOneSentinel_isOnlySubjectivelyDown() {
    SentinelFleet fleet = SentinelFleet.of(1, 3);
    fleet.network().partition(fleet.host(0), fleet.sentinelHost(0));

    fleet.advance(Duration.ofSeconds(20));

    assertThat(fleet.field(0, "flags")).contains("s_down").doesNotContain("o_down");
    assertThat(fleet.count("+try-failover")).isZero();

    fleet.network().heal(fleet.host(0), fleet.sentinelHost(0));
    fleet.advance(Duration.ofSeconds(3));

    assertThat(fleet.field(0, "flags")).isEqualTo("master");
    assertThat(fleet.count(0, "-sdown")).isEqualTo(1);
  }

  @Test
  void master_isDown_oneReplicaIsPromoted_andOthersFollowIt() {
    SentinelFleet fleet = SentinelFleet.of(2, 3);
    fleet.command(0, "SET key value");
    fleet.advance(Duration.ofSeconds(1));
    fleet.killServer(0);

    fleet.advance(FAILOVER_TIME);

    int master = fleet.master(0);
    int other = 3 - master;
    assertThat(fleet.count("+elected-leader")).isEqualTo(1);
    assertThat(fleet.count("+switch-master")).isEqualTo(3);
    assertThat(fleet.master(1)).isEqualTo(master);
    assertThat(fleet.master(2)).isEqualTo(master);
    assertThat(fleet.info(master, "role")).isEqualTo("master");
    assertThat(fleet.info(other, "master_host")).isEqualTo(fleet.address(master));
    assertThat(fleet.info(other, "master_link_status")).isEqualTo("up");
    assertThat(fleet.command(other, "GET key")).isEqualTo("$5\r\nvalue\r\n");
  }

  @Test
  void failover_logsItsStepsInOrder() {
    SentinelFleet fleet = SentinelFleet.of(2, 1);
    int before = fleet.log(0).size();
    fleet.killServer(0);

    fleet.advance(FAILOVER_TIME);

    assertThat(fleet.log(0).stream().skip(before).map(line -> line.split(" ", 2)[0]))
        .containsSubsequence(
            "+sdown",
            "+odown",
            "+new-epoch",
            "+try-failover",
            "+vote-for-leader",
            "+elected-leader",
            "+failover-state-select-slave",
            "+selected-slave",
            "+failover-state-send-slaveof-noone",
            "+failover-state-wait-promotion",
            "+promoted-slave",
            "+failover-state-reconf-slaves",
            "+slave-reconf-sent",
            "+slave-reconf-inprog",
            "+slave-reconf-done",
            "+failover-end",
            "+switch-master",
            "+slave",
            "+slave");
  }

  @Test
  void formerMaster_restarts_becomesReplica() {
    SentinelFleet fleet = SentinelFleet.of(1, 3);
    fleet.killServer(0);
    fleet.advance(FAILOVER_TIME);

    fleet.startServer(0);
    fleet.advance(FAILOVER_TIME);

    assertThat(fleet.master(0)).isEqualTo(1);
    assertThat(fleet.info(0, "role")).isEqualTo("slave");
    assertThat(fleet.info(0, "master_link_status")).isEqualTo("up");
    assertThat(fleet.count("+convert-to-slave")).isPositive();
  }

  @Test
  void formerMaster_wasIsolated_becomesReplicaAndDiscardsItsWrites() {
    SentinelFleet fleet = SentinelFleet.of(1, 3);
    isolate(fleet, 0);
    fleet.advance(FAILOVER_TIME);
    fleet.command(0, "SET lost 1");

    healAll(fleet);
    fleet.advance(FAILOVER_TIME);

    assertThat(fleet.info(0, "master_host")).isEqualTo(fleet.address(1));
    assertThat(fleet.command(0, "EXISTS lost")).isEqualTo(":0\r\n");
  }

  @Test
  void replica_followsWrongMaster_isReconfigured() {
    SentinelFleet fleet = SentinelFleet.of(2, 1);

    fleet.command(2, "REPLICAOF " + fleet.address(1) + " 6379");
    fleet.advance(Duration.ofSeconds(60));

    assertThat(fleet.count("+fix-slave-config")).isPositive();
    assertThat(fleet.info(2, "master_host")).isEqualTo(fleet.address(0));
  }

  // ---- votes

  @Test
  void sentinel_withoutMajority_isNotElected() {
    SentinelFleet fleet = SentinelFleet.of(1, 3);
    fleet.sentinel(0, "SENTINEL SET " + MASTER + " quorum 1");
    fleet.killSentinel(1);
    fleet.killSentinel(2);
    fleet.killServer(0);

    fleet.advance(FAILOVER_TIME);

    assertThat(fleet.field(0, "flags")).contains("o_down");
    assertThat(fleet.count(0, "-failover-abort-not-elected")).isPositive();
    assertThat(fleet.count("+elected-leader")).isZero();
  }

  @Test
  void vote_goesToTheFirstCandidateOfAnEpoch() {
    SentinelFleet fleet = SentinelFleet.of(0, 1);
    String request = "SENTINEL IS-MASTER-DOWN-BY-ADDR " + fleet.address(0) + " 6379 7 ";
    String first = "a".repeat(40);
    String second = "b".repeat(40);

    assertThat(fleet.sentinel(0, request + first)).isEqualTo(vote(first, 7));
    assertThat(fleet.sentinel(0, request + second)).isEqualTo(vote(first, 7));
    assertThat(fleet.sentinel(0, request.replace(" 7 ", " 6 ") + second)).isEqualTo(vote(first, 7));
    assertThat(fleet.sentinel(0, request.replace(" 7 ", " 8 ") + second))
        .isEqualTo(vote(second, 8));
  }

  private static String vote(String leader, int epoch) {
    return "*3\r\n:0\r\n$40\r\n" + leader + "\r\n:" + epoch + "\r\n";
  }

  @Test
  void vote_afterCrash_isNotRepeatedInTheSameEpoch() {
    SentinelFleet fleet = SentinelFleet.of(0, 1);
    String request = "SENTINEL IS-MASTER-DOWN-BY-ADDR " + fleet.address(0) + " 6379 7 ";
    fleet.sentinel(0, request + "a".repeat(40));
    fleet.killSentinel(0);
    fleet.startSentinel(0);

    String reply = fleet.sentinel(0, request + "b".repeat(40));

    assertThat(reply).isEqualTo("*3\r\n:0\r\n$1\r\n*\r\n:0\r\n");
  }

  @Test
  void sentinel_restarts_keepsItsIdAndKnownInstances() {
    SentinelFleet fleet = SentinelFleet.of(2, 3);
    String id = fleet.sentinel(0, "SENTINEL MYID");
    fleet.killSentinel(0);

    fleet.startSentinel(0);

    assertThat(fleet.sentinel(0, "SENTINEL MYID")).isEqualTo(id);
    assertThat(fleet.field(0, "num-slaves")).isEqualTo("2");
    assertThat(fleet.field(0, "num-other-sentinels")).isEqualTo("2");
  }

  @Test
  void sentinel_downDuringFailover_learnsNewMaster() {
    SentinelFleet fleet = SentinelFleet.of(1, 3);
    fleet.killSentinel(2);
    fleet.killServer(0);
    fleet.advance(FAILOVER_TIME);

    fleet.startSentinel(2);
    fleet.advance(Duration.ofSeconds(10));

    assertThat(fleet.master(2)).isEqualTo(1);
    assertThat(fleet.count(2, "+config-update-from")).isEqualTo(1);
  }

  // ---- selecting a replica

  @Test
  void selection_prefersLowestPriority_andSkipsZero() {
    SentinelFleet fleet = SentinelFleet.of(3, 1);
    fleet.command(1, "CONFIG SET replica-priority 0");
    fleet.command(2, "CONFIG SET replica-priority 50");
    fleet.command(3, "CONFIG SET replica-priority 10");
    fleet.advance(Duration.ofSeconds(12));
    fleet.killServer(0);

    fleet.advance(FAILOVER_TIME);

    assertThat(fleet.master(0)).isEqualTo(3);
  }

  @Test
  void selection_samePriority_prefersHighestOffset() {
    SentinelFleet fleet = SentinelFleet.of(2, 1);
    fleet.network().partition(fleet.host(0), fleet.host(1));
    fleet.command(0, "SET more data");
    fleet.advance(Duration.ofSeconds(1));
    fleet.killServer(0);

    fleet.advance(FAILOVER_TIME);

    assertThat(fleet.master(0)).isEqualTo(2);
    assertThat(fleet.command(2, "GET more")).isEqualTo("$4\r\ndata\r\n");
  }

  @Test
  void selection_noSuitableReplica_abortsFailover() {
    SentinelFleet fleet = SentinelFleet.of(1, 1);
    fleet.command(1, "CONFIG SET replica-priority 0");
    fleet.advance(Duration.ofSeconds(12));
    fleet.killServer(0);

    fleet.advance(FAILOVER_TIME);

    assertThat(fleet.count("-failover-abort-no-good-slave")).isPositive();
    assertThat(fleet.master(0)).isZero();
  }

  @Test
  void replicas_areReconfigured_atMostParallelSyncsAtATime() {
    SentinelFleet fleet = SentinelFleet.of(4, 1, "parallel-syncs main 2");
    fleet.killServer(0);

    fleet.advance(FAILOVER_TIME);

    int pending = 0;
    int maxPending = 0;
    for (String line : fleet.log(0)) {
      pending += line.startsWith("+slave-reconf-sent ") ? 1 : 0;
      pending -= line.startsWith("+slave-reconf-done ") ? 1 : 0;
      maxPending = Math.max(maxPending, pending);
    }
    assertThat(fleet.count("+slave-reconf-done")).isEqualTo(3);
    assertThat(maxPending).isEqualTo(2);
  }

  @Test
  void selectedReplica_isNotPromotedInTime_failoverIsAborted() {
    SentinelFleet fleet = SentinelFleet.of(1, 1);
    fleet.killServer(0);
    fleet.advanceUntil(FAILOVER_TIME, () -> fleet.count("+selected-slave") == 1);
    fleet.killServer(1);

    fleet.advance(Duration.ofSeconds(30));

    assertThat(fleet.count("-failover-abort-slave-timeout")).isEqualTo(1);
    assertThat(fleet.master(0)).isZero();
  }

  @Test
  void leader_crashesAfterElection_anotherSentinelFailsOver() {
    SentinelFleet fleet = SentinelFleet.of(1, 3);
    for (int i = 0; i < 2; i++) {
      fleet.sentinel(i, "SENTINEL SIMULATE-FAILURE crash-after-election");
    }
    fleet.killServer(0);
    fleet.advance(Duration.ofSeconds(20));
    for (int i = 0; i < 2; i++) {
      fleet.killSentinel(i);
      fleet.startSentinel(i);
    }

    fleet.advance(Duration.ofMinutes(2));

    assertThat(fleet.master(0)).isEqualTo(1);
    assertThat(fleet.master(1)).isEqualTo(1);
    assertThat(fleet.master(2)).isEqualTo(1);
  }

  // ---- tilt

  @Test
  void clockJump_entersTiltMode_andSuspendsFailover() {
    SentinelFleet fleet = SentinelFleet.of(1, 1);
    fleet.sentinelHost(0).jump(Duration.ofSeconds(-5));
    fleet.advance(Duration.ofMillis(200));
    fleet.killServer(0);

    fleet.advance(Duration.ofSeconds(20));

    assertThat(fleet.sentinel(0, "INFO sentinel")).contains("sentinel_tilt:1\r\n");
    assertThat(fleet.count("+sdown")).isZero();

    fleet.advance(FAILOVER_TIME);

    assertThat(fleet.count("-tilt")).isEqualTo(1);
    assertThat(fleet.master(0)).isEqualTo(1);
  }

  // ---- manual failover

  @Test
  void manualFailover_needsNoVotes() {
    SentinelFleet fleet = SentinelFleet.of(1, 3);
    fleet.killSentinel(1);
    fleet.killSentinel(2);

    assertThat(fleet.sentinel(0, "SENTINEL FAILOVER " + MASTER)).isEqualTo("+OK\r\n");
    fleet.advance(FAILOVER_TIME);

    assertThat(fleet.master(0)).isEqualTo(1);
    assertThat(fleet.info(0, "master_host")).isEqualTo(fleet.address(1));
  }

  @Test
  void manualFailover_whileOneIsInProgress_isRejected() {
    SentinelFleet fleet = SentinelFleet.of(1, 1);
    fleet.sentinel(0, "SENTINEL FAILOVER " + MASTER);

    assertThat(fleet.sentinel(0, "SENTINEL FAILOVER " + MASTER))
        .isEqualTo("-INPROG Failover already in progress\r\n");
  }

  @Test
  void servers_requirePassword_sentinelAuthenticates() {
    SentinelFleet fleet = new SentinelFleet(1);
    fleet.addServer("requirepass", "secret", "masterauth", "secret");
    fleet.addServer("requirepass", "secret", "masterauth", "secret");
    fleet.command(0, "AUTH secret");
    fleet.command(1, "AUTH secret");
    fleet.followFirst();
    fleet.addSentinel(1, "auth-pass main secret");
    fleet.advance(Duration.ofSeconds(12));
    fleet.killServer(0);

    fleet.advance(FAILOVER_TIME);

    assertThat(fleet.master(0)).isEqualTo(1);
  }

  @Test
  void sentinel_changesItsAddress_isUpdatedByOthers() {
    SentinelFleet fleet = SentinelFleet.of(0, 2);

    fleet.sentinel(1, "SENTINEL CONFIG SET announce-ip 10.0.9.9");
    fleet.advance(Duration.ofSeconds(5));

    assertThat(fleet.count(0, "+sentinel-address-switch")).isEqualTo(1);
    assertThat(fleet.sentinel(0, "SENTINEL SENTINELS " + MASTER)).contains("10.0.9.9");
  }

  private static void isolate(SentinelFleet fleet, int server) {
    for (int i = 0; i < fleet.servers(); i++) {
      fleet.network().partition(fleet.host(server), fleet.host(i));
    }
    for (int i = 0; i < fleet.sentinels(); i++) {
      fleet.network().partition(fleet.host(server), fleet.sentinelHost(i));
    }
  }

  private static void healAll(SentinelFleet fleet) {
    for (int i = 0; i < fleet.servers(); i++) {
      for (int j = 0; j < fleet.servers(); j++) {
        fleet.network().heal(fleet.host(i), fleet.host(j));
      }
      for (int j = 0; j < fleet.sentinels(); j++) {
        fleet.network().heal(fleet.host(i), fleet.sentinelHost(j));
      }
    }
  }
}
