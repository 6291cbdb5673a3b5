package io.holdfast.lock.spring;

import io.holdfast.lock.spring.internal.call.CallLease;
import io.holdfast.lock.spring.internal.call.MissingLock;
import io.holdfast.lock.spring.internal.call.SharedLease;
import io.holdfast.lock.spring.internal.call.Transactions;
import io.holdfast.lock.spring.internal.transaction.ManagedTransactions;
import java.util.List;

/**
 * Asserts that code runs while a lock is held. A call within the same object bypasses the proxy and
 * takes no lock, and the check at startup does not find every such call. A method that needs the
 * lock can check that the lock is held:
 *
 * <pre>{@code LockAssert.assertHeld();}</pre>
 *
 * <p>Works on the thread of a {@link DistributedLock} method while the method is running. The
 * assertions do not work on threads that the method starts, nor in a Kotlin {@code suspend}
 * function, nor in operators of a {@code Mono} or {@code Flux} that run after the method has
 * returned.
 */
public final class LockAssert {

  private static final ThreadLocal<Boolean> ALL_PASS = ThreadLocal.withInitial(() -> false);
  private static final Transactions TRANSACTIONS = ManagedTransactions.ofThreads();

  private LockAssert() {}

  /**
   * Returns normally if this thread holds a lock whose lease is valid now.
   *
   * @throws IllegalStateException if this thread holds no lock
   * @throws io.holdfast.lock.LeaseLostException if the lease was lost
   */
  public static void assertHeld() {
    if (ALL_PASS.get()) {
      return;
    }
    CallLease innermost = CallLease.current();
    if (innermost == null) {
      throw new IllegalStateException(
          "This thread holds no @DistributedLock. " + MissingLock.advice());
    }
    innermost.ensureHeld();
  }

  /**
   * Does the same as {@link #assertHeld()} for the lock with the given name. The assertion also
   * passes after the locked method has returned, if the lock is kept until the active transaction
   * completes.
   *
   * @param lockName the full name, including the key
   * @throws IllegalStateException if this thread does not hold the lock
   * @throws io.holdfast.lock.LeaseLostException if the lease was lost
   */
  public static void assertHeld(String lockName) {
    if (ALL_PASS.get()) {
      return;
    }
    for (CallLease call = CallLease.current(); call != null; call = call.outer()) {
      if (call.names().contains(lockName)) {
        call.ensureHeld();
        return;
      }
    }
    for (SharedLease kept : TRANSACTIONS.kept(List.of(lockName))) {
      if (kept.has(lockName)) {
        kept.lease().ensureHeld();
        return;
      }
    }
    throw new IllegalStateException(
        "This thread does not hold lock '%s'. %s".formatted(lockName, MissingLock.advice()));
  }

  /** For unit tests that call a class without a proxy, and therefore without locks. */
  public static final class TestHelper {

    private TestHelper() {}

    /**
     * Disables or re-enables all assertions on this thread. Re-enable the assertions after each
     * test, because the thread also runs other tests.
     *
     * @param pass true to disable assertions before the test, false to enable assertions after the
     *     test
     */
    public static void makeAllAssertsPass(boolean pass) {
      if (pass) {
        ALL_PASS.set(true);
      } else {
        ALL_PASS.remove();
      }
    }
  }
}
