package io.holdfast.lock.redlock;

import io.holdfast.lock.spi.LockKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Counts the votes of one attempt. Refusals and failures are counted separately, so that a failed
 * minority does not turn "held by another client" into "unavailable". Not thread-safe; the caller
 * holds a lock.
 */
final class VoteTally {

  /** The result of the votes so far. */
  enum Result {
    /** More votes are needed. */
    OPEN,
    /** A quorum granted the lock. */
    GRANTED,
    /**
     * One holder has the lock on a quorum; or every node has voted, and other clients hold parts of
     * it.
     */
    TAKEN,
    /** Too many nodes failed for a quorum to vote. */
    UNAVAILABLE
  }

  private final Quorum quorum;
  private final @Nullable Vote[] votes;
  private int granted;
  private int refused;
  private int failed;

  VoteTally(Quorum quorum) {
    this.quorum = quorum;
    this.votes = new Vote[quorum.nodes()];
  }

  /** Records a node's vote. Only its first vote counts. */
  void record(int node, Vote vote) {
    if (votes[node] != null) {
      return;
    }
    switch (vote) {
      case Vote.Granted _ -> granted++;
      case Vote.Refused _ -> refused++;
      case Vote.Failed _ -> failed++;
    }
    votes[node] = vote; // Last, because the first switch can run out of memory.
  }

  Result result() {
    if (quorum.isReachedBy(granted)) {
      return Result.GRANTED;
    }
    if (quorum.isLostWithout(failed)) {
      return Result.UNAVAILABLE;
    }
    // Without a holder on a quorum, only the remaining votes show who can get the lock.
    boolean allIn = granted + refused + failed == quorum.nodes();
    return allIn || quorum.isReachedBy(largestHolderShare()) ? Result.TAKEN : Result.OPEN;
  }

  /** Returns whether a majority has voted, and other clients have the votes that are missing. */
  boolean isSplit() {
    return result() == Result.OPEN && quorum.isReachedBy(granted + refused);
  }

  /** Returns whether any node has refused. */
  boolean isContended() {
    return refused > 0;
  }

  private int largestHolderShare() {
    int most = 0;
    for (Vote vote : votes) {
      if (vote instanceof Vote.Refused refusal) {
        most = Math.max(most, refusalsFor(refusal.holder()));
      }
    }
    return most;
  }

  /** Returns the name of the holder that has the lock on a quorum, or an empty string. */
  String holderName() {
    for (Vote vote : votes) {
      if (vote instanceof Vote.Refused refusal
          && quorum.isReachedBy(refusalsFor(refusal.holder()))) {
        return refusal.owner();
      }
    }
    return "";
  }

  private int refusalsFor(long holder) {
    int count = 0;
    for (Vote vote : votes) {
      count += vote instanceof Vote.Refused refusal && refusal.holder() == holder ? 1 : 0;
    }
    return count;
  }

  /** Returns whether a request for other slots of the semaphore might have been granted. */
  boolean hasWrongSlots() {
    int wrong = refusalsFor(Vote.Refused.SLOT_TAKEN);
    return wrong > 0 && !quorum.isLostWithout(refused - wrong + failed);
  }

  /** Returns the highest ticket among the refusals, or zero. */
  long highestTicket() {
    return Arrays.stream(votes)
        .mapToLong(vote -> vote instanceof Vote.Refused refusal ? refusal.ticket() : 0)
        .reduce(0, Math::max);
  }

  /** Returns whether this node has replied or failed. */
  boolean hasVoted(int node) {
    return votes[node] != null;
  }

  /** Returns whether this node has granted or refused the lock. */
  boolean hasReplied(int node) {
    return votes[node] instanceof Vote.Granted || isRefusedBy(node);
  }

  /** Returns whether another holder has the lock on this node. */
  boolean isRefusedBy(int node) {
    return votes[node] instanceof Vote.Refused;
  }

  /** Returns the number of nodes that granted the lock. */
  int granted() {
    return granted;
  }

  /** Returns whether too many nodes failed permanently for a retry to succeed. */
  boolean failedPermanently() {
    int permanent = 0;
    for (Vote vote : votes) {
      if (vote instanceof Vote.Failed failure && failure.permanent()) {
        permanent++;
      }
    }
    return quorum.isLostWithout(permanent);
  }

  /**
   * Returns whether one holder may have a quorum, counting the failed nodes as its own. Then only a
   * release or an expiry can free the lock. Otherwise several acquisitions blocked each other, and
   * all of them are about to withdraw.
   */
  boolean mayHaveHolder() {
    return quorum.isReachedBy(largestHolderShare() + failed);
  }

  /** Returns whether this attempt has votes, and no other client is seen to have a quorum. */
  boolean mayHaveBlockedOthers() {
    return granted > 0 && !quorum.isReachedBy(largestHolderShare());
  }

  /**
   * Returns the time until enough refusing nodes are free for a quorum; zero if their locks do not
   * expire.
   */
  Duration timeUntilQuorumFree() {
    List<Duration> ends = new ArrayList<>();
    for (Vote vote : votes) {
      if (vote instanceof Vote.Refused refusal && !refusal.heldFor().isNegative()) {
        ends.add(refusal.heldFor());
      }
    }
    ends.sort(null);
    int needed = quorum.size() - granted;
    return ends.size() < needed ? Duration.ZERO : ends.get(needed - 1);
  }

  /**
   * Returns a human-readable list of the nodes and their votes at this moment. The text is built
   * only when it is needed.
   */
  Supplier<String> describe(IntFunction<String> address, LockKind kind) {
    @Nullable Vote[] now = votes.clone();
    return () -> describe(now, address, kind);
  }

  private static String describe(
      @Nullable Vote[] votes, IntFunction<String> address, LockKind kind) {
    List<String> lines = new ArrayList<>();
    for (int node = 0; node < votes.length; node++) {
      Vote vote = votes[node];
      lines.add(address.apply(node) + " " + (vote == null ? "no reply yet" : vote.describe(kind)));
    }
    return String.join("; ", lines);
  }
}
