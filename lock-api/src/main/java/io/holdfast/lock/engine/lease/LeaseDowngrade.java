package io.holdfast.lock.engine.lease;

import io.holdfast.lock.Guarantee;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.LossReason;
import io.holdfast.lock.engine.runtime.Engine;
import io.holdfast.lock.engine.runtime.PendingOperation;
import io.holdfast.lock.engine.runtime.Stages;
import io.holdfast.lock.spi.AcquireReply;
import io.holdfast.lock.spi.BlockingWait;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.LockKind;
import io.holdfast.lock.spi.SynchronizerBackend;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Replaces a write lease by a read lease. Sends a single request. If its reply is lost, it is
 * unknown which of the two is held, so both are released.
 */
public final class LeaseDowngrade {

  private final NamedLocks locks;
  private final Engine engine;
  private final LeaseHandle writeLease;
  private final LeaseKey readKey;
  private final LockOptions options;
  private final @Nullable Thread ownerThread;
  private final Supplier<String> site = LeakDetector.callSite();

  public LeaseDowngrade(
      NamedLocks locks, LeaseHandle writeLease, LockOptions options, @Nullable Thread ownerThread) {
    this.locks = locks;
    this.engine = locks.engine;
    this.writeLease = writeLease;
    this.readKey =
        new LeaseKey(
            writeLease.lockName(),
            LockKind.READ,
            engine.newToken(),
            options.leaseTime(),
            Duration.ZERO);
    this.options = options;
    this.ownerThread = ownerThread;
  }

  /** Waits for the read lease. Keeps the interrupt status. */
  public Lease await() {
    engine.requireMayBlock(readKey.lockName());
    return result(BlockingWait.join(start()));
  }

  public CompletionStage<Lease> toStage() {
    return new Started(start()).toStage(engine.callbacks, this::result);
  }

  /** The request cannot be taken back, so a cancellation releases the read lease that it gets. */
  private record Started(CompletionStage<Outcome> outcome) implements PendingOperation<Outcome> {

    @Override
    public void cancel() {
      outcome.thenAccept(how -> {
        if (how instanceof Outcome.Granted granted) {
          granted.lease().releaseQuietly();
        }
      });
    }
  }

  private CompletionStage<Outcome> start() {
    SynchronizerBackend backend = engine.requireSynchronizers("read-write locks");
    LeaseKey writeKey = writeLease.managedLease().grant().beginDowngrade();
    return engine
        .invokeWithTimeout(() -> backend.exchange(writeKey, readKey))
        .handle(this::onReply)
        .exceptionally(this::releaseBoth)
        .thenCompose(this::dropWriteGrant);
  }

  /** A quorum still has the write lock, which must outlast its lease and that lease's renewals. */
  private CompletionStage<Outcome> dropWriteGrant(Outcome outcome) {
    if (outcome instanceof Outcome.Granted granted) {
      LeaseKey writeKey = writeLease.managedLease().grant().key();
      if (granted.lease().guarantee() instanceof Guarantee.Quorum) {
        return engine
            .invokeWithTimeout(() -> engine.backend.release(writeKey))
            .handle((reply, failure) -> {
              if (failure != null) {
                engine.cleanup.release(writeKey);
              }
              return outcome;
            });
      }
      engine.backend.forget(writeKey);
    }
    return CompletableFuture.completedStage(outcome);
  }

  private Outcome onReply(@Nullable AcquireReply reply, @Nullable Throwable failure) {
    switch (reply) {
      case null -> {
        return releaseBoth(failure);
      }
      case AcquireReply.Taken _ -> writeLease.managedLease().grant().onLost(LossReason.GONE);
      case AcquireReply.Granted grant -> {
        LeaseHandle lease = locks.lease(readKey, options, ownerThread, grant);
        if (writeLease.endDowngraded()) {
          return new Outcome.Granted(lease);
        }
        // The write lease ended in the meantime, and its holder has been notified.
        lease.releaseQuietly();
      }
    }
    return new Outcome.Cancelled();
  }

  private Outcome releaseBoth(@Nullable Throwable failure) {
    engine.cleanup.release(readKey, true); // The request may still run, between the two releases.
    writeLease.releaseQuietly();
    return new Outcome.Unavailable(Stages.unwrap(failure));
  }

  /** Returns the read lease, or throws the reason why there is none. */
  private Lease result(Outcome outcome) {
    if (outcome instanceof Outcome.Granted granted) {
      return granted.lease().acquiredAt(site);
    }
    if (outcome instanceof Outcome.Unavailable unavailable) {
      throw new LockUnavailableException(
          readKey.lockName(), engine.backend.description(), unavailable.cause());
    }
    writeLease.ensureHeld();
    throw new AssertionError("the write lease is valid although the downgrade failed");
  }
}
