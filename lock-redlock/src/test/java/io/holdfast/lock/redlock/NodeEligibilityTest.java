package io.holdfast.lock.redlock;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.redlock.NodeStatus.State;
import io.holdfast.lock.spi.LeaseKey;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which votes count, and from when. */
class NodeEligibilityTest {

  private static final Duration A_WHILE = Duration.ofMillis(200);

  private final Masters masters = new Masters(3);

  private static State state(Masters.Client client, int node) {
    return client.backend().status().nodes().get(node).state();
  }

  @Test
  void nodesRunningForLong_voteImmediately() {
    Masters.Client client = masters.client();

    assertThat(client.backend().status().voting()).isEqualTo(3);
    assertThat(client.backend().status().isServing()).isTrue();
  }

  @Test
  void unidentifiedNode_doesNotVote() {
    QuorumStatus status = masters.unconnectedClient().backend().status();

    assertThat(status.voting()).isZero();
    assertThat(status.isServing()).isFalse();
    assertThat(status.nodes().get(0)).hasToString("redis://A UNREACHABLE (not identified yet)");
  }

  @Test
  void restartedNode_votesAfterTheLongestLeaseTime() {
    Masters.Client client = masters.client();

    masters.servers.get(1).restart();
    masters.time.advance(A_WHILE);

    NodeStatus node = client.backend().status().nodes().get(1);
    assertThat(node.state()).isEqualTo(State.QUARANTINED);
    assertThat(node.votesIn()).isBetween(Duration.ofSeconds(30), Duration.ofSeconds(32));
    masters.time.advance(Duration.ofSeconds(30));
    assertThat(state(client, 1)).isEqualTo(State.QUARANTINED);
    masters.time.advance(Duration.ofSeconds(2));
    assertThat(state(client, 1)).isEqualTo(State.VOTING);
  }

  @Test
  void restartedNode_withItsClockSetForward_doesNotVoteEarlier() {
    Masters.Client client = masters.client();

    client.link(1).cut();
    masters.servers.get(1).restart();
    masters.servers.get(1).jump(Duration.ofHours(1));
    client.link(1).heal();
    masters.time.advance(A_WHILE);

    assertThat(state(client, 1)).isEqualTo(State.QUARANTINED);
  }

  @Test
  void restartedNode_withItsClockSetForward_doesNotVoteEarlierForAnIdleClient() {
    Masters.Client client = masters.client();
    masters.time.advance(Duration.ofMinutes(10));

    client.link(1).cut();
    masters.servers.get(1).restart();
    masters.servers.get(1).jump(Duration.ofHours(1));
    client.link(1).heal();
    masters.time.advance(A_WHILE);

    assertThat(client.backend().status().nodes().get(1).votesIn())
        .isGreaterThan(Duration.ofSeconds(30));
  }

  @Test
  void recentlyStartedNode_doesNotVoteForNewClients() {
    masters.servers.get(1).restart();
    masters.time.advance(Duration.ofSeconds(10));

    NodeStatus node = masters.client().backend().status().nodes().get(1);

    assertThat(node.state()).isEqualTo(State.QUARANTINED);
    assertThat(node.votesIn()).isBetween(Duration.ofSeconds(20), Duration.ofSeconds(22));
  }

  @Test
  void reconnectedNode_votesOnceIdentified() {
    Masters.Client client = masters.client();

    client.link(1).cut();
    assertThat(state(client, 1)).isEqualTo(State.UNREACHABLE);
    client.link(1).heal();
    assertThat(state(client, 1))
        .describedAs("not before it is identified")
        .isEqualTo(State.UNREACHABLE);
    masters.time.advance(A_WHILE);

    assertThat(state(client, 1)).isEqualTo(State.VOTING);
  }

  @Test
  void quarantine_isNotChangedByAReconnect() {
    Masters.Client client = masters.client();
    masters.servers.get(1).restart();
    masters.time.advance(Duration.ofSeconds(31));

    client.link(1).cut();
    client.link(1).heal();
    masters.time.advance(A_WHILE);
    assertThat(state(client, 1)).isEqualTo(State.QUARANTINED);
    masters.time.advance(Duration.ofSeconds(1));

    assertThat(state(client, 1)).isEqualTo(State.VOTING);
  }

  @Test
  void restartedNodes_thatSyncEveryWrite_canBeExempted() {
    masters.delayedRestart(DelayedRestart.EXCEPT_FSYNC_ALWAYS);
    Masters.Client client = masters.client();
    client.link(1).syncsEveryWrite();

    masters.servers.get(1).restart();
    masters.servers.get(2).restart();
    masters.time.advance(A_WHILE);

    assertThat(state(client, 1)).isEqualTo(State.VOTING);
    assertThat(state(client, 2)).isEqualTo(State.QUARANTINED);
  }

  @Test
  void restartedNodes_canAllBeExempted() {
    masters.delayedRestart(DelayedRestart.NO_NODE);
    Masters.Client client = masters.client();

    masters.servers.get(1).restart();
    masters.time.advance(A_WHILE);

    assertThat(state(client, 1)).isEqualTo(State.VOTING);
  }

  @Test
  void replica_neverVotes() {
    Masters.Client client = masters.unconnectedClient();
    client.link(1).isReplicaOf("10.0.0.1:6379");
    client.backend().start();
    masters.time.advance(A_WHILE);

    assertThat(client.backend().status().nodes().get(1))
        .hasToString(
            "redis://B REFUSED (redis://B is a replica of 10.0.0.1:6379; name independent masters"
                + " only)");
  }

  @Test
  void clusterNode_neverVotes() {
    Masters.Client client = masters.unconnectedClient();
    client.link(1).isClustered();
    client.backend().start();
    masters.time.advance(A_WHILE);

    assertThat(client.backend().status().nodes().get(1).detail())
        .isEqualTo("redis://B is a node of a Redis Cluster; name independent masters only");
  }

  @Test
  void identification_isRetriedAfterAnOutage() {
    Masters.Client client = masters.unconnectedClient();
    masters.servers.get(1).kill();
    client.backend().start();
    masters.time.advance(A_WHILE);
    assertThat(state(client, 1)).isEqualTo(State.UNREACHABLE);

    masters.servers.get(1).restart();
    masters.time.advance(Duration.ofSeconds(1));

    assertThat(state(client, 1)).isEqualTo(State.QUARANTINED);
  }

  @Test
  void unresponsiveNode_getsNoRequestsUntilItReplies() {
    Masters.Client client = masters.client();
    client.link(1).pause();
    acquireAndRelease(client);
    int requests = client.link(1).requests();

    masters.time.advance(Duration.ofSeconds(1));
    acquireAndRelease(client);

    assertThat(client.link(1).requests()).isEqualTo(requests);
    assertThat(client.backend().status().nodes().get(1))
        .hasToString("redis://B UNREACHABLE (has not replied for 1.1 s)");

    client.link(1).resume();
    masters.time.advance(A_WHILE);

    assertThat(state(client, 1)).isEqualTo(State.VOTING);
    assertThat(masters.holder(1, "job")).isNull();
    acquireAndRelease(client);
    assertThat(client.link(1).requests()).isGreaterThan(requests + 1);
  }

  @ParameterizedTest
  @CsvSource({"700, VOTING", "701, UNREACHABLE"})
  void silentNode_votesForHalfASecondAndTwoRoundTrips(int silentMillis, State state) {
    Masters.Client client = masters.client();
    client.link(1).delays(Duration.ZERO, Duration.ofMillis(100));
    acquireAndRelease(client);
    masters.time.advance(A_WHILE);
    client.link(1).pause();
    masters.occupy(0, "job", "other", Duration.ofHours(1));

    client
        .backend()
        .acquire(
            new LeaseKey("job", "mine", Masters.MAX_LEASE, Duration.ZERO), new CountingListener());
    masters.time.advance(Duration.ofMillis(silentMillis));

    assertThat(state(client, 1)).isEqualTo(state);
  }

  /** Advances the time by 60 ms. */
  private void acquireAndRelease(Masters.Client client) {
    CompletableFuture<Optional<Lease>> lease =
        masters.locks(client).lock("job").tryAcquireAsync(Duration.ZERO).toCompletableFuture();
    masters.time.advance(Duration.ofMillis(30));
    CompletionStage<ReleaseResult> released = lease.join().orElseThrow().releaseAsync();
    masters.time.advance(Duration.ofMillis(30));
    assertThat(released.toCompletableFuture().join()).isEqualTo(ReleaseResult.RELEASED);
  }

  @Test
  void status_isHumanReadable() {
    Masters.Client client = masters.client();
    client.link(2).cut();

    assertThat(client.backend().status())
        .hasToString(
            """
            2 of 3 nodes vote, 2 are needed
              redis://A VOTING
              redis://B VOTING
              redis://C UNREACHABLE (no connection to redis://C)\
            """);
  }

  @Test
  void identification_thatFailsAfterClose_isNotRepeated() {
    Masters.Client client = masters.client();
    client.link(1).pause();
    client.link(1).heal();
    client.backend().close();
    int timers = masters.time.pending();

    client.link(1).timeOut();

    assertThat(masters.time.pending()).isEqualTo(timers);
  }

  @Test
  void identificationThatThrows_isRepeated() {
    Masters.Client client = masters.client();
    client.link(1).throwsWhenItIsIdentifiedNext();

    client.link(1).cut();
    client.link(1).heal();
    masters.time.advance(Duration.ofSeconds(1));

    assertThat(state(client, 1)).isEqualTo(State.VOTING);
  }

  @Test
  void restartedNode_withItsClockSetForward_doesNotVoteEarlierAfterAReconnect() {
    Masters.Client client = masters.client();
    masters.servers.get(1).restart();
    masters.time.advance(A_WHILE);

    client.link(1).cut();
    masters.servers.get(1).jump(Duration.ofHours(1));
    client.link(1).heal();
    masters.time.advance(A_WHILE);

    assertThat(state(client, 1)).isEqualTo(State.QUARANTINED);
  }

  @Test
  void restartedNode_thatSyncsEveryWrite_isQuarantinedByDefault() {
    Masters.Client client = masters.client();
    client.link(1).syncsEveryWrite();

    masters.servers.get(1).restart();
    masters.time.advance(A_WHILE);

    assertThat(state(client, 1)).isEqualTo(State.QUARANTINED);
  }
}
