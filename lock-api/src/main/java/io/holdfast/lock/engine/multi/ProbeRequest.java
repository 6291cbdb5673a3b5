package io.holdfast.lock.engine.multi;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.lock.engine.lease.Acquisition;
import io.holdfast.lock.engine.lease.LeaseHandle;
import io.holdfast.lock.engine.lease.Outcome;
import io.holdfast.lock.engine.runtime.RetryingRequest;
import io.holdfast.lock.engine.runtime.Stages;
import io.holdfast.lock.spi.LeaseKey;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Takes mutexes that may be on several servers, in two round trips. It first looks at all of them,
 * which changes nothing. It then requests those before the first busy one, each with a probe: an
 * acquisition that does not wait.
 *
 * <pre>
 * mutex    a        b        c     d     e
 * look     free     free     busy  free  busy
 * probe    granted  granted
 * </pre>
 *
 * <p>The look is only a hint. If another call takes a mutex between the look and its probe, the
 * later mutexes are held for a moment, and released. The same happens if a retained mutex is in
 * use: it looks free, because only a request shows whether its client hands it over.
 */
final class ProbeRequest extends GroupRequest {

  private enum Phase {
    LOOKING,
    /** One thread starts the probes, and then continues with what has happened in the meantime. */
    STARTING,
    PROBING,
    ENDED
  }

  private final boolean looksFirst;

  @GuardedBy("this")
  private Phase phase = Phase.LOOKING;

  @GuardedBy("this")
  private final BitSet lookedFree = new BitSet();

  /** The position of the first mutex that is known to be busy, or else the number of mutexes. */
  @GuardedBy("this")
  private int busy;

  /** Why the request was aborted, or null. */
  @GuardedBy("this")
  private @Nullable Outcome aborted;

  // Only the thread that starts the probes changes the list, before the phase PROBING.
  private final List<Acquisition> probes = new ArrayList<>();

  /** The leases of the first probes. */
  @GuardedBy("this")
  private final List<LeaseHandle> leases = new ArrayList<>();

  ProbeRequest(Call call, List<String> names, boolean looksFirst) {
    super(call, names);
    this.looksFirst = looksFirst;
    this.busy = names.size();
  }

  // ---- the look

  @Override
  void send() {
    if (!looksFirst && skipLook()) {
      startProbes(names.size());
      return;
    }
    for (int i = 0; i < names.size() && isLookNeeded(i); i++) {
      int position = i;
      call.limiter()
          .send(() ->
              isLookNeeded(position) ? looksFree(names.get(position)) : RetryingRequest.notSent())
          .handle((isFree, failure) -> onLook(position, isFree, failure))
          .exceptionally(this::onThrown);
    }
    abortIfStalled(() -> isLookNeeded(0));
  }

  /** Returns false if the request was aborted before its start. */
  private synchronized boolean skipLook() {
    phase = phase == Phase.LOOKING ? Phase.STARTING : phase;
    return phase == Phase.STARTING;
  }

  private CompletionStage<Boolean> looksFree(String name) {
    return engine.invokeWithTimeout(() ->
        call.locks().isUsedHere(name)
            ? CompletableFuture.completedStage(!call.locks().isWantedHere(name))
            : engine.backend.looksFree(name));
  }

  private synchronized boolean isLookNeeded(int position) {
    return phase == Phase.LOOKING && position <= busy;
  }

  private @Nullable Void onLook(
      int position, @Nullable Boolean isFree, @Nullable Throwable thrown) {
    call.limiter().onProgress();
    int free;
    synchronized (this) {
      if (!isLookNeeded(position)) {
        return null;
      }
      if (isFree != null) {
        lookedFree.set(position, isFree);
        busy = isFree ? busy : position;
        // A call without a wait time needs to know only one busy mutex.
        if (lookedFree.nextClearBit(0) < busy && (isFree || call.mayWait())) {
          return null;
        }
      }
      free = busy;
      phase = isFree == null ? Phase.ENDED : Phase.STARTING;
    }
    if (isFree == null) {
      onFailedLook(position, new Outcome.Unavailable(Stages.unwrap(thrown)));
    } else {
      startProbes(call.mayWait() || free == names.size() ? free : 0);
    }
    return null;
  }

  /** A single acquisition retries. That of a call with a wait time has to keep the order. */
  private void onFailedLook(int position, Outcome.Unavailable how) {
    boolean hasRetryTime = !call.mayWait() && !call.options().retryTime().isZero();
    if (hasRetryTime && engine.isWorthRetrying(how.cause())) {
      complete(List.of(), position, null);
    } else {
      endWithoutProbes(position, how);
    }
  }

  private void endWithoutProbes(int position, Outcome how) {
    complete(List.of(), 0, failureAt(position, how));
  }

  private Failure failureAt(int position, Outcome how) {
    LeaseKey key = newKey(names.get(position));
    return new Failure(key, newListener(key), how);
  }

  // ---- the probes

  private void startProbes(int count) {
    try {
      for (String name : names.subList(0, count)) {
        // A retry keeps the token, because a grant whose reply was lost would refuse a new one.
        probes.add(
            call.locks()
                .probe(
                    newKey(name),
                    call.options(),
                    call.callerId(),
                    call.limiter(),
                    /* usesRetryTime= */ !call.mayWait()));
      }
    } catch (RuntimeException | Error e) {
      abort(new Outcome.Unavailable(e));
    }
    synchronized (this) {
      phase = Phase.PROBING;
    }
    probes.forEach(
        probe -> probe.outcome().thenRun(this::takeResults).exceptionally(this::onThrown));
    takeResults();
  }

  /** Takes the results in their order, and ends the request at the first one without a lease. */
  private void takeResults() {
    Outcome how;
    List<LeaseHandle> granted;
    int free;
    synchronized (this) {
      if (phase != Phase.PROBING) {
        return;
      }
      // Each result is read once. A second read could find a grant, and take it for a failure.
      Outcome next = nextResult();
      while (next instanceof Outcome.Granted grant) {
        leases.add((LeaseHandle) grant.lease());
        next = nextResult();
      }
      how = aborted == null ? next : aborted;
      if (how == null && leases.size() < probes.size()) {
        return;
      }
      phase = Phase.ENDED;
      granted = leases;
      free = busy;
    }
    if (how == null) {
      complete(granted, free, null);
    } else {
      fail(granted, how);
    }
  }

  @GuardedBy("this")
  private @Nullable Outcome nextResult() {
    return leases.size() < probes.size() ? probes.get(leases.size()).result() : null;
  }

  @SuppressWarnings("ReferenceEquality") // It has to be the same instance.
  private void fail(List<LeaseHandle> granted, Outcome how) {
    int position = Math.min(granted.size(), names.size() - 1);
    List<Acquisition> others = probes.subList(granted.size(), probes.size());
    Failure failure;
    if (!others.isEmpty() && others.get(0).result() == how) {
      failure = new Failure(others.get(0).key, others.get(0).events(), how);
      others = others.subList(1, others.size());
    } else {
      failure = failureAt(position, how);
    }
    others.forEach(Acquisition::abandon);
    complete(granted, granted.size(), failure);
  }

  @Override
  void abort(Outcome how) {
    boolean isLooking;
    synchronized (this) {
      aborted = aborted == null ? how : aborted;
      isLooking = phase == Phase.LOOKING;
      phase = isLooking ? Phase.ENDED : phase;
    }
    if (isLooking) {
      endWithoutProbes(0, how);
    } else {
      takeResults();
    }
  }
}
