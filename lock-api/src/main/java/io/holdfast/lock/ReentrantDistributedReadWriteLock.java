package io.holdfast.lock;

import java.util.concurrent.locks.ReadWriteLock;

/**
 * A {@link ReadWriteLock} whose locks are the reentrant views of a {@link
 * DistributedReadWriteLock}. Created by {@link DistributedReadWriteLock#asReadWriteLock()}.
 *
 * <p>The writer may also lock the read lock, and keeps the read lock after unlocking the write
 * lock. Until then, both share one lease, so other threads see only the write lock. A reader cannot
 * get the write lock. Thread-safe.
 */
public interface ReentrantDistributedReadWriteLock extends ReadWriteLock {

  @Override
  ReentrantDistributedLock readLock();

  @Override
  ReentrantDistributedLock writeLock();
}
