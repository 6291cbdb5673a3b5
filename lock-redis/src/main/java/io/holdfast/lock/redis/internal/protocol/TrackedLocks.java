package io.holdfast.lock.redis.internal.protocol;

import io.holdfast.lock.redis.internal.script.RedisKeys;
import io.holdfast.lock.redis.internal.script.ScriptArguments;
import io.holdfast.lock.redis.internal.script.ScriptExecutor;
import io.holdfast.lock.redis.internal.script.Scripts;
import io.holdfast.lock.redis.internal.script.Words;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.RenewalReply;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Tracks the locks that this client holds, so that the server reports when others change them.
 *
 * <p>The keys are read after each renewal, because every write ends the tracking of a key. The
 * first renewal follows half a second after the grant, so a shorter lease costs nothing. Only locks
 * with a single holder are tracked: the key of a lock that several may hold changes with each of
 * them.
 *
 * <p>Redis tracks a key until it is written, even for a client that is gone. So a release deletes
 * the lock, and writes and deletes the queue if the client wanted to retain it. Only a crash while
 * a lock is retained leaves an entry, until another client waits for that lock.
 *
 * @param onChanged receives the key of a lock that was deleted before it was tracked
 */
record TrackedLocks(
    ScriptExecutor redis,
    RedisKeys keys,
    Recalls recalls,
    ScriptArguments arguments,
    Consumer<String> onChanged) {

  /** Called when a lock was granted that this client may retain. */
  void onRetainable(LeaseKey granted) {
    List<String> name = List.of(granted.lockName());
    String lock = keys.lock(granted);
    // The lock counts twice, so that the sum tells which of the two keys exist.
    CompletionStage<Long> existing = redis.track(lock, lock, keys.queues(name)[0]);
    existing.whenComplete((count, failure) -> {
      if (failure != null || count != 2) { // The lock is missing, or others wait.
        track(List.of(granted));
        recalls.trackQueues(name);
      } else {
        recalls.untrackEnded(name);
      }
    });
  }

  /** Called with the replies to a renewal of locks in one slot. */
  void onRenewed(List<LeaseKey> leases, List<RenewalReply> replies) {
    if (!arguments.isTracked()) {
      return;
    }
    List<LeaseKey> held = new ArrayList<>(leases.size());
    for (int i = 0; i < leases.size(); i++) {
      LeaseKey lease = leases.get(i);
      if (replies.get(i) == RenewalReply.RENEWED && lease.kind().isExclusive()) {
        held.add(lease);
      }
    }
    track(held);
    recalls.onRenewed(leases, replies);
  }

  /** Tracks locks of one slot that have just been confirmed. */
  void track(List<LeaseKey> held) {
    if (held.isEmpty()) {
      return;
    }
    Words locks = keys.lockWords(held);
    redis
        .track(locks)
        .thenAccept(existing -> {
          if (existing < locks.size()) {
            untrackMissing(locks.toArray());
          }
        });
  }

  /**
   * A lock was released or deleted in the meantime. Its key may never be written again. If the
   * server does not say which one it is, all are verified.
   */
  private void untrackMissing(String... locks) {
    redis
        .run(Scripts.UNTRACK, locks)
        .whenComplete((missing, failure) -> {
          for (int i = 0; i < locks.length; i++) {
            if (failure != null || missing.get(i) == 1) {
              onChanged.accept(locks[i]);
            }
          }
        });
  }
}
