package io.holdfast.lock.redis.internal.connection;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.internal.Durations;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs once when a server starts to reject requests, for example because its memory is full, and
 * once when it accepts them again. Callers get the reason with each request.
 */
final class RefusalLog {

  private static final Logger LOG = LoggerFactory.getLogger(RefusalLog.class);

  /**
   * Requests must succeed for this long, because some succeed in between: a server with full memory
   * still releases locks.
   */
  private static final Duration OVER_AFTER = Duration.ofSeconds(30);

  private final String server;
  private final LongSupplier nanoTime;
  private final AtomicReference<@Nullable Period> current = new AtomicReference<>();

  RefusalLog(String server, LongSupplier nanoTime) {
    this.server = server;
    this.nanoTime = nanoTime;
  }

  /** The times of the first and the latest rejected request, on the monotonic clock. */
  private record Period(long first, long latest) {}

  void refused(BackendException refusal) {
    long now = nanoTime.getAsLong();
    Period before =
        current.getAndUpdate(period -> new Period(period == null ? now : period.first(), now));
    if (before == null) {
      LOG.warn("The server rejects requests: {}", refusal.getMessage());
    }
  }

  /** Called for every reply, so it reads the clock only after a refusal. */
  void served() {
    Period period = current.get();
    if (period != null
        && nanoTime.getAsLong() - period.latest() > OVER_AFTER.toNanos()
        && current.compareAndSet(period, null)) {
      LOG.info(
          "{} accepts requests again after {}",
          server,
          Durations.rounded(Duration.ofNanos(period.latest() - period.first())));
    }
  }
}
