package io.holdfast.lock.spring.internal.transaction;

import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.spring.internal.call.SharedLease;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.springframework.transaction.support.TransactionSynchronization;

/**
 * The leases that one transaction holds until it has completed. Thread-safe, because some
 * transaction managers complete a transaction on another thread. Cannot be loaded without
 * spring-tx.
 */
public final class KeptLeases implements TransactionRecord.Part {

  private final Set<SharedLease> leases = new LinkedHashSet<>();
  private final Map<String, List<SharedLease>> byName = new HashMap<>();

  /** The leases of the calls that could not guard the commit, because it was hidden from them. */
  private final List<SharedLease> unguarded = new ArrayList<>(0);

  /** Makes a transaction a user of the lease. */
  static void keep(TransactionRecord transaction, SharedLease lease) {
    KeptLeases kept = transaction.part(KeptLeases.class, KeptLeases::new);
    transaction.afterCompletion(status -> {
      if (status == TransactionSynchronization.STATUS_ROLLED_BACK) {
        lease.markRolledBack();
      }
      kept.remove(lease);
      lease.leave();
    });
    lease.join();
    kept.add(lease);
    if (transaction.isHidden() && lease.request().operation().rollsBackOnLoss()) {
      kept.unguarded.add(lease);
    }
  }

  @Override
  public void beforeCommit() {
    for (SharedLease lease : unguarded) {
      LeaseLostException loss = lease.loss();
      if (loss != null) {
        throw loss;
      }
    }
  }

  /** Returns the leases of each transaction of this thread that has any, outermost first. */
  static List<KeptLeases> ofThread() {
    List<KeptLeases> all = new ArrayList<>(0);
    for (TransactionRecord each = TransactionRecord.innermost();
        each != null;
        each = each.outer()) {
      KeptLeases kept = each.find(KeptLeases.class);
      if (kept != null && !kept.isEmpty()) {
        all.addFirst(kept);
      }
    }
    return all;
  }

  public synchronized void add(SharedLease lease) {
    leases.add(lease);
    for (String name : lease.request().names()) {
      byName.computeIfAbsent(name, any -> new ArrayList<>(1)).add(lease);
    }
  }

  public synchronized void remove(SharedLease lease) {
    leases.remove(lease);
    for (String name : lease.request().names()) {
      List<SharedLease> ofName = byName.get(name);
      if (ofName != null) {
        ofName.remove(lease);
      }
    }
  }

  private synchronized boolean isEmpty() {
    return leases.isEmpty();
  }

  /** Copies all leases, oldest first. */
  synchronized void copyTo(Collection<SharedLease> target) {
    target.addAll(leases);
  }

  /** Copies the leases that hold a lock with one of the names. */
  public synchronized void copyTo(Collection<SharedLease> target, List<String> names) {
    for (String name : names) {
      target.addAll(byName.getOrDefault(name, List.of()));
    }
  }
}
