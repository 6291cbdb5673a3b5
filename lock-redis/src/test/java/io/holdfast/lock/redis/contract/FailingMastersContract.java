package io.holdfast.lock.redis.contract;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockException;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockType;
import io.holdfast.lock.contract.KindsContractTest;
import io.holdfast.lock.history.LeaseHistory;
import io.holdfast.lock.history.LeaseRecorder;
import io.holdfast.lock.redis.HazardPolicy;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.redis.testing.RedisContract;
import io.holdfast.lock.testkit.RealTime;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The lock contract on a deployment whose masters fail repeatedly, and are replaced by their only
 * replicas. Each grant awaits that replica, so that no failover loses it. A test may fail only if
 * {@linkplain ToleratedFailures a client has reported} a failure. A lock never has two holders.
 */
abstract class FailingMastersContract extends KindsContractTest {

  private static final int CLIENTS = 3;
  private static final int FAILOVERS = 5;
  private static final int LEASES_AFTER_A_FAILOVER = 25;
  private static final Duration CALM = Duration.ofSeconds(2);

  /**
   * A disrupted test of this age delays the next failure until it has ended. On a busy machine, a
   * client can need more than {@link #CALM} to reach the new master and to have a grant confirmed,
   * so that endless failures would keep it from a free lock. A call that hangs still fails its
   * test.
   */
  private static final Duration LONGEST_DISRUPTION = Duration.ofSeconds(8);

  /** An event waits for a test, and then for up to three conditions, each for 30 seconds. */
  private static final Duration LONGEST_EVENT = CALM.plusMinutes(4).plusSeconds(3 * 30);

  private static Disruptions disruptions;

  @RegisterExtension
  static final ToleratedFailures TOLERATED_FAILURES =
      new ToleratedFailures(() -> disruptions.phase());

  static void begin(Disruptions.Event... inTurn) {
    disruptions =
        Disruptions.of(
            CALM, () -> TOLERATED_FAILURES.hasDisruptedTestOlderThan(LONGEST_DISRUPTION), inTurn);
  }

  /** Stops the failures. Call it before closing the deployment. */
  static void end() throws Exception {
    disruptions.close();
    assertThat(disruptions.events()).isGreaterThanOrEqualTo(FAILOVERS);
    TOLERATED_FAILURES.assertFewWereTolerated();
  }

  /** Returns a builder with the address of the deployment. */
  abstract RedisLocks.Builder builder();

  /** Returns the URI of the current master for raw commands. */
  abstract String uri();

  static ConditionFactory eventually() {
    return await()
        .atMost(Duration.ofSeconds(30))
        .pollInterval(Duration.ofMillis(20))
        .ignoreExceptions(); // There may be no master yet.
  }

  @Override
  protected boolean confirmsEveryGrant() {
    return false;
  }

  @Override
  public LockClient newClient() {
    return connect(TOLERATED_FAILURES.ofNewClient());
  }

  /** Retries, because a client does not connect while there is no master. */
  private LockClient connect(MeterRegistry meters) {
    return eventually()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(500)) // Each attempt starts and ends a client's threads.
        .until(
            () ->
                builder()
                    .hazards(HazardPolicy.OFF)
                    .meterRegistry(meters)
                    .awaitReplicas(1, Duration.ofMillis(300))
                    .connect(),
            Objects::nonNull);
  }

  /** The next test opens its own clients, so that only their failures are tolerated. */
  @Override
  public void takeBack(LockClient client) {
    client.close();
  }

  @Override
  public void delete(LockType type, String lockName) {
    eventually().untilAsserted(() -> RedisContract.deleteAt(uri(), type, lockName));
  }

  /**
   * The leases last an hour, so a lock that a failover leaves behind stops all work. The clients
   * are not registered with the tolerated failures, because nothing excuses a second holder.
   */
  @Test
  void lock_acrossFailovers_hasOneHolderAndIsGrantedAfterEach() throws Exception {
    LeaseHistory history = new LeaseHistory();
    LockOptions options = LockOptions.builder().leaseTime(RealTime.OUTLASTS_WAITS).build();
    AtomicBoolean isDone = new AtomicBoolean();
    ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
    List<LockClient> clients = new ArrayList<>();
    List<Future<?>> workers = new ArrayList<>();
    try {
      for (int i = 0; i < CLIENTS; i++) {
        clients.add(connect(new SimpleMeterRegistry()));
        DistributedLock lock =
            new LeaseRecorder("client-" + i, history::add)
                .record(clients.get(i).lock("fought-for", options));
        workers.add(
            threads.submit(() -> {
              while (!isDone.get()) {
                holdOnce(lock);
              }
              return null;
            }));
      }
      for (int i = 0; i < FAILOVERS; i++) {
        int eventsBefore = disruptions.events();
        await().atMost(LONGEST_EVENT).until(() -> disruptions.events() > eventsBefore);
        int leasesBefore = history.size();
        eventually()
            .alias("leases after a failover")
            .until(() -> history.size() > leasesBefore + LEASES_AFTER_A_FAILOVER);
      }
      isDone.set(true);
      for (Future<?> worker : workers) {
        worker.get(90, SECONDS);
      }
    } finally {
      threads.shutdownNow();
      clients.forEach(LockClient::close);
    }

    assertThat(history.violations()).isEmpty();
  }

  private static void holdOnce(DistributedLock lock) throws InterruptedException {
    try (Lease lease = lock.acquire()) {
      lease.ensureHeld();
    } catch (LockException e) {
      // There is no master now, or the lease was lost with the last one.
    }
  }
}
