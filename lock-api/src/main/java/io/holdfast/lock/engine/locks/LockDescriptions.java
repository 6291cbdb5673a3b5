package io.holdfast.lock.engine.locks;

import io.holdfast.lock.LocalLease;
import io.holdfast.lock.LockType;
import io.holdfast.lock.engine.lease.Grant;
import io.holdfast.lock.engine.lease.ManagedLease;
import io.holdfast.lock.engine.lease.NamedLock;
import io.holdfast.lock.engine.lease.NamedLocks;
import io.holdfast.lock.engine.lease.OwnerThread;
import io.holdfast.lock.engine.lease.RetainedLock;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.LocalLock;
import io.holdfast.lock.spi.LocalLock.Hold;
import io.holdfast.lock.spi.LockId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Describes what this client holds, retains and waits for, for operators and in messages. */
record LockDescriptions(NamedLocks all, LatchWaiters latchWaiters) {

  /** The number of readers or permits that are looked at to explain a timeout. */
  static final int MAX_GRANTS = 100;

  /** Returns whether the grant has a valid lease that a blocking call has acquired. */
  static boolean isHeldByAThread(Grant grant) {
    ManagedLease lease = ManagedLease.of(grant);
    return lease != null && isHeldBy(lease.holderId(), grant);
  }

  /** Returns whether the thread has acquired the current lease of the grant. */
  static boolean isHeldBy(int threadId, Grant grant) {
    ManagedLease lease = ManagedLease.of(grant);
    return lease != null
        && threadId != OwnerThread.NONE
        && lease.holderId() == threadId
        && lease.state().isLive();
  }

  static boolean isRetained(Grant grant) {
    return RetainedLock.of(grant) != null;
  }

  /** Returns the state of the valid leases of the grants at this moment. */
  static Stream<LocalLease> leases(Stream<Grant> grants) {
    return grants
        .map(ManagedLease::of)
        .filter(Objects::nonNull)
        .map(LockDescriptions::snapshot)
        .filter(lease -> lease.state().isLive());
  }

  private static LocalLease snapshot(ManagedLease lease) {
    return new LocalLease(
        lease.lockName(), lease.fencingToken(), lease.state(), lease.heldFor(), lease.validity());
  }

  static LockId idOf(Grant grant) {
    return LockId.of(grant.kind(), grant.lockName());
  }

  /**
   * Describes one lock if this client holds or retains it, otherwise returns null. Takes a constant
   * time, because any client may ask: it looks only at the oldest leases, and omits the longest
   * wait. It counts only the waiters that the backend does not know.
   */
  @Nullable LocalLock held(LockId id) {
    NamedLock lock = all.find(id.type(), id.lockName());
    if (lock == null) {
      return null;
    }
    Summary summary = new Summary(id);
    for (Grant grant : lock.grants(MAX_GRANTS)) {
      summary.add(grant, this::awaitedBy);
    }
    return summary.hold == null
        ? null
        : new LocalLock(id, summary.hold, lock.countWaitersWithoutRequest(), Duration.ZERO);
  }

  /** Returns the lock for which a thread waits, if there is one. */
  private List<LockId> awaitedBy(int threadId) {
    LeaseKey wanted = all.engine.blockedThreads.get(threadId);
    return wanted == null || wanted.waitTime().isZero() ? List.of() : List.of(LockId.of(wanted));
  }

  /**
   * Returns the first locks, in the order of their ids, that this client holds, retains or waits
   * for. Describes only these, because a client can have many thousands.
   */
  List<LocalLock> first(Predicate<LockId> wanted, int limit) {
    TreeSet<LockId> first = new TreeSet<>();
    Predicate<LockId> isBeforeLast =
        id -> wanted.test(id) && (first.size() < limit || id.compareTo(first.last()) < 0);
    Consumer<LockId> add =
        id -> {
          if (first.add(id) && first.size() > limit) {
            first.pollLast();
          }
        };
    waiting().map(Waiter::lock).filter(isBeforeLast).forEach(add);
    all.grants()
        .forEach(
            grant -> {
              LockId id = idOf(grant);
              if (isBeforeLast.test(id) && isHeldOrRetained(grant)) {
                add.accept(id);
              }
            });
    Map<LockId, Summary> locks = new HashMap<>();
    first.forEach(id -> locks.put(id, new Summary(id)));
    addDetails(locks);
    return first.stream().map(id -> Objects.requireNonNull(locks.get(id)).toLocalLock()).toList();
  }

  /** An acquisition or a thread that waits for a lock. */
  private record Waiter(LockId lock, Duration waited) {}

  private Stream<Waiter> waiting() {
    long now = all.engine.now();
    return Stream.concat(
        all.waiters()
            .filter(one -> one.mayWait() && !one.isDone())
            .map(one -> new Waiter(LockId.of(one.key), one.elapsedWait(now))),
        latchWaiters
            .all()
            .map(
                one ->
                    new Waiter(new LockId(LockType.LATCH, one.key.name()), one.elapsedWait(now))));
  }

  private static boolean isHeldOrRetained(Grant grant) {
    ManagedLease lease = ManagedLease.of(grant);
    return lease == null ? isRetained(grant) : lease.state().isLive();
  }

  /** Adds the waiters and holds of the locks in the map. */
  private void addDetails(Map<LockId, Summary> locks) {

    waiting()
        .forEach(
            waiter -> {
              Summary summary = locks.get(waiter.lock());
              if (summary != null) {
                summary.addWaiter(waiter.waited());
              }
            });
    all.grants()
        .forEach(
            grant -> {
              Summary summary = locks.get(idOf(grant));
              if (summary != null) {
                summary.add(grant, this::awaitedBy);
              }
            });
  }

  private static Hold holdOf(Grant grant, ManagedLease lease, List<LockId> waitsFor) {
    boolean isSemaphore = idOf(grant).type() == LockType.SEMAPHORE;
    return new Hold(
        isSemaphore ? grant.kind().permits() : 1,
        grant.kind().isExclusive(),
        false,
        lease.heldFor(),
        lease.fencingToken(),
        waitsFor);
  }

  /** The leases and waiters of one lock. */
  private static final class Summary {

    private final LockId id;
    private @Nullable Hold hold;
    private int waiters;
    private Duration longestWait = Duration.ZERO;

    Summary(LockId id) {
      this.id = id;
    }

    void addWaiter(Duration waited) {
      waiters++;
      longestWait = waited.compareTo(longestWait) > 0 ? waited : longestWait;
    }

    void add(Grant grant, IntFunction<List<LockId>> awaitedBy) {
      ManagedLease lease = ManagedLease.of(grant);
      if (lease != null && lease.state().isLive()) {
        addHold(holdOf(grant, lease, awaitedBy.apply(lease.holderId())));
      } else if (isRetained(grant)) {
        addHold(new Hold(1, true, true, Duration.ZERO, 0, List.of()));
      }
    }

    private void addHold(Hold other) {
      hold = hold == null ? other : merged(hold, other);
    }

    private static Hold merged(Hold one, Hold other) {
      Hold oldest = one.heldFor().compareTo(other.heldFor()) >= 0 ? one : other;
      return new Hold(
          one.permits() + other.permits(),
          one.exclusive(),
          false,
          oldest.heldFor(),
          oldest.fencingToken(),
          Stream.concat(one.waitsFor().stream(), other.waitsFor().stream()).distinct().toList());
    }

    LocalLock toLocalLock() {
      return new LocalLock(id, hold, waiters, longestWait);
    }
  }
}
