package io.holdfast.lock.engine.locks;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.DistributedLock.LeaseAction;
import io.holdfast.lock.LeaderElection;
import io.holdfast.lock.LeaderElection.Candidacy;
import io.holdfast.lock.Lease;
import io.holdfast.lock.engine.lease.LeaseHandle;
import io.holdfast.lock.engine.runtime.Engine;
import io.holdfast.lock.spi.BlockingWait;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A candidate of {@link LeaderElection#lead}. One thread acquires a term, runs the work, releases
 * the term and pauses, again and again. So the release cannot come before the end of the work, and
 * a shutdown awaits the term like any other lease.
 *
 * <p>Other threads only interrupt that thread, at most once in each attempt. They first set their
 * reason, and an attempt checks all reasons under the monitor when it begins. So an attempt either
 * does not begin or is interrupted.
 */
public final class Leadership implements Candidacy {

  private static final Logger LOG = LoggerFactory.getLogger(Leadership.class);

  /** Gives other candidates their turn, and limits the rate of work that keeps failing. */
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private static final Duration PAUSE_WHILE_NOT_READY = Duration.ofMillis(100);
  private static final Duration WARN_AFTER = Duration.ofSeconds(10);

  final Thread thread;

  /** Completes when the latest attempt has ended, including its work and its release. */
  volatile CompletableFuture<Void> attempt = CompletableFuture.completedFuture(null);

  private final Engine engine;
  private final Leaders leaders;
  private final DistributedLock lock;
  private final CompletableFuture<Void> resigned = new CompletableFuture<>();

  // Both are written under the monitor.
  private volatile @Nullable LeaseHandle term;
  private volatile boolean mayInterrupt;

  private Leadership(
      DefaultLeaderElection election,
      LeaseAction<?> work,
      BooleanSupplier ready,
      Set<String> active) {
    this.engine = election.engine;
    this.leaders = election.leaders;
    this.lock = election.lockForWork();
    this.thread =
        new Thread(null, () -> run(work, ready, active), "lock-leader-" + lock.name(), 0, false);
  }

  /**
   * Starts a candidate.
   *
   * @param election an election of a {@code DefaultLockClient}
   * @param ready returns whether the application is ready for the work
   * @param active the elections in which a candidate is waiting or working. Candidates that share
   *     this set take turns, so that none starts while another still works after a loss
   */
  public static Candidacy start(
      LeaderElection election, LeaseAction<?> work, BooleanSupplier ready, Set<String> active) {
    Objects.requireNonNull(work, "work must not be null");
    Leadership candidate = new Leadership((DefaultLeaderElection) election, work, ready, active);
    if (candidate.engine.closed) {
      throw Engine.clientClosed();
    }
    candidate.leaders.all.add(candidate);
    candidate.thread.setDaemon(true);
    candidate.thread.start();
    return candidate;
  }

  private void run(LeaseAction<?> work, BooleanSupplier ready, Set<String> active) {
    Duration pause = Duration.ZERO;
    while (continuesAfter(pause)) {
      pause = PAUSE_WHILE_NOT_READY;
      if (ready.getAsBoolean() && beginAttempt(active)) {
        pause = PAUSE;
        try {
          acquireAndWork(work);
        } finally {
          endInterrupts();
          active.remove(lock.name());
          attempt.complete(null);
        }
      }
    }
    leaders.all.remove(this);
  }

  /** Waits for the given time, which only a resignation shortens. */
  private boolean continuesAfter(Duration pause) {
    try {
      BlockingWait.join(resigned, pause);
      return false;
    } catch (TimeoutException e) {
      return !engine.closed && !engine.isShuttingDown;
    }
  }

  private synchronized boolean beginAttempt(Set<String> active) {
    if (!resigned.isDone() && !leaders.isPaused && active.add(lock.name())) {
      attempt = new CompletableFuture<>();
      mayInterrupt = true;
    }
    return mayInterrupt;
  }

  private void acquireAndWork(LeaseAction<?> work) {
    try (Lease lease = lock.tryAcquire(DefaultLeaderElection.MAX_WAIT_PER_ATTEMPT).orElse(null)) {
      if (lease instanceof LeaseHandle granted && beginTerm(granted)) {
        granted.managedLease().whenEnded(() -> interruptIf(() -> term == granted));
        work(work, granted);
      }
    } catch (Throwable e) { // Also errors, because the campaign has to go on.
      if (mayInterrupt && !engine.closed) {
        LOG.warn("Could not campaign in election '{}'; retrying in 1 second", lock.name(), e);
      }
    }
  }

  /** Returns false if the attempt was interrupted too late to cancel the acquisition. */
  private synchronized boolean beginTerm(LeaseHandle granted) {
    term = mayInterrupt ? granted : null;
    return mayInterrupt;
  }

  private void work(LeaseAction<?> work, Lease granted) {
    try {
      work.run(granted);
    } catch (Throwable e) {
      if (mayInterrupt) {
        LOG.error("The leader's work in election '{}' failed, so its term ends", lock.name(), e);
      } else if (!(e instanceof InterruptedException)) {
        LOG.warn("The leader's work in election '{}' failed after its interrupt", lock.name(), e);
      }
    } finally {
      endInterrupts();
    }
  }

  /** Keeps an interrupt from affecting the next attempt. */
  private synchronized void endInterrupts() {
    term = null;
    mayInterrupt = false;
    Thread.interrupted();
  }

  void interrupt() {
    interruptIf(() -> true);
  }

  /** Interrupts only once, so that the work can clean up. */
  private void interruptIf(BooleanSupplier condition) {
    LeaseHandle working;
    synchronized (this) {
      if (!mayInterrupt || !condition.getAsBoolean()) {
        return;
      }
      mayInterrupt = false;
      working = term;
      thread.interrupt();
    }
    engine.timers.schedule(WARN_AFTER, () -> warnIfWorking(working));
  }

  private void warnIfWorking(@Nullable LeaseHandle interrupted) {
    if (interrupted != null && term == interrupted) {
      LOG.warn(
          "The leader's work in election '{}' is still running 10 s after its interrupt. Make the"
              + " work return when its thread is interrupted",
          lock.name());
    }
  }

  void leaveTermToExpire() {
    LeaseHandle working = term;
    if (working != null) {
      working.managedLease().leaveToExpire();
    }
  }

  @Override
  public Optional<Lease> term() {
    return Optional.<Lease>ofNullable(term).filter(Lease::isHeld);
  }

  @Override
  public void resign() {
    resigned.complete(null);
    interrupt();
  }
}
