package io.holdfast.lock.spring.internal.call;

import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.spi.BlockingWait;
import io.holdfast.lock.spring.FencingToken;
import io.holdfast.lock.spring.HeldLock;
import io.holdfast.lock.spring.internal.method.LockOperation;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The leases that one call holds while it runs: the one that it acquired, and those that it shares
 * with enclosing calls. Each has a reference to the enclosing call, so that the leases of a whole
 * call stack can be found. Created by {@link CallLocker}.
 */
public final class CallLease {

  /** The code that runs while the lease is held. */
  @FunctionalInterface
  interface Body {
    @Nullable Object run() throws Throwable;
  }

  /** Records the end of a job's run, while its lock is still held. The stage must not fail. */
  @FunctionalInterface
  public interface RunEnd {
    CompletionStage<?> record(@Nullable Throwable failure);
  }

  private static final ThreadLocal<@Nullable CallLease> CURRENT = new ThreadLocal<>();

  private final LockOperation operation;
  private final List<String> names;
  private final List<SharedLease> leases;
  private final @Nullable SharedLease acquired;
  private final @Nullable CallLease outer;
  private volatile @Nullable RunEnd runEnd;
  private volatile @Nullable Instant scheduledTime;
  private volatile @Nullable FencedCall fenced;
  private volatile @Nullable Throwable failure;
  private volatile boolean hasBegunCommit;
  private volatile boolean hasCommitted;

  /**
   * Creates the lease of a call, which is a user of each of the given leases until it is closed.
   *
   * @param operation what its method declares
   * @param names the locks that the call needs
   * @param leases leases that cover these names
   * @param acquired the one of them that the call has acquired itself, if any
   * @param outer the enclosing call
   */
  CallLease(
      LockOperation operation,
      List<String> names,
      List<SharedLease> leases,
      @Nullable SharedLease acquired,
      @Nullable CallLease outer) {
    this.operation = operation;
    this.names = names;
    this.leases = leases;
    this.acquired = acquired;
    this.outer = outer;
    // A reactive call may get its lease on any thread.
    Instant ofOuter = outer == null ? null : outer.scheduledTime;
    Instant inherited =
        operation.executionModel().isPublisher() ? ofOuter : ScheduledTime.current();
    this.scheduledTime = inherited == null || operation.method().isJob() ? null : inherited;
  }

  /** Returns the innermost call on this thread. */
  public static @Nullable CallLease current() {
    return CURRENT.get();
  }

  public @Nullable CallLease outer() {
    return outer;
  }

  LockOperation operation() {
    return operation;
  }

  /** Returns false if the call only shares the locks of others. */
  boolean hasAcquired() {
    return acquired != null;
  }

  /** Returns the lease that the call has acquired itself; null if it only shares leases. */
  @Nullable SharedLease acquired() {
    return acquired;
  }

  public List<String> names() {
    return names;
  }

  public List<SharedLease> leases() {
    return leases;
  }

  /** Returns whether the other call encloses this one. */
  boolean isWithin(CallLease other) {
    return outer != null && (outer == other || outer.isWithin(other));
  }

  /** Counts the call as running, unless it would overlap. Returns the conflict, or null. */
  RunningCalls.@Nullable Conflict start() {
    for (SharedLease shared : leases) {
      RunningCalls.Conflict conflict =
          mustNotOverlap(shared) ? shared.running.add(this, namesOf(shared)) : null;
      if (conflict != null) {
        stop();
        return conflict;
      }
    }
    return null;
  }

  /** Lets other calls use its leases. */
  void stop() {
    for (SharedLease shared : leases) {
      if (mustNotOverlap(shared)) {
        shared.running.remove(this, namesOf(shared));
      }
    }
  }

  private boolean mustNotOverlap(SharedLease shared) {
    return mayHaveSiblings(shared) && !operation.allowInTransaction();
  }

  /** Unless a transaction keeps a lease, only the calls within its first call can find it. */
  private boolean mayHaveSiblings(SharedLease shared) {
    return (shared != acquired || shared.policy() != TransactionPolicy.RELEASE)
        && shared.request().operation().isExclusive();
  }

  private List<String> namesOf(SharedLease shared) {
    return leases.size() == 1 ? names : names.stream().filter(shared::has).toList();
  }

  /** Notes that the caller no longer waits for the call, whose work ends with the future. */
  void beginClosing(CompletableFuture<?> end) {
    for (SharedLease shared : leases) {
      if (mayHaveSiblings(shared)) {
        shared.running.onClosing(this, end);
      }
    }
  }

  /** Returns the end of a closing call that would overlap with this call; null if there is none. */
  @Nullable CompletableFuture<?> closingSibling() {
    for (SharedLease shared : leases) {
      CompletableFuture<?> end = shared.running.closingBeside(this);
      if (end != null) {
        return end;
      }
    }
    return null;
  }

  /** Returns the locks that the call needs, in the order of their names. */
  public List<HeldLock> locks() {
    List<HeldLock> locks = new ArrayList<>(names.size());
    for (String name : names) {
      for (SharedLease shared : leases) {
        if (shared.has(name)) {
          locks.add(new HeldLock(name, shared.fencingToken(name), operation.fenced()));
        }
      }
    }
    return locks;
  }

  /** Returns the greatest fencing token of its locks. */
  public long fencingToken() {
    return locks().stream().mapToLong(HeldLock::fencingToken).max().orElse(0);
  }

  /** Returns the arguments with the fencing token filled in, if the method takes it. */
  @Nullable Object[] withToken(@Nullable Object[] arguments) {
    if (operation.tokenParameter() < 0) {
      return arguments;
    }
    @Nullable Object[] filled = arguments.clone();
    filled[operation.tokenParameter()] = new FencingToken(fencingToken());
    return filled;
  }

  /** Throws an exception unless all leases are valid now. */
  public void ensureHeld() {
    for (SharedLease shared : leases) {
      shared.lease().ensureHeld();
    }
  }

  /** Runs the body on this thread, where calls within it find this lease. */
  @Nullable Object run(Body body) throws Throwable {
    CallLease before = enter();
    Instant previous = ScheduledTime.replace(scheduledTime);
    try {
      return body.run();
    } finally {
      ScheduledTime.replace(previous);
      exit(before);
    }
  }

  /** Makes this the innermost call on this thread. Returns the one before, for {@link #exit}. */
  @Nullable CallLease enter() {
    ensureHeld();
    CallLease before = CURRENT.get();
    CURRENT.set(this);
    return before;
  }

  /** Makes the enclosing call the innermost one again. */
  static void exit(@Nullable CallLease before) {
    if (before == null) {
      CURRENT.remove();
    } else {
      CURRENT.set(before);
    }
  }

  /** Registers an action that runs if one of its locks is lost. Returns a task that removes it. */
  Runnable onLost(Consumer<LeaseLostException> action) {
    List<Runnable> removals = leases.stream().map(shared -> shared.onLost(action)).toList();
    return () -> removals.forEach(Runnable::run);
  }

  /** Makes its leases apply to the database work of each thread that has entered it. */
  void fence(FencedCall call) {
    fenced = call;
  }

  @Nullable FencedCall fenced() {
    return fenced;
  }

  /** Makes this call a scheduled run of a job. Only a cron schedule has a time. */
  public void beginJobRun(@Nullable Instant time, RunEnd end) {
    scheduledTime = time;
    runEnd = end;
  }

  /** Returns the time of its run, or of the enclosing run. A direct call of a job has none. */
  public @Nullable Instant scheduledTime() {
    return scheduledTime;
  }

  public boolean isJobRun() {
    return runEnd != null;
  }

  /** Notes that the subscriber has cancelled the body before its end. */
  void cancelled() {
    failure = new CancellationException();
  }

  /** Ends the call's use of its leases. Blocks until those without another user are released. */
  public void close() {
    stop();
    noteSuccess();
    RunEnd end = runEnd;
    try {
      if (end != null) {
        BlockingWait.join(end.record(failure));
      }
    } finally {
      leases.forEach(SharedLease::leave);
    }
  }

  /** Does the same as {@link #close()} without blocking. The stage never fails. */
  CompletionStage<?> closeAsync() {
    stop();
    noteSuccess();
    RunEnd end = runEnd;
    return end == null
        ? SharedLease.leaveAll(leases)
        : end.record(failure).thenCompose(recorded -> SharedLease.leaveAll(leases));
  }

  /** A call that has failed may be repeated within the transaction that keeps its lease. */
  private void noteSuccess() {
    for (SharedLease shared : leases) {
      if (failure == null && shared != acquired && !isOfOuterCall(shared)) {
        shared.markRepeated();
      }
    }
  }

  private boolean isOfOuterCall(SharedLease shared) {
    return outer != null && (outer.leases.contains(shared) || outer.isOfOuterCall(shared));
  }

  /**
   * Notes that the body has failed, so that {@link #close()} lets the call be repeated. Returns the
   * failure, with the loss of a lease added as a suppressed exception.
   */
  <T extends Throwable> T failed(T failure) {
    this.failure = failure;
    if (acquired != null) {
      acquired.markFailed();
    }
    LeaseLostException loss = failure instanceof LeaseLostException ? null : loss();
    if (loss != null) {
      failure.addSuppressed(loss);
    }
    return failure;
  }

  /** Returns the loss of one of its leases, or null if none is known. */
  @Nullable LeaseLostException loss() {
    for (SharedLease shared : leases) {
      LeaseLostException loss = shared.loss();
      if (loss != null) {
        return loss;
      }
    }
    return null;
  }

  /** Notes that a writing transaction within the call begins to commit under valid leases. */
  void beginCommit() {
    hasBegunCommit = true;
  }

  boolean hasBegunCommit() {
    return hasBegunCommit;
  }

  /** Notes that a transaction within the call has committed under valid leases. */
  void committed() {
    hasCommitted = true;
  }

  /**
   * Returns the loss that fails the call although its body has succeeded, or null. After a commit
   * there is none, because the caller would repeat work that has been done.
   */
  @Nullable LeaseLostException fatalLoss() {
    LeaseLostException loss = operation.failOnLoss() && !hasCommitted ? loss() : null;
    return loss == null
        ? null
        : new LeaseLostException(
            loss, "The method has run to its end, so its work may be committed.");
  }
}
