package io.holdfast.lock.engine.admin;

import io.holdfast.lock.ForcedRelease;
import io.holdfast.lock.LocalLease;
import io.holdfast.lock.LocalWaiters;
import io.holdfast.lock.LockAdmin;
import io.holdfast.lock.LockList;
import io.holdfast.lock.LockQuery;
import io.holdfast.lock.LockReport;
import io.holdfast.lock.LockType;
import io.holdfast.lock.LossReason;
import io.holdfast.lock.engine.lease.Grant;
import io.holdfast.lock.engine.lease.NamedLocks;
import io.holdfast.lock.engine.runtime.Engine;
import io.holdfast.lock.spi.LockId;
import io.holdfast.lock.spi.LockNameValidator;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The default implementation, for one client and its backend. */
public class DefaultLockAdmin implements LockAdmin {

  /** The time that a backend may take to ask the clients and to read their locks. */
  private static final Duration AFTER_SCAN = Duration.ofSeconds(10);

  private final Engine engine;
  private final NamedLocks locks;
  private final Consumer<String> onForcedRelease;

  /**
   * Creates an admin.
   *
   * @param onForcedRelease gets the name of a lock, on the thread that has released it by force
   */
  protected DefaultLockAdmin(NamedLocks locks, Consumer<String> onForcedRelease) {
    this.engine = locks.engine;
    this.locks = locks;
    this.onForcedRelease = onForcedRelease;
  }

  @Override
  public List<LocalLease> localLeases() {
    return LockDescriptions.leases(locks.grants()).toList();
  }

  @Override
  public List<String> retainedLocks() {
    return locks
        .grants()
        .filter(LockDescriptions::isRetained)
        .map(grant -> grant.lockName())
        .toList();
  }

  @Override
  public List<LocalWaiters> localWaiters() {
    long now = engine.now();
    Map<String, LocalWaiters> byLock = new HashMap<>();
    locks
        .waiters()
        .map(waiter -> new LocalWaiters(waiter.key.lockName(), 1, waiter.elapsedWait(now)))
        .forEach(one -> byLock.merge(one.lockName(), one, DefaultLockAdmin::merge));
    return List.copyOf(byLock.values());
  }

  private static LocalWaiters merge(LocalWaiters one, LocalWaiters other) {
    Duration longest = Collections.max(List.of(one.longestWait(), other.longestWait()));
    return new LocalWaiters(one.lockName(), one.count() + other.count(), longest);
  }

  @Override
  public LockReport inspect(String lockName) {
    return invoke(lockName, engine.backend::inspect);
  }

  @Override
  public ForcedRelease forceRelease(String lockName) {
    return forceRelease(LockType.MUTEX, lockName, null);
  }

  @Override
  public LockList list(String prefix, int limit) {
    return list(LockQuery.of(prefix, limit));
  }

  @Override
  public LockList list(LockQuery query) {
    return engine.waitForReply(
        query.prefix() + "*",
        query.scanTimeout().plus(AFTER_SCAN),
        () -> engine.backend.list(query));
  }

  @Override
  public LockReport inspect(LockType type, String lockName) {
    return invoke(lockName, name -> engine.backend.inspect(new LockId(type, name)));
  }

  @Override
  public ForcedRelease forceRelease(LockType type, String lockName, @Nullable String owner) {
    LockId lock = new LockId(type, LockNameValidator.requireValid(lockName));
    // Before the request, which may hand the lock over to a waiter of this client.
    List<Grant> own = locks.grants(lock.type(), lockName).toList();
    ForcedRelease result =
        engine.waitForReply(
            lockName, timeToFindHolders(), () -> engine.backend.forceRelease(lock, owner));
    for (Grant grant : own) {
      // If another owner had the lock, an exclusive grant of this client was lost before.
      if (result.wasHeld() && (owner == null || grant.kind().isExclusive())) {
        grant.onLost(LossReason.TAKEN_AWAY);
      }
    }
    onForcedRelease.accept(lockName);
    return result;
  }

  /** During a move, a forced release begins with an inspection, which must not use up its time. */
  private Duration timeToFindHolders() {
    return engine.backend.isComposite()
        ? AFTER_SCAN.plusNanos(engine.replyLimitNanos())
        : Duration.ZERO;
  }

  private <T> T invoke(String name, Function<String, CompletionStage<T>> request) {
    String lockName = LockNameValidator.requireValid(name);
    return engine.waitForReply(lockName, () -> request.apply(lockName));
  }
}
