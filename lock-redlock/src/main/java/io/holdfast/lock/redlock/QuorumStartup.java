package io.holdfast.lock.redlock;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.internal.Durations;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.spi.BlockingWait;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.TimeSource;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits until a quorum of nodes has been identified, and then briefly for the other nodes, so that
 * a misconfigured node is reported at startup and not later. Only the time in which this process
 * runs counts.
 */
final class QuorumStartup {

  private static final Logger LOG = LoggerFactory.getLogger(QuorumStartup.class);
  private static final Duration STRAGGLER_WAIT = Duration.ofMillis(300);
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);
  private static final LeaseKey UNUSED =
      new LeaseKey("warm-up", "none", Duration.ofSeconds(1), Duration.ZERO);

  /** How the wait for a quorum has ended. */
  private enum Outcome {
    IDENTIFIED,
    MISCONFIGURED,
    TIMED_OUT
  }

  private final QuorumBackend backend;
  private final QuorumContext context;
  private final Quorum quorum;
  private final CompletableFuture<Void> cancelled = new CompletableFuture<>();

  QuorumStartup(QuorumBackend backend) {
    this.backend = backend;
    this.context = backend.context();
    this.quorum = context.quorum();
  }

  /**
   * Blocks until a quorum has been identified.
   *
   * @throws IllegalArgumentException if a node is not an independent master
   * @throws BackendException if no quorum replied in time, or if so many nodes refuse this client
   *     that no quorum is left
   */
  void await(Duration connectTimeout) {
    Outcome outcome = awaitQuorum(connectTimeout);
    if (outcome == Outcome.IDENTIFIED) {
      await(backend.firstChecks(), quorum.nodes(), STRAGGLER_WAIT);
    }
    QuorumStatus status = backend.status();
    List<NodeStatus> nodes = status.nodes();
    Optional<NodeStatus> refused = firstRefused(status);
    if (refused.isPresent()) {
      throw new IllegalArgumentException(refused.get().detail());
    }
    if (outcome != Outcome.IDENTIFIED) {
      throw BackendException.permanentFailure(
          "Cannot connect the lock client: fewer than %s nodes %s: %s"
              .formatted(
                  quorum.size(),
                  outcome == Outcome.TIMED_OUT
                      ? "were ready within " + Durations.exact(connectTimeout)
                      : "can be used with these settings",
                  String.join("; ", nodes.stream().map(NodeStatus::toString).toList())),
          null);
    }
    if (status.voting() < quorum.nodes()) {
      LOG.warn("Connected, but only {}", status);
    }
    warmUp();
  }

  /** Runs an action when a quorum has been identified, if no node is refused at that time. */
  void whenIdentified(Runnable action) {
    whenEnded(
        backend.firstChecks(),
        quorum.size(),
        () -> {
          if (firstRefused(backend.status()).isEmpty()) {
            action.run();
          }
        });
  }

  private static Optional<NodeStatus> firstRefused(QuorumStatus status) {
    return status.nodes().stream()
        .filter(node -> node.state() == NodeStatus.State.REFUSED)
        .findFirst();
  }

  /** Ends the wait with an exception, because the timers of a closed client no longer fire. */
  void cancel() {
    cancelled.complete(null);
  }

  private Outcome awaitQuorum(Duration timeout) {
    long deadline = context.timeouts().runningNanos() + timeout.toNanos();
    Duration left = timeout;
    while (!await(
        backend.firstChecks(), quorum.size(), Collections.min(List.of(left, CHECK_INTERVAL)))) {
      long misconfigured =
          context.nodes().stream().filter(node -> node.eligibility().isMisconfigured()).count();
      if (quorum.isLostWithout((int) misconfigured)) {
        return Outcome.MISCONFIGURED;
      }
      left = Duration.ofNanos(deadline - context.timeouts().runningNanos());
      if (left.isNegative() || left.isZero()) {
        return Outcome.TIMED_OUT;
      }
    }
    return Outcome.IDENTIFIED;
  }

  /**
   * Warms up the request path by releasing a lock that is not held, on all nodes. The first request
   * of a process takes many times as long as later ones. This also measures the round trips.
   */
  private void warmUp() {
    CompletableFuture<?> released = backend.release(UNUSED).toCompletableFuture();
    await(List.of(released), 1, backend.requestTimeout());
    Duration fixed = context.nodeTimeout().fixed();
    if (fixed != null && (!released.isDone() || released.isCompletedExceptionally())) {
      warnIfTooFar(fixed);
    }
  }

  /** Measures the round trips of a warm request, and warns if too few are within the timeout. */
  private void warnIfTooFar(Duration nodeTimeout) {
    ScriptCall request =
        context.commands().withdrawal(UNUSED, /* attempt= */ 1, /* goesOn= */ true);
    for (int round = 0; round < 2; round++) { // The first one may wait behind the warm-up.
      await(
          context.nodes().stream().map(node -> node.withdraw(request)).toList(),
          quorum.nodes(),
          RedisLocks.DEFAULT_REQUEST_TIMEOUT);
    }
    List<String> slow =
        context.nodes().stream()
            .filter(node -> node.roundTripNanos() > nodeTimeout.toNanos())
            .map(node -> node.address() + " " + node.describeRoundTrip())
            .toList();
    if (quorum.isLostWithout(slow.size())) {
      LOG.warn(
          "No lock can be granted while a majority of the nodes is slower than the nodeTimeout of"
              + " {}. Their round trips: {}. Remove nodeTimeout, or set it well above these",
          Durations.exact(nodeTimeout),
          String.join(", ", slow));
    }
  }

  /** Waits until that many of the stages have ended. Returns false after the timeout. */
  private boolean await(List<? extends CompletionStage<?>> stages, int count, Duration timeout) {
    CompletableFuture<Boolean> isReached = new CompletableFuture<>();
    var _ = cancelled.thenRun(() -> isReached.cancel(false));
    whenEnded(stages, count, () -> isReached.complete(true));
    TimeSource.Cancellable timer =
        context.timeouts().schedule(timeout, () -> isReached.complete(false));
    try {
      return BlockingWait.get(isReached);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw BackendException.transientFailure("interrupted while waiting for the nodes", e);
    } catch (ExecutionException e) {
      throw new AssertionError("it completes with a value", e);
    } finally {
      timer.cancel();
    }
  }

  /** Runs the action when that many of the stages have ended. */
  private static void whenEnded(
      List<? extends CompletionStage<?>> stages, int count, Runnable action) {
    AtomicInteger missing = new AtomicInteger(count);
    for (CompletionStage<?> stage : stages) {
      stage.whenComplete((result, failure) -> {
        if (missing.decrementAndGet() == 0) {
          action.run();
        }
      });
    }
  }
}
