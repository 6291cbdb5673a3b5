package io.holdfast.lock.contract;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.LeaderElection;
import io.holdfast.lock.LeaderElection.Candidacy;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.testkit.RealTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * The base of all contracts. It provides a unique lock name, threads, and clients, each of which
 * represents a process. Tests run in real time. They wait for conditions, and survive a pause of
 * two seconds at any moment.
 */
@ExtendWith(KindInFailures.class)
@Timeout(value = 4, unit = MINUTES) // Ends hanging tests; some take long on a busy machine.
public abstract class ContractKit {

  /** For leases that a test lets expire. A pause may end them at any moment. */
  static final Duration SHORT = Duration.ofSeconds(2);

  static final Duration LONG = Duration.ofSeconds(20);

  /** For leases that must stay valid while a test waits for their renewal. */
  static final Duration RENEWED = RealTime.RENEWED.leaseTime();

  /**
   * For acquisitions that must time out: long enough for a busy machine to report the other holder.
   */
  static final Duration SHORT_WAIT = Duration.ofMillis(800);

  /**
   * For acquisitions that must be granted when a {@link #SHORT} lease expires, and not much later.
   */
  static final Duration EXPIRY_WAIT = Duration.ofSeconds(10);

  /** For all other leases: they outlast every wait, so an expiry cannot pass for a release. */
  static final LockOptions HELD_FOR_AN_HOUR = options().leaseTime(RealTime.OUTLASTS_WAITS).build();

  /** For tests with many competing threads: the last one waits for all others. */
  static final LockOptions LONG_WAIT =
      HELD_FOR_AN_HOUR.toBuilder().waitTime(Duration.ofMinutes(4)).build();

  final String name = "contract:" + UUID.randomUUID();
  final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<LockClient> reusedClients = new ArrayList<>();
  private final List<LockClient> ownClients = new ArrayList<>();

  /**
   * Returns a builder for tests that do not test the wait time. The default wait time is too short
   * for a busy machine, because a test may open several clients while an acquisition waits.
   */
  static LockOptions.Builder options() {
    return LockOptions.builder().waitTime(Duration.ofMinutes(2));
  }

  /** Returns the deployment that the contract runs on. */
  protected abstract Deployment deployment();

  /**
   * Returns a different client on each call. The test must not close it, because later tests reuse
   * it.
   */
  final LockClient client() {
    LockClient client = deployment().client();
    reusedClients.add(client);
    return client;
  }

  /** Like {@link #client}, for lease times below {@link #RENEWED}. */
  final LockClient clientForShortLeases() {
    LockClient client = deployment().clientForShortLeases();
    reusedClients.add(client);
    return client;
  }

  /** Opens a client that the test may close. */
  final LockClient clientToClose() {
    LockClient client = deployment().newClient();
    ownClients.add(client);
    return client;
  }

  final DistributedLock lock(LockClient client, String lockName) {
    return deployment().lock(client, lockName, HELD_FOR_AN_HOUR);
  }

  final DistributedLock lock(LockClient client, String lockName, LockOptions options) {
    return deployment().lock(client, lockName, options);
  }

  final DistributedLock lockOfAnotherClient() {
    return lock(client(), name);
  }

  final LeaderElection election(LockClient client) {
    return client.election(name, HELD_FOR_AN_HOUR);
  }

  final void deleteLock(String lockName) {
    deployment().delete(deployment().type(), lockName);
  }

  @AfterEach
  void closeClients() {
    threads.shutdownNow();
    reusedClients.forEach(deployment()::takeBack);
    ownClients.forEach(LockClient::close);
  }

  /**
   * Skips a test if a custom implementation has only the default method. Any other implementation
   * rejects the null argument.
   */
  static <T> void assumeImplemented(Consumer<T> method) {
    Throwable refusal = catchThrowable(() -> method.accept(null));
    assumeFalse(refusal instanceof UnsupportedOperationException, () -> refusal.getMessage());
  }

  /** Skips the test if a custom implementation lacks the method. */
  static void stepDown(Candidacy candidacy) {
    try {
      candidacy.stepDown();
    } catch (UnsupportedOperationException refusal) {
      abort(refusal.getMessage());
    }
  }

  static boolean isParked(Thread thread) {
    return thread != null
        && (thread.getState() == Thread.State.WAITING
            || thread.getState() == Thread.State.TIMED_WAITING);
  }

  final void assertLockIsFree() throws InterruptedException {
    try (Lease next = lockOfAnotherClient().tryAcquire(Duration.ofSeconds(20)).orElseThrow()) {
      assertThat(next.isHeld()).isTrue();
    }
  }
}
