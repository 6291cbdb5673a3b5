package io.holdfast.lock.spring.internal.transaction;

import io.holdfast.lock.spring.internal.checks.CallSite;
import io.holdfast.lock.spring.internal.checks.Finding;
import io.holdfast.lock.spring.internal.method.NamePattern;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Where the application acquires or releases a lock in code, within a transaction.
 *
 * @param site the line that calls the lock client
 * @param callers the lines between the owner and that line, innermost first. They show who uses a
 *     helper
 * @param owner the method that has begun the transaction
 */
record LockCall(CallSite site, List<CallSite> callers, String owner) {

  /** Returns the call that this thread is making; null if it is not the application's. */
  static @Nullable LockCall in(WritingTransaction transaction) {
    CallSite site = CallStack.lockCaller();
    if (site == null) {
      return null;
    }
    String owner = Objects.requireNonNullElse(transaction.owner(), site.place());
    return new LockCall(
        site, owner.equals(site.place()) ? List.of() : CallStack.helperCallers(owner), owner);
  }

  private boolean isOfOwner() {
    return owner.equals(site.place());
  }

  /** Returns the words for the transaction in a sentence whose subject is the site. */
  String transaction() {
    return isOfOwner() ? "its transaction" : "the transaction of " + owner;
  }

  Finding finding(String kind, List<String> lockNames, String problem, String advice) {
    // Each line that calls a helper needs its own fix.
    String place = isOfOwner() ? owner : site.place() + "@" + callers + "@" + owner;
    String calledFrom =
        callers.isEmpty()
            ? ""
            : callers.stream()
                .map(CallSite::toString)
                .collect(Collectors.joining(", which is called from ", ". It is called from ", ""));
    return new Finding(kind, place, site.line(), problem + calledFrom, advice)
        .ofLocks(lockNames, NamePattern.guess(lockNames));
  }
}
