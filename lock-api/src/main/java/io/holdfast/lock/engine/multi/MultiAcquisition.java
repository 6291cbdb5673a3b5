package io.holdfast.lock.engine.multi;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.engine.lease.Acquisition;
import io.holdfast.lock.engine.lease.Attempt;
import io.holdfast.lock.engine.lease.LeaseHandle;
import io.holdfast.lock.engine.lease.LeaseTimeChange;
import io.holdfast.lock.engine.lease.ManagedLease;
import io.holdfast.lock.engine.lease.NamedLocks;
import io.holdfast.lock.engine.lease.Outcome;
import io.holdfast.lock.engine.lease.OwnerThread;
import io.holdfast.lock.engine.lease.WaitLimit.Place;
import io.holdfast.lock.engine.multi.RequestPlanner.Way;
import io.holdfast.lock.engine.runtime.Cleanup;
import io.holdfast.lock.engine.runtime.PendingOperation;
import io.holdfast.lock.engine.runtime.Stages;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.LockKind;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Acquires several mutexes in the given order and with one deadline: all of them or none.
 *
 * <p>It requests the mutexes together, in a {@link GroupRequest}, which gets those before the first
 * busy one. It then acquires that mutex alone, like any other call, and continues. So it never
 * waits while it keeps a later mutex, and multi-locks cannot deadlock:
 *
 * <pre>
 * mutex       a        b      c        d
 * together    granted  busy
 * alone                waits
 * together                    granted  granted
 * </pre>
 *
 * <p>The {@link RequestPlanner} chooses the groups, and how they are requested. A call with a wait
 * time always waits for its first missing mutex. A call without one needs no order.
 *
 * <p>Only one result is awaited at a time, and only its arrival changes the fields. If a lease is
 * lost while the others are being acquired, everything starts again. Once the call has a place
 * among the client's waiters, it keeps that place to its end.
 *
 * <p>A fixed lease time and the maximum hold time count from the grant of the last mutex. So fixed
 * leases that have waited for it are renewed once. That renewal may outlast the deadline by more
 * than one request timeout, because it can wait for a verification in flight and for the renewals
 * of other leases.
 */
public final class MultiAcquisition implements PendingOperation<Outcome> {

  private static final Comparator<ManagedLease> BY_DEADLINE =
      (one, other) -> Long.signum(one.deadline() - other.deadline());

  private final NamedLocks locks;
  private final List<String> names;
  private final LockOptions options;
  private final boolean mayWait;
  private final long deadline;
  private final @Nullable Thread ownerThread;
  private final @Nullable Place place;
  private final GroupRequest.Call call;
  private final RequestPlanner planner;
  private final Consumer<Outcome> onClose = this::abortAndAwait;
  private final CompletableFuture<Outcome> outcome = new CompletableFuture<>();

  /** The lease for each name, or null. */
  private final @Nullable LeaseHandle[] acquired;

  /** The calls of {@link #acquireNext} that its loop has not completed yet. */
  private final AtomicInteger steps = new AtomicInteger();

  /** The position of the first name without a lease. */
  private int missing;

  /** For how long a call without a wait time may wait for a busy mutex: see {@link #onFailure}. */
  private Duration grace = Duration.ZERO;

  /** The outcome of a call that was cancelled, or whose client was closed. */
  private volatile @Nullable Outcome aborted;

  private volatile boolean cancelled;
  private volatile @Nullable Acquisition lastPart;
  private volatile @Nullable GroupRequest lastGroup;

  /** Null if no group has failed since the start of the last part. */
  private volatile @Nullable Attempt lastFailure;

  private volatile @Nullable CompletableFuture<@Nullable Void> lastRenewal;

  public MultiAcquisition(
      NamedLocks locks,
      List<String> names,
      LockOptions options,
      Duration waitTime,
      @Nullable Thread ownerThread) {
    this.locks = locks;
    this.names = names;

    this.options = options;
    this.mayWait = !waitTime.isZero();
    this.deadline = locks.engine.now() + waitTime.toNanos();
    this.ownerThread = ownerThread;
    this.place = locks.waitLimit.newPlace(waitTime, ownerThread, /* isMultiLock= */ true);
    this.acquired = new LeaseHandle[names.size()];
    this.planner =
        new RequestPlanner(
            names, mayWait, locks::isWantedHere, locks::isUsedHere, locks.startsOfGroups::add);
    this.call =
        new GroupRequest.Call(
            locks,
            options,
            OwnerThread.idOf(ownerThread),
            mayWait,
            locks.engine.multiLockLimiter(names.size(), ownerThread != null));
  }

  @Override
  public CompletionStage<Outcome> outcome() {
    return outcome;
  }

  /** Returns the attempt that has decided an outcome without a lease. */
  public Attempt lastAttempt() {
    Attempt ofGroup = lastFailure;
    return ofGroup != null ? ofGroup : Objects.requireNonNull(lastPart).attempt();
  }

  public MultiAcquisition start() {
    locks.callsOutsideQueues.add(onClose);
    acquireNext();
    return this;
  }

  /** A loop, because grants without a wait would otherwise need stack frames for each name. */
  private void acquireNext() {
    if (steps.getAndIncrement() > 0) {
      return;
    }
    try {
      do {
        requestNext();
      } while (steps.decrementAndGet() > 0);
    } catch (RuntimeException | Error e) {
      if (lastPart == null && lastGroup == null) {
        unregister();
        throw e; // No result is awaited, and the caller is still in start().
      }
      fail(e);
    }
  }

  // ---- requests

  private void requestNext() {
    int batchSize = locks.engine.backend.acquisitionBatchSize();
    RequestPlanner.Step step = planner.next(missing, i -> acquired[i] != null, batchSize);
    if (step.way() == Way.ALONE) {
      acquireAlone(mayWait ? missing : step.positions().getFirst());
    } else {
      acquireTogether(step.positions(), step.way());
    }
    if (aborted != null) {
      abortRequest();
    }
  }

  private void acquireAlone(int position) {
    Duration waitTime = mayWait ? remaining() : grace;
    grace = Duration.ZERO;
    LeaseKey key =
        Acquisition.newKey(locks.engine, names.get(position), LockKind.MUTEX, options, waitTime);
    Acquisition part = locks.acquire(key, options, null, call.callerId(), place);
    lastPart = part;
    lastFailure = null;
    part.outcome().thenAccept(how -> onPartEnded(position, how)).exceptionally(this::fail);
  }

  private void acquireTogether(List<Integer> positions, Way way) {
    List<String> some = positions.stream().map(names::get).toList();
    GroupRequest group =
        way == Way.SCRIPT
            ? new BatchRequest(call, some)
            : new ProbeRequest(call, some, way == Way.LOOK_AND_PROBES);
    long sentAt = locks.engine.now();
    group
        .result()
        .whenComplete((result, failure) -> endClaim(some.get(0)))
        .thenAccept(result -> onGroupEnded(positions, sentAt, result))
        .exceptionally(this::fail);
    lastGroup = group;
    group.start();
  }

  private void endClaim(String firstName) {
    if (mayWait) {
      locks.startsOfGroups.remove(firstName);
    }
  }

  private Duration remaining() {
    return Duration.ofNanos(Math.max(0, deadline - locks.engine.now()));
  }

  // ---- results

  private void onPartEnded(int position, Outcome how) {
    if (how instanceof Outcome.Granted granted) {
      acquired[position] = (LeaseHandle) granted.lease();
      proceed();
    } else {
      giveUp(how);
    }
  }

  private void onGroupEnded(List<Integer> positions, long sentAt, GroupRequest.Result result) {
    for (int i = 0; i < result.leases().size(); i++) {
      acquired[positions.get(i)] = result.leases().get(i);
    }
    planner.onGroupEnded(positions, result.next(), result.isRetained());
    GroupRequest.Failure failure = result.failure();
    if (failure == null) {
      proceed();
    } else {
      onFailure(failure, locks.engine.now() - sentAt);
    }
  }

  /**
   * A refused probe has collided with another call, which may be about to give that mutex up
   * because this call has an earlier one. So even a call without a wait time waits a moment for it.
   */
  private void onFailure(GroupRequest.Failure failure, long elapsedNanos) {
    Outcome how = failure.how();
    boolean isWanted = aborted == null && isWorthRepeating(how);
    // A call without a place ends with a failed group, or else an outage would cost two timeouts.
    boolean isRefused =
        isWanted
            && how instanceof Outcome.Unavailable
            && place != null
            && !place.takeForRetry(failure.key().lockName());
    boolean isRepeated = isWanted && !isRefused;
    lastFailure = attemptOf(failure.key(), isRefused);
    Acquisition.reportFailure(
        failure.events(), isRepeated ? new Outcome.Cancelled() : how, isRefused);
    if (isRepeated) {
      long longestNanos = locks.engine.backend.requestTimeout().toNanos();
      grace = Duration.ofNanos(Math.min(2 * elapsedNanos, longestNanos));
      proceed();
    } else {
      giveUp(how);
    }
  }

  private boolean hasTime() {
    return !remaining().isZero();
  }

  private boolean isWorthRepeating(Outcome how) {
    return how instanceof Outcome.TimedOut
        ? !mayWait || hasTime()
        : hasTime()
            && how instanceof Outcome.Unavailable(Throwable cause)
            && locks.engine.isWorthRetrying(cause);
  }

  private Attempt attemptOf(LeaseKey key, boolean isRefusedByLimit) {
    return new Attempt(key, call.callerId(), isRefusedByLimit, /* isEvicted= */ false);
  }

  private void proceed() {
    while (missing < names.size() && acquired[missing] != null) {
      missing++;
    }
    Outcome how = aborted;
    if (how != null || outcome.isDone()) {
      giveUp(Objects.requireNonNullElseGet(how, Outcome.Cancelled::new));
    } else if (missing < names.size()) {
      acquireNext();
    } else if (needsRenewal()) {
      renew();
    } else {
      finish();
    }
  }

  private void renew() {
    List<ManagedLease> parts = leases().toList();
    CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
    CompletionStage<@Nullable Void> renewed = done;
    renewed.thenRun(this::finish).exceptionally(this::fail);
    lastRenewal = done;
    locks
        .engine
        .invokeWithTimeout(() -> LeaseTimeChange.start(parts, options.leaseTime()))
        .whenComplete((any, failure) -> Stages.complete(done, null, failure));
    if (aborted != null) {
      abortRequest();
    }
  }

  private List<LeaseHandle> handles() {
    return Arrays.stream(acquired).filter(Objects::nonNull).toList();
  }

  private Stream<ManagedLease> leases() {
    return handles().stream().map(LeaseHandle::managedLease);
  }

  /** Returns the lease that was granted last, which need not be that of the last name. */
  private ManagedLease newest() {
    return leases().max(BY_DEADLINE).orElseThrow();
  }

  /**
   * Ignores a difference within the drift allowance, so that free locks need no further request.
   */
  private boolean needsRenewal() {
    if (options.isRenewed()) {
      return false;
    }
    long waitedNanos = newest().deadline() - leases().min(BY_DEADLINE).orElseThrow().deadline();
    return handles().stream().allMatch(Lease::isHeld)
        && waitedNanos > locks.engine.backend.drift(options.leaseTime()).toNanos();
  }

  private void finish() {
    List<LeaseHandle> parts = handles();
    ManagedLease newest = newest();
    parts.forEach(lease -> lease.managedLease().startHoldTimeWith(newest));
    Outcome how = aborted;
    if (how != null) {
      giveUp(how);
    } else if (parts.stream().allMatch(Lease::isHeld)) {
      // Only now, when nothing starts again: a later loss is one of the lease that the caller gets.
      parts.forEach(lease -> lease.managedLease().setHolderThread(ownerThread));
      end(new Outcome.Granted(new MultiLease(locks.engine, parts)));
      if (cancelled) {
        releaseAll();
      }
    } else if (hasTime()) {
      releaseAll();
      planner.onRestart();
      acquireNext();
    } else {
      giveUp(Outcome.TimedOut.withUnknownHolder());
    }
  }

  // ---- the end

  /** Releases first, so that the caller's next request does not find these mutexes held. */
  private void giveUp(Outcome how) {
    releaseAll();
    end(Objects.requireNonNullElse(aborted, how));
  }

  /**
   * Ends the acquisition if the renewal has no reply, or if a step has thrown, as it does while the
   * memory is full.
   */
  private @Nullable Void fail(Throwable failure) {
    Outcome how = new Outcome.Unavailable(Stages.unwrap(failure));
    if (end(how)) {
      releaseAll();
      abort(how);
    }
    return null;
  }

  /** Returns false if the acquisition has ended before. */
  private boolean end(Outcome how) {
    if (lastPart == null && lastFailure == null && !(how instanceof Outcome.Granted)) {
      lastFailure =
          attemptOf(Objects.requireNonNull(lastGroup).firstKey(), /* isRefusedByLimit= */ false);
    }
    unregister();
    return outcome.complete(how);
  }

  private void unregister() {
    locks.callsOutsideQueues.remove(onClose);
    if (place != null) {
      place.release();
    }
  }

  /** Forgets the leases last, so that {@link #fail} still finds them if a release throws. */
  private void releaseAll() {
    LeaseHandle.discard(locks.engine, handles());
    Arrays.fill(acquired, null);
    missing = 0;
  }

  @Override
  public void cancel() {
    cancelled = true;
    abort(new Outcome.Cancelled());
    if (outcome.isDone() && outcome.join() instanceof Outcome.Granted granted) {
      granted.lease().releaseQuietly();
    }
  }

  /** Closing the client waits for the releases, which a step on another thread may still start. */
  private void abortAndAwait(Outcome how) {
    Cleanup.PendingRelease releases = locks.engine.cleanup.expectRelease();
    outcome().thenRun(releases::end);
    abort(how);
  }

  /** Lets the call end with its next result, unless the caller gets the lease before. */
  private void abort(Outcome how) {
    aborted = how;
    abortRequest();
  }

  private void abortRequest() {
    Acquisition part = lastPart;
    GroupRequest group = lastGroup;
    CompletableFuture<@Nullable Void> renewal = lastRenewal;
    if (renewal != null) {
      renewal.complete(null);
    }
    if (part != null) {
      part.abort();
    }
    if (group != null) {
      group.abort(Objects.requireNonNull(aborted));
    }
  }
}
