package io.holdfast.lock.spring.internal.transaction;

import io.holdfast.lock.Lease;
import io.holdfast.lock.spring.internal.checks.Finding;
import io.holdfast.lock.spring.internal.checks.Mistakes;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * Finds the mutexes and write locks that the application releases in code before the commit of a
 * writing transaction. A release must not fail, so the commit does. Used by the transaction's
 * thread, and only with spring-tx.
 */
public final class ReleaseCheck implements TransactionRecord.Part {

  static final String KIND = "release-before-commit";

  private record Pending(Finding finding, Mistakes mistakes) {}

  /** Weak, because a lease may be left to expire, and because leaks are found by collection. */
  private final Set<Lease> exempt = Collections.newSetFromMap(new WeakHashMap<>());

  /** The findings that count if the transaction commits, one for each call site. */
  private final Map<String, Pending> pending = new LinkedHashMap<>();

  private ReleaseCheck() {}

  private static ReleaseCheck ofTransaction() {
    return TransactionRecord.current().part(ReleaseCheck.class, ReleaseCheck::new);
  }

  /**
   * Exempts a lease of the active transaction, because {@link LockOrder} has judged its request.
   */
  public static void exempt(Lease lease) {
    ofTransaction().exempt.addAll(lease.parts());
  }

  /** Called before this thread frees the lock of a lease. */
  public static void onRelease(Lease lease, Mistakes mistakes) {
    if (TransactionRecord.isWriting()
        && !ofTransaction().exempt.remove(lease)
        && !mistakes.acceptsLocks(List.of(lease.lockName()))) {
      mistakes.attempt(() -> ofTransaction().check(lease.lockName(), mistakes));
    }
  }

  /**
   * Reports a call that would cancel reservations. Unlike a release, it can be refused at once.
   *
   * @throws IllegalStateException if the application refuses that
   */
  public static void reportCancellation(
      List<String> names, WritingTransaction transaction, Mistakes mistakes) {
    LockCall call = LockCall.in(transaction);
    if (call == null) {
      return;
    }
    String problem =
        ("%s cancels the reservation of lock '%s' before %s commits, so the next owner can read"
                + " old data and overwrite this update")
            .formatted(call.site(), names.get(0), call.transaction());
    String cure =
        "Call cancelReservation after %s has committed, or let the reservation expire"
            .formatted(call.owner());
    mistakes.report(call.finding(KIND, names, problem, cure).refusableIf(transaction.isCertain()));
  }

  private void check(String lockName, Mistakes mistakes) {
    WritingTransaction transaction = WritingTransaction.ofThread(/* isWriterJoining= */ false);
    LockCall call = transaction == null ? null : LockCall.in(transaction);
    if (call == null) {
      return;
    }
    String problem =
        ("%s releases lock '%s' before %s commits, so the next holder can read old data and"
                + " overwrite this update")
            .formatted(call.site(), lockName, call.transaction());
    String cure = "Release the lock after %s has returned".formatted(call.owner());
    Finding finding = call.finding(KIND, List.of(lockName), problem, cure);
    if (TestTransactions.isCurrent() || CallStack.isThroughAdapter()) {
      mistakes.warn(finding); // The transaction of a test has no commit that could fail.
    } else if (mistakes.needsReport(finding)) {
      pending.putIfAbsent(finding.key(), new Pending(finding, mistakes));
    }
  }

  @Override
  public void beforeCommit() {
    List<Pending> all = warnOfPending(); // All findings are logged before the first refusal.
    all.forEach(each -> each.mistakes().report(each.finding()));
  }

  /** Logs what the application's own callbacks have released before the commit. */
  @Override
  public void afterCommit() {
    warnOfPending();
  }

  private List<Pending> warnOfPending() {
    List<Pending> all = List.copyOf(pending.values());
    pending.clear();
    all.forEach(each -> each.mistakes().warn(each.finding()));
    return all;
  }
}
