package io.holdfast.lock.engine.multi;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.engine.EngineFixture;
import io.holdfast.lock.engine.SlowBackend;
import io.holdfast.lock.engine.locks.ClientShutdown;
import io.holdfast.lock.engine.locks.LockFactory;
import io.holdfast.lock.spi.LockEvents;
import io.holdfast.lock.spi.LockEvents.AcquireEnd;
import io.holdfast.lock.spi.LockKind;
import io.holdfast.lock.testkit.MemoryBackend.Fault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How a multi-lock requests its mutexes where each needs a request, as on several servers. */
class MultiLockRequestsTest {

  private static final LockOptions FOR_AN_HOUR =
      LockOptions.builder().leaseTime(Duration.ofHours(1)).build();

  private static final LockOptions ONLY_RETRYING =
      waiting(Duration.ZERO).toBuilder().retryTime(Duration.ofSeconds(10)).build();

  private final EngineFixture fixture = new EngineFixture();

  private static String name(int index) {
    return "key:" + (100_000 + index);
  }

  private static LockOptions waiting(Duration waitTime) {
    return FOR_AN_HOUR.toBuilder().waitTime(waitTime).build();
  }

  private static CompletableFuture<Lease> call(LockClient client, int count, LockOptions options) {
    List<String> names = IntStream.range(0, count).mapToObj(MultiLockRequestsTest::name).toList();
    return client.multiLock(names, options).acquireAsync().toCompletableFuture();
  }

  private CompletableFuture<Lease> call(int count, LockOptions options) {
    return call(fixture.client, count, options);
  }

  private Lease holdByOther(int index) {
    return fixture.other.lock(name(index), FOR_AN_HOUR).acquireAsync().toCompletableFuture().join();
  }

  /** Lets the backend reply in rounds until the call is done, and returns their number. */
  private int roundTripsOf(CompletableFuture<?> call) {
    int rounds = 0;
    for (; !call.isDone() && rounds < 1_000; rounds++) {
      fixture.backend.sendDelayedReplies();
      fixture.runtime.advance(Duration.ZERO);
    }
    return rounds;
  }

  private static @Nullable Throwable failureOf(CompletableFuture<Lease> call) {
    return call.handle((lease, failure) -> failure).getNow(null);
  }

  @ParameterizedTest
  @CsvSource({"2, 30, 2, 2", "64, 30, 2, 128", "8, 0, 8, 8", "64, 0, 3, 127"})
  void freeMutexes_takeALookAndARequest_unlessTheyAreTakenOneByOne(
      int count, int seconds, int roundTrips, int requests) {
    fixture.backend.inject(Fault.DELAYS_REPLY);
    CompletableFuture<Lease> call = call(count, waiting(Duration.ofSeconds(seconds)));

    assertThat(roundTripsOf(call)).isEqualTo(roundTrips);
    assertThat(fixture.runtime.granted(call).parts()).hasSize(count);
    assertThat(fixture.backend.requests()).isEqualTo(requests);
  }

  @Test
  void moreMutexesThanMayBeInFlight_takeAFewRoundTrips() {
    fixture.backend.inject(Fault.DELAYS_REPLY);

    assertThat(roundTripsOf(call(10_000, FOR_AN_HOUR))).isLessThan(30);
  }

  @Test
  void busyMutex_afterAThousandFreeOnes_isAwaitedWithoutTheLaterOnes() {
    Lease held = holdByOther(1_100);
    CompletableFuture<Lease> call = call(1_200, FOR_AN_HOUR);
    fixture.runtime.advance(Duration.ofSeconds(1));
    assertThat(IntStream.range(1_101, 1_200)).noneMatch(i -> fixture.store.isHeld(name(i)));

    held.release();

    assertThat(fixture.runtime.granted(call).isHeld()).isTrue();
  }

  @Test
  void callWithoutAWaitTime_takesItsFirstMutexAlone() {
    fixture.backend.inject(Fault.DELAYS_REPLY);

    CompletableFuture<Lease> call = call(20, waiting(Duration.ZERO));

    assertThat(call).isNotDone();
    assertThat(List.of(name(1), name(2))).noneMatch(fixture.store::isHeld);
  }

  @Test
  void busyMutex_keepsOnlyTheEarlierOnesWhileWaiting() {
    holdByOther(2);

    CompletableFuture<Lease> call = call(5, FOR_AN_HOUR);

    assertThat(call).isNotDone();
    assertThat(List.of(name(0), name(1))).allMatch(fixture.store::isHeld);
    assertThat(List.of(name(3), name(4))).noneMatch(fixture.store::isHeld);
  }

  @ParameterizedTest
  @CsvSource({"3, 30", "3, 0", "20, 30", "20, 0"})
  void busyMutex_neverHoldsALaterOne(int count, int seconds) {
    holdByOther(1);
    fixture.backend.inject(Fault.DELAYS_REPLY);
    var _ = call(count, waiting(Duration.ofSeconds(seconds)));

    for (int round = 0; round < 10; round++) {
      assertThat(IntStream.range(2, count)).noneMatch(i -> fixture.store.isHeld(name(i)));
      fixture.backend.sendDelayedReplies();
    }
  }

  @Test
  void mutexThatIsTakenAfterTheLook_releasesTheLaterOnes() {
    fixture.backend.inject(Fault.DELAYS_REPLY);
    CompletableFuture<Lease> call = call(3, FOR_AN_HOUR);
    holdByOther(0);
    fixture.backend.sendDelayedReplies();
    assertThat(List.of(name(1), name(2))).allMatch(fixture.store::isHeld);

    fixture.backend.sendDelayedReplies();

    assertThat(call).isNotDone();
    assertThat(List.of(name(1), name(2))).noneMatch(fixture.store::isHeld);
    assertThat(fixture.backend.requests()).as("3 looks, 3 probes, 1 wait, 2 releases").isEqualTo(9);
  }

  @Test
  void largeCallWithoutAWaitTime_outlastsACollisionWithACallThatGivesUp() {
    SlowBackend server = new SlowBackend(fixture.runtime, fixture.store);
    LockClient client = DefaultLockClient.create(server.backend(), FOR_AN_HOUR, fixture.runtime);
    CompletableFuture<Lease> call = call(client, 10, waiting(Duration.ZERO));
    fixture.runtime.advance(Duration.ofMillis(2));
    Lease collided = holdByOther(5);
    fixture.runtime.advance(Duration.ofMillis(30));
    assertThat(call).isNotDone();

    collided.release();
    fixture.runtime.advance(Duration.ofMillis(30));

    assertThat(fixture.runtime.granted(call).isHeld()).isTrue();
  }

  @Test
  void afterAConflict_theGroupsGrowFourfold() {
    Lease held = holdByOther(0);
    CompletableFuture<Lease> call = call(1 + 4 + 16 + 64, FOR_AN_HOUR);
    fixture.backend.inject(Fault.DELAYS_REPLY);

    held.release();

    assertThat(roundTripsOf(call)).isEqualTo(3 * 2);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 10})
  void manyConflicts_costAFewRequestsForEachMutex(int distance) {
    List<Lease> held =
        IntStream.range(0, 500 / distance).mapToObj(i -> holdByOther(i * distance)).toList();
    CompletableFuture<Lease> call = call(500, FOR_AN_HOUR);

    held.forEach(Lease::release);

    fixture.runtime.granted(call);
    assertThat(fixture.backend.requests()).isLessThan(6 * 500);
  }

  @Test
  void callsOfOneClientForTheSameMutexes_shareTheirRequests() {
    fixture.backend.inject(Fault.DELAYS_REPLY);
    IntStream.range(0, 100).forEach(i -> call(5, FOR_AN_HOUR).isDone());

    fixture.backend.sendDelayedReplies();

    assertThat(fixture.backend.requests()).isLessThan(20);
  }

  @Test
  void mutexThatThisClientHolds_isAwaitedBeforeTheLaterOnesAreRequested() {
    fixture.runtime.granted(fixture.client.lock(name(0)).acquireAsync().toCompletableFuture());

    assertThat(call(5, FOR_AN_HOUR)).isNotDone();

    assertThat(fixture.backend.requests()).isOne();
  }

  @ParameterizedTest
  @EnumSource(names = {"FAILS", "FAILS_PERMANENTLY", "LOSES_REPLY"})
  void failedRequests_leaveNoMutexAndNoPlaceBehind(Fault fault) {
    fixture.backend.inject(fault);
    CompletableFuture<Lease> call = call(300, waiting(Duration.ofSeconds(2)));
    fixture.runtime.advance(Duration.ofSeconds(4));
    fixture.backend.inject(Fault.NONE);

    fixture.runtime.advance(Duration.ofSeconds(5));

    assertThat(failureOf(call)).isInstanceOf(LockUnavailableException.class);
    assertThat(fixture.store.isAnythingHeld()).isFalse();
    assertThat(LockFactory.of(fixture.client).orElseThrow().waitLimit().taken()).isZero();
  }

  @Test
  void cancellation_beforeTheReplies_leavesNoMutexBehind() {
    fixture.backend.inject(Fault.DELAYS_REPLY);
    call(300, FOR_AN_HOUR).cancel(true);
    fixture.backend.inject(Fault.NONE);

    fixture.backend.sendDelayedReplies();
    fixture.runtime.advance(Duration.ZERO);

    assertThat(fixture.store.isAnythingHeld()).isFalse();
  }

  @Test
  void outage_thatEndsWithinTheWaitTime_grantsEveryMutex() {
    fixture.backend.inject(Fault.LOSES_REPLY);
    CompletableFuture<Lease> call = call(20, FOR_AN_HOUR);
    fixture.runtime.advance(Duration.ofSeconds(2));
    fixture.backend.inject(Fault.NONE);

    fixture.runtime.advance(Duration.ofSeconds(5));

    assertThat(fixture.runtime.granted(call).isHeld()).isTrue();
  }

  @Test
  void callWithOnlyARetryTime_retriesALaterMutex() {
    fixture.backend.inject(Fault.DELAYS_REPLY);
    CompletableFuture<Lease> call = call(3, ONLY_RETRYING);
    fixture.backend.inject(Fault.FAILS);
    fixture.backend.sendDelayedReplies();
    fixture.backend.inject(Fault.NONE);

    fixture.runtime.advance(Duration.ofSeconds(1));

    assertThat(fixture.runtime.granted(call).isHeld()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(ints = {500, 1_500, 3_000})
  void callWithOnlyARetryTime_isNotRefusedBecauseOfItsOwnLostGrants(int outageMillis) {
    SlowBackend server = new SlowBackend(fixture.runtime, fixture.store);
    LockClient client = DefaultLockClient.create(server.backend(), FOR_AN_HOUR, fixture.runtime);
    CompletableFuture<Lease> call = call(client, 10, ONLY_RETRYING);
    fixture.runtime.advance(Duration.ofMillis(9)); // Until just before the last look's reply.
    server.timePerRequest = server.requestTimeout.plusMillis(1);
    fixture.runtime.advance(Duration.ofMillis(1));
    assertThat(fixture.store.isHeld(name(2))).as("granted, but the reply is lost").isTrue();
    server.isSilent = name -> true;
    fixture.runtime.advance(Duration.ofMillis(outageMillis));
    server.timePerRequest = Duration.ofMillis(1);
    server.isSilent = name -> false;

    fixture.runtime.advance(Duration.ofSeconds(5));

    assertThat(fixture.runtime.granted(call).isHeld()).isTrue();
  }

  @Test
  void callWithOnlyARetryTime_thatIsRefused_doesNotRetryTheLaterMutexes() {
    SlowBackend server = new SlowBackend(fixture.runtime, fixture.store);
    LockClient client = DefaultLockClient.create(server.backend(), FOR_AN_HOUR, fixture.runtime);
    CompletableFuture<Lease> call = call(client, 10, ONLY_RETRYING);
    fixture.runtime.advance(Duration.ofMillis(2));
    holdByOther(1);
    server.isSilent = name(2)::equals;

    fixture.runtime.advance(Duration.ofSeconds(5));

    assertThat(failureOf(call)).isInstanceOf(LockTimeoutException.class);
    assertThat(server.requests("acquire")).as("one more for the collision").isEqualTo(10 + 1);
  }

  @Test
  void callWithOnlyARetryTime_retriesAMutexWhoseLookHasFailed() {
    SlowBackend server = new SlowBackend(fixture.runtime, fixture.store);
    LockClient client = DefaultLockClient.create(server.backend(), FOR_AN_HOUR, fixture.runtime);
    server.isSilent = name(5)::equals;
    CompletableFuture<Lease> call = call(client, 10, ONLY_RETRYING);
    fixture.runtime.advance(Duration.ofSeconds(2));
    server.isSilent = name -> false;

    fixture.runtime.advance(Duration.ofSeconds(5));

    assertThat(fixture.runtime.granted(call).isHeld()).isTrue();
  }

  private static CompletableFuture<Lease> callFor(LockClient client, String prefix, int count) {
    List<String> names = IntStream.range(0, count).mapToObj(i -> prefix + name(i)).toList();
    return client.multiLock(names).acquireAsync().toCompletableFuture();
  }

  @Test
  void largeCallsForASilentMaster_delayNoSmallCallOnOtherMasters() {
    SlowBackend server = new SlowBackend(fixture.runtime, fixture.store);
    server.requestTimeout = Duration.ofSeconds(2);
    server.isSilent = name -> name.startsWith("import") && name.hashCode() % 3 == 0;
    LockClient client = DefaultLockClient.create(server.backend(), FOR_AN_HOUR, fixture.runtime);
    IntStream.range(0, 5).forEach(i -> callFor(client, "import" + i, 1_000).isDone());
    fixture.runtime.advance(Duration.ofMillis(300));

    CompletableFuture<Lease> cart = callFor(client, "cart", 5);
    fixture.runtime.advance(Duration.ofMillis(50));

    assertThat(cart).isCompleted();
  }

  @Test
  void releasesOfLargeCalls_doNotDelayThatOfASingleLock() {
    SlowBackend server = new SlowBackend(fixture.runtime, fixture.store);
    server.requestTimeout = Duration.ofSeconds(2);
    LockClient client = DefaultLockClient.create(server.backend(), FOR_AN_HOUR, fixture.runtime);
    CompletableFuture<Lease> single = client.lock("x").acquireAsync().toCompletableFuture();
    List<CompletableFuture<Lease>> large =
        IntStream.range(0, 4).mapToObj(i -> callFor(client, "import" + i, 1_000)).toList();
    fixture.runtime.advance(Duration.ofSeconds(20));

    large.subList(0, 2).forEach(call -> fixture.runtime.granted(call).releaseAsync());
    fixture.runtime.granted(single).releaseAsync();
    large.subList(2, 4).forEach(call -> fixture.runtime.granted(call).releaseAsync());
    fixture.runtime.advance(Duration.ofMillis(100));

    assertThat(fixture.store.isHeld("x")).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void closeOrShutdown_whileWaitingForTheLastMutex_leavesNoneBehind(boolean isShutdown) {
    holdByOther(199);
    CompletableFuture<Lease> call = call(200, FOR_AN_HOUR);

    if (isShutdown) {
      ClientShutdown.of(fixture.client).orElseThrow().abandon();
    }
    fixture.client.close();

    assertThat(call).isCompletedExceptionally();
    assertThat(IntStream.range(0, 199)).noneMatch(i -> fixture.store.isHeld(name(i)));
  }

  @Test
  void mutexesOnASilentMaster_delayNoSingleLockOnAnotherMaster() {
    SlowBackend server = new SlowBackend(fixture.runtime, fixture.store);
    server.isSilent = name -> name.startsWith("key:");
    LockClient client = DefaultLockClient.create(server.backend(), FOR_AN_HOUR, fixture.runtime);
    assertThat(call(client, 1_000, FOR_AN_HOUR)).isNotDone();

    CompletableFuture<Lease> single = client.lock("x").acquireAsync().toCompletableFuture();
    fixture.runtime.advance(server.timePerRequest);

    assertThat(single).isCompleted();
  }

  @Test
  void silentBackend_costsOneTimeout() {
    SlowBackend server = new SlowBackend(fixture.runtime, fixture.store);
    server.isSilent = name -> true;
    LockClient client = DefaultLockClient.create(server.backend(), FOR_AN_HOUR, fixture.runtime);
    CompletableFuture<Lease> call = call(client, 10_000, waiting(Duration.ofMillis(10)));

    fixture.runtime.advance(server.requestTimeout);

    assertThat(failureOf(call)).isInstanceOf(LockUnavailableException.class);
  }

  @Test
  void tenThousandMutexes_onASlowServer_delayNoRenewal() {
    SlowBackend server = new SlowBackend(fixture.runtime, fixture.store);
    LockClient client = DefaultLockClient.create(server.backend(), FOR_AN_HOUR, fixture.runtime);
    LockOptions brief = LockOptions.builder().leaseTime(Duration.ofSeconds(1)).build();
    CompletableFuture<Lease> other = client.lock("x", brief).acquireAsync().toCompletableFuture();
    CompletableFuture<Lease> call = call(client, 10_000, FOR_AN_HOUR);

    fixture.runtime.advance(Duration.ofSeconds(12));

    assertThat(fixture.runtime.granted(call).isHeld()).isTrue();
    assertThat(fixture.runtime.granted(other).isHeld()).isTrue();
    assertThat(server.timeouts).isZero();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void twoBusyMutexes_areReportedAsOneTimeout(int waitSeconds) {
    List<AcquireEnd> ends = new ArrayList<>();
    LockEvents.Acquiring recorder =
        new LockEvents.Acquiring() {
          @Override
          public void ended(AcquireEnd end, @Nullable Throwable failure) {
            ends.add(end);
          }
        };
    LockEvents events =
        new LockEvents() {
          @Override
          public Acquiring acquiring(String group, LockKind kind, String lockName) {
            return recorder;
          }
        };
    LockClient client =
        DefaultLockClient.create(fixture.backend, FOR_AN_HOUR, fixture.runtime, events);
    holdByOther(1);
    holdByOther(2);

    CompletableFuture<Lease> call = call(client, 3, waiting(Duration.ofSeconds(waitSeconds)));
    fixture.runtime.advance(Duration.ofSeconds(2));

    assertThat(failureOf(call)).isInstanceOf(LockTimeoutException.class);
    assertThat(ends).containsExactly(AcquireEnd.GRANTED, AcquireEnd.TAKEN);
  }
}
