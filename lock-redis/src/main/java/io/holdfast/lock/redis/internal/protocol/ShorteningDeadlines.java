package io.holdfast.lock.redis.internal.protocol;

import io.holdfast.lock.engine.runtime.Cleanup;
import io.holdfast.lock.engine.runtime.RateLimit;
import io.holdfast.lock.internal.Durations;
import io.holdfast.lock.redis.internal.script.RedisKeys;
import io.holdfast.lock.redis.internal.script.ScriptExecutor;
import io.holdfast.lock.redis.internal.script.Scripts;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.Renewal;
import io.holdfast.lock.spi.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the deadline for a renewal that shortens a lease, by reading the server's clock first.
 * Without a deadline, this could happen:
 *
 * <pre>
 * renew(4 s)   the connection is lost with the request
 * renew(25 s)  is confirmed on the next connection, and again a second later
 *              the first request arrives, and 4 s later the lock is free
 * </pre>
 *
 * <p>Reading the clock costs a round trip. If there is no time for a second round trip, or if the
 * second request misses its deadline, the lock keeps its longer time.
 *
 * <p>Thread-safe.
 */
final class ShorteningDeadlines {

  private static final Logger LOG = LoggerFactory.getLogger(ShorteningDeadlines.class);

  /** The engine waits for this time before it relies on a longer renewal. */
  private static final long ALLOWED_DELAY_MICROS = Cleanup.REPEAT_DELAY.toNanos() / 1_000;

  private record LeaseId(String lockName, String token) {
    LeaseId(LeaseKey key) {
      this(key.lockName(), key.token());
    }
  }

  /** The renewals that wait for the clock, unless another one has replaced them. */
  private final Map<LeaseId, Renewal> waiting = new ConcurrentHashMap<>();

  private final ScriptExecutor redis;
  private final RedisKeys keys;
  private final TimeSource time;
  private final Duration requestTimeout;
  private final RateLimit warnings;

  ShorteningDeadlines(
      ScriptExecutor redis, RedisKeys keys, TimeSource time, Duration requestTimeout) {
    this.redis = redis;
    this.keys = keys;
    this.time = time;
    this.requestTimeout = requestTimeout;
    this.warnings = RateLimit.oncePerMinute(time);
  }

  /**
   * Returns the deadline, in microseconds of the server's clock. It is empty if another renewal of
   * the lease was sent in the meantime, whose time must not be replaced. It is also empty if there
   * is no time for a second round trip.
   */
  CompletionStage<OptionalLong> of(Renewal renewal) {
    LeaseId id = new LeaseId(renewal.key());
    waiting.put(id, renewal);
    long sentAt = time.nanoTime();
    return redis
        .run(Scripts.CLOCK, new String[] {keys.lock(renewal.key())})
        .thenApply(now ->
            renewal.equals(waiting.get(id)) && isFastEnough(renewal, time.nanoTime() - sentAt)
                ? OptionalLong.of(now.get(0) + ALLOWED_DELAY_MICROS)
                : OptionalLong.empty())
        .whenComplete((deadline, failure) -> waiting.remove(id, renewal));
  }

  /**
   * Returns whether two round trips fit into nine tenths of the request timeout, for which the
   * caller waits, and into two thirds of the new lease time, which counts from the first request.
   */
  private boolean isFastEnough(Renewal renewal, long roundTripNanos) {
    long limitNanos =
        Math.min(requestTimeout.toNanos() / 10 * 9, renewal.leaseTime().toNanos() / 3 * 2);
    if (2 * roundTripNanos <= limitNanos) {
      return true;
    }
    reportTooSlow(renewal);
    return false;
  }

  /** Logs that a lock keeps its longer time. */
  void reportTooSlow(Renewal renewal) {
    if (warnings.tryAcquire()) {
      LOG.warn(
          "The connection to {} was too slow to shorten lock '{}' to {}. The lease has the new"
              + " time. But if this process crashes, the lock may stay held for the rest of its"
              + " previous time",
          redis.address(),
          renewal.key().lockName(),
          Durations.exact(renewal.leaseTime()));
    }
  }

  /** Call before renewals are sent. */
  void onRenewals(List<Renewal> renewals) {
    if (waiting.isEmpty()) {
      return;
    }
    for (Renewal renewal : renewals) {
      if (!renewal.leaseTime().isZero()) {
        // A repetition replaces nothing, or on a slow network none would ever be sent.
        waiting.computeIfPresent(
            new LeaseId(renewal.key()), (id, earlier) -> earlier.equals(renewal) ? earlier : null);
      }
    }
  }
}
