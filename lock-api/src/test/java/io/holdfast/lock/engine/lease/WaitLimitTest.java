package io.holdfast.lock.engine.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.DistributedSemaphore;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.engine.ScriptedBackend;
import io.holdfast.lock.engine.SlowBackend;
import io.holdfast.lock.engine.locks.ClientShutdown;
import io.holdfast.lock.engine.locks.LockFactory;
import io.holdfast.lock.spi.AcquireReply;
import io.holdfast.lock.spi.LockBackend;
import io.holdfast.lock.spi.ReleaseReply;
import io.holdfast.lock.testkit.MemoryBackend;
import io.holdfast.lock.testkit.MemoryBackend.Fault;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** Which calls of a client wait, and what the others get. */
class WaitLimitTest {

  private static final int MAX = 18;

  /** One queue stops growing at eight times the two places that it leaves free. */
  private static final int LONGEST = 16;

  private static final String HOT = "hot";
  private static final Duration MOMENT = Duration.ofMillis(5);
  private static final AcquireReply COLLISION =
      new AcquireReply.Taken(MOMENT, () -> "", /* isQueued= */ false, "", /* isCollision= */ true);
  private static final LockOptions DEFAULTS = LockOptions.defaults();

  private final VirtualRuntime runtime = new VirtualRuntime();
  private final MemoryBackend.Store store = new MemoryBackend.Store(runtime);
  private final MemoryBackend backend = new MemoryBackend(store);
  private final LockClient client = limited(backend, MAX);
  private final LockClient other =
      DefaultLockClient.create(MemoryBackend.withTracking(store), DEFAULTS, runtime);

  private LockClient limited(LockBackend own, int maxWaiters) {
    LockClient limited = DefaultLockClient.create(own, DEFAULTS, runtime);
    LockFactory.of(limited).orElseThrow().waitLimit().setMax(maxWaiters);
    return limited;
  }

  /** Returns the time in which threads block, which virtual time does not show. */
  private static long realNanoTime() {
    return System.nanoTime();
  }

  private static Thread newThread(Runnable task) {
    return new Thread(task, "caller");
  }

  private static int placesOf(LockClient limited) {
    return LockFactory.of(limited).orElseThrow().waitLimit().taken();
  }

  private static CompletableFuture<Lease> call(DistributedLock lock) {
    return lock.acquireAsync().toCompletableFuture();
  }

  private static List<CompletableFuture<Lease>> calls(DistributedLock lock, int count) {
    return Stream.generate(() -> call(lock)).limit(count).toList();
  }

  private static long waiting(List<CompletableFuture<Lease>> calls) {
    return calls.stream().filter(call -> !call.isDone()).count();
  }

  private static Throwable failureOf(CompletableFuture<Lease> call) {
    assertThat(call).isCompletedExceptionally();
    return catchThrowable(call::join).getCause();
  }

  private Lease hold(DistributedLock lock) {
    return runtime.granted(call(lock));
  }

  /** Takes the remaining places, with one waiter for each of as many busy locks. */
  private void takeAllPlaces(LockClient limited, int maxWaiters) {
    for (int i = placesOf(limited); i < maxWaiters; i++) {
      hold(other.lock("busy:" + i));
      var _ = call(limited.lock("busy:" + i));
      runtime.advance(MOMENT);
    }
    assertThat(placesOf(limited)).isEqualTo(maxWaiters);
  }

  @Test
  void requireValid_zero_saysHowToHaveNoLimit() {
    assertThatThrownBy(() -> WaitLimit.requireValid(0))
        .hasMessage("maxWaiters must be 1 or more, was 0. Use -1 for no limit");
    assertThat(WaitLimit.requireValid(-1)).isEqualTo(WaitLimit.NONE);
    assertThat(WaitLimit.requireValid(1)).isOne();
  }

  @Nested
  class Queues {

    @Test
    void lockOfAnotherClient_getsEightNinthsOfThePlaces() {
      hold(other.lock(HOT));

      assertThat(waiting(calls(client.lock(HOT), 100))).isEqualTo(LONGEST);
    }

    @Test
    void lockOfThisClient_getsEightNinthsOfThePlaces() {
      hold(client.lock(HOT));

      assertThat(waiting(calls(client.lock(HOT), 100))).isEqualTo(LONGEST);
    }

    @Test
    void readersBehindAWriter_getEightNinthsOfThePlaces() {
      hold(other.readWriteLock(HOT).writeLock());

      assertThat(waiting(calls(client.readWriteLock(HOT).readLock(), 100))).isEqualTo(LONGEST);
    }

    @Test
    void fiveBusyLocks_shareThePlaces() {
      LockClient large = limited(backend, 41);
      List<String> names = IntStream.range(0, 5).mapToObj(i -> HOT + i).toList();
      names.forEach(name -> hold(other.lock(name)));

      for (int round = 0; round < 20; round++) {
        names.forEach(name -> calls(large.lock(name), 1));
      }

      assertThat(large.admin().localWaiters()).hasSize(5).allMatch(each -> each.count() == 8);
    }

    @Test
    void firstWaiterOfAnotherLock_besideAHotLock_waits() {
      hold(other.lock(HOT));
      Lease held = hold(other.lock("quiet"));
      calls(client.lock(HOT), 100);

      CompletableFuture<Lease> quiet = call(client.lock("quiet"));
      held.release();

      runtime.granted(quiet);
    }

    @Test
    void burst_beforeTheFirstReply_keepsTheFirstCallsWaiting() {
      hold(other.lock(HOT));
      backend.inject(Fault.DELAYS_REPLY);
      List<CompletableFuture<Lease>> burst = calls(client.lock(HOT), 20);

      backend.inject(Fault.NONE);
      backend.sendDelayedReplies();

      assertThat(waiting(burst)).isEqualTo(LONGEST);
      assertThat(burst.subList(0, LONGEST)).noneMatch(CompletableFuture::isDone);
    }

    @Test
    void queue_afterAGrant_acceptsAnotherCall() {
      Lease held = hold(other.lock(HOT));
      List<CompletableFuture<Lease>> queue = calls(client.lock(HOT), LONGEST);

      held.release();
      runtime.granted(queue.get(0));

      assertThat(waiting(calls(client.lock(HOT), 10))).isOne();
    }
  }

  @Nested
  class WithoutAPlace {

    @Test
    void freeLock_isGranted() {
      takeAllPlaces(client, MAX);

      runtime.granted(call(client.lock("free")));
    }

    @Test
    void burstOfReaders_isGranted() {
      LockClient slow = limited(new SlowBackend(runtime, store).backend(), MAX);

      List<CompletableFuture<Lease>> readers = calls(slow.readWriteLock(HOT).readLock(), 500);
      runtime.advance(Duration.ofSeconds(2));

      readers.forEach(runtime::granted);
      assertThat(placesOf(slow)).isZero();
    }

    /** The earlier calls have not learned of the release yet, and leave room for another. */
    @Test
    void sharedLock_justAfterItsRelease_isRequested() {
      MemoryBackend silent = new MemoryBackend(store);
      silent.notifies(false);
      LockClient holder = limited(silent, MAX);
      List<Lease> held =
          List.of(
              hold(holder.readWriteLock(HOT).writeLock()),
              hold(holder.semaphore(HOT, 3).permits(3)));
      List<DistributedLock> shared =
          List.of(client.readWriteLock(HOT).readLock(), client.semaphore(HOT, 3).permit());
      shared.forEach(lock -> calls(lock, 2));
      takeAllPlaces(client, MAX);
      held.forEach(Lease::release);

      for (DistributedLock lock : shared) {
        long before = backend.requests();
        var _ = call(lock);
        assertThat(backend.requests()).isGreaterThan(before);
      }
    }

    @Test
    void unfairReader_behindAWaitingWriter_isRequested() {
      LockClient small = limited(backend, 1);
      hold(other.readWriteLock(HOT).readLock());
      var _ = call(small.readWriteLock(HOT).writeLock());
      long before = backend.requests();

      var unusedToo =
          call(small.readWriteLock(HOT, LockOptions.builder().fair(false).build()).readLock());

      assertThat(backend.requests()).isEqualTo(before + 1);
    }

    @Test
    void onePermit_besideAWaiterForMorePermits_isRequested() {
      LockClient small = limited(backend, 1);
      hold(other.semaphore(HOT, 3).permits(2));
      var _ = call(small.semaphore(HOT, 3).permits(2));
      long before = backend.requests();

      var unusedToo = call(small.semaphore(HOT, 3).permit());

      assertThat(backend.requests()).isEqualTo(before + 1);
    }

    @Test
    void onePermit_afterARefusalOfMorePermits_isGranted() {
      LockClient small = limited(backend, 1);
      DistributedSemaphore semaphore = small.semaphore(HOT, 3);
      backend.inject(Fault.DELAYS_REPLY);
      var _ = call(semaphore.permit());
      backend.inject(Fault.NONE);
      assertThat(semaphore.permits(3).tryAcquireAsync(Duration.ZERO).toCompletableFuture())
          .isCompletedWithValue(Optional.empty());
      takeAllPlaces(small, 1);

      runtime.granted(call(semaphore.permit()));
    }

    @Test
    void lock_afterACollisionOfAnEarlierCall_isRequested() {
      ScriptedBackend script = new ScriptedBackend();
      DistributedLock lock = limited(script, 1).lock(HOT);
      var _ = call(lock);
      script.lastRequest().reply().complete(COLLISION);

      CompletableFuture<Lease> later = call(lock);
      script.lastRequest().reply().complete(new AcquireReply.Granted(1, runtime.nanoTime()));

      runtime.granted(later);
    }

    @Test
    void lockThatAnotherClientRetains_isRecalled() {
      hold(other.lock(HOT, LockOptions.builder().retain(Duration.ofMinutes(1)).build())).release();
      takeAllPlaces(client, MAX);
      assertThat(other.admin().retainedLocks()).contains(HOT);

      runtime.granted(call(client.lock(HOT)));
    }

    @Test
    void busyLock_failsWithAMessageThatNamesTheLimitAndNoWait() {
      hold(other.lock(HOT));
      calls(client.lock(HOT), LONGEST);

      assertThat(failureOf(call(client.lock(HOT))))
          .isInstanceOfSatisfying(
              LockTimeoutException.class, timeout -> assertThat(timeout.waitTime()).isZero())
          .hasMessage(
              "Lock 'hot' is held by another owner: no lock after 0 ms. The call did not wait,"
                  + " because too many calls of this client are waiting: its limit is 18"
                  + " (maxWaiters, or holdfast.lock.max-waiters).");
    }

    @Test
    void tryAcquire_ofABusyLock_returnsEmpty() throws Exception {
      hold(other.lock(HOT));
      calls(client.lock(HOT), LONGEST);

      assertThat(client.lock(HOT).tryAcquire(Duration.ofMinutes(1))).isEmpty();
    }

    @Test
    void tryLock_inALoop_doesNotSpin() throws Exception {
      hold(other.lock(HOT));
      calls(client.lock(HOT), LONGEST);
      Lock view = client.lock(HOT).asLock();
      long start = realNanoTime();

      for (int i = 0; i < 50; i++) {
        assertThat(view.tryLock(10, TimeUnit.SECONDS)).isFalse();
      }

      assertThat(Duration.ofNanos(realNanoTime() - start)).isGreaterThan(Duration.ofMillis(250));
    }

    @Test
    void lockThatIsKnownToBeBusy_getsNoRequestAndNoLookup() {
      hold(other.lock("mutex"));
      hold(client.lock("own"));
      hold(other.semaphore("permits", 1).permit());
      hold(other.readWriteLock("read").readLock());
      var _ = call(client.readWriteLock("read").writeLock());
      List<DistributedLock> busy =
          List.of(
              client.lock("mutex"),
              client.lock("own"),
              client.semaphore("permits", 1).permit(),
              client.readWriteLock("read").readLock());
      busy.forEach(lock -> calls(lock, 1));
      takeAllPlaces(client, MAX);
      long before = backend.requests();

      busy.forEach(lock -> assertThat(waiting(calls(lock, 1000))).isZero());

      assertThat(backend.requests()).isEqualTo(before);
    }

    @Test
    void mutex_duringAHandoverInThisClient_getsNoRequest() {
      LockClient small = limited(backend, 1);
      Lease held = hold(small.lock(HOT));
      var _ = call(small.lock(HOT));
      backend.inject(Fault.DELAYS_REPLY);
      var unusedToo = held.releaseAsync();
      long before = backend.requests();

      assertThat(failureOf(call(small.lock(HOT)))).isInstanceOf(LockTimeoutException.class);
      assertThat(backend.requests()).isEqualTo(before);
    }

    @Test
    void busyLockWithoutWaiters_getsOneRequest_whichIsNotQueued() {
      hold(other.lock(HOT));
      takeAllPlaces(client, MAX);
      long before = backend.requests();

      assertThat(failureOf(call(client.lock(HOT)))).isInstanceOf(LockTimeoutException.class);

      assertThat(backend.requests()).isEqualTo(before + 1);
      assertThat(store.waiting()).isEqualTo(MAX);
    }
  }

  /** The last place is taken while the first request of a call is in flight. */
  @Nested
  class AfterTheFirstAttempt {

    private static final AcquireReply.Taken TAKEN = new AcquireReply.Taken(Duration.ZERO);

    private final ScriptedBackend script = new ScriptedBackend();
    private final LockClient small = limited(script, 1);
    private final CompletableFuture<Lease> late = call(small.lock(HOT));
    private final ScriptedBackend.Request first = script.lastRequest();

    AfterTheFirstAttempt() {
      script.isRetaining = true;
      var _ = call(small.lock("other"));
      script.lastRequest().reply().complete(TAKEN);
    }

    private void confirmReleases() {
      List.copyOf(script.releases).forEach(each -> each.reply().complete(ReleaseReply.GONE));
    }

    private AcquireReply.Granted grant() {
      return new AcquireReply.Granted(1, runtime.nanoTime());
    }

    @Test
    void refusedRequest_isWithdrawn_andThenRepeatedWithoutAWaitTime() {
      first.reply().complete(TAKEN);
      assertThat(script.lastRelease().key()).isEqualTo(first.key());
      assertThat(script.requests).hasSize(2);

      confirmReleases();

      assertThat(script.lastRequest().key().lockName()).isEqualTo(HOT);
      assertThat(script.lastRequest().key().waitTime()).isZero();
      assertThat(script.lastRequest().key()).isNotEqualTo(first.key());
    }

    @Test
    void refusedRequest_whereNoLockIsRetained_isWithdrawn_andNotRepeated() {
      script.isRetaining = false;

      first.reply().complete(TAKEN);

      assertThat(failureOf(late)).hasMessageContaining("The call did not wait");
      assertThat(script.releases)
          .extracting(ScriptedBackend.Release::key)
          .containsExactly(first.key());
      assertThat(script.requests).hasSize(2);
    }

    @Test
    void retainedLock_isRecalled() {
      first.reply().complete(TAKEN);
      confirmReleases();
      script.lastRequest().reply().complete(TAKEN.queued());

      script.lastRequest().listener().granted(grant());

      runtime.granted(late);
    }

    @Test
    void collision_isRepeated() {
      first.reply().complete(COLLISION);
      runtime.advance(MOMENT);
      confirmReleases();
      script.lastRequest().reply().complete(COLLISION);
      runtime.advance(MOMENT);

      script.lastRequest().reply().complete(grant());

      runtime.granted(late);
    }

    @Test
    void slowWithdrawalAndRepeat_exceedTheWaitTimeByOneRequestTimeout() {
      runtime.advance(DEFAULTS.waitTime().minus(MOMENT));
      first.reply().complete(TAKEN);
      runtime.advance(script.requestTimeout);
      confirmReleases();
      assertThat(late).isNotDone();

      runtime.advance(MOMENT);

      assertThat(failureOf(late)).isInstanceOf(LockUnavailableException.class);
    }

    @Test
    void slowWithdrawalAndRepeat_withinTheWaitTime_getTheLock() {
      first.reply().complete(TAKEN);
      runtime.advance(script.requestTimeout.minus(MOMENT));
      confirmReleases();
      runtime.advance(script.requestTimeout.minus(MOMENT));

      script.lastRequest().reply().complete(grant());

      runtime.granted(late);
    }

    @Test
    void grantToTheWithdrawnRequest_isReleased_andStartsNoLease() {
      first.reply().complete(TAKEN);
      int releases = script.releases.size();

      first.listener().granted(grant());

      assertThat(late).isNotDone();
      assertThat(small.admin().localLeases()).isEmpty();
      assertThat(script.releases).hasSize(releases + 1);
    }

    @Test
    void failure_endsTheCall() {
      first.reply().completeExceptionally(BackendException.transientFailure("no reply", null));

      assertThat(failureOf(late)).isInstanceOf(LockUnavailableException.class);
      assertThat(script.lastRelease().key()).isEqualTo(first.key());
      assertThat(placesOf(small)).isOne();
    }
  }

  @Nested
  class InAnOutage {

    private List<CompletableFuture<Lease>> callsForDifferentLocks(int count) {
      return IntStream.range(0, count).mapToObj(i -> call(client.lock("order:" + i))).toList();
    }

    @Test
    void callsForDifferentLocks_getEightNinthsOfThePlaces_andOutlastIt() {
      backend.inject(Fault.FAILS);
      List<CompletableFuture<Lease>> calls = callsForDifferentLocks(100);
      runtime.advance(Duration.ofSeconds(5));
      assertThat(waiting(calls)).isEqualTo(LONGEST);

      backend.inject(Fault.NONE);
      runtime.advance(Duration.ofSeconds(1));

      calls.subList(0, LONGEST).forEach(runtime::granted);
    }

    @Test
    void callsBehindAFailedRequest_countAsWaitingForTheBackend() {
      backend.inject(Fault.FAILS);
      assertThat(waiting(calls(client.lock(HOT), 100))).isEqualTo(LONGEST);

      assertThat(waiting(callsForDifferentLocks(10))).isZero();
    }

    @Test
    void waitersThatOutlastIt_andFindTheirLocksBusy_noLongerWaitForTheBackend() {
      IntStream.range(0, LONGEST).forEach(i -> hold(other.lock("order:" + i)));
      backend.inject(Fault.FAILS);
      callsForDifferentLocks(LONGEST);
      backend.inject(Fault.NONE);
      runtime.advance(Duration.ofSeconds(2));

      backend.inject(Fault.FAILS);

      assertThat(call(client.lock(HOT))).as("the first call of the next outage").isNotDone();
    }

    @Test
    void callWithoutAPlace_failsAsUnavailable_andNamesTheLimit() {
      backend.inject(Fault.FAILS);

      assertThat(failureOf(callsForDifferentLocks(LONGEST + 1).get(LONGEST)))
          .isInstanceOf(LockUnavailableException.class)
          .hasMessageContaining("The call was not retried")
          .hasMessageContaining("its limit is 18")
          .hasCauseInstanceOf(BackendException.class);
    }

    @Test
    void callWithoutAPlace_ignoresItsRetryTime() {
      takeAllPlaces(client, MAX);
      backend.inject(Fault.FAILS);
      LockOptions retrying = LockOptions.builder().retryTime(Duration.ofMinutes(1)).build();

      assertThat(failureOf(call(client.lock(HOT, retrying))))
          .isInstanceOf(LockUnavailableException.class);
    }

    @Test
    void permanentFailure_doesNotNameTheLimit() {
      takeAllPlaces(client, MAX);
      backend.inject(Fault.FAILS_PERMANENTLY);

      assertThat(failureOf(call(client.lock(HOT)))).message().doesNotContain("limit");
    }

    @Test
    void callWithoutAPlace_justAfterIt_getsItsFreeLock() {
      backend.inject(Fault.FAILS);
      calls(client.lock(HOT), LONGEST);
      backend.inject(Fault.NONE);

      runtime.granted(call(client.lock(HOT)));
    }

    @Test
    void callWithoutAPlace_justAfterIt_findsABusyLockTakenAndNotUnavailable() {
      hold(other.lock(HOT));
      backend.inject(Fault.FAILS);
      calls(client.lock(HOT), LONGEST);
      backend.inject(Fault.NONE);

      assertThat(failureOf(call(client.lock(HOT)))).isInstanceOf(LockTimeoutException.class);
    }

    @Test
    void refusalFromBeforeIt_isNotRepeated() {
      hold(other.lock(HOT));
      calls(client.lock(HOT), LONGEST);
      backend.inject(Fault.FAILS);
      runtime.advance(Duration.ofSeconds(2));

      assertThat(failureOf(call(client.lock(HOT)))).isInstanceOf(LockUnavailableException.class);
    }

    @Test
    void freeLock_besideAHotLockOnASilentShard_isNotDelayed() {
      SlowBackend shards = new SlowBackend(runtime, store);
      shards.isSilent = HOT::equals;
      LockClient sharded = limited(shards.backend(), MAX);
      calls(sharded.lock(HOT), 300);

      CompletableFuture<Lease> free = call(sharded.lock("up"));
      runtime.advance(MOMENT);

      runtime.granted(free);
    }

    @Test
    void freeLock_whileAnotherShardIsSilent_isGranted() {
      SlowBackend shards = new SlowBackend(runtime, store);
      shards.isSilent = name -> name.startsWith("down:");
      LockClient sharded = limited(shards.backend(), MAX);
      IntStream.range(0, 30).forEach(i -> calls(sharded.lock("down:" + i), 1));
      runtime.advance(Duration.ofSeconds(2));
      assertThat(placesOf(sharded)).isEqualTo(LONGEST);

      CompletableFuture<Lease> free = call(sharded.lock("up"));
      runtime.advance(MOMENT);

      runtime.granted(free);
    }
  }

  @Nested
  class Exemptions {

    private boolean needsAPlace(Thread caller) {
      return LockFactory.of(client)
              .orElseThrow()
              .waitLimit()
              .newPlace(DEFAULTS.waitTime(), caller, false)
          != null;
    }

    @Test
    void threadThatHoldsAnotherLock_waits() throws Exception {
      Lease hot = hold(other.lock(HOT));
      takeAllPlaces(client, MAX);
      FutureTask<Boolean> nested =
          new FutureTask<>(() ->
              client
                  .lock("own")
                  .callWithLease(own -> client.lock(HOT).callWithLease(Lease::isHeld)));
      newThread(nested).start();
      await().until(() -> nested.isDone() || store.waiting() > MAX);

      hot.release();

      assertThat(nested.get()).isTrue();
    }

    @Test
    void thread_isExemptUntilItsLastLeaseHasEnded() throws Exception {
      Lease released = client.multiLock(List.of("a", "b")).acquire();
      Lease expiring =
          client
              .lock("c", LockOptions.builder().fixedLease(Duration.ofSeconds(1)).build())
              .acquire();
      released.release();
      assertThat(needsAPlace(Thread.currentThread())).isFalse();
      assertThat(needsAPlace(newThread(() -> {}))).isTrue();

      runtime.advance(Duration.ofSeconds(1));

      assertThat(expiring.isHeld()).isFalse();
      assertThat(needsAPlace(Thread.currentThread())).isTrue();
    }

    @Test
    void threadThatHoldsAMultiLock_needsNoPlace() throws Exception {
      try (Lease both = client.multiLock(List.of("a", "b")).acquire()) {
        assertThat(both.isHeld()).isTrue();
        assertThat(needsAPlace(Thread.currentThread())).isFalse();
      }
    }

    @Test
    void waitOfAnHour_needsNoPlace() {
      hold(other.lock(HOT));
      takeAllPlaces(client, MAX);
      LockOptions hour = LockOptions.builder().waitTime(Duration.ofHours(1)).build();

      assertThat(waiting(calls(client.lock(HOT, hour), 20))).isEqualTo(20);
      assertThat(placesOf(client)).isEqualTo(MAX);
    }

    @Test
    void waitsOfAnHour_doNotLengthenTheQueue() {
      hold(other.lock(HOT));
      calls(client.lock(HOT, LockOptions.builder().waitTime(Duration.ofHours(1)).build()), 20);

      assertThat(waiting(calls(client.lock(HOT), 100))).isEqualTo(LONGEST);
    }

    @Test
    void waitOfLessThanAnHour_needsAPlace() {
      hold(other.lock(HOT));
      takeAllPlaces(client, MAX);
      Duration almost = Duration.ofHours(1).minusMillis(1);

      assertThat(client.lock(HOT).tryAcquireAsync(almost).toCompletableFuture()).isDone();
    }

    @Test
    void multiLockWithAWaitOfAnHour_needsNoPlaceForALaterPart() {
      Lease first = hold(other.lock("a"));
      hold(other.lock("b"));
      takeAllPlaces(client, MAX);
      LockOptions hour = LockOptions.builder().waitTime(Duration.ofHours(1)).build();
      CompletableFuture<Lease> both = call(client.multiLock(List.of("a", "b"), hour));
      runtime.advance(Duration.ofSeconds(1));

      first.release();

      assertThat(both).isNotDone();
    }

    @Test
    void callWithOnlyARetryTime_retriesWithoutAPlace() {
      takeAllPlaces(client, MAX);
      backend.inject(Fault.FAILS);
      LockOptions retrying =
          LockOptions.builder().waitTime(Duration.ZERO).retryTime(Duration.ofSeconds(5)).build();
      CompletableFuture<Lease> call = call(client.lock(HOT, retrying));

      backend.inject(Fault.NONE);
      runtime.advance(Duration.ofSeconds(1));

      runtime.granted(call);
    }
  }

  @Nested
  class MultiLocks {

    private final LockClient small = limited(backend, 1);

    @Test
    void multiLock_keepsItsPlaceForTheNextPart_untilItEnds() {
      Lease first = hold(other.lock("a"));
      Lease second = hold(other.lock("b"));
      CompletableFuture<Lease> both = call(small.multiLock(List.of("a", "b")));

      backend.inject(Fault.DELAYS_REPLY);
      first.release();
      assertThat(placesOf(small)).as("during the first request for the next part").isOne();
      backend.inject(Fault.NONE);
      backend.sendDelayedReplies();
      assertThat(both).isNotDone();

      second.release();
      runtime.granted(both);
      assertThat(placesOf(small)).isZero();
    }

    @Test
    void multiLock_thatLosesAPartAndThenTimesOut_freesItsPlace() {
      Lease second = hold(other.lock("b"));
      Duration time = Duration.ofSeconds(2);
      LockOptions brief = LockOptions.builder().fixedLease(time).waitTime(time).build();
      CompletableFuture<Lease> all = call(small.multiLock(List.of("a", "b", "c"), brief));
      runtime.advance(time.minusMillis(100));
      backend.inject(Fault.DELAYS_REPLY);
      second.release();
      runtime.advance(Duration.ofMillis(150));
      assertThat(placesOf(small)).as("while the last grant is on its way").isOne();

      backend.sendDelayedReplies();

      assertThat(failureOf(all)).isInstanceOf(LockTimeoutException.class);
      assertThat(placesOf(small)).isZero();
    }

    @Test
    void multiLockWithoutAPlace_inAnOutage_failsAfterOneTimeout() {
      SlowBackend server = new SlowBackend(runtime, store);
      LockClient full = limited(server.backend(), 1);
      takeAllPlaces(full, 1);
      server.isSilent = name -> true;
      CompletableFuture<Lease> both = call(full.multiLock(List.of("a", "b")));

      runtime.advance(server.requestTimeout.plus(MOMENT));

      assertThat(failureOf(both))
          .isInstanceOf(LockUnavailableException.class)
          .hasMessageContaining("was not retried");
    }

    @Test
    void multiLockWithoutAPlace_releasesItsFreeParts() {
      hold(other.lock("b"));
      takeAllPlaces(small, 1);

      assertThat(failureOf(call(small.multiLock(List.of("a", "b")))))
          .hasMessageStartingWith("Lock 'b' is held")
          .hasMessageContaining("did not wait");
      assertThat(store.isHeld("a")).isFalse();
    }
  }

  @Nested
  class Places {

    private final List<CompletableFuture<Lease>> waiters = new ArrayList<>();

    Places() {
      hold(other.lock(HOT));
      hold(other.readWriteLock(HOT).writeLock());
      waiters.addAll(calls(client.lock(HOT), 2));
      waiters.addAll(calls(client.readWriteLock(HOT).readLock(), 2));
      waiters.add(call(client.multiLock(List.of("a", HOT))));
      assertThat(placesOf(client)).isEqualTo(5);
    }

    @Test
    void areFreeAfterTimeouts() {
      runtime.advance(DEFAULTS.waitTime().plusSeconds(1));

      assertThat(placesOf(client)).isZero();
    }

    @Test
    void areFreeAfterCancellations() {
      waiters.forEach(waiter -> waiter.cancel(false));

      assertThat(placesOf(client)).isZero();
    }

    @Test
    void areFreeAfterPermanentFailures() {
      backend.inject(Fault.FAILS_PERMANENTLY);
      runtime.advance(Duration.ofSeconds(5));

      assertThat(placesOf(client)).isZero();
    }

    @Test
    void areFreeAfterAShutdown() {
      ClientShutdown.of(client).orElseThrow().abandon();

      assertThat(placesOf(client)).isZero();
    }
  }
}
