package io.holdfast.lock.redlock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.spi.AcquireReply;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.ReleaseReply;
import io.holdfast.lock.spi.Renewal;
import io.holdfast.lock.spi.RenewalReply;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The result of a round for mixed replies. A pattern has a letter for each master: it has (m)y lock
 * or that of an(o)ther client, or is (f)ree, (d)own or (s)ilent.
 */
class QuorumRoundsTest {

  private static final String LOCK = "job";
  private static final Duration LEASE = Duration.ofSeconds(10);
  private static final Duration MOMENT = Duration.ofMillis(1);
  private static final Duration SHORT_TIMEOUT = Duration.ofMillis(51);
  private static final LeaseKey KEY = new LeaseKey(LOCK, "mine", LEASE, Duration.ZERO);

  private Masters masters;
  private Masters.Client client;

  private void connect(int count) {
    masters = new Masters(count);
    client = masters.client();
  }

  private CompletionStage<AcquireReply> acquire() {
    return client.backend().acquire(KEY, new CountingListener());
  }

  private void apply(String pattern) {
    for (int node = 0; node < pattern.length(); node++) {
      switch (pattern.charAt(node)) {
        case 'o' -> masters.occupy(node, LOCK, "other.1@them", LEASE);
        case 'f' -> masters.servers.get(node).command("DEL", "holdfast:{job}");
        case 'd' -> client.link(node).cut();
        case 's' -> client.link(node).pause();
        default -> {}
      }
    }
  }

  private void held(String pattern) {
    connect(pattern.length());
    masters.within(MOMENT, acquire());
    apply(pattern);
    client.each(SimulatedNode::resetRequests);
  }

  private CompletionStage<AcquireReply> acquireAgainst(String pattern) {
    connect(pattern.length());
    apply(pattern);
    return acquire();
  }

  private CompletionStage<List<RenewalReply>> renew() {
    return client.backend().renew(List.of(new Renewal(KEY, LEASE, Renewal.Shortening.NEVER)));
  }

  private String outcomeAfter(Duration time, CompletionStage<?> round) {
    masters.time.advance(time);
    return round
        .handle((reply, failure) -> failure == null ? reply.toString() : "fails")
        .toCompletableFuture()
        .getNow("waits");
  }

  // ---- renewal

  @ParameterizedTest
  @CsvSource({
    "ofm, [GONE]",
    "oom, [NOT_OWNER]",
    "oofmm, [NOT_OWNER]",
    "mdd, [FAILED]",
    "mos, [FAILED]",
    "mds, waits"
  })
  void renew_hasTheResultOfTheMajority(String pattern, String outcome) {
    held(pattern);

    assertThat(outcomeAfter(SHORT_TIMEOUT, renew())).isEqualTo(outcome);
  }

  @ParameterizedTest
  @CsvSource({"fmd, 2", "fomdd, 2", "fdd, 1", "fmddd, 1"})
  void failedRenewal_locksAFreeMaster_onlyIfAMajorityHasReplied(String pattern, int requests) {
    held(pattern);

    masters.within(MOMENT, renew());

    assertThat(client.link(0).requests()).isEqualTo(requests);
  }

  @Test
  void renew_afterAConfirmedOne_stillReportsALoss() {
    held("mmm");
    masters.within(MOMENT, renew());
    apply("ffm");

    assertThat(outcomeAfter(MOMENT, renew())).isEqualTo("[GONE]");
  }

  @Test
  void renew_ignoresAReplyAfterItsTimeout() {
    held("mmf");
    apply("mms");
    masters.within(SHORT_TIMEOUT, renew());

    client.link(2).resume();
    masters.time.advance(MOMENT);

    assertThat(client.link(2).requests()).isOne();
  }

  @Test
  void renew_leavesNoTimeout() {
    held("mmm");
    masters.time.advance(SHORT_TIMEOUT);
    int before = masters.time.pending();

    masters.within(Duration.ofMillis(20), renew());

    assertThat(masters.time.pending()).isEqualTo(before);
  }

  @Test
  void renew_withMalformedReplies_fails() {
    held("mmm");
    client.each(SimulatedNode::repliesEmpty);

    assertThat(outcomeAfter(MOMENT, renew())).isEqualTo("fails");
  }

  @Test
  void renew_locksAFreeMasterOnce() {
    held("fmmmm");

    masters.within(MOMENT, renew());

    assertThat(client.link(0).requests()).isEqualTo(2);
  }

  @Test
  void outdatedRenewal_thatAMajorityRefuses_locksNoMaster() {
    held("fsm");
    CompletionStage<List<RenewalReply>> outdated = renew();
    masters.time.advance(MOMENT);
    masters.occupy(0, LOCK, "mine.1@client1", LEASE);
    masters.within(MOMENT, renew());
    apply("ffm");
    client.link(1).resume();

    assertThat(masters.within(MOMENT, outdated)).containsExactly(RenewalReply.FAILED);
    assertThat(masters.holder(0, LOCK)).isNull();
  }

  @Test
  void renew_withAnEmptyRestartedMaster_waitsForASilentOne() {
    held("mms");
    masters.servers.get(0).restart();
    masters.time.advance(MOMENT);

    assertThat(outcomeAfter(SHORT_TIMEOUT, renew())).isEqualTo("waits");
  }

  @Test
  void renew_onMastersRestartedInTurnWithTheLock_isConfirmed() {
    held("mmm");
    for (SimulatedServer server : masters.servers) {
      server.restartWithData();
      masters.time.advance(MOMENT);
    }

    assertThat(outcomeAfter(MOMENT, renew())).isEqualTo("[RENEWED]");
  }

  /** Their data may be a snapshot from before a forced release. */
  @Test
  void renew_onMastersRestartedTogetherWithTheLock_isNotConfirmed() {
    held("mmm");
    masters.servers.forEach(SimulatedServer::restartWithData);
    masters.time.advance(MOMENT);

    assertThat(outcomeAfter(MOMENT, renew())).isEqualTo("[FAILED]");
  }

  @Test
  void renew_thatOvertakesAShorterOneOfTheSameInstant_isNotConfirmedByThatMaster() {
    held("mdm");
    client.link(2).doesNotKnowTheNextScript();
    client.backend().renew(List.of(new Renewal(KEY, LEASE.dividedBy(2))));

    assertThat(outcomeAfter(MOMENT, renew())).isEqualTo("[FAILED]");
  }

  @Test
  void reacquire_againstEverNewHolders_isTriedEightTimes() {
    held("omm");
    renew();

    for (int attempt = 0; attempt < 50; attempt++) {
      masters.occupy(0, LOCK, "other." + attempt + "@them", LEASE);
      masters.time.advance(Duration.ofMillis(20));
    }

    assertThat(client.link(0).requests()).isEqualTo(1 + 8);
  }

  @Test
  void reacquire_overtakenByTheRelease_isUndone() {
    held("fmm");
    renew();
    client.link(0).doesNotKnowTheNextScript();
    masters.time.advance(Duration.ofNanos(250_000));

    masters.within(MOMENT, client.backend().release(KEY));

    assertThat(masters.holder(0, LOCK)).isNull();
  }

  // ---- release

  @ParameterizedTest
  @CsvSource({
    "ofm, GONE",
    "oom, NOT_OWNER",
    "mfd, fails",
    "mod, fails",
    "mos, fails",
    "mofss, fails",
    "mfs, waits",
    "oss, waits"
  })
  void release_hasTheResultOfTheMajority(String pattern, String outcome) {
    held(pattern);

    assertThat(outcomeAfter(SHORT_TIMEOUT, client.backend().release(KEY))).isEqualTo(outcome);
  }

  @Test
  void release_countsAMasterThatWasNotAsked_asFree() {
    assertThat(outcomeAfter(MOMENT, acquireAgainst("dff"))).startsWith("Granted");
    apply("dfm");

    assertThat(outcomeAfter(MOMENT, client.backend().release(KEY))).isEqualTo("GONE");
    assertThat(client.link(0).requests()).isZero();
  }

  @Test
  void release_doesNotCountAMasterThatWasNotAsked_asAReply() {
    outcomeAfter(MOMENT, acquireAgainst("dffff"));
    apply("domss");

    assertThat(outcomeAfter(SHORT_TIMEOUT, client.backend().release(KEY))).isEqualTo("waits");
  }

  @Test
  void release_ifNoMasterWasAsked_isGone() {
    acquireAgainst("ddd");

    assertThat(client.backend().release(KEY)).isCompletedWithValue(ReleaseReply.GONE);
  }

  @Test
  void release_reachesAMasterThatWasLockedLater() {
    outcomeAfter(MOMENT, acquireAgainst("dff"));
    client.link(0).heal();
    masters.within(MOMENT, renew());
    assertThat(masters.holder(0, LOCK)).isNotNull();

    masters.within(MOMENT, client.backend().release(KEY));

    assertThat(masters.holder(0, LOCK)).isNull();
  }

  @ParameterizedTest
  @CsvSource({"mmm, RELEASED", "mms, RELEASED", "mdd, fails", "mss, waits"})
  void releaseAll_hasTheResultOfTheMajority(String pattern, String outcome) {
    held(pattern);

    assertThat(outcomeAfter(SHORT_TIMEOUT, client.backend().releaseAll(List.of(KEY)).get(0)))
        .isEqualTo(outcome);
    assertThat(client.backend().trackedAcquisitions()).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "fff, true",
    "sff, true",
    "dff, true",
    "oos, false",
    "sfo, true",
    "off, true",
    "fdd, fails"
  })
  void looksFree_waitsOnlyForAMajority(String pattern, String outcome) {
    connect(pattern.length());
    apply(pattern);

    assertThat(outcomeAfter(MOMENT, client.backend().looksFree(LOCK))).isEqualTo(outcome);
  }

  @Test
  void releaseAll_withMalformedReplies_fails() {
    held("mmm");
    client.each(SimulatedNode::repliesEmpty);

    assertThat(outcomeAfter(MOMENT, client.backend().releaseAll(List.of(KEY)).get(0)))
        .isEqualTo("fails");
  }

  @Test
  void releaseAll_waitsForTheLastMaster() {
    held("mms");

    assertThat(outcomeAfter(MOMENT, client.backend().releaseAll(List.of(KEY)).get(0)))
        .isEqualTo("waits");
  }

  @Test
  void failedRelease_namesEachCause() {
    held("mdd");

    CompletionStage<Throwable> failure = client.backend().release(KEY).handle((reply, why) -> why);

    assertThat(masters.within(MOMENT, failure))
        .hasMessageContaining("redis://B: no connection to redis://B");
  }

  @Test
  void repeatedRelease_hasTheResultOfTheMajority() {
    held("mdd");
    outcomeAfter(MOMENT, client.backend().release(KEY));
    client.each(SimulatedNode::heal);

    assertThat(outcomeAfter(MOMENT, client.backend().release(KEY))).isEqualTo("RELEASED");
  }

  // ---- acquisition

  @ParameterizedTest
  @CsvSource({"ffs, Granted", "fos, Taken", "fdd, fails", "fss, waits", "ods, waits"})
  void acquire_hasTheResultOfTheMajority(String pattern, String outcome) {
    assertThat(outcomeAfter(SHORT_TIMEOUT, acquireAgainst(pattern))).startsWith(outcome);
  }

  @ParameterizedTest
  @CsvSource({"foo, them, false", "fod, '', true"})
  void refusal_namesOnlyAHolderWithAMajority(String pattern, String holder, boolean isCollision) {
    CompletionStage<AcquireReply> reply = acquireAgainst(pattern);

    assertThat((AcquireReply.Taken) masters.within(MOMENT, reply))
        .returns(holder, AcquireReply.Taken::holder)
        .returns(isCollision, AcquireReply.Taken::isCollision);
  }

  @ParameterizedTest
  @CsvSource({"omm, true", "omd, false"})
  void refusal_byDifferentHolders_isACollisionIfNoneCanHaveAMajority(
      String pattern, boolean isCollision) {
    CompletionStage<AcquireReply> reply = acquireAgainst(pattern);
    masters.occupy(1, LOCK, "second", LEASE);
    masters.occupy(2, LOCK, "third", LEASE);

    assertThat((AcquireReply.Taken) masters.within(MOMENT, reply))
        .returns(isCollision, AcquireReply.Taken::isCollision);
  }

  @Test
  void refusal_isRetriedWhenTheLastOfAMajorityExpires() {
    CompletionStage<AcquireReply> reply = acquireAgainst("ood");
    masters.occupy(1, LOCK, "other.1@them", Duration.ofSeconds(1));

    assertThat(((AcquireReply.Taken) masters.within(MOMENT, reply)).retryAfter())
        .isCloseTo(LEASE, MOMENT);
  }

  @Test
  void refusal_inDoubt_isACollisionThreeTimes() {
    connect(3);
    apply("fod");

    assertThat(
            Stream.generate(() -> (AcquireReply.Taken) masters.within(MOMENT, acquire())).limit(4))
        .extracting(AcquireReply.Taken::isCollision)
        .containsExactly(true, true, true, false);
  }

  @Test
  void vote_afterItsTimeoutAndItsUndo_isUndoneAgain() {
    connect(3);
    client.link(2).doesNotKnowTheNextScript();
    apply("fos");
    masters.within(SHORT_TIMEOUT, acquire());

    client.link(2).resume();
    masters.time.advance(MOMENT);

    assertThat(masters.holder(2, LOCK)).isNull();
  }

  @ParameterizedTest
  @CsvSource({"ffs, 0", "fds, 1"})
  void unresponsiveMaster_isAskedOnlyIfItIsNeeded(String pattern, int requests) {
    outcomeAfter(Duration.ofMillis(1_100), acquireAgainst(pattern));
    client.each(SimulatedNode::resetRequests);

    acquire();

    assertThat(client.link(2).requests()).isEqualTo(requests);
  }

  @Test
  void unresponsiveMaster_thatAnEarlierAttemptAsked_getsTheUndo() {
    outcomeAfter(Duration.ofSeconds(1), acquireAgainst("fos"));
    client.each(SimulatedNode::resetRequests);

    masters.within(MOMENT, acquire());

    assertThat(client.link(2).requests()).isOne();
  }

  /** The drift is 102 ms. */
  @ParameterizedTest
  @CsvSource({"9897, Granted", "9898, fails"})
  void acquire_isGranted_onlyIfSomeValidityIsLeft(int pauseMillis, String outcome) {
    connect(3);
    client.each(link -> link.delays(Duration.ZERO, Duration.ZERO));
    CompletionStage<AcquireReply> reply = acquire();

    masters.time.pause(Duration.ofMillis(pauseMillis));

    assertThat(outcomeAfter(Duration.ZERO, reply)).startsWith(outcome);
  }

  @Test
  void acquire_thatTimesOut_canBeRetried() {
    CompletionStage<Throwable> failure = acquireAgainst("fss").handle((reply, why) -> why);

    assertThat((BackendException) masters.within(Duration.ofSeconds(1), failure))
        .matches(BackendException::isRetryable);
  }

  @Test
  void grant_endsTheWait() {
    connect(3);

    masters.within(
        MOMENT,
        client.backend().acquire(new LeaseKey(LOCK, "mine", LEASE, LEASE), new CountingListener()));

    assertThat(client.backend().trackedAcquisitions()).isOne();
  }

  @Test
  void failedAttempt_ofAWaiter_keepsItsPlaceInTheQueue() {
    connect(3);
    apply("ooo");

    masters.within(
        MOMENT,
        client.backend().acquire(new LeaseKey(LOCK, "mine", LEASE, LEASE), new CountingListener()));

    assertThat(masters.servers.get(2).command("ZCARD", "holdfast:{job}:waiters")).startsWith(":1");
  }

  /** Makes a master 400 ms away, and measures that. */
  private void far(int node) {
    far(node, Duration.ofMillis(400));
  }

  private void far(int node, Duration roundTrip) {
    client.link(node).delays(roundTrip.dividedBy(2), roundTrip.dividedBy(2));
    masters.within(roundTrip, client.backend().release(KEY));
  }

  private CompletionStage<AcquireReply> collideBesideAFarMaster(
      int roundTripMillis, int waitMillis) {
    connect(3);
    far(2, Duration.ofMillis(roundTripMillis));
    apply("fof");
    LeaseKey key = new LeaseKey(LOCK, "mine", LEASE, Duration.ofMillis(waitMillis));
    return client.backend().acquire(key, new CountingListener());
  }

  @ParameterizedTest
  @CsvSource({"50, waits", "51, Taken"})
  void collision_omitsAFarMaster_onlyIfItIsSlowerThanTheShortTimeout(
      int roundTripMillis, String outcome) {
    assertThat(outcomeAfter(MOMENT, collideBesideAFarMaster(roundTripMillis, 10_000)))
        .startsWith(outcome);
  }

  @ParameterizedTest
  @CsvSource({"799, waits", "800, Taken"})
  void collision_omitsAFarMaster_onlyWithTimeForTwoOfItsRoundTrips(int waitMillis, String outcome) {
    assertThat(outcomeAfter(MOMENT, collideBesideAFarMaster(400, waitMillis))).startsWith(outcome);
  }

  @Test
  void collision_thatOmitsAFarMaster_namesItsRoundTrip() {
    CompletionStage<AcquireReply> reply = collideBesideAFarMaster(400, 10_000);

    assertThat(((AcquireReply.Taken) masters.within(MOMENT, reply)).inWords().get())
        .contains("redis://C failed: not awaited, its last round trip took 400 ms");
  }

  @ParameterizedTest
  @CsvSource({"499, false", "500, true"})
  void timeout_namesTheLastRoundTrip_ifItTookHalfAsLong(int roundTripMillis, boolean isNamed) {
    connect(3);
    far(2, Duration.ofMillis(roundTripMillis));
    apply("fds");

    Throwable failure =
        masters.within(Duration.ofSeconds(1), acquire().handle((reply, why) -> why));

    assertThat(failure.getMessage().contains("its last round trip took")).isEqualTo(isNamed);
  }

  @Test
  void collision_onAFarMaster_isRetriedAfterItsRoundTrip() {
    connect(3);
    far(1);
    apply("fod");

    AcquireReply.Taken reply =
        (AcquireReply.Taken) masters.within(Duration.ofMillis(400), acquire());

    assertThat(reply.retryAfter()).isGreaterThanOrEqualTo(Duration.ofMillis(400));
  }

  @Test
  void splitVotes_ofAFarMaster_giveASilentOneOnlyItsOwnTimeout() {
    connect(3);
    far(1);
    apply("fos");

    assertThat(outcomeAfter(SHORT_TIMEOUT.plusMillis(400), acquire())).startsWith("Taken");
  }

  /**
   * The third master replies to an earlier request after 40 ms, and to the vote after this time.
   */
  private CompletionStage<AcquireReply> splitVotesWithABusyMaster(Duration voteTakes) {
    connect(3);
    client.link(2).delays(Duration.ZERO, Duration.ofMillis(40));
    masters.within(MOMENT, client.backend().release(KEY));
    client.link(2).delays(Duration.ZERO, voteTakes);
    apply("fof");
    return acquire();
  }

  @Test
  void splitVotes_withAMasterThatRepliesToEarlierRequests_waitForItsVote() {
    CompletionStage<AcquireReply> reply = splitVotesWithABusyMaster(SHORT_TIMEOUT.multipliedBy(2));

    assertThat(outcomeAfter(Duration.ofSeconds(1), reply)).startsWith("Granted");
  }

  @Test
  void splitVotes_withABusyMasterThatFallsSilent_endAtTheNextShortTimeout() {
    assertThat(outcomeAfter(SHORT_TIMEOUT.plusMillis(2 * 40), splitVotesWithABusyMaster(LEASE)))
        .startsWith("Taken");
  }

  // ---- the fencing token

  @Test
  void fencingToken_ofMastersWhoseClocksAreKnown_needsNoSecondRequest() {
    connect(3);
    masters.servers.get(0).jump(LEASE);
    masters.within(MOMENT, acquire());
    masters.within(MOMENT, client.backend().release(KEY));
    client.each(SimulatedNode::resetRequests);

    masters.within(MOMENT, acquire());

    assertThat(client.links()).extracting(SimulatedNode::requests).containsOnly(1);
  }

  @ParameterizedTest
  @CsvSource({"1000, true", "1001, false"})
  void fencingToken_followsTheClockOfAMaster_onlyIfItRepliedWithinASecond(
      int replyMillis, boolean follows) {
    connect(3);
    client.each(link -> link.delays(Duration.ZERO, Duration.ofMillis(replyMillis)));

    acquire();
    masters.time.advance(Duration.ofMillis(replyMillis));

    assertThat(client.context().minFencingToken() > 0).isEqualTo(follows);
  }

  @Test
  void fencingToken_ofTheDecidingVote_reachesAMasterThatIsLockedLater() {
    CompletionStage<AcquireReply> reply = acquireAgainst("off");
    masters.servers.get(2).command("SET", "holdfast:fence", "5000000000000000");
    masters.within(MOMENT, reply);

    apply("fmm");
    masters.time.advance(SHORT_TIMEOUT);

    assertThat(masters.servers.get(0).command("GET", "holdfast:fence"))
        .contains("5000000000000001");
  }

  /** The first master has a much higher token. Returns before the request that stores it runs. */
  private CompletionStage<AcquireReply> acquireWithAHighToken() {
    masters.servers.get(0).command("SET", "holdfast:fence", "5000000000000000");
    CompletionStage<AcquireReply> reply = acquire();
    masters.time.advance(Duration.ofNanos(150_000));
    return reply;
  }

  @Test
  void fencingToken_thatIsStored_leavesNoTimeout() {
    connect(3);
    masters.time.advance(SHORT_TIMEOUT);
    int before = masters.time.pending();
    CompletionStage<AcquireReply> reply = acquireWithAHighToken();
    apply("mfm");

    masters.within(Duration.ofMillis(20), reply);

    assertThat(masters.time.pending()).isEqualTo(before);
  }

  @Test
  void fencingToken_thatTimesOut_leavesNoShortTimeout() {
    connect(3);
    masters.time.advance(SHORT_TIMEOUT);
    int before = masters.time.pending();
    CompletionStage<AcquireReply> reply = acquireWithAHighToken();
    apply("mss");
    masters.time.advance(Duration.ofMillis(995));
    apply("mds"); // Starts the short timeout, 5 ms before the end of the long one.

    assertThat(outcomeAfter(Duration.ofMillis(30), reply)).isEqualTo("fails");
    assertThat(masters.time.pending()).isEqualTo(before);
  }

  @Test
  void fencingToken_doesNotWaitForAFarMasterThatHasFailed() {
    connect(3);
    far(2);
    apply("ffd");
    CompletionStage<AcquireReply> reply = acquireWithAHighToken();
    apply("mfd");

    assertThat(outcomeAfter(SHORT_TIMEOUT, reply)).isEqualTo("fails");
  }

  /** The first master returns the highest token. The masters change after they have voted. */
  @ParameterizedTest
  @CsvSource({
    "fff, mfm, 1, Granted",
    "fff, msm, 1, waits",
    "fff, msm, 26, Granted",
    "ffs, mfs, 51, fails",
    "ffo, mso, 51, fails",
    "ffs, mss, 51, waits",
    "ffs, mss, 1001, fails"
  })
  void fencingToken_isStoredOnAMajorityThatHasTheLock(
      String before, String after, int millis, String outcome) {
    CompletionStage<AcquireReply> reply = acquireAgainst(before);
    masters.servers.get(0).command("SET", "holdfast:fence", "5000000000000000");
    masters.time.advance(Duration.ofNanos(150_000));
    apply(after);

    assertThat(outcomeAfter(Duration.ofMillis(millis), reply)).startsWith(outcome);
  }

  // ---- threads

  @Test
  void isIoThread_onTheThreadOfAnyMaster_isTrue() {
    connect(3);
    assertThat(client.backend().isIoThread()).isFalse();

    client.link(2).usesThisThread();

    assertThat(client.backend().isIoThread()).isTrue();
  }

  @Test
  void rounds_whoseRepliesArriveOnDifferentThreads_complete() {
    connect(5);
    for (int node = 0; node < 5; node++) {
      client.link(node).delays(Duration.ZERO, MOMENT.multipliedBy(node + 1));
    }

    apply("oooff");
    completeOnManyThreads(acquire());
    apply("offff");
    completeOnManyThreads(acquire());
    completeOnManyThreads(renew());
    completeOnManyThreads(client.backend().release(KEY));
    apply("dddff");
    completeOnManyThreads(acquire());
  }

  private void completeOnManyThreads(CompletionStage<?> round) {
    for (int step = 0; step < 10; step++) {
      // Runs on a new thread, which blocks if the last one has kept a lock.
      assertTimeoutPreemptively(Duration.ofMinutes(1), () -> masters.time.advance(MOMENT));
    }
    assertThat(round).isDone();
  }
}
