package io.holdfast.lock.spring;

import io.holdfast.lock.spring.internal.call.CallLease;
import io.holdfast.lock.spring.internal.call.SharedLease;
import io.holdfast.lock.spring.internal.call.Transactions;
import io.holdfast.lock.spring.internal.transaction.ManagedTransactions;
import java.util.ArrayList;
import java.util.List;

/**
 * A lock that the current call of a {@link DistributedLock} method holds.
 *
 * @param name the full name of the lock, including the key
 * @param fencingToken see {@link io.holdfast.lock.Lease#fencingToken()}
 * @param fenced whether database transactions check the token: see {@link DistributedLock#fenced()}
 */
public record HeldLock(String name, long fencingToken, boolean fenced) {

  private static final Transactions TRANSACTIONS = ManagedTransactions.ofThreads();

  /**
   * Returns the locks that are held on this thread: first the locks of the innermost locked call,
   * then the locks of the enclosing calls, and then the locks that only the active transaction
   * still holds. Empty outside a locked method.
   *
   * <p>This works only on the thread that runs the method. The locks are not visible on threads
   * that the method starts, or in operators of a {@code Mono} or {@code Flux} that run after the
   * method has returned.
   */
  public static List<HeldLock> current() {
    List<HeldLock> held = new ArrayList<>();
    for (CallLease call = CallLease.current(); call != null; call = call.outer()) {
      for (String name : call.names()) {
        for (SharedLease shared : call.leases()) {
          if (shared.has(name)) {
            held.add(new HeldLock(name, shared.fencingToken(name), call.operation().fenced()));
          }
        }
      }
    }
    for (SharedLease kept : TRANSACTIONS.kept()) {
      for (String name : kept.request().names()) {
        held.add(new HeldLock(name, kept.fencingToken(name), kept.request().operation().fenced()));
      }
    }
    return held.stream().distinct().toList();
  }
}
