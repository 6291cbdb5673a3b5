package io.holdfast.lock.redis.internal.script;

import io.holdfast.lock.internal.Durations;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that a server's clock and this client's monotonic clock have moved apart: the server's
 * was stepped, or this machine was suspended, during which its monotonic clock stands still. In
 * both cases leases may have expired on the server although they seem valid here.
 *
 * <p>The server time in script replies is compared, so no extra request is needed. Samples that are
 * far apart are not compared, because clocks run at different rates.
 */
public final class ClockStepDetector {

  private static final Logger LOG = LoggerFactory.getLogger(ClockStepDetector.class);
  private static final long STEP_NANOS = 500_000_000;

  /** The shortest time between two samples that are kept. */
  private static final long MIN_SAMPLE_INTERVAL_NANOS = 100_000_000;

  private static final long MAX_SAMPLE_AGE_NANOS = 60_000_000_000L;

  private final String server;
  private final LongSupplier wallClockMillis;
  private final AtomicReference<@Nullable Sample> last = new AtomicReference<>();

  public ClockStepDetector(String server) {
    this(server, System::currentTimeMillis);
  }

  /**
   * Creates a detector.
   *
   * @param wallClockMillis this machine's wall clock, which only tells the causes apart: it goes on
   *     while the machine is suspended
   */
  ClockStepDetector(String server, LongSupplier wallClockMillis) {
    this.server = server;
    this.wallClockMillis = wallClockMillis;
  }

  private record Sample(long sentAt, long receivedAt, long serverMicros, long wallMillis) {

    /** Returns the smallest step that explains the later sample, or zero. */
    long stepUntil(long laterSentAt, long laterReceivedAt, long laterServerMicros) {
      long atMost = laterReceivedAt - sentAt;
      long atLeast = laterSentAt - receivedAt;
      if (atMost > MAX_SAMPLE_AGE_NANOS) {
        return 0;
      }
      long passed = (laterServerMicros - serverMicros) * 1_000;
      long step = passed > atMost ? passed - atMost : Math.min(0, passed - atLeast);
      return Math.abs(step) < STEP_NANOS ? 0 : step;
    }
  }

  /**
   * Records the server time in a reply. The server read its clock after the request was sent and
   * before the reply was received.
   *
   * @return the step since the last sample in nanoseconds, or zero if the difference may have
   *     another cause
   */
  public long record(long sentAt, long receivedAt, long serverMicros) {
    Sample before = last.get();
    long step = before == null ? 0 : before.stepUntil(sentAt, receivedAt, serverMicros);
    boolean isRecent =
        before != null && receivedAt - before.receivedAt() < MIN_SAMPLE_INTERVAL_NANOS;
    if (step == 0 && isRecent) {
      return 0;
    }
    Sample sample = new Sample(sentAt, receivedAt, serverMicros, wallClockMillis.getAsLong());
    boolean noted = last.compareAndSet(before, sample);
    if (before == null || step == 0 || !noted) {
      return 0;
    }
    logCause(before, sample, step);
    return step;
  }

  /**
   * Returns the latest time in microseconds that the server's clock shows now, unless it was
   * stepped or has drifted since the last sample. Returns zero if there is no sample.
   */
  public long latestServerMicros(long now) {
    Sample sample = last.get();
    return sample == null ? 0 : sample.serverMicros() + (now - sample.sentAt()) / 1_000;
  }

  private void logCause(Sample before, Sample sample, long step) {
    long passedNanos = sample.receivedAt - before.receivedAt;
    long ownStep = (sample.wallMillis - before.wallMillis) * 1_000_000 - passedNanos;
    String stepText = Durations.rounded(Duration.ofNanos(step));
    if (step > 0 && Math.abs(ownStep - step) < STEP_NANOS) {
      LOG.warn(
          "This machine was suspended for about {}. Its leases on {} may have expired in the"
              + " meantime and are verified now",
          stepText,
          server);
    } else {
      LOG.warn(
          "The clock of {} jumped by {}, so locks may expire early or late. Configure NTP to"
              + " slew the clock instead of stepping it (chrony, or ntpd -x)",
          server,
          stepText);
    }
  }
}
