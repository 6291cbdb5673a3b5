package io.holdfast.lock.redis.internal.connection;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.holdfast.lock.BackendException;
import io.holdfast.lock.redis.testing.LogWarnings;
import org.junit.jupiter.api.Test;

/** One log message when a server starts to reject requests, and one when it accepts them again. */
class RefusalLogTest {

  private long second;
  private final RefusalLog refusals = new RefusalLog("redis://a", () -> SECONDS.toNanos(second));

  @Test
  void repeatedRefusals_areLoggedOnce_andTheirEndOnce() {
    BackendException full = BackendException.transientFailure("memory is full", null);
    try (LogWarnings log =
        new LogWarnings("io.holdfast.lock.redis.internal.connection.RefusalLog", Level.INFO)) {
      for (second = 0; second <= 60; second++) {
        refusals.refused(full);
        refusals.served();
      }
      second = 91;
      refusals.served();
      second = 92;
      refusals.served();

      assertThat(log.soFar())
          .containsExactly(
              "The server rejects requests: memory is full",
              "redis://a accepts requests again after 1 min");
    }
  }
}
