package io.holdfast.lock.engine.moving;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.LockType;
import io.holdfast.lock.engine.runtime.RenewalReplies;
import io.holdfast.lock.engine.runtime.Stages;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.LockBackend;
import io.holdfast.lock.spi.LockId;
import io.holdfast.lock.spi.LockKind;
import io.holdfast.lock.spi.Renewal;
import io.holdfast.lock.spi.RenewalReply;
import io.holdfast.lock.spi.SynchronizerBackend;
import io.holdfast.lock.spi.Turn;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One of the two places of a move.
 *
 * @param name "previous" or "current", for messages
 */
record Side(String name, LockBackend backend) {

  SynchronizerBackend synchronizers() {
    return backend.synchronizers().orElseThrow();
  }

  /** Sends a request. If the request fails, the message names this side. */
  <T extends @Nullable Object> CompletionStage<T> send(Function<Side, CompletionStage<T>> request) {
    return Stages.invoke(() -> request.apply(this))
        .exceptionallyCompose(failure -> CompletableFuture.failedStage(named(failure)));
  }

  /** Renews halves. Never fails, because a failure must not hide a loss on the other side. */
  CompletionStage<List<RenewalReply>> renew(List<Renewal> renewals) {
    List<Renewal> sent =
        renewals.stream()
            .filter(this::accepts)
            .map(one -> new Renewal(translate(one.key()), one.leaseTime(), one.shortening()))
            .toList();
    CompletionStage<List<RenewalReply>> request =
        sent.isEmpty()
            ? CompletableFuture.completedStage(List.of())
            : Stages.invoke(() -> backend.renew(sent));
    return request
        .exceptionally(failure ->
            new RenewalReplies(Collections.nCopies(sent.size(), RenewalReply.FAILED), failure))
        .thenApply(replies -> {
          Iterator<RenewalReply> next = replies.iterator();
          return new RenewalReplies(
              renewals.stream()
                  .map(one -> accepts(one) ? next.next() : RenewalReply.RENEWED)
                  .toList(),
              named(RenewalReplies.causeOf(replies)));
        });
  }

  /**
   * A change on the other side makes the engine verify its leases, with a lease time of zero. A
   * quorum has no such request, so only its next renewal verifies its half.
   */
  private boolean accepts(Renewal renewal) {
    return !renewal.leaseTime().isZero() || hasElections();
  }

  /** Raises the fencing counter for a half that has just been granted or renewed. */
  CompletionStage<Boolean> raiseCounter(LeaseKey key, long token) {
    return backend.raiseCounter(translate(key), token);
  }

  /** Returns the same failure with the name of this side in its message. */
  private Throwable named(Throwable failure) {
    if (!(Stages.unwrap(failure) instanceof BackendException known)) {
      return Stages.unwrap(failure);
    }
    String message = this + " failed: " + known.getMessage();
    BackendException named =
        known.isRetryable()
            ? BackendException.transientFailure(message, known)
            : BackendException.permanentFailure(message, known);
    return known.isWithoutEffect() ? named.withoutEffect() : named;
  }

  /**
   * Returns the key for this side, which neither retains the lock nor reserves fencing tokens. A
   * further lease of one grant would have a token that the other side's counter has not reached.
   */
  LeaseKey translate(LeaseKey key) {
    Turn turn = new Turn(key.turn().since(), key.turn().fair(), /* reservedTokens= */ 0);
    return new LeaseKey(
        key.lockName(), translate(key.kind()), key.token(), key.leaseTime(), key.waitTime(), turn);
  }

  LockId translate(LockId lock) {
    return lock.type() == LockType.ELECTION
        ? LockId.of(translate(LockKind.LEADERSHIP), lock.lockName())
        : lock;
  }

  /** Returns the kind that this side's own clients use. On a quorum, an election is a mutex. */
  LockKind translate(LockKind kind) {
    return kind.type() == LockType.ELECTION && !hasElections() ? LockKind.MUTEX : kind;
  }

  /** Returns false for a quorum. */
  boolean hasElections() {
    return synchronizers().supports(LockType.ELECTION);
  }

  @Override
  public String toString() {
    return "the %s side (%s)".formatted(name, backend.description());
  }
}
