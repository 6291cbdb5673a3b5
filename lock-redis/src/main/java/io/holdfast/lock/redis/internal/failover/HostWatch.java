package io.holdfast.lock.redis.internal.failover;

import io.holdfast.lock.redis.internal.address.AddressRace;
import io.holdfast.lock.redis.internal.connection.Timeouts;
import io.holdfast.lock.spi.TimeSource;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that the host name of a session leads to another master. If the old master stays up, no
 * request fails, but clients that connect later get the same locks from the new one.
 *
 * <p>A new address alone proves nothing, because those of a load balancer change all the time. So a
 * probe connects to the address, and finds out which server is there.
 *
 * <pre>
 * the answer has                             result
 * an address of the session's server         stays; an error is logged if it has another master too
 * no master, or the lookup fails             stays
 * only another master, and the session's
 *   server is a replica or does not reply    moves
 *   server is a healthy master               moves if all answers agree for the confirmation time
 * </pre>
 *
 * <p>Leaving a healthy master because of one wrong answer would lose all leases.
 */
final class HostWatch {

  private static final Logger LOG = LoggerFactory.getLogger(HostWatch.class);

  /** Most lookups are answered from a cache. */
  static final Duration INTERVAL = Duration.ofSeconds(3);

  /** Outlasts a wrong answer in a cache, if its TTL is the 5 seconds of managed services. */
  static final Duration CONFIRMATION_TIME = Duration.ofSeconds(5);

  /** Short enough for each lookup that the name allows, so that a confirmation misses no answer. */
  private static final Duration CONFIRMATION_INTERVAL = Duration.ofMillis(500);

  /** How often an additional address is probed while it leads to no master. */
  static final Duration PROBE_INTERVAL = Duration.ofSeconds(30);

  /** After this time the next check no longer waits for the last one. */
  static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final CompletionStage<Void> DONE = CompletableFuture.completedStage(null);

  /** The session that is watched. No method may block. */
  interface Connection {
    boolean isInUse();

    /** Returns the addresses that the host name has now. */
    CompletionStage<List<InetSocketAddress>> lookUp();

    /** Opens and closes another connection. Fails unless it reaches a master. */
    CompletionStage<Probe> probe(InetSocketAddress address);

    /** Returns whether the session's server replies promptly, and as a master. */
    CompletionStage<Boolean> isHealthy();

    /** Replaces the session. */
    void moveTo(InetSocketAddress master);
  }

  /** The master that a new connection has reached, compared with the session's server. */
  record Probe(InetSocketAddress address, Session.Identity identity) {

    boolean isSameServer() {
      return identity == Session.Identity.SAME;
    }
  }

  /** A move that is not confirmed yet. */
  private record Move(InetSocketAddress master, long seenAt) {}

  private final Connection connection;
  private final InetSocketAddress address;
  private final TimeSource time;

  /** The addresses that are known to lead to the server of the session. */
  private final Set<InetSocketAddress> sameServer = ConcurrentHashMap.newKeySet();

  /** The additional addresses at which a probe has found a master that is not the session's. */
  private final Set<InetSocketAddress> otherMasters = ConcurrentHashMap.newKeySet();

  private final Map<InetSocketAddress, Long> probedAt = new ConcurrentHashMap<>();
  private volatile @Nullable Move move;

  /**
   * Creates a watch that has not started yet.
   *
   * @param address the address of the session
   * @param previous the watch of the previous session. At the same address its confirmation goes
   *     on, because otherwise frequent reconnects would prevent any move.
   */
  HostWatch(
      Connection connection,
      InetSocketAddress address,
      TimeSource time,
      @Nullable HostWatch previous) {
    this.connection = connection;
    this.address = address;
    this.time = time;
    this.move = previous != null && previous.address.equals(address) ? previous.move : null;
    sameServer.add(address);
  }

  /** Checks at intervals, while the session is in use. */
  void start() {
    if (connection.isInUse()) {
      Move pending = move;
      // Not for longer, because lookups may fail for hours.
      boolean isConfirming =
          pending != null && time.nanoTime() - pending.seenAt() < 2 * CONFIRMATION_TIME.toNanos();
      time.schedule(isConfirming ? CONFIRMATION_INTERVAL : INTERVAL, this::startNow);
    }
  }

  /** Checks now, and then at intervals. */
  void startNow() {
    if (!connection.isInUse()) {
      return;
    }
    long askedAt = time.nanoTime();
    // In a stage, so that the checks go on whatever it throws.
    CompletionStage<Void> checked =
        CompletableFuture.completedStage(connection)
            .thenCompose(Connection::lookUp)
            .thenCompose(answer -> onAnswer(answer, askedAt))
            .exceptionally(this::ignore);
    CompletionStage<Void> ended =
        Timeouts.copy(checked, time, TIMEOUT, late -> late.complete(null));
    ended.thenRun(this::start);
  }

  /** Moves to the master at this address without a confirmation, if it is another server. */
  void follow(InetSocketAddress master) {
    if (connection.isInUse() && !sameServer.contains(master)) {
      connection
          .probe(master)
          .thenAccept(probe -> {
            if (!probe.isSameServer()) {
              connection.moveTo(probe.address());
            }
          })
          .exceptionally(this::ignore);
    }
  }

  private CompletionStage<Void> onAnswer(List<InetSocketAddress> answer, long askedAt) {
    if (!connection.isInUse()) {
      return DONE;
    }
    if (!Collections.disjoint(answer, sameServer)) {
      move = null;
      findOtherMasters(answer);
      return DONE;
    }
    Move pending = move;
    if (pending != null && !isConfirmed(pending, askedAt)) {
      return leaveIfUnhealthy(pending.master());
    }
    long answeredAt = time.nanoTime();
    move = null; // Unless the probe finds another master.
    return AddressRace.run(answer, connection::probe, time)
        .thenCompose(probe -> {
          if (probe.isSameServer()) {
            sameServer.add(probe.address());
            return DONE;
          }
          if (pending != null) {
            connection.moveTo(probe.address());
            return DONE;
          }
          move = new Move(probe.address(), answeredAt);
          return leaveIfUnhealthy(probe.address());
        });
  }

  private static boolean isConfirmed(Move pending, long askedAt) {
    return askedAt - pending.seenAt() > CONFIRMATION_TIME.toNanos();
  }

  private CompletionStage<Void> leaveIfUnhealthy(InetSocketAddress master) {
    return connection
        .isHealthy()
        .thenAccept(isHealthy -> {
          if (!isHealthy) {
            connection.moveTo(master);
          }
        });
  }

  /** Probes the additional addresses of an answer. The next check does not wait for that. */
  private void findOtherMasters(List<InetSocketAddress> answer) {
    long now = time.nanoTime();
    probedAt.values().removeIf(then -> now - then >= PROBE_INTERVAL.toNanos());
    for (InetSocketAddress other : answer) {
      if (!sameServer.contains(other)
          && !otherMasters.contains(other)
          && probedAt.putIfAbsent(other, now) == null) {
        connection.probe(other).thenAccept(this::onAdditionalMaster).exceptionally(this::ignore);
      }
    }
  }

  private void onAdditionalMaster(Probe probe) {
    if (probe.isSameServer()) {
      sameServer.add(probe.address());
    } else if (otherMasters.add(probe.address())
        && probe.identity() == Session.Identity.OTHER
        && connection.isInUse()) {
      LOG.error(
          "The host name {} leads to two independent masters, at {} and {}. A lock can have a"
              + " holder on each of them. Use a name that leads to one master only",
          address.getHostString(),
          describe(address),
          describe(probe.address()));
    }
  }

  private static String describe(InetSocketAddress server) {
    return NetUtil.toSocketAddressString(server.getAddress().getHostAddress(), server.getPort());
  }

  private @Nullable Void ignore(Throwable failure) {
    LOG.debug("Cannot check where {} leads", address.getHostString(), failure);
    return null;
  }
}
