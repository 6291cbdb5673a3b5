package io.holdfast.lock.redis.internal.address;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a lock client knows of one host name: its last answer, in the order in which to try the
 * addresses, and when the name may be looked up again. Thread-safe.
 *
 * <pre>
 * event                  result
 * a lookup succeeds      its answer replaces the addresses; the first stays first if it is listed
 * a connection succeeds  its address goes to the front, and an outage ends
 * a connection fails     its address goes to the end, and an outage begins or goes on
 * it gets a late reply   its address goes to the front, and gets twice that time for its next reply
 * </pre>
 *
 * <p>A name is looked up at most once in each period, and other callers share that lookup:
 *
 * <pre>
 * state                                           period
 * the start of an outage, when the name may move  1 s
 * the last connection and lookup have succeeded   10 s; in a cluster 1 s
 * otherwise                                       3 s, as in the checks of an idle client
 * </pre>
 *
 * <p>The periods are aligned with the clock, so that the resolver's cache merges the lookups for
 * several ports or clients.
 */
final class KnownAddresses {

  static final long SECOND_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long IDLE_NANOS = Duration.ofSeconds(3).toNanos();
  private static final long WORKING_NANOS = Duration.ofSeconds(10).toNanos();
  private static final long LONG_OUTAGE_NANOS = Duration.ofSeconds(6).toNanos();

  /** Lettuce's default. A dead name server costs a lookup 5 seconds for each search domain. */
  private static final Duration LONG_LOOKUP = Duration.ofMinutes(1);

  private record Lookup(long startedAt, CompletableFuture<List<InetSocketAddress>> answer) {
    boolean hasSucceeded() {
      return answer.isDone() && !answer.isCompletedExceptionally();
    }
  }

  /** A series of failures, which also ends after a pause that is longer than the idle period. */
  private record Outage(long beganAt, long lastFailureAt) {}

  /** The reply to the first request of a connection. */
  private record Reply(SocketAddress address, long waitedNanos) {}

  @GuardedBy("this")
  private List<InetSocketAddress> addresses = List.of();

  @GuardedBy("this")
  private @Nullable Lookup latest;

  @GuardedBy("this")
  private @Nullable Outage outage;

  @GuardedBy("this")
  private boolean hasConnected;

  @GuardedBy("this")
  private @Nullable Reply lastReply;

  /** The attempts that have failed since the last success. Parallel connections count once. */
  @GuardedBy("this")
  private long failures;

  @GuardedBy("this")
  private boolean needsLongLookups;

  /** Notes that the client has stopped waiting. Without any answer so far, DNS may just be slow. */
  synchronized void gaveUp() {
    needsLongLookups |= addresses.isEmpty();
  }

  /** Returns the given timeout, or a longer one if an attempt has ended before the first answer. */
  synchronized Duration lookupTimeout(Duration given) {
    return needsLongLookups && given.compareTo(LONG_LOOKUP) < 0 ? LONG_LOOKUP : given;
  }

  /** Returns the last answer in the order in which to try it; empty before the first answer. */
  synchronized List<InetSocketAddress> addresses() {
    return addresses;
  }

  /** Returns the answer of this period's lookup, and starts that lookup if there is none yet. */
  CompletionStage<List<InetSocketAddress>> lookUp(
      long now, Supplier<CompletionStage<List<InetSocketAddress>>> resolver) {
    return lookUp(now, resolver, periodNanos(now));
  }

  /**
   * Does the same for a node of a cluster. Lettuce does not report the loss of a connection, and
   * would wait for the whole connect timeout at an address that the node has left.
   */
  CompletionStage<List<InetSocketAddress>> lookUpNode(
      long now, Supplier<CompletionStage<List<InetSocketAddress>>> resolver) {
    long periodNanos = periodNanos(now);
    return lookUp(now, resolver, periodNanos == WORKING_NANOS ? SECOND_NANOS : periodNanos);
  }

  /** Does the same with a period of one second, which is the shortest. */
  CompletionStage<List<InetSocketAddress>> lookUpSoon(
      long now, Supplier<CompletionStage<List<InetSocketAddress>>> resolver) {
    return lookUp(now, resolver, SECOND_NANOS);
  }

  private CompletionStage<List<InetSocketAddress>> lookUp(
      long now, Supplier<CompletionStage<List<InetSocketAddress>>> resolver, long periodNanos) {
    Lookup lookup = new Lookup(now, new CompletableFuture<>());
    synchronized (this) {
      if (latest != null && nanosUntilNext(now, periodNanos) > 0) {
        return latest.answer().thenApply(this::ordered);
      }
      latest = lookup;
    }
    // In a stage, so that the answer completes whatever the resolver throws.
    CompletableFuture.completedStage(resolver)
        .thenCompose(Supplier::get)
        .whenComplete((answer, failure) -> {
          if (failure == null) {
            lookup.answer().complete(remember(answer));
          } else {
            lookupFailed(now);
            lookup.answer().completeExceptionally(failure);
          }
        });
    return lookup.answer();
  }

  /** Returns the rest of the period that has had a lookup; zero or less if it is over. */
  synchronized long nanosUntilNext(long now, long periodNanos) {
    return latest == null
        ? 0
        : (Math.floorDiv(latest.startedAt(), periodNanos) + 1) * periodNanos - now;
  }

  /** Returns whether an outage goes on, and the latest lookup has started after its beginning. */
  synchronized boolean hasLookupInOutage(long now) {
    Outage current = outageAt(now);
    return current != null && latest != null && latest.startedAt() - current.beganAt() >= 0;
  }

  private synchronized long periodNanos(long now) {
    Outage current = outageAt(now);
    if (current != null && now - current.beganAt() < LONG_OUTAGE_NANOS) {
      return SECOND_NANOS;
    }
    return hasConnected && latest != null && latest.hasSucceeded() ? WORKING_NANOS : IDLE_NANOS;
  }

  private synchronized @Nullable Outage outageAt(long now) {
    return outage != null && now - outage.lastFailureAt() <= IDLE_NANOS ? outage : null;
  }

  private synchronized List<InetSocketAddress> remember(List<InetSocketAddress> answer) {
    addresses = ordered(answer);
    if (lastReply != null) {
      replied(lastReply.address(), lastReply.waitedNanos());
    }
    return addresses;
  }

  private synchronized List<InetSocketAddress> ordered(List<InetSocketAddress> answer) {
    if (Set.copyOf(addresses).equals(Set.copyOf(answer))) {
      return addresses;
    }
    return addresses.isEmpty() ? answer : startingWith(addresses.get(0), answer);
  }

  private static List<InetSocketAddress> startingWith(
      SocketAddress first, List<InetSocketAddress> all) {
    return all.stream().sorted(Comparator.comparing(next -> !next.equals(first))).toList();
  }

  /** A name without any address may belong to a container that is about to start. */
  private synchronized void lookupFailed(long now) {
    if (addresses.isEmpty()) {
      extendOutage(now);
    }
  }

  private synchronized void extendOutage(long now) {
    Outage current = outageAt(now);
    outage = new Outage(current == null ? now : current.beganAt(), now);
  }

  synchronized void succeeded(SocketAddress address) {
    addresses = startingWith(address, addresses);
    hasConnected = true;
    failures = 0;
    outage = null;
  }

  synchronized void failed(SocketAddress address, long now) {
    failures += addresses.indexOf(address) == 0 ? 1 : 0;
    addresses = addresses.stream().sorted(Comparator.comparing(address::equals)).toList();
    hasConnected = false;
    extendOutage(now);
  }

  // ---- for a cluster, which tries one address at a time

  /** Returns how long to wait for a TCP connection, which even a slow server accepts at once. */
  synchronized long tcpPatienceNanos() {
    return failures < addresses.size() ? SECOND_NANOS : 2 * SECOND_NANOS;
  }

  /** Returns how long to wait for the first reply of an address before the next one is tried. */
  synchronized long patienceNanos(SocketAddress address) {
    return lastReply != null && lastReply.address().equals(address)
        ? Math.max(SECOND_NANOS, 2 * lastReply.waitedNanos())
        : SECOND_NANOS;
  }

  /**
   * Returns the time that a start gets in addition to the connect timeout: enough to try each
   * address once, and to return to one that has replied late.
   */
  synchronized long extraNanos() {
    long forUntried = failures < addresses.size() ? failures * 2 * SECOND_NANOS : 0;
    return forUntried + (lastReply == null ? 0 : lastReply.waitedNanos());
  }

  /**
   * Notes the time that a server needs, so that its next connection waits long enough. If its
   * address is no longer listed, the first one gets that time: each answer may list other addresses
   * of the same slow server.
   */
  synchronized void replied(SocketAddress address, long waitedNanos) {
    boolean hasLeft = !addresses.isEmpty() && !addresses.contains(address);
    lastReply = new Reply(hasLeft ? addresses.get(0) : address, waitedNanos);
  }

  /** Prefers a server that was only slow, unless a connection has succeeded in the meantime. */
  synchronized void repliedLate(SocketAddress address, long waitedNanos) {
    if (!hasConnected) {
      replied(address, waitedNanos);
      addresses = startingWith(address, addresses);
    }
  }
}
