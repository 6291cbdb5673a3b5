package io.holdfast.lock.engine.locks;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.DistributedSemaphore;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.engine.runtime.Engine;
import io.holdfast.lock.spi.LockKind;
import io.holdfast.lock.spi.PermitCount;
import io.holdfast.lock.spi.SynchronizerBackend;

/** The default implementation of {@link DistributedSemaphore}. */
final class DefaultSemaphore implements DistributedSemaphore {

  private final LockFactory locks;
  private final Engine engine;
  private final SynchronizerBackend backend;
  private final String name;
  private final LockKind onePermit;
  private final LockOptions options;

  DefaultSemaphore(
      LockFactory locks,
      SynchronizerBackend backend,
      String name,
      LockKind onePermit,
      LockOptions options) {
    this.locks = locks;
    this.engine = locks.engine;
    this.backend = backend;
    this.name = name;
    this.onePermit = onePermit;
    this.options = options;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public DistributedLock permits(int count) {
    LockKind kind = LockKind.permits(count, onePermit.capacity());
    return new DefaultDistributedLock(locks, name, kind, options);
  }

  @Override
  public int capacity() {
    return count().capacity();
  }

  @Override
  public int available() {
    PermitCount count = count();
    return (int) (count.capacity() - count.held());
  }

  private PermitCount count() {
    return engine.invokeAndWait(name, () -> backend.permits(name, onePermit.capacity()));
  }

  @Override
  public void changeCapacity(int capacity) {
    LockKind.permits(1, capacity); // Throws if the capacity is invalid.
    if (!backend.supportsCapacityChange()) {
      throw engine.unsupported("changeCapacity", "the new capacity in semaphore() on all clients");
    }
    engine.invokeAndWait(name, () -> backend.changeCapacity(name, capacity));
  }
}
