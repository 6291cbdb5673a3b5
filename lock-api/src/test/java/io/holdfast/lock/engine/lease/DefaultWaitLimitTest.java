package io.holdfast.lock.engine.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.engine.locks.LockFactories;
import io.holdfast.lock.engine.locks.LockFactory;
import io.holdfast.lock.engine.runtime.Engine;
import io.holdfast.lock.internal.CallRejectedException;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.LockEvents;
import io.holdfast.lock.spi.LockKind;
import io.holdfast.lock.testkit.MemoryBackend;
import io.holdfast.lock.testkit.MemoryBackend.Fault;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The limit that the starter sets for the threads of a web server. */
class DefaultWaitLimitTest {

  private static final int PLACES = 18;
  private static final int LONGEST = 16;
  private static final String HOT = "hot";
  private static final Duration TEN_SECONDS = Duration.ofSeconds(10);
  private static final Duration CHECK = Duration.ofMillis(100);
  private static final Duration WAIT_TIME = Duration.ofMinutes(10);

  private final VirtualRuntime runtime = new VirtualRuntime();
  private final MemoryBackend backend = new MemoryBackend(new MemoryBackend.Store(runtime));
  private final LockFactory factory =
      new LockFactory(new Engine(backend, runtime, LockEvents.NONE));
  private final NamedLocks locks = LockFactories.namedLocksOf(factory);
  private @Nullable Object webRequest = new Object();

  DefaultWaitLimitTest() {
    locks.waitLimit.setDefault(() -> PLACES, () -> webRequest);
  }

  /** Starts an acquisition on behalf of a thread, which does not have to block for this test. */
  private Acquisition call(String name, Thread caller) {
    return call(name, caller, WAIT_TIME);
  }

  private Acquisition call(String name, Thread caller, Duration waitTime) {
    LockOptions options = LockOptions.defaults();
    LeaseKey key = Acquisition.newKey(locks.engine, name, LockKind.MUTEX, options, waitTime);
    return locks.acquire(
        key, options, null, OwnerThread.NONE, locks.waitLimit.newPlace(waitTime, caller, false));
  }

  private Acquisition request(String name) {
    return call(name, Thread.currentThread());
  }

  private List<Acquisition> requests(int count) {
    return Stream.generate(() -> request(HOT)).limit(count).toList();
  }

  private Lease leaseOf(Acquisition granted) {
    Outcome outcome = granted.outcome().toCompletableFuture().getNow(null);
    return runtime.granted(CompletableFuture.completedFuture(((Outcome.Granted) outcome).lease()));
  }

  private void stallAFullQueue() {
    leaseOf(request(HOT));
    requests(LONGEST);
    runtime.advance(TEN_SECONDS);
  }

  private void stallInAnOutage(int requests) {
    backend.inject(Fault.FAILS);
    IntStream.range(0, requests).forEach(i -> request("order:" + i));
    runtime.advance(TEN_SECONDS);
  }

  /** Returns waiters for as many different locks, which another thread holds. */
  private List<Acquisition> waitForItems(int from, int to) {
    return IntStream.range(from, to)
        .mapToObj(i -> "item:" + i)
        .map(name -> {
          leaseOf(call(name, null));
          return request(name);
        })
        .toList();
  }

  @Test
  void stalledQueue_refusesOnlyAfterTenSeconds() {
    leaseOf(request(HOT));
    List<Acquisition> queue = requests(100);
    runtime.advance(TEN_SECONDS.minusMillis(1));
    assertThat(queue).noneMatch(Acquisition::isDone);
    assertThat(request(HOT).isDone()).isFalse();

    runtime.advance(Duration.ofMillis(1));

    assertThat(request(HOT).isRefusedByLimit()).isTrue();
  }

  @Test
  void waitersBeyondAFullQueue_areRefusedAfterTenSeconds() {
    leaseOf(request(HOT));
    List<Acquisition> first = requests(LONGEST);
    List<Acquisition> beyond = requests(100);

    runtime.advance(TEN_SECONDS);

    assertThat(first).noneMatch(Acquisition::isDone);
    assertThat(beyond).allMatch(Acquisition::isRefusedByLimit);
    assertThat(locks.waitLimit.taken()).isEqualTo(LONGEST);
  }

  @Test
  void waitersBeyondAFullQueue_stayIfItHasBecomeShorter() {
    leaseOf(request(HOT));
    List<Acquisition> first = requests(LONGEST);
    List<Acquisition> beyond = requests(LONGEST);
    first.forEach(Acquisition::cancel);

    runtime.advance(Duration.ofMinutes(1));

    assertThat(beyond).noneMatch(Acquisition::isDone);
  }

  @Test
  void extraPlace_endsWithTheWaitTime() {
    leaseOf(request(HOT));
    requests(LONGEST);
    Acquisition brief = call(HOT, Thread.currentThread(), Duration.ofMillis(250));
    runtime.advance(Duration.ofMillis(249));
    assertThat(brief.isDone()).isFalse();

    runtime.advance(Duration.ofMillis(1));

    assertThat(brief.hasTimedOut()).isTrue();
    assertThat(brief.isRefusedByLimit()).isFalse();
  }

  @Test
  void evictedMultiLock_reportsItsWait_andFreesItsParts() throws Exception {
    leaseOf(request(HOT));
    requests(LONGEST);
    LockOptions options = LockOptions.builder().waitTime(WAIT_TIME).build();
    FutureTask<Lease> cart =
        new FutureTask<>(factory.multiLock(List.of("a", HOT), options)::acquire);
    Thread buyer = new Thread(cart, "buyer");
    buyer.start();
    await()
        .until(() -> locks.waitLimit.taken() > LONGEST && buyer.getState() == Thread.State.WAITING);

    runtime.advance(TEN_SECONDS);

    assertThatThrownBy(cart::get)
        .cause()
        .matches(CallRejectedException::isCauseOf)
        .hasMessageContaining("no lock after 10 s. The call stopped waiting, because too many");
    assertThat(locks.waitLimit.taken()).isEqualTo(LONGEST);
    assertThat(request("a").outcome().toCompletableFuture().getNow(null))
        .isInstanceOf(Outcome.Granted.class);
  }

  @Test
  void waitersForDifferentLocks_countTogetherAfterTenSeconds() {
    List<Acquisition> waiters = waitForItems(0, 30);
    runtime.advance(TEN_SECONDS.minusMillis(1));
    assertThat(waiters).noneMatch(Acquisition::isDone);

    runtime.advance(Duration.ofMillis(1));

    assertThat(waiters).filteredOn(Acquisition::isRefusedByLimit).hasSize(30 - PLACES);
  }

  @Test
  void exhaustedPlaces_letOnlyTheFirstWaiterOfALockWait_for100Milliseconds() {
    waitForItems(0, PLACES);
    runtime.advance(TEN_SECONDS);
    leaseOf(request(HOT));

    Acquisition first = request(HOT);

    assertThat(request(HOT).isRefusedByLimit()).isTrue();
    runtime.advance(CHECK.minusMillis(1));
    assertThat(first.isDone()).isFalse();
    runtime.advance(Duration.ofMillis(1));
    assertThat(first.isRefusedByLimit()).isTrue();
  }

  @Test
  void exhaustedPlaces_doNotRefuseAHealthyLock() {
    waitForItems(0, PLACES);
    runtime.advance(TEN_SECONDS);
    Lease held = leaseOf(request(HOT));
    Acquisition next = request(HOT);
    runtime.advance(CHECK.minusMillis(1));

    held.release();

    assertThat(leaseOf(next).isHeld()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"8, true", "9, false"})
  void tenSecondsOfExhaustedPlaces_startAgainWhenHalfAreFree(int freed, boolean isRefused) {
    List<Acquisition> waiters = waitForItems(0, PLACES);
    runtime.advance(TEN_SECONDS);
    waiters.subList(0, freed).forEach(Acquisition::cancel);

    List<Acquisition> later = waitForItems(PLACES, PLACES + freed + 1);
    runtime.advance(CHECK);

    assertThat(later.get(freed).isRefusedByLimit()).isEqualTo(isRefused);
  }

  @Test
  void movingQueue_refusesOnlyAfterTenSeconds() {
    Lease held = leaseOf(request(HOT));
    Queue<Acquisition> queue = new ArrayDeque<>(requests(100));

    for (int halfSeconds = 1; halfSeconds <= 20; halfSeconds++) {
      runtime.advance(Duration.ofMillis(500));
      held.release();
      held = leaseOf(queue.remove());

      // The first request may get the place of the one that was granted.
      assertThat(requests(2).get(1).isRefusedByLimit()).isEqualTo(halfSeconds == 20);
    }
  }

  @Test
  void queueThatWasNeverEmpty_getsItsTenSecondsWhenItBecomesFull() {
    leaseOf(request(HOT));
    request(HOT);
    runtime.advance(Duration.ofSeconds(12));

    List<Acquisition> burst = requests(100);

    runtime.advance(TEN_SECONDS.minusMillis(1));
    assertThat(burst).noneMatch(Acquisition::isDone);
    runtime.advance(Duration.ofMillis(1));
    assertThat(burst).filteredOn(each -> !each.isDone()).hasSize(LONGEST - 1);
  }

  @ParameterizedTest
  @CsvSource({"8, 1000, false", "8, 999, true", "9, 1000, true"})
  void tenSecondsOfAFullQueue_startAgainAfterASecondAtHalfOfItsLength(
      int length, long millis, boolean isRefused) {
    leaseOf(request(HOT));
    List<Acquisition> queue = requests(LONGEST);
    runtime.advance(TEN_SECONDS);
    queue.subList(length, LONGEST).forEach(Acquisition::cancel);
    runtime.advance(Duration.ofMillis(millis));

    assertThat(requests(LONGEST).getLast().isRefusedByLimit()).isEqualTo(isRefused);
  }

  @Test
  void waitersThatTimeOutTogether_andAreReplaced_getNoFurtherTenSeconds() {
    leaseOf(request(HOT));
    request(HOT);
    IntStream.range(0, 100).forEach(i -> call(HOT, Thread.currentThread(), TEN_SECONDS));
    runtime.advance(TEN_SECONDS.plus(CHECK));

    assertThat(requests(100)).filteredOn(each -> !each.isDone()).hasSize(LONGEST - 1);
  }

  @Test
  void queue_thatOnlyAnotherLocksBurstHasMadeFull_getsItsOwnTenSecondsLater() {
    leaseOf(request(HOT));
    leaseOf(request("other"));
    List<Acquisition> burst = Stream.generate(() -> request("other")).limit(PLACES).toList();
    request(HOT);
    burst.forEach(Acquisition::cancel);
    runtime.advance(Duration.ofSeconds(20));

    assertThat(requests(100)).noneMatch(Acquisition::isDone);
  }

  /** With a frozen Redis, their successors count only after a request timeout. */
  @Test
  void waitersForTheBackend_thatTimeOutTogether_getNoFurtherTenSeconds() {
    backend.inject(Fault.FAILS);
    request("order");
    IntStream.range(0, LONGEST)
        .forEach(i -> call("order:" + i, Thread.currentThread(), TEN_SECONDS));
    runtime.advance(TEN_SECONDS.plus(backend.requestTimeout()).plusSeconds(1));

    IntStream.range(1, LONGEST).forEach(i -> request("later:" + i));

    assertThat(request(HOT).isRefusedByLimit()).isTrue();
  }

  @Test
  void queue_afterItHasBeenEmpty_acceptsABurstAgain() {
    leaseOf(request(HOT));
    List<Acquisition> earlier = requests(LONGEST);
    runtime.advance(Duration.ofSeconds(20));
    call(HOT, null);
    earlier.forEach(Acquisition::cancel);

    assertThat(requests(100)).noneMatch(Acquisition::isDone);
  }

  @Test
  void waitersOfAnotherLock_besideAnOverfullQueue_wait() {
    leaseOf(request(HOT));
    leaseOf(request("quiet"));
    requests(100);
    runtime.advance(Duration.ofSeconds(20));
    List<Acquisition> others = List.of(request("quiet"), request("quiet"));
    runtime.advance(Duration.ofSeconds(20));

    assertThat(others).noneMatch(Acquisition::isDone);
  }

  @Test
  void outage_withFewWaiters_refusesNoCall() {
    stallInAnOutage(LONGEST - 1);

    assertThat(request(HOT).isDone()).isFalse();
  }

  @Test
  void outage_withAFullQueue_rejectsACall() {
    stallInAnOutage(LONGEST);

    assertThatThrownBy(factory.mutex(HOT, LockOptions.defaults())::acquire)
        .isInstanceOf(LockUnavailableException.class)
        .hasMessageContaining("the default limit is 18");
  }

  @Test
  void tryAcquire_thatIsRefused_isEmpty() throws Exception {
    stallAFullQueue();

    assertThat(factory.mutex(HOT, LockOptions.defaults()).tryAcquire(WAIT_TIME)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"PT10S, false", "PT10.001S, true"})
  void refusal_forbidsAFallback_onlyIfTheWaitTimeIsOverTenSeconds(Duration time, boolean forbids) {
    LockOptions options = LockOptions.builder().waitTime(time).build();
    stallAFullQueue();
    assertThatThrownBy(factory.mutex(HOT, options)::acquire)
        .isInstanceOf(LockTimeoutException.class)
        .matches(busy -> CallRejectedException.isCauseOf(busy) == forbids);

    stallInAnOutage(PLACES);
    runtime.advance(CHECK);
    assertThatThrownBy(factory.mutex("order:0", options)::acquire)
        .isInstanceOf(LockUnavailableException.class)
        .matches(down -> CallRejectedException.isCauseOf(down) == forbids);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void lease_exemptsItsThreadInALaterRequest_unlessItIsFixed(boolean isFixed) throws Exception {
    locks.waitLimit.setMax(10);
    LockOptions fixed = LockOptions.builder().fixedLease(Duration.ofMinutes(1)).build();
    try (Lease lease = factory.mutex("own", isFixed ? fixed : LockOptions.defaults()).acquire()) {
      assertThat(locks.waitLimit.newPlace(WAIT_TIME, Thread.currentThread(), false)).isNull();

      webRequest = new Object();

      assertThat(locks.waitLimit.newPlace(WAIT_TIME, Thread.currentThread(), false) != null)
          .isEqualTo(isFixed);
      assertThat(lease.isHeld()).isTrue();
    }
  }

  /** A servlet filter can run before Spring knows the request. */
  @Test
  void fixedLease_takenJustBeforeARequest_exemptsItsThreadInThatRequest() throws Exception {
    leaseOf(request("earlier")).release();
    webRequest = null;
    LockOptions fixed = LockOptions.builder().fixedLease(Duration.ofMinutes(1)).build();
    try (Lease lease = factory.mutex("own", fixed).acquire()) {
      webRequest = new Object();
      assertThat(locks.waitLimit.newPlace(WAIT_TIME, Thread.currentThread(), false)).isNull();

      webRequest = new Object();
      assertThat(locks.waitLimit.newPlace(WAIT_TIME, Thread.currentThread(), false)).isNotNull();
      assertThat(lease.isHeld()).isTrue();
    }
  }

  @Test
  void threadsOutsideOfRequests_areNotLimited() {
    stallAFullQueue();
    webRequest = null;

    assertThat(requests(1_000)).noneMatch(Acquisition::isDone);
  }

  @Test
  void asynchronousCalls_areNotLimited() {
    stallAFullQueue();

    assertThat(Stream.generate(() -> call(HOT, null)).limit(10_000)).noneMatch(Acquisition::isDone);
  }

  @Test
  void limitOfTheUser_isNotReplaced() {
    locks.waitLimit.setMax(WaitLimit.NONE);
    locks.waitLimit.setDefault(() -> PLACES, () -> webRequest);
    stallAFullQueue();

    assertThat(request(HOT).isDone()).isFalse();
  }
}
