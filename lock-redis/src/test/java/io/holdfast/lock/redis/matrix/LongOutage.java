package io.holdfast.lock.redis.matrix;

import static io.holdfast.lock.redis.testing.ReplicatedServers.inTime;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import com.sun.management.UnixOperatingSystemMXBean;
import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.redis.testing.LinkedCluster;
import io.holdfast.lock.redis.testing.LogWarnings;
import io.holdfast.lock.redis.testing.RawRedis;
import io.holdfast.lock.redis.testing.TcpLink;
import io.holdfast.lock.redis.testing.TcpLink.Failure;
import io.holdfast.server.testing.RealRedis;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.management.JMException;
import javax.management.ObjectName;

/**
 * A long outage of one server, in each way in which a server can be away. All ways run at the same
 * time, each with servers and a client of its own, while calls of every kind arrive.
 *
 * <p>The resources are measured at the end, and once before: after a tenth of the outage, but at
 * least six seconds, and when the number of attempts to connect has stopped rising. The log has the
 * figures, and {@code -Doutage.seconds=600} sets the length of the outage.
 */
public final class LongOutage implements AutoCloseable {

  /** The time that a client on an idle machine needs to stop sending requests to its server. */
  private static final Duration SHORT = Duration.ofSeconds(6);

  private static final Duration CALL_INTERVAL = Duration.ofMillis(10);

  private static final Pattern RECOVERY =
      Pattern.compile(" (again after|replies again|votes again)");

  private static final List<BiFunction<LockClient, String, DistributedLock>> KINDS =
      List.of(
          LockClient::lock,
          (client, name) -> client.multiLock(List.of(name)),
          (client, name) -> client.readWriteLock(name).readLock(),
          (client, name) -> client.readWriteLock(name).writeLock(),
          (client, name) -> client.semaphore(name, 2).permit());

  /** What keeps working while the server is away. */
  public enum Remainder {
    NOTHING,
    /** The other master of a {@link LinkedCluster}. */
    OTHER_SHARD,
    /** The majority of a quorum, which has only mutexes. */
    MAJORITY
  }

  /**
   * A client and its servers.
   *
   * @param client has a default lease time of an hour, so that no expiry hides a forgotten lock
   * @param link leads to the server that will be away
   */
  public record Deployment(LockClient client, TcpLink link, RealRedis server) {}

  private final Remainder remainder;
  private final List<Service> services = new ArrayList<>();
  private final LogWarnings log = new LogWarnings("io.holdfast", Level.INFO);
  private final ScheduledExecutorService callers = Executors.newSingleThreadScheduledExecutor();

  private LongOutage(Remainder remainder) {
    this.remainder = remainder;
  }

  /**
   * Runs the outages, and asserts that they have done the clients no harm.
   *
   * @param factor how many times longer the outage is at its end than at the first measurement
   */
  public static void assertHarmless(int factor, Remainder remainder, Callable<Deployment> start)
      throws Exception {
    try (LongOutage outage = new LongOutage(remainder)) {
      outage.run(
          Duration.ofSeconds(Long.getLong("outage.seconds", factor * SHORT.toSeconds())), start);
    }
  }

  private void run(Duration length, Callable<Deployment> start) throws Exception {
    // Short enough to need several renewals during the outage.
    Duration leaseTime =
        Collections.min(List.of(length.multipliedBy(3).dividedBy(4), Duration.ofSeconds(30)));
    LockOptions renewedOften = LockOptions.builder().leaseTime(leaseTime).build();
    for (Failure failure : Failure.values()) {
      services.add(new Service(failure, start.call(), renewedOften));
    }
    for (Service service : services) {
      service.beginOutage();
    }
    Duration first = Collections.max(List.of(SHORT, length.dividedBy(10)));
    await().pollDelay(first).forever().until(() -> true);
    // On a busy machine, a client needs longer until it stops sending requests.
    inTime().until(() -> services.stream().allMatch(Service::hasStoppedSending));
    Duration earlyAt = first.plus(awaitEndOfCurrentAttempts());
    Resources early = Resources.measure();
    // Not later than needed: after a minute, a client drops a silent connection with its requests.
    Duration lateAt = Collections.max(List.of(length, earlyAt.plus(SHORT)));
    await().pollDelay(lateAt.minus(earlyAt)).forever().until(() -> true);
    Resources late = Resources.measure();
    for (Service service : services) {
      service.endOutage();
    }
    callers.shutdown();
    System.out.println("After " + earlyAt + ": " + early + "; after " + lateAt + ": " + late);

    // The margins are for requests in flight, pings, and for overlapping attempts to connect.
    assertThat(late.requests).as("requests kept").isLessThanOrEqualTo(early.requests + 100);
    assertThat(late.threads).as("threads").isLessThanOrEqualTo(early.threads + 10);
    assertThat(late.files).as("connections").isLessThanOrEqualTo(early.files + 30);
    for (Service service : services) {
      service.assertUnharmed();
    }
  }

  /**
   * Waits for the attempts to connect through an application's client, which each block threads of
   * their own. Attempts overlap, so their number rises until the first ones have timed out.
   *
   * @return the time that it has waited, in whole seconds
   */
  private static Duration awaitEndOfCurrentAttempts() {
    long start = System.nanoTime();
    List<Thread> attempts =
        Thread.getAllStackTraces().keySet().stream()
            .filter(thread -> thread.getName().equals("lock-connect"))
            .toList();
    inTime().until(() -> attempts.stream().noneMatch(Thread::isAlive));
    return Duration.ofNanos(System.nanoTime() - start).truncatedTo(ChronoUnit.SECONDS);
  }

  @Override
  public void close() {
    callers.shutdownNow();
    log.close();
  }

  /** What this JVM uses. The heap is only logged, because other tests leave garbage behind. */
  private record Resources(long requests, long threads, long files, long heapKilobytes) {

    private static long count(String histogram, String className) {
      return Pattern.compile("(\\d+) +\\d+ +\\S+\\." + className + "(\\$\\d)?\\s")
          .matcher(histogram)
          .results()
          .mapToLong(line -> Long.parseLong(line.group(1)))
          .sum();
    }

    static Resources measure() throws JMException {
      String liveObjects =
          (String)
              ManagementFactory.getPlatformMBeanServer()
                  .invoke(
                      new ObjectName("com.sun.management:type=DiagnosticCommand"),
                      "gcClassHistogram",
                      new Object[] {null},
                      new String[] {String[].class.getName()});
      Matcher total = Pattern.compile("Total +\\d+ +(\\d+)").matcher(liveObjects);
      assertThat(total.find()).isTrue();
      return new Resources(
          count(liveObjects, "ScriptCommand")
              + count(liveObjects, "protocol.Command")
              // A timer keeps the answered commands of each topology refresh for some seconds.
              - count(liveObjects, "TimedAsyncCommand"),
          Thread.getAllStackTraces().keySet().stream()
              // The number of threads for callbacks follows the load of the machine.
              .filter(thread -> !thread.getName().matches("tcp-link|.*callback.*"))
              .count(),
          ((UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean())
              .getOpenFileDescriptorCount(),
          Long.parseLong(total.group(1)) / 1_024);
    }
  }

  /** One client, whose server is away in one way. */
  private final class Service {

    private final Failure failure;
    private final LockClient client;
    private final TcpLink link;
    private final RawRedis server;
    private final Lease kept;
    private final Lease released;
    private final Optional<Lease> renewed;
    private final List<String> faults = new CopyOnWriteArrayList<>();
    private final AtomicInteger calls = new AtomicInteger();
    private final AtomicInteger unfinished = new AtomicInteger();
    private long beganAt;
    private int acceptedBefore;
    private long attemptsPerMinute;

    Service(Failure failure, Deployment deployment, LockOptions renewedOften)
        throws InterruptedException {
      this.failure = failure;
      this.client = deployment.client;
      this.link = deployment.link;
      this.server = RawRedis.at(deployment.server.port());
      this.kept = client.lock(LinkedCluster.name("kept", true)).acquire();
      this.released = client.lock(LinkedCluster.name("released", true)).acquire();
      this.renewed =
          remainder == Remainder.NOTHING
              ? Optional.empty()
              : Optional.of(
                  client.lock(LinkedCluster.name("renewed", false), renewedOften).acquire());
    }

    void beginOutage() throws Exception {
      link.fail(failure);
      beganAt = System.nanoTime();
      acceptedBefore = link.accepted();
      var _ = callers.scheduleWithFixedDelay(this::call, 0, CALL_INTERVAL.toMillis(), MILLISECONDS);
    }

    /** Makes one call. Every tenth is for the healthy shard of a cluster. */
    private void call() {
      if (unfinished.get() > (remainder == Remainder.MAJORITY ? 20 : 200)) {
        return; // A busy machine must not turn the outage into an overload.
      }
      int number = calls.incrementAndGet();
      boolean isLinked = number % 10 != 0;
      boolean mustSucceed =
          remainder == Remainder.MAJORITY || (remainder == Remainder.OTHER_SHARD && !isLinked);
      int kinds = remainder == Remainder.MAJORITY ? 2 : KINDS.size();
      String name = LinkedCluster.name("call-" + number, isLinked);
      unfinished.incrementAndGet();
      CompletableFuture.completedStage(KINDS.get(number / 10 % kinds))
          .thenCompose(kind ->
              kind.apply(client, name)
                  .tryAcquireAsync(Duration.ofMillis(number % 3 == 0 ? 500 : 0)))
          .thenCompose(lease -> lease.orElseThrow().releaseAsync())
          .whenComplete((result, failed) -> {
            if (failed != null && mustSucceed) {
              faults.add(name + ": " + failed);
            }
            unfinished.decrementAndGet();
          });
    }

    /** Returns whether a call for the absent server ends without waiting for a timeout. */
    boolean hasStoppedSending() {
      DistributedLock lock =
          client.lock(LinkedCluster.name("call-" + calls.incrementAndGet(), true));
      long start = System.nanoTime();
      lock.tryAcquireAsync(Duration.ZERO)
          .thenAccept(lease -> lease.ifPresent(Lease::releaseAsync))
          .exceptionally(refused -> null)
          .toCompletableFuture()
          .join();
      return System.nanoTime() - start < RedisLocks.DEFAULT_REQUEST_TIMEOUT.toNanos() / 10;
    }

    void endOutage() throws Exception {
      released.release();
      attemptsPerMinute =
          (link.accepted() - acceptedBefore)
              * Duration.ofMinutes(1).toNanos()
              / (System.nanoTime() - beganAt);
      link.heal();
      long healedAt = System.nanoTime();
      // Well before the pings of an idle connection would notice that it is silent.
      await(failure + ": a call succeeds")
          .atMost(Duration.ofSeconds(8))
          .pollInterval(Duration.ofMillis(20))
          .ignoreExceptions()
          .until(this::serverGrantsALock);
      System.out.println(
          "%s: %s attempts to connect were accepted per minute; a call succeeded after %s ms"
              .formatted(failure, attemptsPerMinute, (System.nanoTime() - healedAt) / 1_000_000));
    }

    private boolean serverGrantsALock() throws InterruptedException {
      String name = LinkedCluster.name("call-" + calls.incrementAndGet(), true);
      try (Lease lease = client.lock(name).tryAcquire().orElseThrow()) {
        return server.command("KEYS", "*").contains("{" + lease.lockName() + "}");
      }
    }

    void assertUnharmed() {
      inTime().until(() -> unfinished.get() == 0);
      assertThat(faults).as("%s: calls that need only healthy servers", failure).isEmpty();
      assertThat(kept.isHeld()).as("%s: a long lease", failure).isTrue();
      renewed.ifPresent(lease -> assertThat(lease.isHeld()).as("%s: a renewal", failure).isTrue());
      assertThat(attemptsPerMinute).as("%s: attempts to connect", failure).isLessThan(700);
      inTime().untilAsserted(this::assertNoLockIsLeft);
      inTime().untilAsserted(this::assertOutageHasEndedInTheLog);
    }

    /** A quorum needs only a majority to release a lock, so the other server may keep its vote. */
    private void assertNoLockIsLeft() {
      if (remainder != Remainder.MAJORITY) {
        assertThat(server.command("KEYS", "*"))
            .as("%s: keys", failure)
            .doesNotContain("{call-", "{released-");
      }
    }

    /** Holdfast does not know the address of a caller's own client, so those count together. */
    private void assertOutageHasEndedInTheLog() {
      List<String> named = linesWith(":" + link.port() + "\\b");
      List<String> lines = named.isEmpty() ? linesWith("the caller's Redis client") : named;
      int clients = named.isEmpty() ? services.size() : 1;
      assertThat(lines).as("%s: the log", failure).hasSizeBetween(clients, 8 * clients);
      assertThat(lines)
          .as("%s: the log", failure)
          .filteredOn(RECOVERY.asPredicate())
          .hasSizeGreaterThanOrEqualTo(clients)
          .endsWith(lines.get(lines.size() - 1));
    }

    private List<String> linesWith(String regex) {
      return log.soFar().stream().filter(Pattern.compile(regex).asPredicate()).toList();
    }
  }
}
