package io.holdfast.lock.metrics;

import io.holdfast.lock.LossReason;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.spi.LockEvents.AcquireEnd;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.LongTaskTimer;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/** The meters of one group, looked up once. */
final class GroupMeters {

  private static final String RELEASED = "released";

  private final MeterRegistry registry;
  private final String group;
  final Map<AcquireEnd, Timer> acquired;
  final Counter contended;
  final Counter refusedAsTaken;
  final Counter refusedAsUnavailable;
  final LongTaskTimer waiting;
  final LongTaskTimer held;
  final LongTaskTimer retained;
  final Timer heldUntilReleased;
  final Timer heldUntilLost;
  final Counter renewed;
  final Counter renewalFailed;
  final Map<LossReason, Counter> lost;
  final Map<ReleaseResult, Counter> released;

  GroupMeters(MeterRegistry registry, String group) {
    this.registry = registry;
    this.group = group;
    acquired = each(AcquireEnd.class, end -> timer(LockMeter.ACQUIRE, tagValue(end)));
    contended = registry.counter(LockMeter.CONTENDED.meterName(), LockMeter.GROUP, group);
    refusedAsTaken = counter(LockMeter.REFUSED, tagValue(AcquireEnd.TAKEN));
    refusedAsUnavailable = counter(LockMeter.REFUSED, tagValue(AcquireEnd.UNAVAILABLE));
    waiting = longTaskTimer(LockMeter.WAITING);
    held = longTaskTimer(LockMeter.HELD);
    retained = longTaskTimer(LockMeter.RETAINED);
    heldUntilReleased = timer(LockMeter.HOLD, RELEASED);
    heldUntilLost = timer(LockMeter.HOLD, "lost");
    renewed = counter(LockMeter.RENEWALS, "renewed");
    renewalFailed = counter(LockMeter.RENEWALS, "failed");
    lost = each(LossReason.class, reason -> counter(LockMeter.LOST, tagValue(reason)));
    released = each(ReleaseResult.class, result -> counter(LockMeter.RELEASES, tagValue(result)));
  }

  /** Returns a constant as a tag value. */
  static String tagValue(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  private static <K extends Enum<K>, M> Map<K, M> each(Class<K> keys, Function<K, M> meter) {
    Map<K, M> meters = new EnumMap<>(keys);
    for (K key : keys.getEnumConstants()) {
      meters.put(key, meter.apply(key));
    }
    return meters;
  }

  private Timer timer(LockMeter meter, String value) {
    return registry.timer(meter.meterName(), LockMeter.GROUP, group, meter.ownTag(), value);
  }

  private Counter counter(LockMeter meter, String value) {
    return registry.counter(meter.meterName(), LockMeter.GROUP, group, meter.ownTag(), value);
  }

  private LongTaskTimer longTaskTimer(LockMeter meter) {
    return registry.more().longTaskTimer(meter.meterName(), LockMeter.GROUP, group);
  }
}
