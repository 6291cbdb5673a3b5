package io.holdfast.lock.redlock;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records the {@link QuorumMeter}s of a quorum in a registry. */
final class QuorumMetrics implements QuorumListener {

  private static final Logger LOG = LoggerFactory.getLogger(QuorumMetrics.class);

  private final MeterRegistry registry;
  private final Counter granted;
  private final Counter refused;
  private final Counter failed;
  private final Map<ReleaseOutcome, Counter> releases = new EnumMap<>(ReleaseOutcome.class);
  private final Queue<Gauge> gauges = new ConcurrentLinkedQueue<>();

  QuorumMetrics(MeterRegistry registry) {
    this.registry = registry;
    this.granted = counter(QuorumMeter.VOTES, "granted");
    this.refused = counter(QuorumMeter.VOTES, "refused");
    this.failed = counter(QuorumMeter.VOTES, "failed");
    for (ReleaseOutcome outcome : ReleaseOutcome.values()) {
      releases.put(outcome, counter(QuorumMeter.RELEASES, outcome.name().toLowerCase(Locale.ROOT)));
    }
  }

  private Counter counter(QuorumMeter meter, String tagValue) {
    return registry.counter(meter.meterName(), meter.tags().get(0), tagValue);
  }

  @Override
  public void voted(Vote vote) {
    increment(
        switch (vote) {
          case Vote.Granted _ -> granted;
          case Vote.Refused _ -> refused;
          case Vote.Failed _ -> failed;
        });
  }

  @Override
  public void released(ReleaseOutcome outcome) {
    increment(Objects.requireNonNull(releases.get(outcome)));
  }

  /** Registers gauges for the states of the nodes. */
  @Override
  public void registerNodes(List<QuorumNode> nodes) {
    for (QuorumNode node : nodes) {
      for (NodeStatus.State state : NodeStatus.State.values()) {
        gauges.add(gauge(node, state));
      }
    }
  }

  private Gauge gauge(QuorumNode node, NodeStatus.State state) {
    QuorumMeter meter = QuorumMeter.NODES;
    return Gauge.builder(meter.meterName(), node, voter -> voter.status().state() == state ? 1 : 0)
        .tag(meter.tags().get(0), node.address())
        .tag(meter.tags().get(1), state.name().toLowerCase(Locale.ROOT))
        .register(registry);
  }

  /** Removes the gauges. */
  @Override
  public void close() {
    gauges.forEach(registry::remove);
  }

  /** Counts while a request is being decided, which a registry that fails must not prevent. */
  private static void increment(Counter counter) {
    try {
      counter.increment();
    } catch (RuntimeException | LinkageError e) {
      LOG.debug("Could not count in the meter registry", e);
    }
  }
}
