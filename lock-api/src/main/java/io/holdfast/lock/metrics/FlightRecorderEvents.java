package io.holdfast.lock.metrics;

import io.holdfast.lock.LossReason;
import io.holdfast.lock.spi.LockEvents;
import io.holdfast.lock.spi.LockKind;
import java.util.Locale;
import jdk.jfr.FlightRecorder;
import org.jspecify.annotations.Nullable;

/**
 * Writes {@link LockWait}, {@link LockHold} and {@link LockLoss} events to flight recordings. While
 * no recording has them enabled, it records nothing of the acquisitions and leases that start then.
 * Thread-safe.
 */
final class FlightRecorderEvents implements LockEvents {

  private final String owner;

  /**
   * Creates a listener.
   *
   * @param owner the owner name of the client
   */
  FlightRecorderEvents(String owner) {
    this.owner = owner;
  }

  @Override
  public Acquiring acquiring(String group, LockKind kind, String lockName) {
    // The first event loads hundreds of classes. The compiler removes one that only answers this.
    if (!FlightRecorder.isInitialized() || !new LockWait().isEnabled()) {
      return Acquiring.UNHEARD;
    }
    LockWait wait = new LockWait();
    wait.lockName = lockName;
    wait.lockType = typeOf(kind);
    wait.owner = owner;
    wait.caller = Thread.currentThread();
    wait.begin();
    return new RecordedAcquiring(wait);
  }

  @Override
  public Holding holding(String group, LockKind kind, String lockName, long fencingToken) {
    if (!FlightRecorder.isInitialized()
        || (!new LockHold().isEnabled() && !new LockLoss().isEnabled())) {
      return Holding.UNHEARD;
    }
    LockHold hold = new LockHold();
    hold.lockName = lockName;
    hold.lockType = typeOf(kind);
    hold.owner = owner;
    hold.fencingToken = fencingToken;
    hold.begin();
    return new RecordedHolding(hold);
  }

  private static String typeOf(LockKind kind) {
    return switch (kind.type()) {
      case READ_WRITE -> kind.isExclusive() ? "write" : "read";
      default -> nameOf(kind.type());
    };
  }

  /** Returns a constant as in the tags of the meters, whose classes need Micrometer. */
  private static String nameOf(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  private record RecordedAcquiring(LockWait event) implements Acquiring {

    @Override
    public void heldBy(String owner) {
      event.holder = owner;
    }

    @Override
    public void ended(AcquireEnd end, @Nullable Throwable failure) {
      event.outcome = nameOf(end);
      event.commit();
    }
  }

  private record RecordedHolding(LockHold hold) implements Holding {

    @Override
    public void lost(LossReason reason) {
      hold.outcome = "lost";
      hold.commit();
      recordLoss(reason);
    }

    @Override
    public void lostAtRelease(LossReason reason) {
      recordLoss(reason);
    }

    private void recordLoss(LossReason reason) {
      LockLoss loss = new LockLoss();
      loss.lockName = hold.lockName;
      loss.lockType = hold.lockType;
      loss.owner = hold.owner;
      loss.fencingToken = hold.fencingToken;
      loss.reason = nameOf(reason);
      loss.commit();
    }

    @Override
    public void givenBack() {
      hold.outcome = "released";
      hold.commit();
    }
  }
}
