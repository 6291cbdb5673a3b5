package io.holdfast.lock.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;

/**
 * The gauge of one election in one registry, which exists for as long as the election has a
 * candidate. Thread-safe.
 */
final class LeaderGauge {

  private static final String DESCRIPTION =
      "1 if this process leads the election, and 0 if it is only a candidate";

  private record Key(MeterRegistry registry, String election) {}

  /** Shared by all clients, because a registry ignores a second gauge with the same tags. */
  private static final Map<Key, LeaderGauge> ALL = new ConcurrentHashMap<>();

  private final List<BooleanSupplier> candidates = new CopyOnWriteArrayList<>();
  private final Gauge gauge;

  private LeaderGauge(Key key) {
    gauge =
        Gauge.builder(
                "holdfast.election.leader",
                candidates,
                all -> all.stream().anyMatch(BooleanSupplier::getAsBoolean) ? 1 : 0)
            .description(DESCRIPTION)
            .tag("name", key.election())
            .register(key.registry());
  }

  /** Adds a candidate, and returns the action that removes it. */
  static Runnable add(MeterRegistry registry, String election, BooleanSupplier isLeader) {
    Key key = new Key(registry, election);
    ALL.compute(
        key,
        (same, known) -> {
          LeaderGauge shared = known == null ? new LeaderGauge(key) : known;
          shared.candidates.add(isLeader);
          return shared;
        });
    return () -> remove(key, isLeader);
  }

  private static void remove(Key key, BooleanSupplier isLeader) {
    ALL.computeIfPresent(
        key,
        (same, shared) -> {
          shared.candidates.remove(isLeader);
          if (!shared.candidates.isEmpty()) {
            return shared;
          }
          // With another description, the application has registered this gauge before.
          if (DESCRIPTION.equals(shared.gauge.getId().getDescription())) {
            key.registry().remove(shared.gauge);
          }
          return null;
        });
  }
}
