package io.holdfast.lock.redlock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.LockOptions;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.testkit.MemoryBackend;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import net.jqwik.api.Assume;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.DoubleRange;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.LongRange;

/** Properties of quorums, validity and fencing tokens, checked with random numbers. */
class ArithmeticTest {

  private static final long DAY_MILLIS = 86_400_000;

  // ---- quorum

  @Property(seed = "42")
  void anyTwoQuorums_shareANode(
      @ForAll @IntRange(min = 1, max = 20) int half, @ForAll Random random) {
    Quorum quorum = new Quorum(2 * half + 1);

    Set<Integer> shared = new HashSet<>(anyOf(quorum, random));
    shared.retainAll(anyOf(quorum, random));

    assertThat(shared).isNotEmpty();
  }

  private static List<Integer> anyOf(Quorum quorum, Random random) {
    List<Integer> nodes = new ArrayList<>(IntStream.range(0, quorum.nodes()).boxed().toList());
    Collections.shuffle(nodes, random);
    return nodes.subList(0, quorum.size());
  }

  @Property(seed = "42")
  void quorum_isLostIfTheRemainingNodesAreTooFew(
      @ForAll @IntRange(min = 1, max = 20) int half, @ForAll @IntRange(max = 41) int without) {
    Quorum quorum = new Quorum(2 * half + 1);
    Assume.that(without <= quorum.nodes());

    assertThat(quorum.isLostWithout(without))
        .isEqualTo(!quorum.isReachedBy(quorum.nodes() - without));
  }

  @Property(seed = "42")
  void evenOrTooFewNodes_areRejected(@ForAll @IntRange(max = 20) int half) {
    assertThatThrownBy(() -> new Quorum(2 * half))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("nodes must be an odd number of at least 3");
  }

  // ---- validity

  @Property(seed = "42")
  void validity_isLeaseTimeLessElapsedLessDrift(
      @ForAll @LongRange(min = 10, max = DAY_MILLIS) long leaseMillis,
      @ForAll @LongRange(max = DAY_MILLIS) long elapsedMillis,
      @ForAll long startedAt) {
    Validity validity = new Validity(Duration.ofMillis(leaseMillis), 0.01);

    long left = validity.leftNanos(startedAt, startedAt + elapsedMillis * 1_000_000);

    // 1 % of n milliseconds is n times 10 microseconds.
    assertThat(left)
        .isEqualTo((leaseMillis - elapsedMillis) * 1_000_000 - leaseMillis * 10_000 - 2_000_000);
  }

  @Property(seed = "42")
  void validity_equalsTheValidityOfALease(
      @ForAll @LongRange(min = 10, max = DAY_MILLIS) long leaseMillis,
      @ForAll @LongRange(max = 60_000) long elapsedMillis)
      throws InterruptedException {
    Duration leaseTime = Duration.ofMillis(leaseMillis);
    Validity rule = new Validity(leaseTime, Validity.DEFAULT_DRIFT_FACTOR);
    VirtualRuntime time = new VirtualRuntime();
    LockOptions fixed = LockOptions.builder().fixedLease(leaseTime).build();
    var locks =
        DefaultLockClient.create(new MemoryBackend(new MemoryBackend.Store(time)), fixed, time);
    long startedAt = time.nanoTime();
    var lease = locks.lock("job").tryAcquire().orElseThrow();

    time.advance(Duration.ofMillis(elapsedMillis));

    long left = rule.leftNanos(startedAt, time.nanoTime());
    assertThat(lease.validity()).isEqualTo(Duration.ofNanos(Math.max(0, left)));
    assertThat(lease.isHeld()).isEqualTo(left > 0);
  }

  @Property(seed = "42")
  void drift_isAtLeastItsPartOfTheLeaseTime(
      @ForAll @LongRange(min = 10, max = DAY_MILLIS) long leaseMillis,
      @ForAll @DoubleRange(max = 0.99) double factor) {
    Duration drift = new Validity(Duration.ofMillis(leaseMillis), factor).drift();

    assertThat((double) drift.toNanos()).isGreaterThanOrEqualTo(leaseMillis * 1e6 * factor + 2e6);
  }

  @Example
  void driftFactor_outsideItsLimits_isRejected() {
    for (double invalid : new double[] {1, 1.5, -0.01, Double.NaN}) {
      assertThatThrownBy(() -> new Validity(Duration.ofSeconds(1), invalid))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessage("driftFactor must be 0 or more and less than 1, was " + invalid);
    }
  }

  // ---- node timeout

  @Property(seed = "42")
  void nodeTimeout_isShortComparedWithAnyLeaseTime(
      @ForAll @LongRange(min = 10, max = DAY_MILLIS) long leaseMillis) {
    Duration leaseTime = Duration.ofMillis(leaseMillis);
    NodeTimeout rule = new NodeTimeout(null);

    assertThat(rule.of(leaseTime)).isBetween(Duration.ofMillis(5), Duration.ofMillis(50));
    rule.requireFitsIn(leaseTime);
  }

  @Example
  void nodeTimeout_longerThanHalfTheLeaseTime_isRejected() {
    NodeTimeout half = new NodeTimeout(Duration.ofMillis(500));

    half.requireFitsIn(Duration.ofSeconds(1));
    assertThatThrownBy(() -> half.requireFitsIn(Duration.ofMillis(999)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage(
            "leaseTime must be at least twice the nodeTimeout, which makes 1 s, was 999 ms");
  }

  @Example
  void nodeTimeout_outsideItsLimits_isRejected() {
    for (Duration invalid : List.of(Duration.ZERO, Duration.ofMillis(-1), Duration.ofSeconds(11))) {
      assertThatThrownBy(() -> new NodeTimeout(invalid))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageStartingWith("nodeTimeout must be 1 ms to 10 s, was");
    }
  }

  // ---- votes

  @Property(seed = "42")
  void timeUntilQuorumFree_isWhenEnoughGrantsHaveExpired(
      @ForAll @IntRange(min = 1, max = 5) int half,
      @ForAll @IntRange(max = 5) int more,
      @ForAll Random random) {
    Quorum quorum = new Quorum(2 * half + 1);
    List<Long> heldForMillis =
        random.longs(quorum.size() + Math.min(more, half), 1, 30_001).boxed().toList();
    VoteTally tally = new VoteTally(quorum);
    for (int node = 0; node < quorum.nodes(); node++) {
      tally.record(
          node,
          node < heldForMillis.size()
              ? new Vote.Refused(Duration.ofMillis(heldForMillis.get(node)), 1, "")
              : new Vote.Granted(1));
    }

    long until = tally.timeUntilQuorumFree().toMillis();

    assertThat(freeAfter(until, heldForMillis, quorum)).isTrue();
    assertThat(freeAfter(until - 1, heldForMillis, quorum)).isFalse();
  }

  private static boolean freeAfter(long millis, List<Long> heldForMillis, Quorum quorum) {
    long held = heldForMillis.stream().filter(each -> each > millis).count();
    return quorum.isReachedBy((int) (quorum.nodes() - held));
  }

  @Example
  void timeUntilQuorumFree_ofLocksThatDoNotExpire_isZero() {
    VoteTally tally = new VoteTally(new Quorum(3));
    tally.record(0, new Vote.Refused(Duration.ofMillis(-1), 1, ""));
    tally.record(1, new Vote.Refused(Duration.ofMillis(500), 1, ""));

    assertThat(tally.timeUntilQuorumFree()).isZero();
  }

  private static Vote refusedFor(int holder) {
    return new Vote.Refused(Duration.ofSeconds(1), holder, "");
  }

  @Example
  void result_ifOneHolderHasAQuorum_isDecided() {
    VoteTally tally = new VoteTally(new Quorum(5));
    for (int node = 0; node < 3; node++) {
      tally.record(node, refusedFor(1));
    }

    assertThat(tally.result()).isEqualTo(VoteTally.Result.TAKEN);
    assertThat(tally.mayHaveHolder()).isTrue();
  }

  @Example
  void result_ifSeveralHoldersHaveParts_needsAllVotes() {
    VoteTally tally = new VoteTally(new Quorum(5));
    for (int node = 0; node < 4; node++) {
      tally.record(node, refusedFor(node / 2));
    }
    assertThat(tally.result()).isEqualTo(VoteTally.Result.OPEN);

    tally.record(4, refusedFor(3));

    assertThat(tally.result()).isEqualTo(VoteTally.Result.TAKEN);
    assertThat(tally.mayHaveHolder()).describedAs("they blocked each other").isFalse();
  }

  @Example
  void mayHaveHolder_ifFailedNodesCouldCompleteItsQuorum_isTrue() {
    VoteTally tally = new VoteTally(new Quorum(3));
    tally.record(0, refusedFor(1));
    tally.record(1, new Vote.Failed("timeout", false));
    tally.record(2, new Vote.Granted(1));

    assertThat(tally.mayHaveHolder()).isTrue();
  }

  @Example
  void record_twoVotesOfOneNode_countsTheFirst() {
    VoteTally tally = new VoteTally(new Quorum(3));

    tally.record(0, new Vote.Granted(1));
    tally.record(0, new Vote.Granted(1));

    assertThat(tally.granted()).isEqualTo(1);
    assertThat(tally.result()).isEqualTo(VoteTally.Result.OPEN);
  }

  // ---- fencing tokens

  @Property(seed = "42")
  void minFencingToken_isAheadOfEveryKnownClock(
      @ForAll List<@LongRange(min = 0, max = 4_000_000_000_000_000L) Long> clocks,
      @ForAll @LongRange(max = 1_000_000_000_000L) long now) {
    Assume.that(!clocks.isEmpty());
    ClockOffsets offsets = new ClockOffsets(clocks.size());
    for (int node = 0; node < clocks.size(); node++) {
      offsets.record(node, now, clocks.get(node));
    }

    assertThat(offsets.minFencingToken(now)).isGreaterThan(Collections.max(clocks));
  }

  @Example
  void minFencingToken_withoutAnyClock_isZero() {
    assertThat(new ClockOffsets(3).minFencingToken(12_345)).isZero();
  }
}
