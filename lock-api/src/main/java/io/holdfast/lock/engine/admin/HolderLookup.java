package io.holdfast.lock.engine.admin;

import io.holdfast.lock.LockContention;
import io.holdfast.lock.LockType;
import io.holdfast.lock.engine.lease.Attempt;
import io.holdfast.lock.engine.lease.Grant;
import io.holdfast.lock.engine.lease.NamedLock;
import io.holdfast.lock.engine.lease.NamedLocks;
import io.holdfast.lock.engine.lease.Outcome;
import io.holdfast.lock.engine.lease.OwnerThread;
import io.holdfast.lock.engine.runtime.Engine;
import io.holdfast.lock.engine.runtime.RateLimit;
import io.holdfast.lock.engine.runtime.TimerQueue;
import io.holdfast.lock.spi.LockId;
import java.time.Duration;
import java.util.AbstractSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds out since when a lock is held, and whether there is a deadlock, for the message of an
 * acquisition that has timed out.
 *
 * <p>Timeouts come in bursts, when the client is least able to afford them. So all callers that
 * time out on a lock while a lookup is pending share it, the client starts a limited number each
 * second, and none depends on how many other locks or waiters there are. Without a lookup the
 * message has the name of the holder, which was in the refusal.
 */
public final class HolderLookup {

  /** The longest time by which an exception may come later than its wait time. */
  static final Duration LIMIT = Duration.ofMillis(100);

  private static final int LOOKUPS_PER_SECOND = 100;
  private static final int MAX_PENDING = 16;

  private final NamedLocks locks;
  private final Engine engine;
  private final RateLimit lookups;
  private final Map<LockId, CompletableFuture<LockContention>> pending = new ConcurrentHashMap<>();

  public HolderLookup(NamedLocks locks) {
    this.locks = locks;
    this.engine = locks.engine;
    this.lookups = new RateLimit(engine.timers, LOOKUPS_PER_SECOND);
  }

  /**
   * Completes the future with the outcome, and with what the holder reports. An acquisition that
   * the limit on waiters has refused gets no lookup, because its thread must be free at once.
   */
  public void describe(
      Attempt waiter, Outcome.TimedOut timeout, CompletableFuture<Outcome> described) {
    LockId lock = LockId.of(waiter.key());
    int callerId = waiter.callerId();
    if (callerId != OwnerThread.NONE
        && grants(lock.type(), lock.lockName())
            .anyMatch(
                own -> own.kind().isExclusive() && LockDescriptions.isHeldBy(callerId, own))) {
      described.complete(timeout.withOwnLock(lock.lockName()));
      return;
    }
    CompletionStage<LockContention> lookup =
        engine.closed || waiter.isRefusedByLimit() ? null : lookUp(lock);
    if (lookup == null) {
      described.complete(timeout);
      return;
    }
    lookup.thenAccept(found -> {
      Outcome outcome = timeout;
      try {
        outcome = timeout.with(forCaller(found, callerId));
      } finally {
        described.complete(outcome);
      }
    });
  }

  /** Returns the pending lookup, or starts one. Returns null if the client is too busy. */
  private @Nullable CompletionStage<LockContention> lookUp(LockId lock) {
    CompletableFuture<LockContention> present = pending.get(lock);
    boolean isBusy = pending.size() >= MAX_PENDING || engine.limiter.hasBacklog();
    if (present != null || isBusy || !lookups.tryAcquire()) {
      return present;
    }
    CompletableFuture<LockContention> lookup = new CompletableFuture<>();
    TimerQueue.Timer limit =
        engine.timers.newTimer(() -> end(lock, lookup, LockContention.UNKNOWN));
    present = pending.putIfAbsent(lock, lookup);
    if (present != null) {
      return present;
    }
    try {
      engine
          .backend
          .contention(lock, new HeldByThreads())
          .thenAccept(found -> {
            // Not on the I/O thread, because thousands of callers may wait for it.
            engine.callbacks.run(() -> end(lock, lookup, withLocalWaiters(lock, found)));
          });
      // Afterwards, so that a pause of this thread does not use up the time of the backend.
      engine.timers.schedule(limit, engine.now() + LIMIT.toNanos());
    } catch (RuntimeException | Error e) {
      end(lock, lookup, LockContention.UNKNOWN); // Or else all later timeouts would wait for it.
      throw e;
    }
    if (engine.closed) {
      end(lock, lookup, LockContention.UNKNOWN); // The timers may have stopped.
    }
    return lookup;
  }

  private void end(LockId lock, CompletableFuture<LockContention> lookup, LockContention found) {
    pending.remove(lock, lookup);
    lookup.complete(found);
  }

  /** Ends all lookups, because the client was closed. */
  public void close() {
    pending.forEach((lock, lookup) -> end(lock, lookup, LockContention.UNKNOWN));
  }

  private LockContention withLocalWaiters(LockId id, LockContention found) {
    NamedLock lock = locks.find(id.type(), id.lockName());
    int waiters = found.waiters() + (lock == null ? 0 : lock.countWaitersWithoutRequest());
    return new LockContention(found.holder(), found.heldFor(), waiters, found.deadlock());
  }

  /** Keeps those locks of a deadlock that this caller holds, and not another thread. */
  private LockContention forCaller(LockContention found, int callerId) {
    if (found.deadlock().isEmpty()) {
      return found;
    }
    List<String> deadlock =
        found.deadlock().stream()
            .filter(name ->
                Stream.of(LockType.MUTEX, LockType.READ_WRITE, LockType.ELECTION)
                    .flatMap(type -> grants(type, name))
                    .anyMatch(grant -> LockDescriptions.isHeldBy(callerId, grant)))
            .toList();
    return new LockContention(found.holder(), found.heldFor(), found.waiters(), deadlock);
  }

  private Stream<Grant> grants(LockType type, String name) {
    NamedLock lock = locks.find(type, name);
    return lock == null ? Stream.empty() : lock.grants(LockDescriptions.MAX_GRANTS).stream();
  }

  /** The locks that any thread of this client holds: a view that looks a lock up by its name. */
  private final class HeldByThreads extends AbstractSet<LockId> {
    @Override
    public boolean contains(@Nullable Object other) {
      return other instanceof LockId lock
          && grants(lock.type(), lock.lockName()).anyMatch(LockDescriptions::isHeldByAThread);
    }

    @Override
    public Iterator<LockId> iterator() {
      return all().iterator();
    }

    @Override
    public int size() {
      return (int) all().count();
    }

    private Stream<LockId> all() {
      return locks
          .grants()
          .filter(LockDescriptions::isHeldByAThread)
          .map(LockDescriptions::idOf)
          .distinct();
    }
  }
}
