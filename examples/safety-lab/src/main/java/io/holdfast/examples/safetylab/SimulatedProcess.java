package io.holdfast.examples.safetylab;

import io.holdfast.lock.spi.ClientRuntime;
import io.holdfast.lock.spi.TimeSource;
import io.holdfast.server.simulation.VirtualHost;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;

/**
 * The process of one worker. It can be paused, as by a long garbage collection: its events pass
 * through {@link #receive}, and those that arrive during the pause are handled after it, in order.
 */
final class SimulatedProcess implements ClientRuntime, TimeSource {

  private final VirtualHost host;
  private final Queue<Runnable> late = new ArrayDeque<>();
  private boolean paused;

  SimulatedProcess(VirtualHost host) {
    this.host = host;
  }

  VirtualHost host() {
    return host;
  }

  /** Runs the task now, or after the pause. */
  void receive(Runnable task) {
    if (paused) {
      late.add(task);
    } else {
      task.run();
    }
  }

  /** Runs the callback of a future, and ends the lab if it throws. The future would hide that. */
  void failOnException(Runnable callback) {
    try {
      callback.run();
    } catch (RuntimeException | Error e) {
      host.after(
          Duration.ZERO,
          () -> {
            throw e;
          });
    }
  }

  /** Pauses the process. */
  void pause(Duration length) {
    paused = true;
    host.after(length, this::resume);
  }

  private void resume() {
    paused = false;
    while (!paused && !late.isEmpty()) {
      late.remove().run();
    }
  }

  @Override
  public long nanoTime() {
    return host.nanoTime();
  }

  @Override
  public Cancellable schedule(Duration delay, Runnable task) {
    boolean[] cancelled = {false};
    host.after(
        delay,
        () ->
            receive(() -> {
              if (!cancelled[0]) {
                task.run();
              }
            }));
    return () -> cancelled[0] = true;
  }

  @Override
  public TimeSource time() {
    return this;
  }

  @Override
  public Executor callbackExecutor() {
    return task -> schedule(Duration.ZERO, task);
  }

  @Override
  public RandomGenerator random() {
    return host.entropy();
  }

  @Override
  public void close() {
    // There is nothing to release.
  }
}
