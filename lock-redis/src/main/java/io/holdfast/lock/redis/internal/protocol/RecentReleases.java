package io.holdfast.lock.redis.internal.protocol;

import io.holdfast.lock.engine.runtime.Stages;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.ReleaseReply;
import io.holdfast.lock.spi.Renewal;
import io.holdfast.lock.spi.RenewalReply;
import io.holdfast.lock.spi.TimeSource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Repeats the most recent releases of this client after a failover. The old master may not have
 * replicated them, so the new one would keep the locks until their leases expire. In a planned
 * failover this affects every release between the promotion and the client's reconnect.
 *
 * <p>Each reconnect repeats them, also those that were repeated before: in a cluster, a change of
 * another node can cause a repeat while the old master still replies.
 *
 * <p>A release with a delay is repeated with the rest of that delay, so it never frees a lock
 * early.
 *
 * <p>A ring buffer, so that adding a release allocates little. Repeating a release has no further
 * effect.
 */
final class RecentReleases {

  private static final int KEPT = 1_024;

  /**
   * A release is repeated for its lease time, because a proxy may lead to the old master for that
   * long, and for this margin: the new master may grant a request that it still has in its queue.
   */
  private static final long MARGIN_NANOS = Duration.ofSeconds(15).toNanos();

  /** A release, whose delay counts from the time at which it was added. */
  private record Release(LeaseKey key, long addedAt, long delayNanos) {

    boolean isRecent(long now) {
      return now - addedAt < key.leaseTime().toNanos() + MARGIN_NANOS;
    }

    long remainingNanos(long now) {
      return delayNanos == 0 ? 0 : Math.max(0, delayNanos - (now - addedAt));
    }
  }

  private final AtomicReferenceArray<@Nullable Release> releases = new AtomicReferenceArray<>(KEPT);
  private final AtomicInteger next = new AtomicInteger();
  private final AtomicInteger reconnects = new AtomicInteger();

  /** The reconnects whose repeat has not ended. The thread that raises it from zero begins one. */
  private final AtomicInteger unserved = new AtomicInteger();

  private final TimeSource time;
  private final int batchSize;
  private final Function<List<LeaseKey>, List<CompletionStage<ReleaseReply>>> release;
  private final Function<List<Renewal>, CompletionStage<List<RenewalReply>>> renew;

  /**
   * Creates an empty buffer.
   *
   * @param release sends a batch, and returns a reply for each release
   * @param renew sets the remaining time of locks
   */
  RecentReleases(
      TimeSource time,
      int batchSize,
      Function<List<LeaseKey>, List<CompletionStage<ReleaseReply>>> release,
      Function<List<Renewal>, CompletionStage<List<RenewalReply>>> renew) {
    this.time = time;
    this.batchSize = batchSize;
    this.release = release;
    this.renew = renew;
  }

  /**
   * Call before a release is sent. Returns a function that has to receive its reply, and returns
   * it.
   *
   * <p>The release is added only then. If it was repeated while it is in flight, the repeat could
   * be first, and the release would find no lock. Without a reply the engine repeats it.
   */
  <T> UnaryOperator<T> begin(LeaseKey key, Duration delay) {
    int before = reconnects.get();
    return reply -> {
      // Added first, so that a reconnect at this moment either repeats it or is noticed here.
      // That needs a volatile write, because a weaker one could be reordered with the read below.
      Release confirmed = new Release(key, time.nanoTime(), delay.toNanos());
      releases.set(next.getAndIncrement() & (KEPT - 1), confirmed);
      if (reconnects.get() != before) { // The reply can be that of the old master.
        var _ = send(List.of(confirmed), time.nanoTime());
      }
      return reply;
    };
  }

  /**
   * Call after each reconnect. The reconnects during one repeat share the next one, because a
   * cluster has one for each master.
   */
  void repeat() {
    reconnects.incrementAndGet();
    if (unserved.getAndIncrement() == 0) {
      repeatAll();
    }
  }

  private void repeatAll() {
    int served = unserved.get();
    long now = time.nanoTime();
    Stages.invoke(() -> send(recent(now), now))
        .whenComplete((replies, failure) -> {
          if (unserved.addAndGet(-served) > 0) {
            repeatAll();
          }
        });
  }

  private List<Release> recent(long now) {
    return IntStream.range(0, KEPT)
        .mapToObj(releases::get)
        .filter(one -> one != null && one.isRecent(now))
        .toList();
  }

  /** Completes when each release has its reply, or has failed. */
  private CompletionStage<Void> send(List<Release> repeated, long now) {
    List<CompletionStage<?>> replies = new ArrayList<>();
    List<LeaseKey> due = new ArrayList<>();
    for (Release one : repeated) {
      long remaining = one.remainingNanos(now);
      if (remaining == 0) {
        due.add(one.key());
      } else {
        // Rounded up, because zero would not change the remaining time.
        Renewal rest = new Renewal(one.key(), Duration.ofMillis(1 + remaining / 1_000_000));
        replies.add(renew.apply(List.of(rest)));
      }
    }
    for (int from = 0; from < due.size(); from += batchSize) {
      replies.addAll(release.apply(due.subList(from, Math.min(due.size(), from + batchSize))));
    }
    return Stages.allOf(replies.stream());
  }
}
