package io.holdfast.lock.engine.latch;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.LockType;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.engine.runtime.Engine;
import io.holdfast.lock.engine.runtime.PendingOperation;
import io.holdfast.lock.engine.runtime.Poller;
import io.holdfast.lock.engine.runtime.Stages;
import io.holdfast.lock.engine.runtime.TimerQueue;
import io.holdfast.lock.spi.LatchKey;
import io.holdfast.lock.spi.LatchReply;
import io.holdfast.lock.spi.SynchronizerBackend;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The latch waiters of this client. All waiters of a latch share one poller, which is removed with
 * the last waiter. An outcome is a supplier that returns whether the latch is open, or throws on
 * the thread of the caller.
 */
public final class LatchWaiters {

  private final Engine engine;
  private final ConcurrentHashMap<LatchKey, Latch> latches = new ConcurrentHashMap<>();

  public LatchWaiters(Engine engine) {
    this.engine = engine;
  }

  /** Starts to wait until the latch is open. */
  Waiter await(SynchronizerBackend backend, LatchKey key, Duration waitTime) {
    Waiter waiter = new Waiter(key);
    if (waitTime.isZero()) {
      engine
          .limiter
          .send(() -> engine.invokeWithTimeout(() -> backend.latch(key, Duration.ZERO)))
          .handle((reply, failure) ->
              reply == null ? unavailable(key, Stages.unwrap(failure)) : outcomeOf(key, reply))
          .thenAccept(waiter::end);
      return waiter;
    }
    try {
      add(waiter, backend);
      waiter.endIn(waitTime);
    } catch (RuntimeException | Error e) {
      waiter.cancel(); // Otherwise the latch would be polled for ever.
      throw e;
    }
    if (engine.closed) {
      waiter.end(LatchWaiters::closed);
    }
    return waiter;
  }

  private void add(Waiter waiter, SynchronizerBackend backend) {
    AtomicBoolean isFirst = new AtomicBoolean();
    Latch latch =
        latches.compute(
            waiter.key,
            (key, present) -> {
              isFirst.set(present == null);
              Latch all = present == null ? new Latch(key, backend) : present;
              all.waiters.add(waiter);
              return all;
            });
    if (isFirst.get()) {
      latch.poller.poll();
    }
  }

  private void remove(Waiter waiter) {
    latches.computeIfPresent(
        waiter.key,
        (key, latch) -> {
          latch.waiters.remove(waiter);
          if (!latch.waiters.isEmpty()) {
            return latch;
          }
          latch.poller.stop();
          return null;
        });
  }

  /** Passes the name of each waiter's latch to the action, and how long that waiter has waited. */
  public void forEach(BiConsumer<String, Duration> action) {
    long now = engine.now();
    latches.values().stream()
        .flatMap(latch -> latch.waiters.stream())
        .forEach(waiter -> action.accept(waiter.key.name(), Duration.ofNanos(now - waiter.since)));
  }

  public void closeAll() {
    latches.values().forEach(latch -> latch.end(LatchWaiters::closed));
  }

  private static boolean closed() {
    throw Engine.clientClosed();
  }

  private static Supplier<Boolean> outcomeOf(LatchKey key, LatchReply reply) {
    return () -> {
      requireSameCount(key, reply);
      return reply.missing() == 0;
    };
  }

  /**
   * Throws if other clients use another count, because waiters would then continue at different
   * times.
   */
  static void requireSameCount(LatchKey key, LatchReply reply) {
    if (reply.count() != key.count()) {
      throw new IllegalStateException(
          "Latch '%s' is opened by %s parties for others and by %s here. Use one number for a name"
              .formatted(key.name(), reply.count(), key.count()));
    }
  }

  private Supplier<Boolean> unavailable(LatchKey key, Throwable cause) {
    return () -> {
      throw new LockUnavailableException(key.name(), engine.backend.description(), cause);
    };
  }

  /** One call that waits for a latch, with a deadline. */
  final class Waiter implements PendingOperation<Supplier<Boolean>> {

    private final LatchKey key;
    private final long since = engine.now();
    private final TimerQueue.Timer timer = engine.timers.newTimer(this::timeOut);
    private final CompletableFuture<Supplier<Boolean>> outcome = new CompletableFuture<>();
    private volatile boolean isOverdue;
    private volatile boolean isLastExtension;

    private Waiter(LatchKey key) {
      this.key = key;
    }

    private void endIn(Duration time) {
      engine.timers.schedule(timer, engine.now() + time.toNanos());
      if (outcome.isDone()) {
        engine.timers.cancel(timer);
      }
    }

    /**
     * Ends the wait. If there was no reply yet, it waits for the first one, for up to one request
     * timeout, as an acquisition does: a short wait time must not hide whether the latch is open.
     */
    private void timeOut() {

      isOverdue = true; // Before the last reply is read, so that the next one ends the wait.
      Latch latch = latches.get(key);
      Supplier<Boolean> known = latch == null ? null : latch.lastReply;
      if (known != null) {
        end(known);
      } else if (isLastExtension) {
        String cause = "no reply within the wait time";
        end(unavailable(key, BackendException.transientFailure(cause, null)));
      } else {
        // An overloaded client may not have sent the request yet.
        isLastExtension = !engine.limiter.hasBacklog() || engine.limiter.isStalled();
        endIn(engine.backend.requestTimeout());
      }
    }

    private void end(Supplier<Boolean> decided) {
      remove(this);
      outcome.complete(decided);
      engine.timers.cancel(timer);
    }

    @Override
    public CompletionStage<Supplier<Boolean>> outcome() {
      return outcome;
    }

    @Override
    public void cancel() {
      end(() -> false);
    }
  }

  /** The waiters and the poller of one latch. */
  private final class Latch {

    private final LatchKey key;
    private final Set<Waiter> waiters = ConcurrentHashMap.newKeySet();
    private final Poller<LatchReply> poller;
    private volatile @Nullable Supplier<Boolean> lastReply;

    Latch(LatchKey key, SynchronizerBackend backend) {
      this.key = key;
      this.poller =
          new Poller<>(
              engine,
              subscriptionTime -> backend.latch(key, subscriptionTime),
              this::onReply,
              this::onFailure,
              new Poller.WatchTarget(backend, LockType.LATCH, key.name()));
    }

    private void onReply(LatchReply reply) {
      onOutcome(outcomeOf(key, reply), reply.missing() == 0 || reply.count() != key.count());
    }

    private void onFailure(Throwable failure) {
      onOutcome(unavailable(key, failure), !engine.isWorthRetrying(failure));
    }

    private void onOutcome(Supplier<Boolean> outcome, boolean isFinal) {
      lastReply = outcome;
      if (isFinal) {
        end(outcome);
      } else {
        waiters.stream().filter(waiter -> waiter.isOverdue).forEach(waiter -> waiter.end(outcome));
      }
    }

    private void end(Supplier<Boolean> outcome) {
      // Remove this latch first, so that later waiters create a new one.
      latches.remove(key, this);
      poller.stop();
      waiters.forEach(waiter -> waiter.end(outcome));
    }
  }
}
