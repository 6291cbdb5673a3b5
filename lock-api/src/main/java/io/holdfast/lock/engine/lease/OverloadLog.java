package io.holdfast.lock.engine.lease;

import io.holdfast.lock.engine.runtime.Engine;
import io.holdfast.lock.engine.runtime.RateLimit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the first refusal of a {@link WaitLimit}, and then one each minute. Thread-safe. */
final class OverloadLog {

  private static final Logger LOG = LoggerFactory.getLogger(OverloadLog.class);

  private final Engine engine;
  private final RateLimit refusalWarnings;
  private final AtomicLong omittedRefusals = new AtomicLong();

  OverloadLog(Engine engine) {
    this.engine = engine;
    this.refusalWarnings = RateLimit.oncePerMinute(engine.timers);
  }

  void onRefusal(String lockName, boolean isEvicted, boolean isBusy, String reason) {
    if (!refusalWarnings.tryAcquire()) {
      omittedRefusals.incrementAndGet();
      return;
    }
    long others = omittedRefusals.getAndSet(0);
    LOG.warn(
        "A call for lock '{}' was refused {}, because {} and {}. This is logged at"
            + " most once a minute.{}",
        lockName,
        isEvicted ? "before the end of its wait time" : "without waiting",
        isBusy ? "the lock is busy" : engine.backend.description() + " is unavailable",
        reason,
        others == 0 ? "" : " " + others + " more calls were refused since the last warning.");
  }
}
