package io.holdfast.examples.safetylab;

import io.holdfast.server.protocol.Reply;
import java.time.Duration;
import java.util.function.Consumer;

/** The usual first implementation: SET NX PX in a loop, and DEL after the work. */
record SetNx(SimulatedProcess process, Node node, String name, Duration leaseTime)
    implements Contender {

  private static final Duration RETRY_DELAY = Duration.ofMillis(100);

  @Override
  public void acquire(Consumer<HeldLock> granted) {
    node.request("SET", Simulation.KEY, name, "NX", "PX", Long.toString(leaseTime.toMillis()))
        .whenComplete((reply, failure) -> {
          if (reply instanceof Reply.Status) {
            granted.accept(new AssumedLock());
          } else {
            process.schedule(RETRY_DELAY, () -> acquire(granted));
          }
        });
  }

  /** Never notices that the lock is lost. */
  private final class AssumedLock implements HeldLock {
    @Override
    public boolean isHeld() {
      return true;
    }

    @Override
    public long fencingToken() {
      return 0;
    }

    @Override
    public void onLost(Runnable task) {}

    @Override
    public void release() {
      node.request("DEL", Simulation.KEY);
    }
  }
}
