package io.holdfast.lock.redlock;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A slow master costs a contended lock little more than a stopped one, and counts if needed. */
class SlowMasterTest {

  private static final String LOCK = "job";
  private static final Duration WORK = Duration.ofMillis(5);
  private static final Duration GAP = Duration.ofMillis(150); // Two random delays.
  private static final Duration LEASE = Masters.MAX_LEASE;

  /** Four clients that take one lock in turns. Random delays split their votes now and then. */
  private static final class Contention {
    private final Masters masters;
    private final SplittableRandom random;
    private int grants;
    private long lastGrantAt;
    private long longestGapNanos;

    Contention(int count, Consumer<SimulatedNode> fault) {
      this(count, fault, 1);
    }

    Contention(int count, Consumer<SimulatedNode> fault, long seed) {
      random = new SplittableRandom(seed);
      masters = new Masters(count);
      for (int i = 0; i < 4; i++) {
        Masters.Client client = masters.client();
        fault.accept(client.link(0));
        contend(client, masters.locks(client).lock(LOCK));
      }
      masters.time.advance(Duration.ofSeconds(1)); // Until all have measured the round trip.
      longestGapNanos = 0;
      grants = 0;
      masters.time.advance(Duration.ofSeconds(3));
      endGap();
    }

    private void contend(Masters.Client client, DistributedLock lock) {
      client.links().stream().skip(1).forEach(link -> link.delays(delay(), Duration.ofMillis(1)));
      lock.acquireAsync()
          .thenAccept(lease -> {
            endGap();
            grants++;
            masters.time.schedule(
                WORK, () -> lease.releaseAsync().thenRun(() -> contend(client, lock)));
          });
    }

    private Duration delay() {
      return Duration.ofNanos(random.nextLong(100_000, 3_000_000));
    }

    private void endGap() {
      long now = masters.time.nanoTime();
      longestGapNanos = Math.max(longestGapNanos, now - lastGrantAt);
      lastGrantAt = now;
    }
  }

  private static Consumer<SimulatedNode> roundTrip(long millis) {
    return link -> link.delays(Duration.ofMillis(millis / 2), Duration.ofMillis(millis / 2));
  }

  @ParameterizedTest
  @CsvSource({"3, 200", "3, 800", "5, 800"})
  @Tag("ci")
  void contendedLock_withASlowMaster_hasOnlyShortGaps(int count, int millis) {
    assertThat(new Contention(count, roundTrip(millis)).longestGapNanos).isLessThan(GAP.toNanos());
  }

  @Test
  @Tag("ci")
  void contendedLock_withAStoppedMaster_hasOnlyShortGaps() {
    assertThat(new Contention(3, SimulatedNode::pause).longestGapNanos).isLessThan(GAP.toNanos());
  }

  /**
   * Sums over five seeds reach about 60 to 100 % of the grants, and about 20 % if attempts wait for
   * the slow master. A single seed varies too much to tell these apart.
   */
  @ParameterizedTest
  @ValueSource(ints = {200, 800})
  @Tag("ci")
  void contendedLock_withASlowMaster_hasAtLeastHalfTheGrantsOfAStoppedOne(int millis) {
    assertThat(grants(roundTrip(millis))).isGreaterThanOrEqualTo(grants(SimulatedNode::pause) / 2);
  }

  /** About 105 % of the grants, and 87 % if waiters retry although they had no vote. */
  @Test
  @Tag("slow")
  @Timeout(value = 10, unit = TimeUnit.MINUTES)
  void contendedLock_withASlowMaster_hasNearlyAllGrantsOfAStoppedOne() {
    int withSlowMaster = grants(30, seed -> roundTrip(seed % 2 == 0 ? 200 : 800));

    assertThat(withSlowMaster).isGreaterThan(grants(30, seed -> SimulatedNode::pause) * 95 / 100);
  }

  private static int grants(Consumer<SimulatedNode> fault) {
    return grants(5, seed -> fault);
  }

  private static int grants(int seeds, IntFunction<Consumer<SimulatedNode>> faultOfSeed) {
    return IntStream.rangeClosed(1, seeds)
        .map(seed -> new Contention(3, faultOfSeed.apply(seed), seed).grants)
        .sum();
  }

  private final Masters masters = new Masters(3);
  private final Masters.Client client = masters.client();
  private final LockClient locks = masters.locks(client);

  /** The first master is slow, another client has the second one, and the third is free. */
  private void splitVotes(long roundTripMillis, Duration blockedFor) {
    roundTrip(roundTripMillis).accept(client.link(0));
    masters.within(Duration.ofSeconds(4), locks.lock("measured").acquireAsync());
    masters.occupy(1, LOCK, "other.1@x", blockedFor);
  }

  @Test
  void waiter_thatCollides_retriesWithoutTheSlowMaster() {
    splitVotes(800, WORK);

    assertThat(masters.within(Duration.ofMillis(80), locks.lock(LOCK).acquireAsync()).isHeld())
        .isTrue();
  }

  @Test
  void waiter_thatAllFasterMastersRefuse_waitsForItsTurn() {
    splitVotes(800, LEASE);
    masters.occupy(2, LOCK, "next.0@", LEASE);
    int before = client.link(1).requests();

    locks.lock(LOCK).acquireAsync();
    masters.time.advance(Duration.ofMillis(700));

    assertThat(client.link(1).requests() - before).isEqualTo(1);
  }

  @Test
  void waiter_thatCollidesWhileAMasterIsDown_retriesSoon() {
    masters.servers.get(0).kill();
    masters.occupy(1, LOCK, "other.1@x", LEASE);
    CompletionStage<Lease> call = locks.lock(LOCK).acquireAsync();
    masters.time.advance(WORK);

    masters.servers.get(1).command("DEL", "holdfast:{job}"); // An undo notifies no waiter.

    assertThat(masters.within(Duration.ofMillis(80), call).isHeld()).isTrue();
  }

  @Test
  void waiter_behindAHolderWhileAMasterIsDown_retriesOnlyOnce() {
    masters.servers.get(0).kill();
    masters.occupy(1, LOCK, "other.1@x", LEASE);
    int before = client.link(1).requests();

    locks.lock(LOCK).acquireAsync();
    masters.time.advance(Duration.ofMillis(700));

    assertThat(client.link(1).requests() - before).isEqualTo(2);
  }

  @ParameterizedTest
  @ValueSource(ints = {200, 800, 3_000})
  void waiter_againstTheVoteOfACrashedClient_usesTheSlowMaster(int millis) {
    splitVotes(millis, LEASE);

    Duration limit = Duration.ofMillis(3L * millis + 100);
    assertThat(masters.within(limit, locks.lock(LOCK).acquireAsync()).isHeld()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 900, 1_500, 1_900})
  void call_withLittleTime_usesTheSlowMaster(int waitMillis) {
    splitVotes(800, LEASE);

    var call = locks.lock(LOCK).tryAcquireAsync(Duration.ofMillis(waitMillis));

    assertThat(masters.within(Duration.ofSeconds(2), call)).isPresent();
  }
}
