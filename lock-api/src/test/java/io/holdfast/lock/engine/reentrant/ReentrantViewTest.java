package io.holdfast.lock.engine.reentrant;

import static io.holdfast.lock.engine.EngineFixture.LEASE_TIME;
import static io.holdfast.lock.engine.EngineFixture.NAME;
import static io.holdfast.lock.engine.locks.LockFactories.holdsOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.ReentrantDistributedLock;
import io.holdfast.lock.engine.EngineFixture;
import io.holdfast.lock.engine.lease.NamedLocks;
import io.holdfast.lock.engine.locks.LockFactory;
import io.holdfast.lock.engine.runtime.Engine;
import io.holdfast.lock.spi.LockEvents;
import io.holdfast.lock.testkit.ExpectedErrors;
import java.lang.ref.WeakReference;
import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

// The tests lock and unlock in orders that a finally block cannot express.
@SuppressWarnings("LockNotBeforeTry")
class ReentrantViewTest {

  private final EngineFixture fixture = new EngineFixture();
  private final Lock lock = fixture.client.lock(NAME).asLock();

  @ParameterizedTest
  @EnumSource
  void tryLock_withTheLongestTimeOfAnyUnit_isAccepted(TimeUnit unit) throws Exception {
    assertThat(lock.tryLock(Long.MAX_VALUE, unit)).isTrue();
  }

  @Test
  void tryLock_withANegativeTime_sendsOneRequest() throws Exception {
    fixture.acquireByOther();

    assertThat(lock.tryLock(-1, TimeUnit.SECONDS)).isFalse();
    assertThat(fixture.backend.requests()).isEqualTo(1);
  }

  @Test
  void interruptibleCalls_byAnInterruptedHolder_throwWithoutCountingAHold() {
    lock.lock();

    Thread.currentThread().interrupt();
    assertThatThrownBy(lock::lockInterruptibly).isInstanceOf(InterruptedException.class);
    Thread.currentThread().interrupt();
    assertThatThrownBy(() -> lock.tryLock(1, TimeUnit.SECONDS))
        .isInstanceOf(InterruptedException.class);

    lock.unlock();
    assertThat(fixture.store.isHeld(NAME)).isFalse();
  }

  @Test
  void lock_byAnInterruptedThread_acquiresAndKeepsTheInterruptStatus() {
    Thread.currentThread().interrupt();

    lock.lock();

    assertThat(Thread.interrupted()).isTrue();
    assertThat(fixture.store.isHeld(NAME)).isTrue();
  }

  @Test
  void lockInterruptibly_nested_isCounted() throws Exception {
    lock.lockInterruptibly();
    lock.lockInterruptibly();

    lock.unlock();

    assertThat(fixture.store.isHeld(NAME)).isTrue();
  }

  @Test
  void lock_afterTheLeaseWasLost_acquiresTheLockAgain() {
    Lock fixed =
        fixture.client.lock(NAME, LockOptions.builder().fixedLease(LEASE_TIME).build()).asLock();
    fixed.lock();
    fixture.runtime.advance(LEASE_TIME);

    fixed.lock();

    assertThat(fixture.store.isHeld(NAME)).isTrue();
  }

  @Test
  void unlock_ofALostLease_doesNotThrow_andTheLockCanBeAcquiredAgain() {
    Lock fixed =
        fixture.client.lock(NAME, LockOptions.builder().fixedLease(LEASE_TIME).build()).asLock();
    fixed.lock();
    fixture.runtime.advance(LEASE_TIME);

    fixed.unlock();

    assertThat(fixed.tryLock()).isTrue();
  }

  @Test
  void threadThatEndsWithoutUnlocking_isLogged_andItsLockExpires() throws Exception {
    try (ExpectedErrors errors = ExpectedErrors.with("Thread 'forgetful' terminated")) {
      Thread forgetful = new Thread(lock::lock, "forgetful");
      forgetful.start();
      forgetful.join();
      assertThat(fixture.store.isHeld(NAME)).isTrue();

      fixture.runtime.advance(LEASE_TIME.multipliedBy(2));
      assertThat(errors.messages()).hasSize(1);
    }

    Lease next = fixture.acquireByOther();
    assertThat(next.isHeld()).isTrue();
  }

  @Test
  void lossOfAnEndedThreadsLease_namesThatCause() throws Exception {
    FutureTask<Lease> locking =
        new FutureTask<>(() -> {
          lock.lock();
          return fixture.client.reentrantLock(NAME).lease();
        });
    try (ExpectedErrors errors = ExpectedErrors.with("Thread 'ended' terminated")) {
      Thread ended = new Thread(locking, "ended");
      ended.start();
      ended.join();

      fixture.runtime.advance(LEASE_TIME.multipliedBy(2));
      assertThat(errors.messages()).hasSize(1);
    }

    assertThatThrownBy(locking.get()::ensureHeld).hasMessageContaining("its thread ended");
  }

  @Test
  void lockOfALiveThread_isKept() {
    lock.lock();

    fixture.runtime.advance(Duration.ofHours(1));

    assertThat(fixture.store.isHeld(NAME)).isTrue();
    lock.unlock();
  }

  @ParameterizedTest
  @ValueSource(longs = {-1, 60})
  void tryLock_repeatedByTheHolder_keepsNoObjects(long leaseSeconds) throws Exception {
    LockFactory locks =
        new LockFactory(new Engine(fixture.backend, fixture.runtime, LockEvents.NONE));
    ReentrantDistributedLock view = locks.mutex(NAME, LockOptions.defaults()).asReentrantLock();
    view.lock();
    int before = countReachable(holdsOf(locks));

    for (int i = 0; i < 1_000; i++) {
      fixture.runtime.pause(Duration.ofMillis(1));
      assertThat(view.tryLock(0, leaseSeconds, TimeUnit.SECONDS)).isTrue();
    }

    assertThat(view.getHoldCount()).isEqualTo(1_001);
    assertThat(countReachable(holdsOf(locks))).isEqualTo(before);
  }

  @Test
  void thread_thatHasUnlocked_isNotKept() throws Exception {
    Thread thread =
        new Thread(
            () -> {
              lock.lock();
              lock.unlock();
            },
            "finished");
    thread.start();
    thread.join();
    WeakReference<Thread> reference = new WeakReference<>(thread);
    thread = null;

    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> {
          System.gc();
          return reference.get() == null;
        });
  }

  /** Counts the objects that can be reached through collections and the fields of the library. */
  private static int countReachable(Object root) throws IllegalAccessException {
    Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    List<Object> open = new ArrayList<>(List.of(root));
    while (!open.isEmpty()) {
      Object next = open.remove(open.size() - 1);
      if (next == null || !seen.add(next)) {
        continue;
      }
      if (next instanceof Map<?, ?> map) {
        open.addAll(map.values());
      } else if (next instanceof Collection<?> elements) {
        open.addAll(elements);
      } else if (next.getClass().getName().startsWith("io.holdfast.")) {
        for (Field field : next.getClass().getDeclaredFields()) {
          if (!field.getType().isPrimitive() && field.trySetAccessible()) {
            open.add(field.get(next));
          }
        }
      }
    }
    return seen.size();
  }

  @Test
  void conditions_areNotSupported() {
    assertThatThrownBy(lock::newCondition).isInstanceOf(UnsupportedOperationException.class);
  }

  @Test
  void tryLock_withATime_nested_isCounted() throws Exception {
    assertThat(lock.tryLock(1, TimeUnit.SECONDS)).isTrue();
    assertThat(lock.tryLock(1, TimeUnit.SECONDS)).isTrue();

    lock.unlock();

    assertThat(fixture.store.isHeld(NAME)).isTrue();
  }

  /** Every attempt waits for an hour; the test simulates the timeouts. */
  @Test
  void lock_afterAnAttemptThatTimedOut_continuesToWait() throws Exception {
    OwnableLock delegate = (OwnableLock) fixture.client.lock(NAME);
    AtomicInteger timeouts = new AtomicInteger();
    OwnableLock timingOut =
        (OwnableLock)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {OwnableLock.class},
                (proxy, method, arguments) ->
                    method.getName().startsWith("tryAcquire") && timeouts.getAndDecrement() > 0
                        ? Optional.empty()
                        : method.invoke(delegate, arguments));
    Engine engine = new Engine(fixture.backend, fixture.runtime, LockEvents.NONE);
    Lock view = new ReentrantView(engine, timingOut, new HoldCounts(new NamedLocks(engine)), false);

    timeouts.set(2);
    view.lock();
    view.unlock();
    timeouts.set(2);
    view.lockInterruptibly();

    assertThat(timeouts).hasNegativeValue();
    assertThat(fixture.store.isHeld(NAME)).isTrue();
  }
}
