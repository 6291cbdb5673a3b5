package io.holdfast.lock.engine.election;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.DistributedLock.LeaseAction;
import io.holdfast.lock.LeaderElection;
import io.holdfast.lock.LeaderElection.Candidacy;
import io.holdfast.lock.Lease;
import io.holdfast.lock.engine.lease.LeaseHandle;
import io.holdfast.lock.engine.runtime.ContextClassLoaders;
import io.holdfast.lock.engine.runtime.Engine;
import io.holdfast.lock.spi.BlockingWait;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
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
 * reason, and an attempt checks all reasons in synchronized code when it begins. So an attempt
 * either does not begin or is interrupted.
 */
final class Leadership implements Candidacy {

  private static final Logger LOG = LoggerFactory.getLogger(Leadership.class);

  /** Gives other candidates their turn, and limits the rate of work that keeps failing. */
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private static final Duration PAUSE_WHILE_NOT_READY = Duration.ofMillis(100);

  /** How long an application may take to stop its work without a warning. */
  static final Duration WARN_AFTER = Duration.ofSeconds(10);

  /** Work that returns sooner in that many terms in a row has probably only started threads. */
  private static final Duration SHORT_TERM = Duration.ofSeconds(1);

  private static final int SHORT_TERMS_BEFORE_WARNING = 3;

  final Thread thread;

  /** Completes when the latest attempt has ended, including its work and its release. */
  volatile CompletableFuture<Void> attempt = CompletableFuture.completedFuture(null);

  private final Engine engine;
  private final Leaders leaders;
  private final DistributedLock lock;
  private final CandidateMonitor monitor;
  private final CompletableFuture<Void> resigned = new CompletableFuture<>();

  // These are written in synchronized code.
  private volatile @Nullable LeaseHandle term;
  private volatile boolean mayInterrupt;
  private volatile String interruptReason = "";

  /** Used only by the candidate's thread. Stops counting when it has caused the warning. */
  private int shortTerms;

  private Leadership(DefaultLeaderElection election, LeaseAction<?> work) {
    this.engine = election.engine;
    this.leaders = election.leaders;
    this.lock = election.lockForWork.get();
    this.monitor = election.newMonitor();
    this.thread = new Thread(null, () -> run(work), "lock-leader-" + lock.name(), 0, false);
  }

  /** Starts a candidate. */
  static Candidacy start(DefaultLeaderElection election, LeaseAction<?> work) {
    ClassLoader classes =
        ContextClassLoaders.forCode(
            Objects.requireNonNull(work, "work must not be null").getClass());
    Leadership candidate = new Leadership(election, work);
    if (candidate.engine.closed) {
      throw Engine.clientClosed();
    }
    candidate.leaders.all.add(candidate);
    candidate.thread.setDaemon(true);
    // A thread that inherits no thread-locals gets the system class loader.
    candidate.thread.setContextClassLoader(classes);
    candidate.thread.start();
    return candidate;
  }

  private void run(LeaseAction<?> work) {
    Duration pause = Duration.ZERO;
    while (continuesAfter(pause)) {
      pause = PAUSE_WHILE_NOT_READY;
      if (engine.settings.startup().isApplicationRunning() && beginAttempt()) {
        pause = PAUSE;
        try {
          acquireAndWork(work);
        } finally {
          endInterrupts();
          leaders.activeElections.remove(lock.name());
          attempt.complete(null);
        }
      }
    }
    monitor.close();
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

  private synchronized boolean beginAttempt() {
    if (!resigned.isDone() && !leaders.isPaused && leaders.activeElections.add(lock.name())) {
      attempt = new CompletableFuture<>();
      mayInterrupt = true;
    }
    return mayInterrupt;
  }

  private void acquireAndWork(LeaseAction<?> work) {
    try (Lease lease = lock.tryAcquire(DefaultLeaderElection.MAX_WAIT_PER_ATTEMPT).orElse(null)) {
      if (lease instanceof LeaseHandle granted && beginTerm(granted)) {
        monitor.onTermBegun(granted);
        granted
            .managedLease()
            .whenEnded(() -> interruptIf(() -> term == granted, CandidateMonitor.RELEASED));
        monitor.onTermEnded(granted, work(work, granted));
      }
    } catch (Throwable e) { // Also errors, because the campaign has to go on.
      if (mayInterrupt && !engine.closed) {
        monitor.onFailure(LOG, e);
      }
    }
  }

  /** Returns false if the attempt was interrupted too late to cancel the acquisition. */
  private synchronized boolean beginTerm(LeaseHandle granted) {
    term = mayInterrupt ? granted : null;
    return mayInterrupt;
  }

  /** Runs the work of a term, and returns the reason why the term ends. */
  private String work(LeaseAction<?> work, Lease granted) {
    long startNanos = engine.now();
    try {
      work.run(granted);
      if (mayInterrupt) {
        warnIfShort(granted.isHeld() && engine.now() - startNanos < SHORT_TERM.toNanos());
        return "the work returned";
      }
    } catch (Throwable e) {
      if (mayInterrupt) {
        monitor.onTermFailed(LOG, "The leader's work in election '{}' failed, so its term ends", e);
        return "the work failed";
      } else if (!(e instanceof InterruptedException)) {
        LOG.warn("The leader's work in election '{}' failed after its interrupt", lock.name(), e);
      }
    } finally {
      endInterrupts();
    }
    return interruptReason;
  }

  private void warnIfShort(boolean isShort) {
    if (shortTerms == SHORT_TERMS_BEFORE_WARNING) {
      return;
    }
    shortTerms = isShort ? shortTerms + 1 : 0;
    if (shortTerms == SHORT_TERMS_BEFORE_WARNING) {
      LOG.warn(
          "The leader's work in election '{}' keeps returning at once, which ends its term. Any"
              + " threads that it has started run without a term, possibly on every instance. Make"
              + " the work wait for its interrupt, and stop those threads in a finally block. See"
              + " docs/leaders.md",
          lock.name());
    }
  }

  /** Keeps an interrupt from affecting the next attempt. */
  private synchronized void endInterrupts() {
    term = null;
    mayInterrupt = false;
    Thread.interrupted();
  }

  void interrupt(String reason) {
    interruptIf(() -> true, reason);
  }

  /** Interrupts only once, so that the work can clean up. */
  private void interruptIf(BooleanSupplier condition, String reason) {
    LeaseHandle working;
    synchronized (this) {
      if (!mayInterrupt || !condition.getAsBoolean()) {
        return;
      }
      interruptReason = reason;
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
  public void stepDown() {
    interruptIf(() -> term != null, CandidateMonitor.STEPPED_DOWN);
  }

  @Override
  public void resign() {
    resign(CandidateMonitor.RESIGNED);
  }

  void resign(String reason) {
    resigned.complete(null);
    interrupt(reason);
  }
}
