package io.holdfast.lock.engine.runtime;

import io.holdfast.lock.LockType;
import io.holdfast.lock.spi.SynchronizerBackend;
import io.holdfast.lock.spi.TimeSource;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Repeats a request until it is stopped: after each change notification, and about once a second in
 * case a notification was lost. Only one request is in flight at a time, and replies are handled
 * one at a time.
 *
 * @param <T> the type of the reply
 */
public final class Poller<T> {

  /** The duration of the subscription to notifications, which each poll extends. */
  private static final Duration SUBSCRIPTION_TIME = Duration.ofSeconds(30);

  private final Engine engine;
  private final Supplier<CompletionStage<T>> request;
  private final Consumer<T> replyHandler;
  private final Consumer<Throwable> failureHandler;
  private final TimerQueue.Timer timer;
  private final TimeSource.Cancellable subscription;
  // The number of polls that were requested since the last one was sent. Several cause only one
  // more.
  private final AtomicInteger pendingPolls = new AtomicInteger();
  private volatile boolean stopped;

  /**
   * Creates a poller that has not sent a request yet.
   *
   * @param request gets the time for which it has to subscribe to notifications
   */
  public Poller(
      Engine engine,
      Function<Duration, CompletionStage<T>> request,
      Consumer<T> replyHandler,
      Consumer<Throwable> failureHandler,
      WatchTarget target) {
    this.engine = engine;
    this.request = () -> request.apply(SUBSCRIPTION_TIME);
    this.replyHandler = replyHandler;
    this.failureHandler = failureHandler;
    this.timer = engine.timers.newTimer(this::poll);
    this.subscription = target.backend().watch(target.type(), target.name(), this::poll);
  }

  /**
   * The latch or election to watch.
   *
   * @param backend its backend
   * @param type {@code LATCH} or {@code ELECTION}
   * @param name its name
   */
  public record WatchTarget(SynchronizerBackend backend, LockType type, String name) {}

  public void poll() {
    if (!stopped && pendingPolls.getAndIncrement() == 0) {
      sendRequest();
    }
  }

  private void sendRequest() {
    pendingPolls.set(1);
    try {
      engine.limiter.send(request).whenComplete(this::onReply);
    } catch (VirtualMachineError e) {
      pendingPolls.set(0);
      engine.timers.retry(timer);
    }
  }

  private void onReply(@Nullable T reply, @Nullable Throwable failure) {
    if (stopped) {
      return;
    }
    try {
      if (reply != null) {
        replyHandler.accept(reply);
      } else {
        failureHandler.accept(Stages.unwrap(failure));
      }
    } finally {
      pollAgain();
    }
  }

  private void pollAgain() {
    if (!pendingPolls.compareAndSet(1, 0)) {
      sendRequest();
      return;
    }
    try {
      engine.timers.schedule(timer, engine.now() + engine.backoff.pollInterval());
    } catch (VirtualMachineError e) {
      engine.timers.retry(timer);
    }
    if (stopped) {
      engine.timers.cancel(timer);
    }
  }

  public void stop() {
    stopped = true;
    subscription.cancel();
    engine.timers.cancel(timer);
  }
}
