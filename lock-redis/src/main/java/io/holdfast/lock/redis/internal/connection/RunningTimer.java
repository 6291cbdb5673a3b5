package io.holdfast.lock.redis.internal.connection;

import io.holdfast.lock.engine.runtime.RunningTime;
import io.holdfast.lock.spi.TimeSource;
import io.netty.util.Timeout;
import io.netty.util.Timer;
import io.netty.util.TimerTask;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The timer of a Lettuce client that Holdfast created. Its delays are {@link RunningTime}, so that
 * Lettuce's timeouts for handshakes and commands do not blame a server for the slowness of this
 * process either.
 */
public final class RunningTimer implements Timer {

  /** The resolution of Lettuce's default timer. */
  public static final Duration MAX_TICK = Duration.ofMillis(100);

  private final Timer wheel;
  private final RunningTime time;

  /**
   * Creates a timer.
   *
   * @param wheel runs the tasks; is stopped with this timer
   * @param tick the resolution of the wheel
   * @param ioThreads runs a task when all I/O threads of the client have had their turn
   */
  public RunningTimer(Timer wheel, Duration tick, Executor ioThreads) {
    this.wheel = wheel;
    this.time = runningTime(wheel, tick, ioThreads);
  }

  /** A wheel rounds each delay up to its next tick, so a step is shorter than one. */
  private static RunningTime runningTime(Timer wheel, Duration tick, Executor ioThreads) {
    return new RunningTime(new NettyTimeSource(wheel), tick.dividedBy(2), MAX_TICK, ioThreads);
  }

  /**
   * Returns the running time of a client's timer. For the caller's own client it is a new one that
   * ignores the I/O threads, because they also do unrelated work.
   */
  public static RunningTime runningTime(Timer timer) {
    return timer instanceof RunningTimer own
        ? own.time
        : runningTime(timer, MAX_TICK, Runnable::run);
  }

  /** Returns the real time of a client's timer, for long delays: it needs no steps meanwhile. */
  public static TimeSource realTime(Timer timer) {
    return new NettyTimeSource(timer instanceof RunningTimer own ? own.wheel : timer);
  }

  @Override
  public Timeout newTimeout(TimerTask task, long delay, TimeUnit unit) {
    Scheduled timeout = new Scheduled(task);
    timeout.pending = time.schedule(Duration.ofNanos(unit.toNanos(delay)), timeout::expire);
    return timeout;
  }

  /** Stops the timer. Does not return the cancelled timeouts, which no caller uses. */
  @Override
  public Set<Timeout> stop() {
    time.close();
    wheel.stop();
    return Set.of();
  }

  private enum State {
    PENDING,
    EXPIRED,
    CANCELLED
  }

  private final class Scheduled implements Timeout {

    private final TimerTask task;
    private final AtomicReference<State> state = new AtomicReference<>(State.PENDING);
    private volatile TimeSource.Cancellable pending = () -> {};

    Scheduled(TimerTask task) {
      this.task = task;
    }

    /** Runs again if the memory was full. */
    void expire() {
      if (state.compareAndExchange(State.PENDING, State.EXPIRED) == State.CANCELLED) {
        return;
      }
      try {
        task.run(this);
      } catch (Exception e) {
        throw new IllegalStateException("A timer task of the connection has failed", e);
      }
    }

    @Override
    public Timer timer() {
      return RunningTimer.this;
    }

    @Override
    public TimerTask task() {
      return task;
    }

    @Override
    public boolean isExpired() {
      return state.get() == State.EXPIRED;
    }

    @Override
    public boolean isCancelled() {
      return state.get() == State.CANCELLED;
    }

    @Override
    public boolean cancel() {
      pending.cancel();
      return state.compareAndSet(State.PENDING, State.CANCELLED);
    }
  }
}
