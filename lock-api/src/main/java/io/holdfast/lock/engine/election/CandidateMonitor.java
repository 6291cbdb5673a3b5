package io.holdfast.lock.engine.election;

import io.holdfast.lock.LeaderElection;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.engine.runtime.Engine;
import io.holdfast.lock.engine.runtime.RateLimit;
import io.holdfast.lock.spi.TimeSource;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shows operators whether one candidate leads: logs the beginning and the end of each term and the
 * candidate's failures, and supplies the gauge of the election. Thread-safe.
 */
final class CandidateMonitor {

  static final String RELEASED = "its lease was released";
  static final String RESIGNED = "the candidate resigned";
  static final String STEPPED_DOWN = "the candidate stepped down";
  static final String STOPPING = "the application is stopping";

  private static final Logger LOG = LoggerFactory.getLogger(LeaderElection.class.getName());

  private final String election;
  private final TimeSource time;
  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  /** Completes when the gauge has dropped the candidate, on whichever thread closed it first. */
  final CompletableFuture<Void> removed = new CompletableFuture<>();

  /** The term whose end has not been logged yet. */
  private final AtomicReference<@Nullable Lease> current = new AtomicReference<>();

  /** Whether an acquisition has failed since the last term began. */
  private volatile boolean hasFailed;

  /** By the class of the exception, so that a frequent failure does not hide a new one. */
  private final Map<Class<?>, RateLimit> stackTraces = new ConcurrentHashMap<>();

  private CandidateMonitor(String election, TimeSource time) {
    this.election = election;
    this.time = time;
  }

  /** Registers a new candidate, until this monitor or the client is closed. */
  static CandidateMonitor start(Engine engine, Leaders leaders, String election) {
    CandidateMonitor monitor = new CandidateMonitor(election, engine.timers);
    CompletionStage<Void> end = monitor.closed;
    try {
      end = end.thenRun(engine.events.campaigning(election, monitor::isLeader));
    } catch (RuntimeException e) { // Such as a meter filter that expects the tags of a lock.
      LOG.warn("Could not register the gauge of election '{}'", election, e);
    }
    leaders.monitors.add(monitor);
    end.whenComplete((_, failure) -> {
      leaders.monitors.remove(monitor);
      monitor.removed.complete(null);
    });
    if (engine.closed) {
      monitor.close();
    }
    return monitor;
  }

  private boolean isLeader() {
    Lease term = current.get();
    return term != null && term.isHeld();
  }

  void onTermBegun(Lease term) {
    hasFailed = false;
    current.set(term);
    LOG.info(
        "Term {} of election '{}' has begun: this client leads", term.fencingToken(), election);
    term.ended().thenRun(() -> onLeaseEnded(term));
  }

  /** Logs the end of a term whose lease has been released or lost, unless it has been logged. */
  void onLeaseEnded(Lease term) {
    onTermEnded(term, RELEASED);
  }

  /**
   * Logs the end of a term, unless it has been logged.
   *
   * @param reason completes "because", and does not apply if the lease was lost before
   */
  void onTermEnded(Lease term, String reason) {
    if (current.compareAndSet(term, null)) {
      LOG.info(
          "Term {} of election '{}' has ended because {}",
          term.fencingToken(),
          election,
          lossOr(term, reason));
    }
  }

  private static String lossOr(Lease term, String reason) {
    try {
      term.ensureHeld();
      return reason;
    } catch (LeaseLostException loss) {
      return "its lease was lost: " + loss.reason().description();
    } catch (IllegalStateException released) {
      return reason;
    }
  }

  /** Logs a failed acquisition. Only the first one of an outage has a stack trace. */
  void onFailure(Logger log, Throwable failure) {
    String message = "Could not campaign in election '{}'; retrying in 1 second";
    boolean isOutage = failure instanceof LockUnavailableException;
    if (isOutage ? !hasFailed : isStackTraceDue(failure)) {
      log.warn(message, election, failure);
    } else {
      log.warn(message + ". {}", election, isOutage ? failure.getMessage() : failure.toString());
    }
    hasFailed = true;
  }

  /**
   * Logs a failure that has ended a term. It may recur every second, so it has its stack trace only
   * once a minute.
   *
   * @param message has one placeholder, for the name of the election
   */
  void onTermFailed(Logger log, String message, Throwable failure) {
    if (isStackTraceDue(failure)) {
      log.error(message, election, failure);
    } else {
      log.error(message + ". {}", election, failure.toString());
    }
  }

  private boolean isStackTraceDue(Throwable failure) {
    return stackTraces
        .computeIfAbsent(failure.getClass(), type -> RateLimit.oncePerMinute(time))
        .tryAcquire();
  }

  /** Removes the candidate from the gauge. Closing twice has no effect. */
  void close() {
    closed.complete(null);
  }
}
