package io.holdfast.lock.redis.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.ReleaseResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A multi-lock on one Redis, where scripts take and release many mutexes. */
class MultiLockScriptTest extends VirtualServerFixture {

  private static final LockOptions FOR_AN_HOUR =
      LockOptions.builder().leaseTime(Duration.ofHours(1)).build();

  private static final LockOptions RETAINED =
      LockOptions.builder().retain(Duration.ofMinutes(1)).build();

  private final List<String[]> scripts = new ArrayList<>();
  private final LockClient client = connect(scripts::add);
  private final LockClient other = connect();

  private static String name(int index) {
    return "key:" + (100_000 + index);
  }

  private static List<String> names(int from, int to) {
    return IntStream.range(from, to).mapToObj(MultiLockScriptTest::name).toList();
  }

  private static CompletableFuture<Optional<Lease>> call(
      LockClient locks, List<String> names, int waitSeconds) {
    return locks
        .multiLock(names, FOR_AN_HOUR)
        .tryAcquireAsync(Duration.ofSeconds(waitSeconds))
        .toCompletableFuture();
  }

  /** Loads the scripts, so that later requests are not repeated or reordered. */
  private void warmUp(LockClient locks) {
    acquireAndRelease(locks.multiLock(List.of("warm", "up")));
    acquireAndRelease(locks.lock("warm"));
  }

  private List<String> held(List<String> names) {
    return names.stream()
        .filter(name -> command("EXISTS", "holdfast:{" + name + "}").contains("1"))
        .toList();
  }

  @ParameterizedTest
  @CsvSource({"2, 0, 1", "200, 0, 1", "200, 30, 1", "256, 30, 1", "257, 0, 2", "1000, 30, 4"})
  void freeMutexes_takeOneRoundTripAndFewScripts_inEachDirection(
      int count, int waitSeconds, int expectedScripts) {
    warmUp(client);
    resetCounts();

    CompletableFuture<Optional<Lease>> call = call(client, names(0, count), waitSeconds);
    network.advance(ONE_WAY.multipliedBy(3));
    assertThat(call).isCompleted();
    assertThat(scriptsRun()).isEqualTo(expectedScripts);
    assertThat(held(names(0, count))).hasSize(count);

    assertThat(await(call.join().orElseThrow().releaseAsync())).isEqualTo(ReleaseResult.RELEASED);
    assertThat(scriptsRun()).isEqualTo(2L * expectedScripts);
    assertThat(calls("del")).isEqualTo(expectedScripts);
    assertThat(held(names(0, count))).isEmpty();
  }

  @Test
  void twoCallsWithoutAWaitTime_forOverlappingMutexes_haveOneWinner() {
    network.delay(ONE_WAY, ONE_WAY.multipliedBy(5));
    for (int round = 0; round < 20; round++) {
      int from = 100 * round;
      var first = call(client, names(from, from + 12), 0);
      var second = call(other, names(from + 1, from + 13), 0);

      assertThat(List.of(await(first), await(second))).filteredOn(Optional::isPresent).hasSize(1);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 4})
  void callWithoutAWaitTime_thatIsRefused_hasTakenNoMutex(int busy) {
    acquire(other.lock(name(busy)));
    resetCounts();

    assertThat(await(call(client, names(0, 5), 0))).isEmpty();

    assertThat(calls("del")).isZero();
    assertThat(held(names(0, 5))).containsExactly(name(busy));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 255, 256, 300})
  void waitingCall_neverHoldsAMutexAfterTheBusyOne(int busy) {
    Lease holder = acquire(other.lock(name(busy)));
    resetCounts();

    CompletableFuture<Optional<Lease>> call = call(client, names(0, 600), 30);
    network.advance(Duration.ofMillis(10));

    assertThat(calls("del")).isZero();
    assertThat(held(names(0, 600))).isEqualTo(names(0, busy + 1));
    holder.releaseAsync();
    assertThat(await(call).orElseThrow().parts()).hasSize(600).allMatch(Lease::isHeld);
  }

  @Test
  void burstOfCallsForTheSameMutexes_isServedInItsOrder() {
    warmUp(client);
    List<Integer> served = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      int number = i;
      var _ =
          call(client, names(0, 3), 30)
              .thenAccept(lease -> {
                served.add(number);
                lease.orElseThrow().releaseAsync();
              });
    }

    network.advance(Duration.ofSeconds(1));

    assertThat(served).hasSize(100).isSorted();
  }

  @Test
  void freeMutexWithAWaiter_isLeftToThatWaiter() {
    acquire(connect().lock(name(1)));
    CompletableFuture<Lease> waiter = other.lock(name(1)).acquireAsync().toCompletableFuture();
    network.advance(Duration.ofMillis(10));
    command("DEL", "holdfast:{" + name(1) + "}");

    assertThat(await(call(client, names(0, 3), 0))).isEmpty();

    assertThat(await(waiter).isHeld()).isTrue();
  }

  @Test
  void mutexThatAnotherClientOnlyRetains_refusesNoCall() {
    acquireAndRelease(other.lock(name(1), RETAINED));
    assertThat(held(names(0, 3))).containsExactly(name(1));

    assertThat(await(call(client, names(0, 3), 0))).isPresent();
  }

  @Test
  void retainedMultiLock_isAcquiredAgainWithoutAScript_untilAnotherClientAsks() {
    acquireAndRelease(client.multiLock(names(0, 3), RETAINED));
    network.advance(Duration.ofMillis(10));
    scripts.clear();

    Lease again = acquire(client.multiLock(names(0, 3), RETAINED));
    await(again.releaseAsync());

    assertThat(scripts).isEmpty();
    assertThat(await(call(other, names(0, 3), 0)).orElseThrow().fencingToken(name(0)))
        .isGreaterThan(again.fencingToken());
  }

  @ParameterizedTest
  @CsvSource({"20, 0, 10", "20, 30, 6", "500, 30, 40"})
  void mutexesThatAnotherClientRetains_areRecalledTogether(
      int count, int waitSeconds, int roundTrips) {
    acquireAndRelease(other.multiLock(names(0, count), RETAINED));
    network.advance(Duration.ofMillis(10));

    CompletableFuture<Optional<Lease>> call = call(client, names(0, count), waitSeconds);
    network.advance(ONE_WAY.multipliedBy(2L * roundTrips));

    assertThat(call.getNow(Optional.empty())).isPresent();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 30})
  void mutexesThatThisClientRetains_costNoRoundTripEach(int waitSeconds) {
    IntStream.range(0, 50).forEach(i -> acquireAndRelease(client.lock(name(2 * i), RETAINED)));

    CompletableFuture<Optional<Lease>> call = call(client, names(0, 100), waitSeconds);
    network.advance(ONE_WAY.multipliedBy(2 * 8));

    assertThat(call.getNow(Optional.empty())).isPresent();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void fewRetainedMutexes_leaveMostOthersToScripts(boolean isRetainedHere) {
    acquireAndRelease((isRetainedHere ? client : other).multiLock(names(500, 502), RETAINED));
    scripts.clear();

    assertThat(await(call(client, names(0, 1_000), 30))).isPresent();

    assertThat(scripts).hasSizeLessThan(100);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void twoCallsWithoutAWaitTime_forRetainedMutexes_haveOneWinner(boolean isFirstRetained) {
    for (int delay = 0; delay < 10; delay++) {
      List<String> names = names(2 * delay, 2 * delay + 2);
      if (isFirstRetained) {
        acquireAndRelease(client.lock(names.get(0), RETAINED));
      }
      acquireAndRelease(other.lock(names.get(1), RETAINED));
      network.advance(Duration.ofMillis(10));

      var first = client.multiLock(names, RETAINED).tryAcquireAsync(Duration.ZERO);
      network.advance(ONE_WAY.multipliedBy(delay));
      var second = other.multiLock(names, RETAINED).tryAcquireAsync(Duration.ZERO);

      assertThat(List.of(await(first), await(second))).filteredOn(Optional::isPresent).hasSize(1);
    }
  }

  @Test
  void release_handsAMutexToItsWaiter_andLeavesOneOfAnotherHolder() {
    Lease lease = await(call(client, names(0, 4), 0)).orElseThrow();
    CompletableFuture<Lease> waiter = other.lock(name(1)).acquireAsync().toCompletableFuture();
    network.advance(Duration.ofMillis(10));
    await(lease.releaseAsync());
    assertThat(held(names(0, 4))).containsExactly(name(1));
    assertThat(await(waiter).fencingToken()).isGreaterThan(lease.fencingToken());

    Lease second = await(call(client, names(2, 4), 0)).orElseThrow();
    command("SET", "holdfast:{" + name(3) + "}", "another");

    assertThat(await(second.releaseAsync())).isEqualTo(ReleaseResult.NOT_OWNER);
    assertThat(held(names(2, 4))).containsExactly(name(3));
  }

  @Test
  void cancellation_beforeTheReply_leavesNoMutexBehind() {
    CompletableFuture<Optional<Lease>> call = call(client, names(0, 600), 30);

    call.cancel(true);
    network.advance(Duration.ofMillis(100));

    assertThat(held(names(0, 600))).isEmpty();
  }

  @Test
  void timeout_leavesNoMutexBehind() {
    acquire(other.lock(name(599)));
    CompletableFuture<Optional<Lease>> call = call(client, names(0, 600), 1);

    network.advance(Duration.ofSeconds(2));

    assertThat(call).isCompletedWithValue(Optional.empty());
    assertThat(held(names(0, 599))).isEmpty();
  }

  /** Lets the request that was just sent arrive, and delays all replies beyond their timeout. */
  private void loseReplies(Duration time) {
    network.advance(ONE_WAY.dividedBy(2));
    network.delay(time, time);
    network.advance(ONE_WAY.multipliedBy(2));
    assertThat(held(names(0, 300))).hasSize(300);
    network.delay(ONE_WAY, ONE_WAY);
  }

  @Test
  void lostReply_leavesNoMutexBehind() {
    warmUp(client);
    CompletableFuture<Optional<Lease>> call = call(client, names(0, 300), 0);
    loseReplies(Duration.ofSeconds(3));

    network.advance(Duration.ofSeconds(10));

    assertThat(call.handle((lease, failure) -> failure).getNow(null))
        .isInstanceOf(LockUnavailableException.class);
    assertThat(held(names(0, 300))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 30})
  void lostReply_refusesNoCallThatHasTimeToRetry(int waitSeconds) {
    warmUp(client);
    LockOptions retrying = FOR_AN_HOUR.toBuilder().retryTime(Duration.ofSeconds(10)).build();
    var call =
        client.multiLock(names(0, 300), retrying).tryAcquireAsync(Duration.ofSeconds(waitSeconds));
    loseReplies(Duration.ofSeconds(3));

    network.advance(Duration.ofSeconds(10));

    Lease lease = await(call).orElseThrow();
    assertThat(held(names(0, 300))).hasSize(300);
    assertThat(await(lease.releaseAsync())).isEqualTo(ReleaseResult.RELEASED);
  }

  @Test
  void retryAfterALostReply_thatFindsAMutexBusy_leavesNoMutexBehind() {
    warmUp(client);
    LockOptions retrying = FOR_AN_HOUR.toBuilder().retryTime(Duration.ofSeconds(10)).build();
    var call = client.multiLock(names(0, 300), retrying).tryAcquireAsync(Duration.ZERO);
    loseReplies(Duration.ofSeconds(3));
    command("SET", "holdfast:{" + name(7) + "}", "another");

    network.advance(Duration.ofSeconds(10));

    assertThat(await(call)).isEmpty();
    assertThat(held(names(0, 300))).containsExactly(name(7));
  }

  @Test
  void serverThatRefusesWrites_stillReportsABusyMutex_andGrantsNoFreeOne() {
    acquire(other.lock(name(1)));
    command("CONFIG", "SET", "maxmemory", "1");

    assertThat(await(call(client, names(0, 3), 0))).isEmpty();
    Throwable failure = await(call(client, names(2, 5), 0).handle((lease, thrown) -> thrown));
    assertThat(failure).isInstanceOf(LockUnavailableException.class);
    assertThat(held(names(0, 5))).containsExactly(name(1));
  }
}
