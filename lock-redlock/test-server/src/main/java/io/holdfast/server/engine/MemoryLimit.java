package io.holdfast.server.engine;

import io.holdfast.server.engine.command.CommandFlag;
import io.holdfast.server.engine.command.CommandSpec;
import io.holdfast.server.engine.command.Session;
import io.holdfast.server.engine.command.Transaction;
import io.holdfast.server.engine.config.ServerConfig;
import io.holdfast.server.engine.stats.Metrics;
import io.holdfast.server.host.Host;
import io.holdfast.server.keyspace.AccessClock;
import io.holdfast.server.keyspace.Eviction;
import io.holdfast.server.keyspace.EvictionPolicy;
import io.holdfast.server.keyspace.Keyspace;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Enforces {@code maxmemory}: evicts keys, and rejects commands that need more memory before they
 * have any effect.
 */
final class MemoryLimit {

  private static final String REFUSAL = "OOM command not allowed when used memory > 'maxmemory'.";

  // Commands that end a transaction are accepted, however much memory its queue uses.
  private static final Set<String> NEVER_REFUSED_IN_TRANSACTIONS =
      Set.of("exec", "discard", "quit", "reset");

  private final Host host;
  private final ServerConfig config;
  private final Keyspace keyspace;
  private final MemoryUsage memory;
  private final Metrics metrics;
  private final ExecutionUnit unit;
  private final Eviction eviction;
  private EvictionPolicy policy = EvictionPolicy.NOEVICTION;
  private long limit;

  MemoryLimit(
      Host host,
      ServerConfig config,
      Keyspace keyspace,
      MemoryUsage memory,
      Metrics metrics,
      ExecutionUnit unit) {
    this.host = host;
    this.config = config;
    this.keyspace = keyspace;
    this.memory = memory;
    this.metrics = metrics;
    this.unit = unit;
    this.eviction = new Eviction(keyspace, host.entropy());
  }

  /** Called when the limit or the policy has changed, because keys may have to be evicted. */
  void configured() {
    if (limit != config.maxMemory.get()) {
      limit = config.maxMemory.get();
      host.after(Duration.ZERO, this::makeRoom);
    }
    EvictionPolicy next = memory.policy();
    if (next != policy) {
      policy = next;
      eviction.reset();
    }
    AccessClock usage = keyspace.usage();
    usage.byFrequency(policy.isByFrequency());
    usage.frequency(config.lfuLogFactor.get(), Math.toIntExact(config.lfuDecayMinutes.get()));
  }

  /** Evicts keys until the memory usage is within the limit; returns whether that succeeded. */
  boolean makeRoom() {
    boolean achieved = evict();
    metrics.stats().exceedsMemory(!achieved, keyspace.nowMillis());
    return achieved;
  }

  private boolean evict() {
    if (!memory.isFull() || keyspace.isAtRest()) {
      return true;
    }
    long began = host.nanoTime() - metrics.latency().freeingNanos();
    boolean[] evicting = {true};
    while (evicting[0] && memory.isFull()) {
      unit.run(() ->
          evicting[0] = eviction.evictOne(policy, Math.toIntExact(config.maxMemorySamples.get())));
    }
    long took = host.nanoTime() + metrics.latency().freeingNanos() - began;
    metrics.latency().record("eviction-cycle", took, keyspace.nowMillis());
    return !memory.isFull();
  }

  /**
   * Evicts keys; returns the error that rejects the command if that was not sufficient, or null.
   */
  @Nullable String check(Session session, CommandSpec spec) {
    return !makeRoom() && needsMemory(session, spec) ? REFUSAL : null;
  }

  private static boolean needsMemory(Session session, CommandSpec spec) {
    Transaction transaction = session.transaction();
    if (transaction == null) {
      return spec.is(CommandFlag.DENYOOM);
    }
    return spec.name().equals("exec")
        ? transaction.needsMemory()
        : !NEVER_REFUSED_IN_TRANSACTIONS.contains(spec.name());
  }
}
