package io.holdfast.lock.engine.reentrant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.engine.EngineFixture;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A thread that holds one lock and locks another one: it never waits for itself. Virtual time
 * stands still, so a thread that waits would do so until the timeout of the test.
 */
// The tests lock and unlock in orders that a finally block cannot express.
@SuppressWarnings("LockNotBeforeTry")
@Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LocksOfOneThreadTest {

  private static final int CAPACITY = 3;

  private final EngineFixture fixture = new EngineFixture();

  /**
   * Every lock that a thread can hold. Some have a mutex, permits or a read-write lock in common.
   */
  enum Kind {
    A,
    B,
    A_AND_B,
    B_AND_C,
    READ,
    WRITE,
    ONE_PERMIT,
    TWO_PERMITS,
    ALL_PERMITS;

    DistributedLock of(LockClient client) {
      return switch (this) {
        case A -> client.lock("a");
        case B -> client.lock("b");
        case A_AND_B -> client.multiLock(List.of("a", "b"));
        case B_AND_C -> client.multiLock(List.of("b", "c"));
        case READ -> client.readWriteLock("a").readLock();
        case WRITE -> client.readWriteLock("a").writeLock();
        case ONE_PERMIT -> client.semaphore("a", CAPACITY).permit();
        case TWO_PERMITS -> client.semaphore("a", CAPACITY).permits(2);
        case ALL_PERMITS -> client.semaphore("a", CAPACITY).permits(CAPACITY);
      };
    }

    /** Returns the lock that no other client can acquire while this one is held. */
    Kind excluded() {
      return switch (this) {
        case READ -> WRITE;
        case ONE_PERMIT, TWO_PERMITS -> ALL_PERMITS;
        default -> this;
      };
    }
  }

  private record Pair(Kind held, Kind wanted) {}

  /** What no order of calls could grant: java.util.concurrent waits forever in these cases. */
  private static final Set<Pair> IMPOSSIBLE =
      Set.of(
          new Pair(Kind.READ, Kind.WRITE),
          new Pair(Kind.ONE_PERMIT, Kind.ALL_PERMITS),
          new Pair(Kind.TWO_PERMITS, Kind.ALL_PERMITS),
          new Pair(Kind.ALL_PERMITS, Kind.ONE_PERMIT),
          new Pair(Kind.ALL_PERMITS, Kind.TWO_PERMITS));

  static Stream<Arguments> pairs() {
    return Stream.of(Kind.values())
        .flatMap(held -> Stream.of(Kind.values()).map(wanted -> Arguments.of(held, wanted)));
  }

  @ParameterizedTest
  @MethodSource("pairs")
  void lock_byAThreadThatHoldsAnotherView_isGrantedOrRefusedWithBothNames(Kind held, Kind wanted)
      throws Exception {
    Lock outer = held.of(fixture.client).asLock();
    outer.lock();

    lockAndUnlock(held, wanted);

    assertThat(free()).doesNotContain(held.excluded());
    outer.unlock();
    assertThat(free()).containsExactly(Kind.values());
  }

  @ParameterizedTest
  @MethodSource("pairs")
  void lock_inAnActionWithALease_isGrantedOrRefusedWithBothNames(Kind held, Kind wanted)
      throws Exception {
    held.of(fixture.client)
        .withLease(lease -> {
          lockAndUnlock(held, wanted);
          assertThat(lease.isHeld()).isTrue();
        });

    assertThat(free()).containsExactly(Kind.values());
  }

  private void lockAndUnlock(Kind held, Kind wanted) throws InterruptedException {
    Lock inner = wanted.of(fixture.client).asLock();
    if (IMPOSSIBLE.contains(new Pair(held, wanted))) {
      assertThatThrownBy(inner::lock)
          .isInstanceOf(IllegalStateException.class)
          .hasMessageContaining(part(held))
          .hasMessageContaining(part(wanted));
      assertThatThrownBy(inner::lockInterruptibly).isInstanceOf(IllegalStateException.class);
      assertThat(inner.tryLock()).isFalse();
    } else {
      inner.lock();
      assertThat(free()).doesNotContain(held.excluded(), wanted.excluded());
      inner.unlock();
    }
  }

  private String part(Kind kind) {
    return ((OwnableLock) kind.of(fixture.client)).parts().get(0).toString();
  }

  /** Returns the locks that another client could acquire now. */
  private List<Kind> free() throws InterruptedException {
    List<Kind> free = new ArrayList<>();
    for (Kind kind : Kind.values()) {
      kind.of(fixture.other)
          .tryAcquire()
          .ifPresent(lease -> {
            lease.release();
            free.add(kind);
          });
    }
    return free;
  }

  @Test
  void unlock_ofAMutexThatTheThreadHoldsOnlyWithinAMultiLock_throws() throws Exception {
    Lock both = Kind.A_AND_B.of(fixture.client).asLock();
    both.lock();

    assertThatThrownBy(Kind.A.of(fixture.client).asLock()::unlock)
        .isInstanceOf(IllegalMonitorStateException.class);

    assertThat(free()).doesNotContain(Kind.A);
    both.unlock();
  }

  @Test
  void unlock_ofAMultiLock_keepsTheMutexThatWasLockedWithin() throws Exception {
    Lock both = Kind.A_AND_B.of(fixture.client).asLock();
    Lock one = Kind.A.of(fixture.client).asLock();
    both.lock();
    one.lock();

    both.unlock();

    assertThat(free()).contains(Kind.B).doesNotContain(Kind.A);
    one.unlock();
    assertThat(free()).contains(Kind.A);
  }

  @Test
  void unlock_ofAWriteLock_keepsTheReadLockThatWasLockedWithin() throws Exception {
    Lock write = Kind.WRITE.of(fixture.client).asLock();
    Lock read = Kind.READ.of(fixture.client).asLock();
    write.lock();
    read.lock();

    write.unlock();

    assertThat(free()).contains(Kind.READ).doesNotContain(Kind.WRITE);
    read.unlock();
    assertThat(free()).contains(Kind.WRITE);
  }

  @Test
  void lock_ofAPartWhoseMultiLockWasLost_throwsOnce_andThenAcquiresItAgain() throws Exception {
    Lock both = Kind.A_AND_B.of(fixture.client).asLock();
    both.lock();
    fixture.store.delete("a");
    fixture.runtime.advance(EngineFixture.LEASE_TIME);

    Lock one = Kind.A.of(fixture.client).asLock();
    assertThatThrownBy(one::lock).isInstanceOf(LeaseLostException.class);
    one.lock();

    assertThat(free()).doesNotContain(Kind.A);
    both.unlock();
    assertThat(free()).contains(Kind.B).doesNotContain(Kind.A);
    one.unlock();
  }

  @Test
  void acquire_inAnActionWithALease_timesOut() throws Exception {
    DistributedLock lock = Kind.A.of(fixture.client);

    lock.withLease(lease -> assertThat(lock.tryAcquire()).isEmpty());
  }
}
