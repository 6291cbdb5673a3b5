package io.holdfast.lock.engine.admin;

import io.holdfast.lock.LocalLease;
import io.holdfast.lock.LockType;
import io.holdfast.lock.engine.latch.LatchWaiters;
import io.holdfast.lock.engine.lease.Acquisition;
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
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Describes what this client holds, retains and waits for, for operators and in messages. */
public record LockDescriptions(NamedLocks all, LatchWaiters latchWaiters) {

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

  public static boolean isRetained(Grant grant) {
    return RetainedLock.of(grant) != null;
  }

  /** Returns the state of the valid leases of the grants at this moment. */
  public static Stream<LocalLease> leases(Stream<Grant> grants) {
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
  public @Nullable LocalLock held(LockId id) {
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
  public List<LocalLock> first(Predicate<LockId> wanted, int limit) {
    Map<LockId, Summary> latches = latches(wanted);
    List<LockId> ids = new ArrayList<>(latches.keySet());
    all.all().map(NamedLock::id).filter(wanted).forEach(ids::add);
    Queue<LockId> byId = new PriorityQueue<>(ids);
    List<LocalLock> first = new ArrayList<>();
    LockId previous = null;
    while (first.size() < limit && !byId.isEmpty()) {
      LockId id = byId.remove();
      Summary summary = id.type() == LockType.LATCH ? latches.get(id) : describe(id);
      // A lock that is released and acquired again meanwhile can be found twice.
      if (summary != null && summary.isInUse() && !id.equals(previous)) {
        first.add(summary.toLocalLock());
      }
      previous = id;
    }
    return first;
  }

  private Map<LockId, Summary> latches(Predicate<LockId> wanted) {
    Map<LockId, Summary> latches = new HashMap<>();
    latchWaiters.forEach((name, waited) -> {
      LockId id = new LockId(LockType.LATCH, name);
      if (wanted.test(id)) {
        latches.computeIfAbsent(id, Summary::new).addWaiter(waited);
      }
    });
    return latches;
  }

  /** Returns null if this client has stopped using the lock. */
  private @Nullable Summary describe(LockId id) {
    NamedLock lock = all.find(id.type(), id.lockName());
    if (lock == null) {
      return null;
    }
    Summary summary = new Summary(id);
    for (Acquisition waiter : lock.waiters()) {
      if (waiter.mayWait() && !waiter.isDone()) {
        summary.addWaiter(waiter.elapsedWait(all.engine.now()));
      }
    }
    lock.grants().forEach(grant -> summary.add(grant, this::awaitedBy));
    return summary;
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

    boolean isInUse() {
      return hold != null || waiters > 0;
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
