package io.holdfast.lock.spring.internal.call;

import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.spi.BlockingWait;
import io.holdfast.lock.spring.FencingToken;
import io.holdfast.lock.spring.internal.method.LockOperation;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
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
  public interface Body {
    @Nullable Object run() throws Throwable;
  }

  /** Runs at the end of a call, while its locks are still held. The stage must not fail. */
  @FunctionalInterface
  public interface LastStep {
    CompletionStage<?> run(@Nullable Throwable failure);
  }

  private static final ThreadLocal<@Nullable CallLease> CURRENT = new ThreadLocal<>();

  private final LockOperation operation;
  private final List<String> names;
  private final List<SharedLease> leases;
  private final @Nullable SharedLease acquired;
  private final @Nullable CallLease outer;
  private volatile Map<Class<?>, Object> attachments = Map.of();
  private volatile BooleanSupplier toleratesLoss = () -> false;
  private volatile @Nullable LastStep lastStep;
  private volatile @Nullable Throwable failure;

  /**
   * Creates the lease of a call, which is a user of each of the given leases until it is closed.
   *
   * @param operation what its method declares
   * @param names the locks that the call needs
   * @param leases leases that cover these names
   * @param acquired the one of them that the call has acquired itself, if any
   * @param outer the enclosing call
   */
  public CallLease(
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
  }

  /** Returns the innermost call on this thread. */
  public static @Nullable CallLease current() {
    return CURRENT.get();
  }

  public @Nullable CallLease outer() {
    return outer;
  }

  public LockOperation operation() {
    return operation;
  }

  /** Returns false if the call only shares the locks of others. */
  public boolean hasAcquired() {
    return acquired != null;
  }

  /** Returns the lease that the call has acquired itself; null if it only shares leases. */
  public @Nullable SharedLease acquired() {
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
          mustNotOverlap(shared) ? shared.running().add(this, namesOf(shared)) : null;
      if (conflict != null) {
        stop();
        return conflict;
      }
    }
    return null;
  }

  /** Lets other calls use its leases. */
  public void stop() {
    for (SharedLease shared : leases) {
      if (mustNotOverlap(shared)) {
        shared.running().remove(this, namesOf(shared));
      }
    }
  }

  private boolean mustNotOverlap(SharedLease shared) {
    return mayHaveSiblings(shared) && !operation.allowInTransaction();
  }

  /** Unless a transaction keeps a lease, only the calls within its first call can find it. */
  private boolean mayHaveSiblings(SharedLease shared) {
    return (shared != acquired || shared.scope() != SharedLease.Scope.CALL)
        && shared.request().operation().isExclusive();
  }

  private List<String> namesOf(SharedLease shared) {
    return leases.size() == 1 ? names : names.stream().filter(shared::has).toList();
  }

  /** Notes that the caller no longer waits for the call, whose work ends with the future. */
  public void beginClosing(CompletableFuture<?> end) {
    for (SharedLease shared : leases) {
      if (mayHaveSiblings(shared)) {
        shared.running().onClosing(this, end);
      }
    }
  }

  /** Returns the end of a closing call that would overlap with this call; null if there is none. */
  public @Nullable CompletableFuture<?> closingSibling() {
    for (SharedLease shared : leases) {
      CompletableFuture<?> end = shared == acquired ? null : shared.running().closingBeside(this);
      if (end != null) {
        return end;
      }
    }
    return null;
  }

  /** Returns the greatest fencing token of its locks. */
  public long fencingToken() {
    long greatest = 0;
    for (SharedLease shared : leases) {
      for (String name : namesOf(shared)) {
        greatest = Math.max(greatest, shared.fencingToken(name));
      }
    }
    return greatest;
  }

  /** Returns the arguments with the fencing token filled in, if the method takes it. */
  public @Nullable Object[] withToken(@Nullable Object[] arguments) {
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
  public @Nullable Object run(Body body) throws Throwable {
    CallLease before = enter();
    try {
      return body.run();
    } finally {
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
  public Runnable onLost(Consumer<LeaseLostException> action) {
    List<Runnable> removals = leases.stream().map(shared -> shared.onLost(action)).toList();
    return () -> removals.forEach(Runnable::run);
  }

  /** Stores the state of a feature with this call, and replaces an earlier value of the type. */
  public synchronized <T> void attach(Class<T> type, T value) {
    Map<Class<?>, Object> changed = new HashMap<>(attachments);
    changed.put(type, value);
    attachments = changed;
  }

  /** Returns the attached value of the type; null if there is none. */
  public <T> @Nullable T find(Class<T> type) {
    return type.cast(attachments.get(type));
  }

  /** Lets the transactions of this call commit after a loss while the condition holds. */
  public void tolerateLossWhile(BooleanSupplier condition) {
    toleratesLoss = condition;
  }

  /** Returns whether a known loss rolls back a transaction of this call that commits now. */
  public boolean rollsBackOnLoss() {
    return operation.rollsBackOnLoss() && !toleratesLoss.getAsBoolean();
  }

  /** Sets the step that the release of its locks waits for. */
  public void beforeClose(LastStep step) {
    lastStep = step;
  }

  /** Notes that the subscriber has cancelled the body before its end. */
  public void cancelled() {
    failure = new CancellationException();
  }

  /** Ends the call's use of its leases. Blocks until those without another user are released. */
  public void close() {
    stop();
    noteSuccess();
    LastStep step = lastStep;
    try {
      if (step != null) {
        BlockingWait.join(step.run(failure));
      }
    } finally {
      leases.forEach(SharedLease::leave);
    }
  }

  /** Does the same as {@link #close()} without blocking. The stage never fails. */
  public CompletionStage<?> closeAsync() {
    stop();
    noteSuccess();
    LastStep step = lastStep;
    return step == null
        ? SharedLease.leaveAll(leases)
        : step.run(failure).thenCompose(any -> SharedLease.leaveAll(leases));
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
  public <T extends Throwable> T failed(T failure) {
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
  public @Nullable LeaseLostException loss() {
    for (SharedLease shared : leases) {
      LeaseLostException loss = shared.loss();
      if (loss != null) {
        return loss;
      }
    }
    return null;
  }
}
