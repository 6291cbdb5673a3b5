package io.holdfast.lock.engine.election;

import io.holdfast.lock.LeaderElection.Candidacy;
import io.holdfast.lock.LeaderElection.Candidate;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.LossReason;
import io.holdfast.lock.engine.lease.LeaseHandle;
import io.holdfast.lock.engine.runtime.Engine;
import io.holdfast.lock.engine.runtime.Stages;
import io.holdfast.lock.engine.runtime.TimerQueue;
import io.holdfast.lock.spi.TimeSource.Cancellable;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one candidate in an election: acquires the leadership, notifies the candidate, waits for
 * the end of the lease, and starts again, until the candidate resigns or the client is closed. All
 * steps but {@link #resign} and {@link #close} run on callback threads, one at a time.
 */
final class Campaign implements Candidacy {

  private static final Logger LOG = LoggerFactory.getLogger(Campaign.class);
  private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

  private final Engine engine;
  private final String election;
  private final Supplier<CompletionStage<Lease>> acquireTerm;
  private final Candidate candidate;
  private final CandidateMonitor monitor;
  private final TimerQueue.Timer retryTimer;
  private volatile boolean resigned;
  private volatile boolean isClosed;
  private volatile @Nullable CompletableFuture<Lease> pendingAcquisition;
  private volatile @Nullable Term term;

  /**
   * A term of this candidate.
   *
   * @param over completes on a callback thread when the lease ends or the candidate steps down
   */
  private record Term(Lease lease, CompletableFuture<Void> over) {}

  Campaign(
      Engine engine,
      String election,
      Supplier<CompletionStage<Lease>> acquireTerm,
      Candidate candidate,
      CandidateMonitor monitor) {
    this.monitor = monitor;
    this.engine = engine;
    this.election = election;
    this.acquireTerm = acquireTerm;
    this.candidate = candidate;
    this.retryTimer = engine.timers.newTimer(this::acquireLeadership);
  }

  Campaign start() {
    acquireLeadership();
    return this;
  }

  private void acquireLeadership() {
    if (resigned || engine.closed || engine.isShuttingDown) {
      return;
    }
    CompletableFuture<Lease> acquisition = acquireTerm.get().toCompletableFuture();
    pendingAcquisition = acquisition;
    if (resigned) {
      acquisition.cancel(false);
    }
    // If the grant has already arrived, the handler runs on the thread that attaches it.
    CompletionStage<Lease> outcome = acquisition;
    engine.callbacks.run(
        () -> outcome.handle(this::onAcquisitionComplete).exceptionally(this::onUnexpected));
  }

  private @Nullable Void onAcquisitionComplete(@Nullable Lease lease, @Nullable Throwable failure) {
    if (lease != null) {
      onElected(lease);
    } else if (engine.isShuttingDown) {
      LOG.debug("A candidate leaves election '{}' at the shutdown", election);
    } else if (Stages.unwrap(failure) instanceof LockTimeoutException) {
      acquireLeadership(); // Another candidate was the leader for the whole wait time.
    } else if (Stages.unwrap(failure) instanceof LockUnavailableException unavailable) {
      monitor.onFailure(LOG, unavailable);
      campaignLater();
    } else if (!resigned && !engine.closed) {
      onUnexpected(Stages.unwrap(failure));
    }
    return null;
  }

  private void campaignLater() {
    engine.timers.schedule(retryTimer, engine.now() + RETRY_DELAY.toNanos());
  }

  private @Nullable Void onUnexpected(Throwable failure) {
    endTermAndPause("of an unexpected error");
    monitor.onTermFailed(
        LOG, "Unexpected error in election '{}'; campaigning again in 1 second", failure);
    return null;
  }

  /** Leaves the leadership to other candidates, because this one does not do the leader's work. */
  private void endTermAndPause(String reason) {
    Term last = term;
    term = null;
    campaignLater();
    if (last != null) {
      monitor.onTermEnded(last.lease, reason);
      last.lease.releaseAsync();
    }
  }

  private void onElected(Lease lease) {
    Term begun = new Term(lease, new CompletableFuture<>());
    term = begun;
    if (resigned) {
      lease.releaseAsync();
      return;
    }
    monitor.onTermBegun(lease);
    try {
      candidate.elected(lease);
    } catch (Throwable e) {
      endTermAndPause("the candidate's callback failed");
      monitor.onTermFailed(
          LOG,
          "A callback of a candidate in election '{}' threw an exception. Its term has ended, and"
              + " it campaigns again in 1 second",
          e);
      return;
    }
    CompletionStage<Void> over = begun.over;
    over.thenRun(() -> onTermOver(lease)).exceptionally(this::onUnexpected);
    lease.ended().thenRun(() -> begun.over.complete(null));
  }

  private void onTermOver(Lease lease) {
    if (lease.isHeld()) {
      handOver(lease);
      return;
    }
    term = null;
    monitor.onLeaseEnded(lease);
    try {
      lease.ensureHeld();
    } catch (LeaseLostException loss) {
      notifyOfLoss(loss);
    } catch (IllegalStateException released) {
      LOG.debug("The leader of election '{}' released its lease", election);
    }
    acquireLeadership();
  }

  /** Notifies a leader that has stepped down first, so that it stops before another one starts. */
  private void handOver(Lease lease) {
    if (!resigned || isClosed) {
      LeaseLostException loss =
          new LeaseLostException(
              lease.lockName(),
              LossReason.TAKEN_AWAY,
              lease.fencingToken(),
              engine.backend.description());
      Cancellable warning = engine.timers.schedule(Leadership.WARN_AFTER, this::warnOfSlowCallback);
      notifyOfLoss(
          new LeaseLostException(
              loss,
              "The application itself has ended this term with stepDown() or close(), and keeps"
                  + " the lock until this callback returns."));
      warning.cancel();
    }
    if (isClosed) {
      resign();
    } else {
      endTermAndPause(CandidateMonitor.STEPPED_DOWN);
    }
  }

  private void warnOfSlowCallback() {
    if (isClosed) {
      return; // See leaveToExpire.
    }
    LOG.warn(
        "The callback lost() in election '{}' is still running 10 s after stepDown(). The term"
            + " stays held until that callback returns, so the callback must not wait for the term"
            + " to end",
        election);
  }

  private void notifyOfLoss(LeaseLostException loss) {
    try {
      candidate.lost(loss);
    } catch (Throwable e) {
      // Also errors, because the campaign has to go on.
      LOG.error("A callback of a candidate in election '{}' threw an exception", election, e);
    }
  }

  @Override
  public Optional<Lease> term() {
    return Optional.ofNullable(term)
        .filter(current -> !current.over.isDone())
        .map(Term::lease)
        .filter(Lease::isHeld);
  }

  @Override
  public void stepDown() {
    Term current = term;
    if (current != null) {
      engine.callbacks.runAtEnd(() -> current.over.complete(null));
    }
  }

  /**
   * Ends the term on this thread, unless a callback is running. That callback's thread then ends
   * it, because waiting here could deadlock.
   */
  @Override
  public void close() {
    if (resigned) {
      return;
    }
    isClosed = true;
    leaveElection();
    Term current = term;
    if (current != null) {
      Cancellable limit =
          engine.timers.schedule(Leadership.WARN_AFTER, () -> leaveToExpire(current.lease));
      current.lease.ended().thenRun(limit::cancel);
      current.over.complete(null);
    }
  }

  /** A callback that waits for the end of the term would otherwise keep it for ever. */
  private void leaveToExpire(Lease lease) {
    if (lease.isHeld()) {
      LOG.warn(
          "A callback in election '{}' is still running 10 s after close(), so the term ends as"
              + " lost, and its lock is left to expire. Return from elected(), and stop the work in"
              + " lost() without waiting for the term to end",
          election);
      ((LeaseHandle) lease).managedLease().leaveToExpire();
    }
  }

  private void leaveElection() {
    resigned = true;
    engine.timers.cancel(retryTimer);
    CompletableFuture<Lease> acquisition = pendingAcquisition;
    if (acquisition != null) {
      acquisition.cancel(false);
    }
    monitor.close();
  }

  @Override
  public void resign() {
    leaveElection();
    Term current = term;
    if (current != null) {
      monitor.onTermEnded(current.lease, CandidateMonitor.RESIGNED);
      current.lease.release();
    }
  }
}
