package io.holdfast.lock.redis.internal.protocol;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.redis.internal.script.RedisKeys;
import io.holdfast.lock.redis.internal.script.ScriptArguments;
import io.holdfast.lock.redis.internal.script.ScriptExecutor;
import io.holdfast.lock.redis.internal.script.Scripts;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.LockKind;
import io.holdfast.lock.spi.ReleaseReply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Releases many grants with few commands: one for all mutexes of a server, or of a slot in a
 * cluster. Other locks need a command each, because their release also serves the waiters of the
 * lock. So does every lock behind a sharding proxy.
 */
record BatchRelease(
    ScriptExecutor redis,
    RedisKeys keys,
    ScriptArguments arguments,
    Function<LeaseKey, CompletionStage<ReleaseReply>> oneByOne) {

  /** Returns a reply for each grant, in the same order. */
  List<CompletionStage<ReleaseReply>> of(List<LeaseKey> grants) {
    Map<LeaseKey, CompletionStage<ReleaseReply>> replies = new HashMap<>();
    Map<Integer, List<LeaseKey>> bySlot = new LinkedHashMap<>();
    for (LeaseKey grant : grants) {
      if (grant.kind().equals(LockKind.MUTEX) && !keys.profile().hasHiddenShards()) {
        bySlot.computeIfAbsent(keys.slot(grant.lockName()), any -> new ArrayList<>()).add(grant);
      } else {
        replies.put(grant, oneByOne.apply(grant));
      }
    }
    for (List<LeaseKey> part : bySlot.values()) {
      if (part.size() == 1) {
        replies.put(part.get(0), oneByOne.apply(part.get(0)));
      } else {
        releaseSlot(part, replies);
      }
    }
    return grants.stream().map(grant -> Objects.requireNonNull(replies.get(grant))).toList();
  }

  private void releaseSlot(
      List<LeaseKey> part, Map<LeaseKey, CompletionStage<ReleaseReply>> replies) {
    CompletionStage<List<Long>> answers =
        redis.run(Scripts.RELEASE_MANY, keys.mutexes(part), arguments.releaseMany(part));
    for (int i = 0; i < part.size(); i++) {
      LeaseKey grant = part.get(i);
      int place = i;
      replies.put(grant, answers.thenCompose(all -> reply(grant, all.get(place))));
    }
  }

  private CompletionStage<ReleaseReply> reply(LeaseKey grant, long code) {
    return code == 4
        ? CompletableFuture.failedStage(
            BackendException.transientFailure(
                "lock '%s' could not be read at %s".formatted(grant.lockName(), redis.address()),
                null))
        : CompletableFuture.completedStage(RedisBackend.releaseReply(code));
  }
}
