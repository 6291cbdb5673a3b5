package io.holdfast.examples.safetylab;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import java.time.Duration;
import java.util.function.Consumer;

/** Uses Holdfast's lock client, as any service does. */
record Holdfast(SimulatedProcess process, LockClient locks) implements Contender {

  private static final Duration RETRY_DELAY = Duration.ofMillis(100);

  @Override
  public void acquire(Consumer<HeldLock> granted) {
    locks
        .lock(Simulation.LOCK)
        .acquireAsync()
        .whenComplete((lease, failure) -> {
          if (failure == null) {
            granted.accept(new Held(lease));
          } else {
            process.schedule(RETRY_DELAY, () -> acquire(granted));
          }
        });
  }

  private record Held(Lease lease) implements HeldLock {
    @Override
    public boolean isHeld() {
      return lease.isHeld();
    }

    @Override
    public long fencingToken() {
      return lease.fencingToken();
    }

    @Override
    public void onLost(Runnable task) {
      lease.onLost(loss -> task.run());
    }

    @Override
    public void release() {
      lease.releaseAsync();
    }
  }
}
