package io.holdfast.lock.redlock;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.server.embedded.FaultyRedis;
import io.holdfast.server.faults.LinkFault;
import io.holdfast.server.faults.LinkFault.Direction;
import io.holdfast.server.testing.RealRedis;
import io.holdfast.server.testing.RespClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;

/**
 * 8 clients acquire one lock 10,000 times on five real masters, while one master at a time is
 * stopped, killed and restarted empty, isolated so that every packet is dropped, or loses all its
 * connections. Run by {@code -Pchaos}; {@code -Dchaos.acquisitions=N} changes the number of
 * acquisitions.
 */
@DisplayName("[real]")
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@Timeout(value = 20, unit = MINUTES)
@Tag("chaos")
class ChaosIT {

  private static final String LOCK = "job";
  private static final int CLIENTS = 8;
  private static final int ACQUISITIONS = Integer.getInteger("chaos.acquisitions", 10_000);
  private static final Duration LEASE = Duration.ofSeconds(2);
  private static final Duration OUTAGE = Duration.ofMillis(1_500);

  private final List<RealRedis> masters = new ArrayList<>();
  private final List<FaultyRedis> links = new ArrayList<>();
  private final List<RedLockClient> clients = new ArrayList<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final AtomicInteger acquired = new AtomicInteger();
  private final ConcurrentLinkedQueue<String> violations = new ConcurrentLinkedQueue<>();
  private final ReentrantLock lock = new ReentrantLock();
  private @Nullable Lease current;
  private long highestToken;

  @BeforeEach
  void start() {
    IntStream.range(0, 5).forEach(i -> masters.add(RealRedis.start()));
    masters.forEach(master -> links.add(FaultyRedis.inFrontOf("127.0.0.1", master.port())));
    LockOptions options =
        LockOptions.builder().leaseTime(LEASE).waitTime(Duration.ofSeconds(30)).build();
    for (int i = 0; i < CLIENTS; i++) {
      clients.add(
          RedLocks.builder()
              .uris(links.stream().map(FaultyRedis::uri).toList())
              .defaultOptions(options)
              .connectTimeout(Duration.ofSeconds(30))
              .connect());
    }
    await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> clients.stream().allMatch(client -> client.status().voting() == 5));
  }

  @AfterEach
  void stop() {
    threads.shutdownNow();
    masters.forEach(RealRedis::resume);
    links.forEach(FaultyRedis::heal);
    clients.forEach(RedLockClient::close);
    links.forEach(FaultyRedis::close);
    masters.forEach(RealRedis::close);
  }

  @Test
  void lock_whileMastersFailOneAtATime_staysExclusive(TestReporter figures) throws Exception {
    long startedAt = System.nanoTime();
    List<Future<?>> workers = new ArrayList<>();
    clients.forEach(client -> workers.add(threads.submit(() -> work(client))));

    SplittableRandom random = new SplittableRandom(42);
    int faults = 0;
    // A worker ends after the last acquisition, after a violation, or with an exception.
    while (workers.stream().noneMatch(Future::isDone)) {
      injectFault(faults % 5, random.nextInt(5));
      await()
          .atMost(Duration.ofSeconds(30))
          .until(() -> clients.stream().allMatch(client -> client.status().voting() == 5));
      faults++;
    }
    for (Future<?> worker : workers) {
      worker.get();
    }

    Duration took = Duration.ofNanos(System.nanoTime() - startedAt);
    figures.publishEntry(
        "%d leases to %d clients in %d s, %d faults, %d violations"
            .formatted(acquired.get(), CLIENTS, took.toSeconds(), faults, violations.size()));

    assertThat(violations).isEmpty();
    assertThat(acquired.get()).isGreaterThanOrEqualTo(ACQUISITIONS);
    assertThat(faults).isPositive();
    await().atMost(LEASE).until(this::isFreeOnAllMasters);
  }

  private void work(RedLockClient client) {
    while (acquired.get() < ACQUISITIONS && violations.isEmpty()) {
      try (Lease lease = client.lock(LOCK).acquire()) {
        acquired.incrementAndGet();
        enter(lease);
      } catch (LockTimeoutException | LockUnavailableException e) {
        violations.add("starved: " + e.getMessage());
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  private void enter(Lease lease) {
    lock.lock();
    try {
      if (current != null && current.isHeld() && lease.isHeld()) {
        violations.add("%s while %s".formatted(lease, current));
      }
      if (lease.fencingToken() <= highestToken) {
        violations.add("%s after token %d".formatted(lease, highestToken));
      }
      highestToken = lease.fencingToken();
      current = lease;
    } finally {
      lock.unlock();
    }
  }

  private void injectFault(int victim, int how) {
    RealRedis master = masters.get(victim);
    switch (how) {
      case 0 -> {
        master.stop();
        waitFor(OUTAGE);
        master.resume();
      }
      case 1 -> {
        master.kill();
        waitFor(OUTAGE);
        master.restart();
      }
      case 2 -> master.restart();
      case 3 -> {
        links.get(victim).inject(new LinkFault.Cut(Direction.REQUESTS));
        links.get(victim).inject(new LinkFault.Cut(Direction.REPLIES));
        waitFor(OUTAGE);
        links.get(victim).heal();
      }
      default -> {
        try (RespClient operator = master.client()) {
          operator.command("CLIENT", "KILL", "TYPE", "normal", "SKIPME", "yes");
          operator.command("CLIENT", "KILL", "TYPE", "pubsub");
        }
      }
    }
  }

  private static void waitFor(Duration time) {
    long until = System.nanoTime() + time.toNanos();
    await().pollInterval(Duration.ofMillis(10)).until(() -> System.nanoTime() - until >= 0);
  }

  private boolean isFreeOnAllMasters() {
    return masters.stream()
        .allMatch(master -> {
          try (RespClient client = master.client()) {
            return client.command("GET", "holdfast:{" + LOCK + "}").startsWith("$-1");
          }
        });
  }
}
