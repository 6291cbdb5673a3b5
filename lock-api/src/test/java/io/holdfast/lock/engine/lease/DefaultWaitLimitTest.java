package io.holdfast.lock.engine.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** The limit that the starter sets for the threads of a web server. */
class DefaultWaitLimitTest {

  private static final int PLACES = 18;
  private static final int LONGEST = 16;
  private static final String HOT = "hot";
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration WAIT_TIME = Duration.ofMinutes(10);

  private final VirtualRuntime runtime = new VirtualRuntime();
  private final MemoryBackend backend = new MemoryBackend(new MemoryBackend.Store(runtime));
  private final LockFactory factory =
      new LockFactory(new Engine(backend, runtime, LockEvents.NONE));
  private final NamedLocks locks = LockFactories.namedLocksOf(factory);
  private boolean isRequestThread = true;

  DefaultWaitLimitTest() {
    locks.waitLimit.setDefault(PLACES, () -> isRequestThread);
  }

  /** Starts an acquisition on behalf of a thread, which does not have to block for this test. */
  private Acquisition call(String name, Thread caller) {
    LockOptions options = LockOptions.defaults();
    LeaseKey key = Acquisition.newKey(locks.engine, name, LockKind.MUTEX, options, WAIT_TIME);
    return locks.acquire(
        key, options, null, OwnerThread.NONE, locks.waitLimit.newPlace(WAIT_TIME, caller, false));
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
    runtime.advance(SECOND);
  }

  private void stallInAnOutage(int requests) {
    backend.inject(Fault.FAILS);
    IntStream.range(0, requests).forEach(i -> request("order:" + i));
    runtime.advance(SECOND);
  }

  @Test
  void fullQueue_refusesOnlyAfterASecondWithoutAGrant() {
    leaseOf(request(HOT));
    assertThat(requests(100)).noneMatch(Acquisition::isDone);
    runtime.advance(SECOND.minusMillis(1));
    assertThat(request(HOT).isDone()).isFalse();

    runtime.advance(Duration.ofMillis(1));

    assertThat(request(HOT).isRefusedByLimit()).isTrue();
  }

  @Test
  void movingQueue_refusesOnlyAfterTenSeconds() {
    Lease held = leaseOf(request(HOT));
    Queue<Acquisition> queue = new ArrayDeque<>(requests(100));

    for (int halfSeconds = 1; halfSeconds <= 20; halfSeconds++) {
      runtime.advance(Duration.ofMillis(500));
      held.release();
      held = leaseOf(queue.remove());

      assertThat(request(HOT).isRefusedByLimit()).isEqualTo(halfSeconds == 20);
    }
  }

  @Test
  void stalledQueue_growsToEightTimesTheFreePlaces() {
    leaseOf(request(HOT));
    request(HOT);
    runtime.advance(SECOND);

    assertThat(requests(100)).filteredOn(each -> !each.isDone()).hasSize(LONGEST - 1);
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
  void firstWaiterOfAnotherLock_besideAnOverfullQueue_waits() {
    leaseOf(request(HOT));
    leaseOf(request("quiet"));
    requests(100);
    runtime.advance(Duration.ofSeconds(20));

    assertThat(request("quiet").isDone()).isFalse();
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
        .matches(CallRejectedException::isCauseOf)
        .hasMessageContaining("the default limit is 18");
  }

  @Test
  void outage_whoseFullQueueHasJustGranted_refusesNoCall() {
    backend.inject(Fault.FAILS);
    List<Acquisition> waiters = IntStream.range(0, 30).mapToObj(i -> request("o:" + i)).toList();
    waiters.forEach(each -> each.outcome().thenRun(() -> backend.inject(Fault.FAILS)));
    runtime.advance(SECOND);
    backend.inject(Fault.NONE);

    runtime.advance(SECOND.minusMillis(1));

    assertThat(waiters).filteredOn(Acquisition::isDone).hasSize(1);
    assertThat(request(HOT).isDone()).isFalse();
  }

  @Test
  void tryAcquire_thatIsRefused_throws() {
    stallAFullQueue();

    assertThatThrownBy(() -> factory.mutex(HOT, LockOptions.defaults()).tryAcquire(WAIT_TIME))
        .isInstanceOf(LockTimeoutException.class)
        .matches(CallRejectedException::isCauseOf);
  }

  @Test
  void threadsOutsideOfRequests_areNotLimited() {
    stallAFullQueue();
    isRequestThread = false;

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
    locks.waitLimit.setDefault(PLACES, () -> true);
    stallAFullQueue();

    assertThat(request(HOT).isDone()).isFalse();
  }

  /** Generates no test before Java 21, which introduced virtual threads. */
  @TestFactory
  Stream<DynamicTest> virtualThread_isNotLimited() {
    return Stream.of(Thread.class.getMethods())
        .filter(method -> method.getName().equals("startVirtualThread"))
        .map(start -> DynamicTest.dynamicTest("virtual thread", () -> waitOnVirtualThread(start)));
  }

  private void waitOnVirtualThread(Method start) throws ReflectiveOperationException {
    stallAFullQueue();

    assertThat(call(HOT, (Thread) start.invoke(null, (Runnable) () -> {})).isDone()).isFalse();
  }
}
