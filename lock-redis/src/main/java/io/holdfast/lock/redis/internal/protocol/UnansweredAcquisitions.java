package io.holdfast.lock.redis.internal.protocol;

import io.holdfast.lock.engine.runtime.Stages;
import io.holdfast.lock.internal.Durations;
import io.holdfast.lock.redis.RedisScript;
import io.holdfast.lock.redis.internal.script.RedisKeys;
import io.holdfast.lock.redis.internal.script.ScriptArguments;
import io.holdfast.lock.redis.internal.script.ScriptExecutor;
import io.holdfast.lock.redis.internal.script.Scripts;
import io.holdfast.lock.spi.BackendException;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.LockKind.Family;
import io.holdfast.lock.spi.TimeSource;
import io.holdfast.lock.spi.TimeSource.Cancellable;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests for locks, and holds them back from a server whose replies do not arrive. Such
 * a server may still run each request. Each retry would then take or extend a lock that this client
 * cannot use, and block all other clients.
 *
 * <p>After two seconds without a reply, a request is sent only if the server has first replied to a
 * read. The read belongs to the same call, so no call fails because of an outage that has ended.
 * Thread-safe.
 */
final class UnansweredAcquisitions {

  private static final long PATIENCE_NANOS = Duration.ofSeconds(2).toNanos();

  private final ScriptExecutor redis;
  private final RedisKeys keys;
  private final ScriptArguments arguments;
  private final TimeSource time;
  private final Duration requestTimeout;

  /** By slot, when the first request failed that no reply has followed. Usually empty. */
  private final Map<Integer, Long> silentSince = new ConcurrentHashMap<>();

  UnansweredAcquisitions(
      ScriptExecutor redis,
      RedisKeys keys,
      ScriptArguments arguments,
      TimeSource time,
      Duration requestTimeout) {
    this.redis = redis;
    this.keys = keys;
    this.arguments = arguments;
    this.time = time;
    this.requestTimeout = requestTimeout;
  }

  /** Runs the script of an acquisition. The caller passes the result to {@link #onResult}. */
  CompletionStage<List<Long>> send(LeaseKey key, RedisScript script, String[] request) {
    Long since = silentSince.isEmpty() ? null : silentSince.get(slot(key));
    return since == null || time.nanoTime() - since < PATIENCE_NANOS
        ? redis.run(script, arguments.keys(key), request)
        : sendAfterRead(key, script, request);
  }

  /** Notes a reply, or a failure. Only a request that may have run without a reply counts. */
  void onResult(LeaseKey key, @Nullable Throwable failure) {
    if (failure == null) {
      if (!silentSince.isEmpty()) {
        silentSince.remove(slot(key));
      }
    } else if (Stages.unwrap(failure) instanceof BackendException known
        && known.isRetryable()
        && !known.isWithoutEffect()) {
      silentSince.putIfAbsent(slot(key), time.nanoTime());
    }
  }

  private int slot(LeaseKey key) {
    return keys.profile().isSharded() ? arguments.slot(key) : 0;
  }

  private CompletionStage<List<Long>> sendAfterRead(
      LeaseKey key, RedisScript script, String[] request) {
    long deadline = time.nanoTime() + requestTimeout.toNanos();
    String[] mutex = {keys.holders(Family.MUTEX, key.lockName())};
    return redis
        .run(Scripts.IS_LOCKED, mutex)
        .exceptionally(UnansweredAcquisitions::requireReply)
        .thenCompose(
            reply -> {
              silentSince.remove(slot(key));
              return until(deadline, redis.run(script, arguments.keys(key), request));
            });
  }

  /** A permanent failure is a reply, too. */
  private static List<Long> requireReply(Throwable failure) {
    if (Stages.unwrap(failure) instanceof BackendException known && known.isRetryable()) {
      throw known.withoutEffect();
    }
    return List.of();
  }

  /** Both requests share one timeout, because the call that waits for them has only one. */
  private CompletionStage<List<Long>> until(long deadline, CompletionStage<List<Long>> request) {
    CompletableFuture<List<Long>> result = new CompletableFuture<>();
    Cancellable timeout =
        time.schedule(
            Duration.ofNanos(Math.max(0, deadline - time.nanoTime())),
            () ->
                result.completeExceptionally(
                    BackendException.transientFailure(
                        "no reply within " + Durations.exact(requestTimeout), null)));
    request.whenComplete(
        (reply, failure) -> {
          timeout.cancel();
          Stages.complete(result, reply, failure);
        });
    return result;
  }
}
