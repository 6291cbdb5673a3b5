package io.holdfast.lock;

import java.util.concurrent.CompletionStage;

/**
 * A lock that either any number of readers or one writer can hold: several leases of the
 * {@linkplain #readLock() read lock} can be valid at a time, or a single lease of the {@linkplain
 * #writeLock() write lock}.
 *
 * <p>Waiters are served in FIFO order: a reader queues behind a writer that already waits, so
 * neither starves, and consecutive readers are served together. A lease does not belong to a
 * thread: a thread that has a read lease and requests a write lease, or the reverse, waits until
 * the wait time ends. The {@linkplain DistributedLock#asLock() views} of the two locks are
 * reentrant: the writer may also lock the read lock. To continue reading after a write, {@linkplain
 * #downgrade downgrade} the lease. A read lease cannot be upgraded, because two readers that both
 * tried would deadlock.
 *
 * <p>A read-write lock is independent of a mutex with the same name.
 */
public interface DistributedReadWriteLock {

  /** Returns the name. */
  String name();

  /** Returns the lock that readers share. */
  DistributedLock readLock();

  /** Returns the exclusive lock for writers. */
  DistributedLock writeLock();

  /**
   * Returns the {@linkplain DistributedLock#asReentrantLock() reentrant views} of both locks, for
   * code that uses {@link java.util.concurrent.locks.ReadWriteLock}.
   */
  default ReentrantDistributedReadWriteLock asReadWriteLock() {
    return new ReadWriteViews(readLock().asReentrantLock(), writeLock().asReentrantLock());
  }

  /**
   * Replaces a write lease by a read lease in one step, so that no other writer can acquire the
   * lock in between. Readers at the head of the queue are served at the same time. Blocks for at
   * most one request timeout, or three on a quorum, and is not interruptible.
   *
   * @param writeLease a lease of this lock's write lock, which this method releases
   * @return the read lease, with a new fencing token; the caller must close this lease
   * @throws IllegalArgumentException if the lease is not a write lease of this lock and client
   * @throws IllegalStateException if the lease was released
   * @throws LeaseLostException if the lease was lost; then the lock is not held
   * @throws LockUnavailableException if the backend did not reply; then both leases are released
   */
  @CheckReturnValue
  Lease downgrade(Lease writeLease);

  /**
   * Downgrades as {@link #downgrade} does, without blocking. The stage completes on a callback
   * thread. If its future is cancelled or times out, both leases are released.
   *
   * @param writeLease a lease of this lock's write lock
   */
  @CheckReturnValue
  CompletionStage<Lease> downgradeAsync(Lease writeLease);
}
