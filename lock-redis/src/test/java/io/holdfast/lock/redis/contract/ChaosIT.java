package io.holdfast.lock.redis.contract;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.history.LeaseHistory;
import io.holdfast.server.testing.RealRedis;
import io.holdfast.server.testing.RespClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;

/**
 * Processes that compete for two locks on one real server. Meanwhile the server is paused, killed
 * and restarted, connections are cut, and the processes themselves are killed and paused. Run by
 * {@code -Pchaos}; {@code -Dchaos.seconds=N} changes the duration.
 *
 * <p>The server writes its append-only file before it replies ({@code appendfsync always}).
 * Otherwise a restart could lose a lock and allow a second holder, as on any single server.
 */
@DisplayName("[real]")
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@Timeout(value = 20, unit = MINUTES)
@Tag("chaos")
class ChaosIT {

  private static final Duration TIME = Duration.ofSeconds(Integer.getInteger("chaos.seconds", 60));
  private static final Duration INTERVAL = Duration.ofMillis(700);
  private static final int PROCESSES = 3;

  /**
   * How much longer than its wait time an acquisition may take: for one request, a pause of the
   * process, and a busy machine.
   */
  private static final Duration MARGIN = Duration.ofSeconds(10);

  private enum Fault {
    SERVER_STOPPED,
    SERVER_KILLED,
    SERVER_RESTARTED,
    CONNECTIONS_CUT,
    CLIENT_KILLED,
    CLIENT_STOPPED
  }

  private final LeaseHistory history = new LeaseHistory();
  private final SplittableRandom random = new SplittableRandom(42);
  private final List<ChaosProcess> running = new ArrayList<>();
  private final List<ChaosProcess> killed = new ArrayList<>();
  private final Map<Fault, Integer> faults = new TreeMap<>();
  private RealRedis server;
  private int started;

  @BeforeEach
  void start() {
    server = RealRedis.start("--appendonly", "yes", "--appendfsync", "always");
    for (int i = 0; i < PROCESSES; i++) {
      running.add(process());
    }
  }

  @AfterEach
  void stop() {
    running.forEach(ChaosProcess::kill);
    server.resume();
    server.close();
  }

  private ChaosProcess process() {
    return ChaosProcess.start("process-" + ++started, server.uri(), started, history);
  }

  @Test
  void lock_duringServerAndClientFaults_hasOneHolder_andNoWaiterHangs() throws Exception {
    long until = System.nanoTime() + TIME.toNanos();
    for (int i = 0; System.nanoTime() - until < 0; i++) {
      Fault next = Fault.values()[i % Fault.values().length];
      inject(next);
      faults.merge(next, 1, Integer::sum);
      waitFor(INTERVAL);
    }
    List<ChaosProcess> all = new ArrayList<>(killed);
    for (ChaosProcess process : List.copyOf(running)) {
      assertThat(process.end()).describedAs("every waiter was served or timed out").isTrue();
      all.add(process);
    }

    Map<String, Integer> endings = new TreeMap<>();
    all.forEach(one -> one.endings().forEach((how, n) -> endings.merge(how, n, Integer::sum)));
    long longest = all.stream().mapToLong(ChaosProcess::longestNanos).max().orElseThrow();
    System.out.printf(
        "%d leases in %s; acquisitions %s; longest wait %d ms; %s%n",
        history.size(), TIME, endings, longest / 1_000_000, faults);
    assertThat(all).describedAs("processes").noneMatch(ChaosProcess::hasCrashed);
    assertThat(history.violations()).isEmpty();
    assertThat(endings.get("served")).isGreaterThan(100);
    assertThat(Duration.ofNanos(longest)).isLessThan(ChaosWorker.WAIT.plus(MARGIN));
    assertThat(faults).containsOnlyKeys(Fault.values());
  }

  private void inject(Fault fault) {
    int victim = random.nextInt(running.size());
    switch (fault) {
      case SERVER_STOPPED -> {
        server.stop();
        waitFor(randomDuration());
        server.resume();
      }
      case SERVER_KILLED -> {
        server.kill();
        waitFor(randomDuration());
        server.restart();
      }
      case SERVER_RESTARTED -> server.restart();
      case CONNECTIONS_CUT -> {
        try (RespClient operator = server.client()) {
          operator.command("CLIENT", "KILL", "TYPE", "normal", "SKIPME", "yes");
          operator.command("CLIENT", "KILL", "TYPE", "pubsub");
        }
      }
      case CLIENT_KILLED -> {
        running.get(victim).kill();
        killed.add(running.set(victim, process()));
      }
      case CLIENT_STOPPED -> {
        running.get(victim).stop();
        waitFor(randomDuration());
        running.get(victim).resume();
      }
    }
  }

  /** Returns a duration that may be shorter or longer than a lease. */
  private Duration randomDuration() {
    return Duration.ofMillis(200 + random.nextInt(3_000));
  }

  private static void waitFor(Duration time) {
    long until = System.nanoTime() + time.toNanos();
    await().pollInterval(Duration.ofMillis(10)).until(() -> System.nanoTime() - until >= 0);
  }
}
