package io.holdfast.lock.redis.internal.failover;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.lock.redis.internal.failover.SentinelRoute.MasterAddress;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The master according to the Sentinels' replies so far. Thread-safe.
 *
 * <p>Sentinels may spell one master differently, such as by its host name and by its IP address.
 * The master's run ID tells another spelling from another server.
 */
final class KnownMaster {

  /** What a reply says about the known master. */
  enum Change {
    NONE,
    MOVED,
    /** The reply has another address but reports no failover, and a run ID is still missing. */
    UNCLEAR
  }

  @GuardedBy("this")
  private @Nullable MasterAddress latest;

  @GuardedBy("this")
  private final List<MasterAddress> spellings = new ArrayList<>();

  synchronized @Nullable MasterAddress latest() {
    return latest;
  }

  /** Returns all addresses that are known to mean the master; none before the first reply. */
  synchronized List<MasterAddress> spellings() {
    return List.copyOf(spellings);
  }

  /** Takes the reply as the truth, whatever is known. */
  synchronized void set(MasterAddress reply) {
    latest = reply;
    spellings.clear();
    spellings.add(reply);
  }

  /** Applies a reply, unless its epoch is lower or its meaning is unclear. */
  synchronized Change update(MasterAddress reply) {
    MasterAddress before = latest;
    if (before == null) {
      set(reply);
      return Change.NONE;
    }
    if (reply.epoch() < before.epoch()) {
      return Change.NONE;
    }
    boolean isFailover = reply.epoch() > before.epoch();
    boolean isKnownSpelling = spellings.stream().anyMatch(reply::isAt);
    if (reply.hasRunIdOf(before) || (isKnownSpelling && !isFailover)) {
      if (!isKnownSpelling) {
        spellings.add(reply);
      }
      latest = reply.hasRunId() ? reply : before;
      return Change.NONE;
    }
    if (!isFailover && (reply.awaitsRunId() || before.awaitsRunId())) {
      return Change.UNCLEAR;
    }
    set(reply);
    return Change.MOVED;
  }
}
