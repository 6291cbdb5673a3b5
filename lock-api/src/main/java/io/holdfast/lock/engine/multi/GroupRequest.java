package io.holdfast.lock.engine.multi;

import io.holdfast.lock.LockOptions;
import io.holdfast.lock.engine.lease.Acquisition;
import io.holdfast.lock.engine.lease.LeaseHandle;
import io.holdfast.lock.engine.lease.NamedLocks;
import io.holdfast.lock.engine.lease.Outcome;
import io.holdfast.lock.engine.runtime.Engine;
import io.holdfast.lock.engine.runtime.RequestLimiter;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.LockEvents;
import io.holdfast.lock.spi.LockKind;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Requests several mutexes of a multi-lock together, and waits for none of them. It gets those
 * before the first busy one, and keeps no later one. For a call without a wait time, it avoids
 * taking any mutex if one is busy. Thread-safe.
 *
 * <p>One server decides in a script ({@link BatchRequest}). Several servers need a request for each
 * mutex ({@link ProbeRequest}), and so do retained mutexes.
 */
abstract sealed class GroupRequest permits BatchRequest, ProbeRequest {

  /**
   * What all requests of one call for a multi-lock have in common.
   *
   * @param callerId the id of the thread that waits
   * @param mayWait whether the call has a wait time
   */
  record Call(
      NamedLocks locks,
      LockOptions options,
      int callerId,
      boolean mayWait,
      RequestLimiter limiter) {

    Engine engine() {
      return locks.engine;
    }
  }

  /**
   * The result of a request.
   *
   * @param leases those of the first mutexes, which the receiver has to use or discard
   * @param next the position of the mutex to acquire alone; the number of mutexes if there is none
   * @param failure null if the request has only found a mutex busy, or has got all
   * @param isRetained whether a script has stopped at a retained mutex, which probes can recall
   */
  record Result(
      List<LeaseHandle> leases, int next, @Nullable Failure failure, boolean isRetained) {}

  /**
   * A request that has failed, or that was refused although its mutex looked free.
   *
   * @param key that of the mutex at which it has failed
   * @param events the receiver has to {@linkplain Acquisition#reportFailure report} the end to it
   */
  record Failure(LeaseKey key, LockEvents.Acquiring events, Outcome how) {}

  final Call call;
  final Engine engine;
  final List<String> names;
  private final CompletableFuture<Result> result = new CompletableFuture<>();

  GroupRequest(Call call, List<String> names) {
    this.call = call;
    this.engine = call.engine();
    this.names = names;
  }

  /** Returns a stage that fails only if a step has thrown, as while the memory is full. */
  final CompletionStage<Result> result() {
    return result;
  }

  /** Sends the request, unless the client is closed or refuses the caller. */
  final void start() {
    if (!abortIfRefused()) {
      send();
    }
  }

  /** Returns whether the caller may not get a lock now, which ends the request. */
  final boolean abortIfRefused() {
    Outcome refusal = call.locks().refusalFor(call.callerId());
    if (refusal != null) {
      abort(refusal);
    }
    return refusal != null;
  }

  abstract void send();

  final void complete(List<LeaseHandle> leases, int next, @Nullable Failure failure) {
    complete(new Result(leases, next, failure, /* isRetained= */ false));
  }

  final void complete(Result end) {
    if (!result.complete(end)) {
      LeaseHandle.discard(engine, end.leases());
    }
  }

  /** Ends a request whose step has thrown, so that its caller does not wait forever. */
  final @Nullable Void onThrown(Throwable thrown) {
    result.completeExceptionally(thrown);
    return null;
  }

  /** Ends the request soon, unless it has a result. Whatever else it gets is released. */
  abstract void abort(Outcome how);

  final LeaseKey newKey(String name) {
    return Acquisition.newKey(engine, name, LockKind.MUTEX, call.options(), Duration.ZERO);
  }

  final LockEvents.Acquiring newListener(LeaseKey key) {
    return Acquisition.listener(engine, call.options(), key);
  }

  /** Returns a key of the first mutex, for the message of an exception. */
  final LeaseKey firstKey() {
    return newKey(names.get(0));
  }

  /** Fails a request that waits for its turn, if the requests before it get no replies. */
  final void abortIfStalled(BooleanSupplier isDeferred) {
    call.limiter()
        .watchForStall(
            () -> call.limiter().hasBacklog() && isDeferred.getAsBoolean(),
            isDeferred,
            () -> abort(Outcome.Unavailable.withoutReply(engine.backend.requestTimeout())));
  }
}
