package io.holdfast.lock.engine.reservation;

import io.holdfast.lock.LockOptions;
import io.holdfast.lock.engine.lease.Acquisition;
import io.holdfast.lock.engine.lease.NamedLocks;
import io.holdfast.lock.engine.lease.Outcome;
import io.holdfast.lock.engine.lease.OwnerThread;
import io.holdfast.lock.engine.lease.ReservationRequests;
import io.holdfast.lock.engine.runtime.Cleanup;
import io.holdfast.lock.engine.runtime.Engine;
import io.holdfast.lock.engine.runtime.PendingOperation;
import io.holdfast.lock.engine.runtime.RequestLimiter;
import io.holdfast.lock.engine.runtime.RetryingRequest;
import io.holdfast.lock.engine.runtime.Stages;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.LockEvents;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A call for the reservations of a lock's mutexes. It has one token, and waits for no other holder.
 * Thread-safe.
 *
 * <p>The backend handles one {@link Batch} in a step. The first refusal or failure stops the call:
 * no further request is sent. When no request is in flight any more, the call undoes its changes,
 * and then ends. Only a call that is aborted ends before it has undone them.
 */
public abstract sealed class ReservationCall implements PendingOperation<Outcome>
    permits ReserveCall, ExtendCall, ResumeCall, StatusCall {

  static final CompletionStage<Void> DONE = CompletableFuture.completedStage(null);

  private static final Logger LOG = LoggerFactory.getLogger(ReservationCall.class);

  /** The mutexes of one request. */
  static final class Batch {
    final List<LeaseKey> keys;

    /** Whether a request may have changed the mutexes. */
    volatile boolean isChanged;

    Batch(List<LeaseKey> keys) {
      this.keys = keys;
    }
  }

  final NamedLocks locks;
  final Engine engine;
  final ReservationRequests requests;
  final LockOptions options;
  final @Nullable Thread caller;
  final List<Batch> batches;

  /** Whether a request has got no reply, so that it may still run. */
  volatile boolean hasLostReply;

  /** One for each mutex; none unless the call counts as an acquisition. */
  private final List<LockEvents.Acquiring> listeners;

  private final RequestLimiter limiter;
  private final long retryUntil;
  private final Consumer<Outcome> onClose = this::abort;
  private final AtomicBoolean isEnded = new AtomicBoolean();
  private final CompletableFuture<Outcome> outcome = new CompletableFuture<>();

  /** Why the call does not succeed; null as long as it may. */
  private final AtomicReference<@Nullable Outcome> stopped = new AtomicReference<>();

  /**
   * Creates a call that has not started yet.
   *
   * @param caller the thread that will wait for it; null if it is asynchronous
   * @param isAcquisition whether the call takes mutexes, so that meters count it and a shutdown
   *     refuses it
   */
  ReservationCall(
      ReservationRequests requests,
      LockOptions options,
      @Nullable Thread caller,
      boolean isAcquisition) {
    List<String> names = requests.lockNames;
    this.locks = requests.locks;
    this.engine = locks.engine;
    this.requests = requests;
    this.options = options;
    this.caller = caller;
    this.limiter = engine.groupLimiter(names.size());
    this.retryUntil = engine.now() + options.retryTime().toNanos();
    LeaseKey first =
        new LeaseKey(names.get(0), engine.newToken(), options.leaseTime(), Duration.ZERO);
    List<LeaseKey> keys = names.stream().map(first::withName).toList();
    this.batches = requests.batchesOf(keys).stream().map(Batch::new).toList();
    this.listeners =
        isAcquisition
            ? keys.stream().map(key -> Acquisition.listener(engine, options, key)).toList()
            : List.of();
  }

  /** Sends the requests. The stage completes when none is in flight. */
  abstract CompletionStage<?> sendRequests();

  /** Returns the outcome after all requests have succeeded. */
  Outcome succeed() {
    return new Outcome.Completed();
  }

  /** Starts to undo the changes. The call waits for the stage. */
  CompletionStage<?> undo() {
    return DONE;
  }

  @Override
  public final CompletionStage<Outcome> outcome() {
    return outcome;
  }

  public final ReservationCall start() {
    Cleanup.PendingRelease pending = engine.cleanup.expectRelease();
    locks.callsOutsideQueues.add(onClose);
    stopIfShuttingDown();
    Stages.invoke(() -> sendRequests().thenRun(this::endIfSuccessful))
        .exceptionally(this::stopAfter)
        .thenCompose(done -> undoIfStopped())
        .whenComplete((done, thrown) -> pending.end());
    limiter.watchForStall(
        () -> !isDone() && (limiter.hasBacklog() || batches.size() > 1),
        () -> engine.now() - retryUntil >= 0,
        () -> abort(Outcome.Unavailable.withoutReply(engine.backend.requestTimeout())));
    return this;
  }

  /** A request that is served during a shutdown may still read, extend and cancel. */
  private void stopIfShuttingDown() {
    if (!listeners.isEmpty() || engine.closed) {
      stopped.compareAndSet(null, locks.refusalFor(OwnerThread.idOf(caller)));
    }
  }

  // ---- requests

  /**
   * Applies a step to one batch after the other, until the call stops. All clients use the same
   * order, so the first common mutex decides between two calls that overlap.
   *
   * <p>The time of the earlier mutexes runs meanwhile. So once the order has taken a tenth of that
   * time, or the given limit, the remaining batches go together. The first batch always goes alone.
   */
  final CompletionStage<Void> inOrder(
      Duration time, Duration limit, Function<Batch, CompletionStage<Void>> step) {
    long until = engine.now() + Math.min(time.toNanos() / 10, limit.toNanos());
    Queue<Batch> rest = new ConcurrentLinkedQueue<>();
    CompletionStage<Void> last = isStopped() ? DONE : step.apply(batches.getFirst());
    for (Batch batch : batches.subList(1, batches.size())) {
      last =
          last.thenCompose(done -> {
            if (!isStopped() && engine.now() - until < 0) {
              return step.apply(batch);
            }
            rest.add(batch);
            return DONE;
          });
    }
    return last.thenCompose(done -> isStopped() ? DONE : Stages.allOf(rest.stream().map(step)));
  }

  /** Limits the order to one request timeout, because a reservation may have little time left. */
  final CompletionStage<Void> inOrder(Duration time, Function<Batch, CompletionStage<Void>> step) {
    return inOrder(time, engine.backend.requestTimeout(), step);
  }

  /**
   * Sends a request when it is its turn, and again after a transient failure within the retry time.
   *
   * @return the reply, or null if the call has stopped without one
   */
  final <T> CompletionStage<@Nullable T> send(Batch batch, Supplier<CompletionStage<T>> request) {
    RetryingRequest<T> attempts =
        new RetryingRequest<>(engine, limiter, retryUntil, request) {
          @Override
          protected boolean isWanted() {
            return !isStopped();
          }

          @Override
          protected void onLostReply() {
            batch.isChanged = true;
            hasLostReply = true;
          }
        };
    attempts.send();
    return attempts
        .result()
        .handle((reply, thrown) -> {
          if (thrown != null) {
            stopAfter(thrown);
          }
          return reply;
        });
  }

  // ---- the end

  /** Lets the call fail, unless it has failed for another reason. */
  final void stop(Outcome how) {
    stopped.compareAndSet(null, how);
  }

  private @Nullable Void stopAfter(Throwable thrown) {
    stop(new Outcome.Unavailable(Stages.unwrap(thrown)));
    return null;
  }

  final boolean isStopped() {
    return stopped.get() != null;
  }

  private void endIfSuccessful() {
    stopIfShuttingDown(); // A shutdown that has begun in the meantime waits for no new lease.
    if (!isStopped() && !end(succeed())) {
      stop(new Outcome.Cancelled());
    }
  }

  private CompletionStage<Void> undoIfStopped() {
    Outcome how = stopped.get();
    return how == null
        ? CompletableFuture.completedStage(null)
        : Stages.invoke(() -> undo().thenRun(() -> {})).whenComplete((done, thrown) -> end(how));
  }

  /** Also undoes a success, of which the caller must not have got the result. */
  @Override
  public final void cancel() {
    abort(new Outcome.Cancelled());
    outcome()
        .thenAccept(how -> {
          if (isSuccess(how)) {
            undo();
          }
        });
  }

  private static boolean isSuccess(Outcome how) {
    return switch (how) {
      case Outcome.Granted _, Outcome.Completed _ -> true;
      case Outcome.Refused _,
          Outcome.TimedOut _,
          Outcome.Unavailable _,
          Outcome.Cancelled _,
          Outcome.Closed _ ->
          false;
    };
  }

  /** Ends the call now, unless it has ended. */
  private void abort(Outcome how) {
    if (isEnded.compareAndSet(false, true)) {
      stop(how);
      complete(how);
    }
  }

  private boolean end(Outcome how) {
    boolean isFirst = isEnded.compareAndSet(false, true);
    if (isFirst) {
      complete(how);
    }
    return isFirst;
  }

  /** Reports a failure only for the first mutex, as for any multi-lock. */
  private void complete(Outcome how) {
    try {
      locks.callsOutsideQueues.remove(onClose);

      listeners.stream().limit(1).forEach(how::reportTo);
      Outcome ofOthers = isSuccess(how) ? how : new Outcome.Cancelled();
      listeners.stream().skip(1).forEach(ofOthers::reportTo);
    } catch (RuntimeException | LinkageError e) {
      LOG.error("A listener for the events of locks threw an exception", e);
    } finally {
      outcome.complete(how);
    }
  }
}
