package io.holdfast.lock.redlock;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.spi.AcquireReply;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.ReleaseReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The default timeouts, with far or stopped masters, and in a process that does not always run. */
class QuorumDefaultsTest {

  private static final String LOCK = "job";
  private static final Duration LEASE = Duration.ofSeconds(30);
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final Masters masters = new Masters(5);
  private final Masters.Client client = masters.client();
  private final LockClient locks = masters.locks(client);

  private static void roundTrip(Masters.Client from, long millis, int... nodes) {
    Duration half = Duration.ofMillis(millis).dividedBy(2);
    IntStream.of(nodes).forEach(node -> from.link(node).delays(half, half));
  }

  private <T> T within(Duration time, CompletionStage<T> stage) {
    masters.time.advance(time);
    assertThat(stage).isCompleted();
    return stage.toCompletableFuture().join();
  }

  private CompletionStage<Optional<Lease>> tryAcquire(String name) {
    return locks.lock(name).tryAcquireAsync(Duration.ZERO);
  }

  private CompletionStage<AcquireReply> request(Masters.Client from, String name) {
    return from.backend()
        .acquire(new LeaseKey(name, "for-" + name, LEASE, Duration.ZERO), new CountingListener());
  }

  // ---- far masters

  @Test
  void nearMasterDies_withTwoFarOnes_leaseIsKeptAndLocksAreGranted() {
    roundTrip(client, 70, 3, 4);
    Lease lease = within(SECOND, tryAcquire("held")).orElseThrow();

    masters.servers.get(0).kill();

    assertThat(within(Duration.ofMillis(150), tryAcquire(LOCK))).isPresent();
    masters.time.advance(LEASE.multipliedBy(3));
    assertThat(lease.state()).isEqualTo(LeaseState.HELD);
  }

  @ParameterizedTest
  @ValueSource(ints = {60, 250, 900})
  void farMajority_grantsRenewsAndReleases(int millis) {
    roundTrip(client, millis, 0, 1, 2);

    Lease lease = within(Duration.ofSeconds(2), tryAcquire(LOCK)).orElseThrow();
    masters.time.advance(LEASE.multipliedBy(3));

    assertThat(lease.state()).isEqualTo(LeaseState.HELD);
    assertThat(within(SECOND, lease.releaseAsync())).isEqualTo(ReleaseResult.RELEASED);
  }

  @Test
  void lease_whoseRenewalsTakeSeconds_isKept() {
    Lease lease = within(SECOND, tryAcquire(LOCK)).orElseThrow();

    roundTrip(client, 8_000, 0, 1, 2, 3, 4);
    masters.time.advance(LEASE.multipliedBy(4));

    assertThat(lease.isHeld()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"1200, 2", "1200, 15", "8000, 15"})
  void renewalForAShorterTime_whoseRepliesTakeSeconds_keepsTheLease(int millis, int leaseSeconds) {
    Lease lease = within(SECOND, tryAcquire(LOCK)).orElseThrow();
    roundTrip(client, millis, 0, 1, 2, 3, 4);

    CompletionStage<Void> renewed = lease.renewAsync(Duration.ofSeconds(leaseSeconds));
    masters.time.advance(LEASE.multipliedBy(2));

    assertThat(renewed).isCompleted();
    assertThat(lease.isHeld()).isTrue();
  }

  @Test
  void waitingCall_withAMajoritySlowerThanTheRequestTimeout_isGranted() {
    roundTrip(client, 1_500, 0, 1, 2);

    assertThat(within(Duration.ofSeconds(10), locks.lock(LOCK).acquireAsync()).isHeld()).isTrue();
  }

  @Test
  void masterDies_beforeItStoresTheFencingToken_aFarOneTakesItsPlace() {
    roundTrip(client, 10, 0, 1, 2);
    roundTrip(client, 250, 3, 4);
    within(SECOND, request(client, "measured"));
    masters.servers.get(0).command("SET", "holdfast:fence", "5000000000000000");

    CompletionStage<AcquireReply> reply = request(client, LOCK);
    masters.time.advance(Duration.ofMillis(11));
    client.link(1).cut();

    assertThat(within(SECOND, reply)).isInstanceOf(AcquireReply.Granted.class);
  }

  @Test
  void fixedNodeTimeout_belowTheRoundTrip_failsAndNamesBoth() {
    Masters impatient = new Masters(3).nodeTimeout(Duration.ofMillis(50));
    Masters.Client far = impatient.client();
    roundTrip(far, 70, 0, 1, 2);
    request(far, "first");
    impatient.time.advance(SECOND);

    CompletionStage<AcquireReply> reply = request(far, LOCK);
    impatient.time.advance(Duration.ofMillis(50));

    assertThat(reply)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withMessageContaining(
            "redis://A failed: did not reply within 50 ms (its last round trip took 70 ms, so set"
                + " nodeTimeout well above that)");
  }

  // ---- split votes

  @Test
  void splitVotes_withAStoppedMaster_endAtTheShortTimeout() {
    masters.occupy(0, LOCK, "other", LEASE);
    masters.occupy(1, LOCK, "other", LEASE);
    client.link(4).pause();

    assertThat(within(Duration.ofMillis(51), request(client, LOCK)))
        .isInstanceOf(AcquireReply.Taken.class);
  }

  /** Each client is nearest to other masters, so that none gets a majority at first. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void simultaneousTries_thatSplitTheVotes_haveOneWinner(int deadMasters) {
    List<Masters.Client> clients = Stream.generate(masters::client).limit(3).toList();
    IntStream.range(5 - deadMasters, 5).forEach(node -> masters.servers.get(node).kill());
    List<CompletionStage<Optional<Lease>>> tries = new ArrayList<>();
    for (int i = 0; i < clients.size(); i++) {
      for (int node = 0; node < 5; node++) {
        roundTrip(clients.get(i), node % 3 == i ? 1 : 2, node);
      }
      tries.add(masters.locks(clients.get(i)).lock(LOCK).tryAcquireAsync(Duration.ZERO));
    }

    assertThat(tries).filteredOn(one -> within(SECOND, one).isPresent()).hasSize(1);
  }

  @Test
  void try_againstABareMajorityWithADeadMaster_doesNotWaitForTheHolder() {
    masters.occupy(0, LOCK, "other", LEASE);
    masters.occupy(1, LOCK, "other", LEASE);
    masters.servers.get(2).kill();
    LockOptions retrying = LockOptions.builder().retryTime(Duration.ofMinutes(1)).build();

    assertThat(within(SECOND, locks.lock(LOCK, retrying).tryAcquireAsync(Duration.ZERO))).isEmpty();
  }

  @Test
  void splitVotes_withAFarMaster_waitForItsVote() {
    roundTrip(client, 250, 4);
    within(SECOND, request(client, "measured"));
    masters.occupy(0, LOCK, "other", LEASE);
    masters.occupy(1, LOCK, "other", LEASE);

    assertThat(within(SECOND, request(client, LOCK))).isInstanceOf(AcquireReply.Granted.class);
  }

  @Test
  void splitVotes_afterAPause_stillWaitForAFarMaster() {
    roundTrip(client, 250, 4);
    within(SECOND, request(client, "measured"));
    request(client, "paused");
    masters.time.pause(Duration.ofSeconds(3));
    masters.time.advance(SECOND);
    masters.occupy(0, LOCK, "other", LEASE);
    masters.occupy(1, LOCK, "other", LEASE);

    assertThat(within(SECOND, request(client, LOCK))).isInstanceOf(AcquireReply.Granted.class);
  }

  @Test
  void release_ofABareMajority_withAStoppedMaster_endsAtTheShortTimeout() {
    masters.occupy(0, LOCK, "other", LEASE);
    masters.occupy(1, LOCK, "other", LEASE);
    Lease lease = within(SECOND, tryAcquire(LOCK)).orElseThrow();
    client.link(4).pause();

    assertThat(within(Duration.ofMillis(51), lease.releaseAsync()))
        .isEqualTo(ReleaseResult.UNCONFIRMED);
  }

  @Test
  void waitingCall_withAStoppedMajority_endsWithItsWaitTime() {
    IntStream.range(0, 3).forEach(node -> client.link(node).pause());

    CompletionStage<Lease> lease = locks.lock(LOCK).acquireAsync();
    masters.time.advance(Duration.ofSeconds(10));

    assertThat(lease)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .havingCause()
        .isInstanceOf(LockUnavailableException.class)
        .withMessageContaining("redis://A failed: has not replied for 9.");
  }

  // ---- a process that does not run

  @ParameterizedTest
  @ValueSource(ints = {300, 999, 1_100, 3_000, 3_100, 20_000})
  void pause_beforeTheReplies_failsNeitherTryNorRelease(int millis) {
    CompletionStage<Optional<Lease>> acquisition = tryAcquire(LOCK);
    masters.time.pause(Duration.ofMillis(millis));
    Lease lease = within(SECOND, acquisition).orElseThrow();

    CompletionStage<ReleaseResult> release = lease.releaseAsync();
    masters.time.pause(Duration.ofMillis(millis / 4));

    assertThat(within(SECOND, release)).isEqualTo(ReleaseResult.RELEASED);
  }

  @Test
  void pause_beyondAShortWaitTime_doesNotFailTheCall() {
    CompletionStage<Optional<Lease>> lease =
        locks.lock(LOCK).tryAcquireAsync(Duration.ofMillis(900));

    masters.time.pause(Duration.ofMillis(1_100));

    assertThat(within(SECOND, lease)).isPresent();
  }

  @Test
  void call_rightAfterAPause_asksAMasterWhoseReplyIsUnread() {
    roundTrip(client, 250, 4);
    within(Duration.ofMillis(10), tryAcquire("before"));
    client.link(0).pause();
    client.link(1).pause();
    masters.time.pause(Duration.ofSeconds(3));

    assertThat(within(SECOND, tryAcquire(LOCK))).isPresent();
  }

  @Test
  void pause_longerThanTheLease_grantsNothing() {
    CompletionStage<AcquireReply> reply = request(client, LOCK);

    masters.time.pause(LEASE);
    masters.time.advance(SECOND);

    assertThat(reply).isCompletedExceptionally();
    assertThat(masters.holder(0, LOCK)).isNull();
  }

  @Test
  void cpuQuota_ofATenth_doesNotUseUpTheTimeout() {
    IntStream.range(0, 5).forEach(node -> client.link(node).pause());
    CompletionStage<Optional<Lease>> lease = tryAcquire(LOCK);

    for (int period = 0; period < 50; period++) {
      masters.time.advance(Duration.ofMillis(10));
      masters.time.pause(Duration.ofMillis(90));
    }
    client.each(SimulatedNode::resume);

    assertThat(within(SECOND, lease)).isPresent();
  }

  // ---- many locks

  @Test
  void burst_withRepliesSlowerThanTheShortTimeout_isGranted() {
    roundTrip(client, 120, 0, 1, 2, 3, 4);

    List<CompletableFuture<Lease>> leases =
        IntStream.range(0, 100)
            .mapToObj(i -> locks.lock(LOCK + i).acquireAsync().toCompletableFuture())
            .toList();
    masters.time.advance(LEASE.dividedBy(2));

    assertThat(leases)
        .allSatisfy(lease -> assertThat(lease).isCompletedWithValueMatching(Lease::isHeld));
  }

  private List<CompletionStage<ReleaseReply>> releaseAll(String... names) {
    return client
        .backend()
        .releaseAll(
            List.of(names).stream()
                .map(name -> new LeaseKey(name, "for-" + name, LEASE, Duration.ZERO))
                .toList());
  }

  @Test
  void releaseAll_needsOneRequest_andReportsEachLock() {
    within(SECOND, request(client, "a"));
    within(SECOND, request(client, "c"));
    IntStream.range(0, 5).forEach(node -> masters.occupy(node, "b", "other", LEASE));
    int before = client.link(0).requests();

    List<CompletionStage<ReleaseReply>> replies = releaseAll("a", "b", "c", "d");

    assertThat(replies.stream().map(reply -> within(SECOND, reply)))
        .containsExactly(
            ReleaseReply.RELEASED,
            ReleaseReply.NOT_OWNER,
            ReleaseReply.RELEASED,
            ReleaseReply.GONE);
    assertThat(client.link(0).requests() - before).isOne();
    assertThat(masters.heldBy("for-c", "c")).isZero();
    assertThat(masters.holder(0, "b")).isEqualTo("other");
    assertThat(client.backend().trackedAcquisitions()).isZero();
  }

  @Test
  void releaseAll_waitsForAFarMaster_butNotForAStoppedOne() {
    roundTrip(client, 200, 3);
    within(SECOND, request(client, LOCK));
    client.link(4).pause();

    CompletionStage<ReleaseReply> reply = releaseAll(LOCK).get(0);

    masters.time.advance(Duration.ofMillis(199));
    assertThat(reply).isNotDone();
    assertThat(within(Duration.ofMillis(300), reply)).isEqualTo(ReleaseReply.RELEASED);
  }
}
