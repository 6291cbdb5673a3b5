package io.holdfast.lock.engine.locks;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.DistributedReadWriteLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.engine.lease.LeaseDowngrade;
import io.holdfast.lock.engine.lease.LeaseHandle;
import io.holdfast.lock.spi.LockKind;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The default implementation of {@link DistributedReadWriteLock}. */
final class DefaultReadWriteLock implements DistributedReadWriteLock {

  private final LockFactory locks;
  private final LockOptions options;
  private final String name;

  DefaultReadWriteLock(LockFactory locks, String name, LockOptions options) {
    this.locks = locks;
    this.options = options;
    this.name = name;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public DistributedLock readLock() {
    return new DefaultDistributedLock(locks, name, LockKind.READ, options);
  }

  @Override
  public DistributedLock writeLock() {
    return new DefaultDistributedLock(locks, name, LockKind.WRITE, options);
  }

  @Override
  public Lease downgrade(Lease writeLease) {
    return newDowngrade(writeLease, Thread.currentThread()).await();
  }

  @Override
  public CompletionStage<Lease> downgradeAsync(Lease writeLease) {
    return newDowngrade(writeLease, null).toStage();
  }

  private LeaseDowngrade newDowngrade(Lease writeLease, @Nullable Thread ownerThread) {
    if (writeLease instanceof LeaseHandle handle
        && handle.isOf(locks.engine, LockKind.WRITE, name)) {
      handle.ensureHeld();
      return new LeaseDowngrade(locks.named, handle, options, ownerThread);
    }
    throw new IllegalArgumentException(
        "writeLease must be this client's lease of the write lock '%s', was %s"
            .formatted(name, writeLease));
  }
}
