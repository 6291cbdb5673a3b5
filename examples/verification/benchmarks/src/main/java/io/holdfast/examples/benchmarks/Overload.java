package io.holdfast.examples.benchmarks;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockTimeoutException;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * One client holds many leases, while as many of its calls time out. A third of them wait for one
 * mutex, a third for one semaphore, and a third each for a mutex of its own. Meanwhile one thread
 * acquires and releases an unrelated lock.
 */
final class Overload implements Case {

  private static final Duration LEASE_TIME = Duration.ofSeconds(30);
  private static final Duration GIVE_UP_AFTER = Duration.ofMinutes(2);
  private static final int KINDS = 3;

  @Override
  public String title() {
    return "overload";
  }

  @Override
  public void run(Lab lab, Report report) throws Exception {
    int count = lab.effort().manyLeases;
    String what = "overload, %,d leases and as many waiters that time out: ".formatted(count);
    try (CommandStats stats = CommandStats.of(lab.real())) {
      stats.flush();
      try (HoldfastLeases other = HoldfastLeases.open(lab.real(), LEASE_TIME);
          HoldfastLeases client = HoldfastLeases.open(lab.real(), LEASE_TIME)) {
        other.acquire(count / KINDS + 1, i -> other.locks().lock("wanted-" + i));
        other.acquire(1, i -> other.locks().semaphore("wanted", 1).permit());
        client.acquire(count);
        DistributedLock unrelated = client.locks().lock("unrelated");
        pairs(unrelated, lab.effort().warmUp);
        Pairs calm = pairs(unrelated, lab.effort().watched);

        Burst burst = new Burst(client.locks(), count, lab.effort().watched);
        CompletableFuture<Void> started = CompletableFuture.runAsync(burst::start);
        Pairs busy = pairs(unrelated, GIVE_UP_AFTER, burst::hasEnded);
        started.join();
        Pause.of(lab.effort().manyHeldFor.dividedBy(2)); // A lease that was not renewed expires.

        report.add(
            none(
                what + "wrong or missing results",
                count - burst.timeouts.get(),
                "the latest came %,d ms after its wait time"
                    .formatted(burst.latestNanos.get() / 1_000_000)));
        report.add(none(what + "lost leases", count - client.held(), ""));
        report.add(slowdown(what, calm, busy));
      }
      stats.flush();
    }
  }

  private static Row none(String what, long found, String details) {
    return Row.checked(what, Long.toString(found), found == 0, details);
  }

  private static Row slowdown(String what, Pairs calm, Pairs busy) {
    double ratio = busy.medianMicros / calm.medianMicros;
    return Row.measured(
        what + "an unrelated lock, p50 against no waiters",
        Report.times(ratio),
        "mean %s, the slowest pair %s ms"
            .formatted(
                Report.times(busy.meanMicros / calm.meanMicros),
                Report.figure(busy.longestMicros / 1e3)));
  }

  /** The times for an acquisition and its release. */
  private record Pairs(double medianMicros, double meanMicros, double longestMicros) {}

  private static Pairs pairs(DistributedLock lock, Duration time) throws InterruptedException {
    return pairs(lock, time, () -> false);
  }

  private static Pairs pairs(DistributedLock lock, Duration time, BooleanSupplier isOver)
      throws InterruptedException {
    long[] nanos = new long[1 << 16];
    int count = 0;
    long began = System.nanoTime();
    long now = began;
    do {
      long before = now;
      lock.withLease(lease -> {});
      now = System.nanoTime();
      nanos = count < nanos.length ? nanos : Arrays.copyOf(nanos, 2 * count);
      nanos[count++] = now - before;
    } while (now - began < time.toNanos() && !isOver.getAsBoolean());
    return new Pairs(
        Median.percentile(nanos, count, 0.5) / 1e3,
        (now - began) / 1e3 / count,
        Median.percentile(nanos, count, 1) / 1e3);
  }

  /** The calls that time out. */
  private static final class Burst {
    private final LockClient locks;
    private final int count;
    private final LockOptions options;
    private final CountDownLatch pending;
    private final AtomicInteger timeouts = new AtomicInteger();
    private final AtomicLong latestNanos = new AtomicLong();

    Burst(LockClient locks, int count, Duration waitTime) {
      this.locks = locks;
      this.count = count;
      this.options = LockOptions.builder().waitTime(waitTime).build();
      this.pending = new CountDownLatch(count);
    }

    void start() {
      for (int i = 0; i < count; i++) {
        long due = System.nanoTime() + options.waitTime().toNanos();
        lock(i)
            .acquireAsync()
            .handle((lease, failure) -> {
              timeouts.addAndGet(failure instanceof LockTimeoutException ? 1 : 0);
              latestNanos.accumulateAndGet(System.nanoTime() - due, Math::max);
              pending.countDown();
              return lease;
            });
      }
    }

    private DistributedLock lock(int call) {
      return switch (call % KINDS) {
        case 0 -> locks.lock("wanted-0", options);
        case 1 -> locks.semaphore("wanted", 1, options).permit();
        default -> locks.lock("wanted-" + call / KINDS, options);
      };
    }

    boolean hasEnded() {
      return pending.getCount() == 0;
    }
  }
}
