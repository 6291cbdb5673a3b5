package io.holdfast.lock.engine.reentrant;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LockException;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.engine.lease.LeaseDowngrade;
import io.holdfast.lock.engine.lease.LeaseHandle;
import io.holdfast.lock.engine.lease.LeaseTimeChange;
import io.holdfast.lock.engine.lease.NamedLocks;
import io.holdfast.lock.engine.reentrant.Hold.PartLease;
import io.holdfast.lock.engine.reentrant.LeaseGuard.Reliance;
import io.holdfast.lock.engine.reentrant.OwnableLock.Part;
import io.holdfast.lock.spi.LockKind;
import io.holdfast.lock.spi.PermitCount;
import io.holdfast.lock.spi.SynchronizerBackend;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The locks that the threads of one client hold, with hold counts.
 *
 * <p>Locks that overlap share a lease: a thread that holds a multi-lock has each of its mutexes,
 * and one that holds a write lock may also read. The thread needs a lease until it has unlocked all
 * locks that share it. The lease is renewed while one of these calls has asked for that, and lasts
 * at least until their fixed lease times have ended.
 *
 * <p>A thread that has lost a lock and locks it again gets a second hold, with a new lease. It
 * unlocks the newer hold first, so the outer {@code unlock()} still finds the lost one. If the lost
 * lease was a renewed one, the first attempt throws instead: an enclosing call may have read data
 * that another holder has changed since. {@link LossAwareness} decides that.
 */
public final class HoldCounts {

  private static final Logger LOG = LoggerFactory.getLogger(HoldCounts.class);

  /** The more threads hold locks, the less often it is checked whether they are alive. */
  private static final long CHECK_INTERVAL_NANOS_PER_THREAD = 10_000;

  /** Only its own thread adds and removes an entry, until it has ended. */
  private final Map<Thread, ThreadHolds> threads = new ConcurrentHashMap<>();

  private final NamedLocks locks;

  // Only the timer thread uses it.
  private long lastCheckAt;

  public HoldCounts(NamedLocks locks) {
    this.lastCheckAt = locks.engine.now();
    this.locks = locks;
  }

  // ---- queries

  /** Returns the holds of this thread that include a lock with this name, the oldest first. */
  private List<Hold> named(String name) {
    ThreadHolds holds = threads.get(Thread.currentThread());
    return holds == null ? List.of() : holds.named(name);
  }

  /** Returns the valid leases of this thread for locks with this name. */
  private Stream<PartLease> leases(String name) {
    return named(name).stream().map(hold -> hold.lease(name)).filter(PartLease::isHeld).distinct();
  }

  private @Nullable PartLease covering(Part wanted) {
    return leases(wanted.name()).filter(held -> held.part.covers(wanted)).findFirst().orElse(null);
  }

  private List<Hold> users(PartLease part) {
    return named(part.part.name()).stream()
        .filter(hold -> hold.lease(part.part.name()) == part && !hold.isLeft())
        .toList();
  }

  /** Returns this thread's latest hold through a view of the same lock, even a lost one. */
  @Nullable Hold ofView(OwnableLock lock) {
    List<Part> parts = lock.parts();
    List<Hold> holds = named(parts.get(0).name());
    for (int i = holds.size() - 1; i >= 0; i--) {
      if (holds.get(i).isView && holds.get(i).parts.equals(parts)) {
        return holds.get(i);
      }
    }
    return null;
  }

  /** Returns a thread that holds the same lock. */
  Optional<Thread> owner(OwnableLock lock) {
    List<Part> parts = lock.parts();
    return threads.entrySet().stream()
        .filter(thread ->
            thread.getValue().named(parts.get(0).name()).stream()
                .anyMatch(hold -> hold.parts.equals(parts) && hold.isHeld()))
        .map(Map.Entry::getKey)
        .findFirst();
  }

  /** Returns the parts of the lock that this thread does not hold yet. */
  List<Part> missing(OwnableLock lock) {
    return lock.parts().stream().filter(part -> covering(part) == null).toList();
  }

  /** Returns the strongest reliance of this thread's holds on a lease. */
  Reliance relianceOn(LeaseHandle lease) {
    return named(lease.lockName()).stream()
        .filter(hold -> hold.lease(lease.lockName()).lease == lease)
        .map(Hold::reliance)
        .max(Comparator.naturalOrder())
        .orElse(Reliance.NONE);
  }

  // ---- locking

  /**
   * Counts a nested call, and extends the leases if its options ask for more.
   *
   * @return false if the thread has lost the lock in the meantime
   */
  boolean reenter(Hold hold, LockOptions options) {
    hold.enter(options, locks.engine.now());
    boolean isHeld = false;
    try {
      isHeld = hold.leases.stream().allMatch(part -> extend(part, options));
      return isHeld;
    } finally {
      if (!isHeld) {
        exit(hold);
      }
    }
  }

  /**
   * Adds a hold through a view.
   *
   * @param acquired the leases of the parts that were {@linkplain #missing missing}
   * @return false if the thread has lost another part in the meantime
   */
  boolean addView(OwnableLock lock, List<Part> missing, List<Lease> acquired) {
    List<PartLease> leases = new ArrayList<>();
    List<PartLease> shared = new ArrayList<>();
    int next = 0; // The missing parts are in the order of all parts.
    for (Part part : lock.parts()) {
      boolean isNew = next < missing.size() && missing.get(next).equals(part);
      PartLease lease =
          isNew ? new PartLease(part, (LeaseHandle) acquired.get(next++)) : covering(part);
      if (lease == null) {
        return false;
      }
      leases.add(lease);
      if (!isNew) {
        shared.add(lease);
      }
    }
    Hold hold = add(lock, true, leases);
    boolean isHeld = false;
    try {
      isHeld = shared.stream().allMatch(part -> extend(part, lock.options()));
      return isHeld;
    } finally {
      if (!isHeld) {
        remove(hold);
      }
    }
  }

  /** Adds a hold for the time of an action, which ends with {@link #remove}. */
  public Hold addAction(OwnableLock lock, Lease lease) {
    List<PartLease> leases = new ArrayList<>();
    List<Part> parts = lock.parts();
    List<Lease> acquired = lease.parts();
    for (int i = 0; i < parts.size(); i++) {
      leases.add(new PartLease(parts.get(i), (LeaseHandle) acquired.get(i)));
    }
    return add(lock, false, leases);
  }

  private Hold add(OwnableLock lock, boolean isView, List<PartLease> leases) {
    long now = locks.engine.now();
    Hold hold = new Hold(locks.engine, lock, isView, leases);
    hold.enter(lock.options(), now);
    threads.computeIfAbsent(Thread.currentThread(), thread -> new ThreadHolds()).add(hold);
    leases.forEach(this::watch);
    leases.forEach(part -> part.lease.unbind()); // The hold now says who owns them.
    return hold;
  }

  /** Lets the thread's holds be forgotten after the end of the lease, also if it is idle then. */
  private void watch(PartLease part) {
    ThreadHolds holds = Objects.requireNonNull(threads.get(Thread.currentThread()));
    String name = part.part.name();
    part.lease.managedLease().whenEnded(() -> holds.onLeaseEnded(name));
  }

  // ---- losses: all events of a LossAwareness

  /** Notes that a query has reported to this thread that it has lost the hold. */
  void onLossReported(Hold hold) {
    hold.awareness.onSkippedUnlock();
    endUnneededLeases(hold);
  }

  /** Notes that this thread has seen the loss of a lease, which may belong to another one. */
  public void onLossSeen(LeaseHandle lease) {
    named(lease.lockName()).stream()
        .map(hold -> hold.lease(lease.lockName()))
        .filter(part -> part.lease == lease)
        .findAny()
        .ifPresent(part -> part.sightings.onQuery());
  }

  /** Notes that this thread has seen the loss of each lease of the hold that has ended. */
  void onLossSeen(Hold hold) {
    hold.leases.stream().filter(part -> !part.isHeld()).forEach(part -> part.sightings.onQuery());
  }

  /** Notes that this thread has force-released a lock, which replaces all its unlock calls. */
  public void onForcedRelease(String name) {
    for (Hold hold : named(name)) {
      hold.lease(name).sightings.onForcedRelease(hold.count());
    }
  }

  /**
   * Notes that this thread is about to acquire parts which it may have held before.
   *
   * @throws LeaseLostException once, if an enclosing call has lost a renewed lease of one of them
   */
  void beforeAcquiring(List<Part> missing) {
    LeaseLostException loss = null;
    Set<Hold> handled = new HashSet<>();
    for (Part wanted : missing) {
      for (Hold hold : named(wanted.name())) {
        PartLease ended = hold.lease(wanted.name());
        if (ended.part.covers(wanted) && handled.add(hold)) {
          if (hold.lockAgain() && loss == null && ended.state() == LeaseState.LOST) {
            loss = ended.loss();
          }
          endUnneededLeases(hold);
        }
      }
    }
    if (loss != null) {
      throw loss;
    }
  }

  /** Releases the valid leases that no call uses, and stops renewals that none has asked for. */
  private void endUnneededLeases(Hold hold) {
    for (PartLease part : hold.leases) {
      if (!part.isHeld()) {
        continue;
      }
      if (users(part).isEmpty()) {
        part.lease.releaseQuietly();
      } else {
        endUnneededRenewal(part);
      }
    }
  }

  // ---- lease times

  /**
   * What the holds that share a lease have asked for.
   *
   * @param renewal the options of one that needs the lease renewed, or null
   * @param until when the last of their fixed lease times ends
   */
  private record Demand(@Nullable LockOptions renewal, long until) {}

  private Demand demand(PartLease part) {
    LockOptions renewal = null;
    long until = locks.engine.now();
    for (Hold user : users(part)) {
      renewal = renewal == null ? user.renewal() : renewal;
      until = user.until() - until > 0 ? user.until() : until;
    }
    return new Demand(renewal, until);
  }

  /**
   * Makes a lease last as long as a further call asks, which is already counted.
   *
   * @return false if a fixed lease has ended before its extension
   */
  private boolean extend(PartLease part, LockOptions options) {
    if (!part.lease.managedLease().isFixed()) {
      return true;
    }
    long until =
        options.isRenewed()
            ? demand(part).until
            : locks.engine.now() + options.leaseTime().toNanos();
    return LeaseTimeChange.awaitExtension(part.lease, options.isRenewed() ? options : null, until);
  }

  /** Lets a lease expire if the calls that still share it have asked only for fixed lease times. */
  private void endUnneededRenewal(PartLease part) {
    Demand demand = demand(part);
    if (demand.renewal == null && !part.lease.managedLease().isFixed()) {
      LeaseTimeChange.extend(part.lease, null, demand.until);
    }
  }

  // ---- unlocking

  /** Ends the innermost of several calls. */
  void exit(Hold hold) {
    hold.exit();
    if (hold.renewal() == null) {
      endUnneededLeases(hold);
    }
  }

  /**
   * Removes a hold of this thread. A write lease that the thread needs only for reading is
   * downgraded.
   *
   * @return the leases that the thread no longer needs
   */
  public List<LeaseHandle> remove(Hold hold) {
    threads.computeIfPresent(
        Thread.currentThread(),
        (thread, holds) -> {
          holds.remove(hold);
          return holds.isEmpty() ? null : holds;
        });
    List<LeaseHandle> unused = new ArrayList<>();
    for (PartLease part : hold.leases) {
      List<Hold> users = users(part);
      if (users.isEmpty()) {
        unused.add(part.lease);
      } else if (users.stream().noneMatch(user -> user.part(part.part.name()).equals(part.part))) {
        downgrade(part, users.get(0).lock);
      } else {
        endUnneededRenewal(part);
      }
    }
    return unused;
  }

  private void downgrade(PartLease written, OwnableLock reader) {
    // The holds of the reader do not end with the write lease.
    written.lease.managedLease().whenEnded(() -> {});
    try {
      written.lease.ensureHeld();
      LockOptions options = readerOptions(reader.options(), demand(written));
      LeaseDowngrade downgrade =
          new LeaseDowngrade(locks, written.lease, options, Thread.currentThread());
      written.lease = (LeaseHandle) downgrade.await();
      written.part = reader.parts().get(0);
    } catch (LockException | IllegalStateException e) {
      LOG.error(
          "Thread '{}' has lost the read lock '{}', because the write lock could not be downgraded",
          Thread.currentThread().getName(),
          reader.name(),
          e);
    } finally {
      watch(written);
    }
  }

  /** Returns the options of a read lease that lasts as long as all its holds have asked. */
  private LockOptions readerOptions(LockOptions first, Demand demand) {
    if (demand.renewal != null) {
      return demand.renewal;
    }
    Duration rest = Duration.ofNanos(demand.until - locks.engine.now());
    return first.toBuilder()
        .fixedLease(rest.compareTo(first.leaseTime()) > 0 ? rest : first.leaseTime())
        .build();
  }

  // ---- deadlocks and ended threads

  /**
   * Throws if this thread can never acquire the lock, because it would have to unlock another one
   * first.
   */
  void refuseDeadlock(OwnableLock wanted) {
    Part part = wanted.parts().get(0);
    List<Part> others =
        leases(part.name())
            .map(held -> held.part)
            .filter(held -> held.kind().type() == part.kind().type())
            .toList();
    boolean isBlocked =
        switch (part.kind().type()) {
          case READ_WRITE -> part.kind().equals(LockKind.WRITE) && !others.isEmpty();
          case SEMAPHORE -> !others.isEmpty() && exceedsCapacity(part, others);
          default -> false;
        };
    if (isBlocked) {
      throw new IllegalStateException(
          "Thread '%s' would wait for itself: it holds the %s and cannot get the %s beside it. That would be a deadlock"
              .formatted(Thread.currentThread().getName(), others.get(0), part));
    }
  }

  private boolean exceedsCapacity(Part part, List<Part> others) {
    long permits = part.kind().permits();
    for (Part held : others) {
      permits += held.kind().permits();
    }
    SynchronizerBackend backend = locks.engine.requireSynchronizers("semaphores");
    // Asked, because the capacity can have been changed for all clients.
    PermitCount count =
        locks.engine.invokeAndWait(
            part.name(), () -> backend.permits(part.name(), part.kind().capacity()));
    return permits > count.capacity();
  }

  /**
   * Abandons the leases of threads that have ended without unlocking. Called only by the timer
   * thread, and an ended thread no longer changes its holds.
   */
  public void abandonDeadThreads() {
    long now = locks.engine.now();
    if (now - lastCheckAt < threads.size() * CHECK_INTERVAL_NANOS_PER_THREAD) {
      return;
    }
    lastCheckAt = now;
    threads.forEach((thread, holds) -> {
      if (!thread.isAlive()) {
        threads.remove(thread);
        holds.all().forEach(hold -> abandon(thread, hold));
      }
    });
  }

  /** Logs no error for a fixed lease, which may be left to expire. */
  private static void abandon(Thread thread, Hold hold) {
    if (hold.renewal() != null && !hold.hasEnded()) {
      LOG.error(
          "Thread '{}' terminated while holding lock '{}'. The lock is no longer renewed and"
              + " will expire. Call unlock() in a finally block",
          thread.getName(),
          hold.lock.name());
    }
    hold.leases.forEach(part -> part.lease.abandon());
  }
}
