package io.holdfast.lock.redis.internal.protocol;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.engine.runtime.Stages;
import io.holdfast.lock.redis.internal.script.RedisKeys;
import io.holdfast.lock.redis.internal.script.ScriptArguments;
import io.holdfast.lock.redis.internal.script.ScriptExecutor;
import io.holdfast.lock.redis.internal.script.Scripts;
import io.holdfast.lock.spi.LeaseKey;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/**
 * Takes many mutexes of one server with acquire-many.lua. A script blocks the server for less than
 * a millisecond, so more mutexes need several scripts. These are sent together, and each checks
 * that the one before it has taken all its mutexes.
 */
record BatchAcquisition(ScriptExecutor redis, RedisKeys keys, ScriptArguments arguments) {

  /** The most mutexes of one request. Other requests of the client wait behind its scripts. */
  static final int MAX_MUTEXES = 4 * RedisBackend.BATCH_SIZE;

  /**
   * The reply of one script.
   *
   * @param from the position of its first mutex
   * @param end the position of its first busy mutex, or else the one after its last mutex
   * @param fencingToken zero if it has taken no mutex
   * @param isRetained whether the busy mutex is retained
   */
  record Reply(int from, int end, long fencingToken, long serverMicros, boolean isRetained) {}

  /** Returns the replies up to that of the first script that has found a busy mutex. */
  CompletionStage<List<Reply>> of(List<LeaseKey> mutexes, String content, boolean isAllOrNone) {
    List<CompletableFuture<List<Long>>> answers = new ArrayList<>();
    for (int from = 0; from < mutexes.size(); from += RedisBackend.BATCH_SIZE) {
      List<LeaseKey> some =
          mutexes.subList(from, Math.min(mutexes.size(), from + RedisBackend.BATCH_SIZE));
      LeaseKey previous = from == 0 ? null : mutexes.get(from - 1);
      answers.add(
          redis
              .run(
                  Scripts.ACQUIRE_MANY,
                  keys.acquired(some, previous),
                  arguments.acquireMany(some, content, isAllOrNone, previous))
              .toCompletableFuture());
    }
    return Stages.allOf(answers.stream())
        .handle((done, failure) -> {
          if (failure == null) {
            return replies(answers);
          }
          Throwable cause = Stages.unwrap(failure);
          boolean mayHaveEffect = !answers.stream().allMatch(BatchAcquisition::hasNoEffect);
          throw new CompletionException(
              mayHaveEffect ? ReplicaAcknowledger.afterGrant(cause) : cause);
        });
  }

  private static boolean hasNoEffect(CompletableFuture<List<Long>> answer) {
    return answer
        .handle((reply, failure) ->
            Stages.unwrap(failure) instanceof BackendException known && known.isWithoutEffect())
        .join();
  }

  private static List<Reply> replies(List<CompletableFuture<List<Long>>> answers) {
    List<Reply> replies = new ArrayList<>();
    int from = 0;
    for (CompletableFuture<List<Long>> answer : answers) {
      List<Long> values = answer.join();
      int free = Math.toIntExact(values.get(0));
      replies.add(new Reply(from, from + free, values.get(1), values.get(2), values.get(3) == 1));
      if (free < RedisBackend.BATCH_SIZE) {
        break;
      }
      from += free;
    }
    return replies;
  }
}
