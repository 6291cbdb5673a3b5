package io.holdfast.lock;

import io.holdfast.lock.internal.Durations;
import io.holdfast.lock.internal.TimeoutDetail;
import java.time.Duration;

/** Writes the message of a timeout. Without formatters, because callers that poll create many. */
final class ContentionText {

  private ContentionText() {}

  static String of(String lockName, Duration waitTime, LockContention contention, String answer) {
    String holder = contention.holder() == null ? "another owner" : contention.holder();
    StringBuilder text =
        new StringBuilder("Lock '").append(lockName).append("' is held by ").append(holder);
    if (contention.heldFor() != null) {
      text.append(" for ").append(Durations.rounded(contention.heldFor()));
    }
    if (contention.waiters() > 0) {
      text.append(", ")
          .append(contention.waiters())
          .append(contention.waiters() == 1 ? " is waiting" : " are waiting");
    }
    text.append(": no lock after ").append(Durations.rounded(waitTime));
    boolean isSentence = TimeoutDetail.isSentence(answer);
    if (!answer.isEmpty() && !isSentence && contention.holder() == null) {
      text.append(" (").append(answer).append(')');
    }
    text.append('.');
    if (isSentence) {
      text.append(answer);
    }
    if (!contention.deadlock().isEmpty()) {
      text.append(" This is a deadlock.");
    }
    if (contention.deadlock().contains(lockName)) {
      text.append(" The holder is this thread itself; only asLock() is reentrant.");
    } else if (!contention.deadlock().isEmpty()) {
      text.append(
          " %s holds %s and waits for %s, which you hold: take them in one order, or use a multi-lock."
              .formatted(holder, lockName, String.join(", ", contention.deadlock())));
    }
    return text.toString();
  }
}
