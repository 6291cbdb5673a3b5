package io.holdfast.lock.redis.matrix;

import static io.holdfast.lock.redis.testing.MovingMasterFixture.NAME;
import static io.holdfast.lock.redis.testing.MovingMasterFixture.PATIENT;
import static io.holdfast.lock.redis.testing.MovingMasterFixture.canAcquire;
import static io.holdfast.lock.redis.testing.ReplicatedServers.inTime;
import static io.holdfast.lock.testkit.RealTime.awaitRenewal;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.LeaderElection.Candidacy;
import io.holdfast.lock.LeaderElection.Candidate;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.redis.testing.RawRedis;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Semaphores, read-write locks, elections and retained locks when a replica becomes the master. */
@DisplayName("[real]")
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@Tag("slow")
class KindsFailoverIT extends ReplicaFixture {

  private static final LockOptions RETAINED =
      PATIENT.toBuilder().retain(Duration.ofMinutes(10)).build();

  /** A lock for one client, and a conflicting lock for another one. */
  record Kind(
      String name,
      Function<LockClient, DistributedLock> held,
      Function<LockClient, DistributedLock> rival) {

    Kind(String name, Function<LockClient, DistributedLock> lock) {
      this(name, lock, lock);
    }

    @Override
    public String toString() {
      return name;
    }
  }

  static List<Kind> kinds() {
    return List.of(
        new Kind("semaphore", client -> client.semaphore(NAME, 1).permit()),
        new Kind("write lock", client -> client.readWriteLock(NAME).writeLock()),
        new Kind(
            "read lock",
            client -> client.readWriteLock(NAME).readLock(),
            client -> client.readWriteLock(NAME).writeLock()),
        new Kind("multi-lock", client -> client.multiLock(List.of(NAME, "another"))),
        new Kind("retained lock", client -> client.lock(NAME, RETAINED)));
  }

  private void swapRoles() {
    servers.swapRoles();
    moveAddress();
  }

  private void deleteAllLocks() {
    RawRedis.at(servers.master().port()).command("FLUSHALL");
  }

  private static void awaitLocks(LockClient client) {
    inTime().until(() -> canAcquire(client));
  }

  @ParameterizedTest
  @MethodSource("kinds")
  void lease_afterRoleSwap_isKept_andExcludesOthers(Kind kind) throws Exception {
    LockClient client = connect(address.uri());
    Lease lease = kind.held.apply(client).acquire();

    swapRoles();
    awaitLocks(client);
    DistributedLock rival = kind.rival.apply(connect(servers.master().uri()));

    inTime().until(() -> lease.state() == LeaseState.HELD);
    assertThat(rival.tryAcquire()).isEmpty();
    assertThat(lease.release()).isEqualTo(ReleaseResult.RELEASED);
    assertThat(rival.acquire().fencingToken()).isGreaterThan(lease.fencingToken());
  }

  @ParameterizedTest
  @MethodSource("kinds")
  void lease_missingOnNewMaster_isLostImmediately(Kind kind) throws Exception {
    LockClient client = connect(address.uri());
    Lease lease = kind.held.apply(client).acquire();

    servers.swapRoles();
    deleteAllLocks();
    moveAddress();
    awaitLocks(client);

    // Not at the next renewal, which is many minutes away.
    inTime().until(() -> lease.state() == LeaseState.LOST);
  }

  /** The client only sends renewals, which the old master rejects as a replica. */
  @Test
  void permitHolder_sendingOnlyRenewals_findsNewMaster() throws Exception {
    LockOptions options = LockOptions.builder().leaseTime(Duration.ofSeconds(12)).build();
    Lease lease = connect(address.uri()).semaphore(NAME, 1, options).permit().acquire();

    swapRoles();
    awaitRenewal(lease);
    assertThat(connect(servers.master().uri()).semaphore(NAME, 1).permit().tryAcquire()).isEmpty();
  }

  /** The client has released the lock, and could reacquire it without a request. */
  @Test
  void retainedLock_grantedToAnotherByNewMaster_isNotReacquired() throws Exception {
    LockClient client = connect(address.uri());
    DistributedLock retained = client.lock(NAME, RETAINED);
    retained.acquire().release();

    servers.swapRoles();
    deleteAllLocks();
    Lease other = connect(servers.master().uri()).lock(NAME).acquire();
    moveAddress();
    awaitLocks(client);

    assertThat(retained.tryAcquire()).isEmpty();
    assertThat(other.isHeld()).isTrue();
  }

  @Test
  void leader_afterRoleSwap_keepsLeadership_untilItResigns() throws Exception {
    BlockingQueue<String> elected = new LinkedBlockingQueue<>();
    LockClient first = connect(address.uri());
    LockClient second = connect(address.uri());
    Candidacy leader = first.election(NAME).campaign(candidate("first", elected));
    assertThat(elected.poll(30, SECONDS)).isEqualTo("first");
    second.election(NAME).campaign(candidate("second", elected));

    swapRoles();
    awaitLocks(first);
    awaitLocks(second);
    assertThat(elected).isEmpty();
    leader.resign();

    assertThat(elected.poll(30, SECONDS)).isEqualTo("second");
  }

  private static Candidate candidate(String name, BlockingQueue<String> elected) {
    return lease -> elected.add(name);
  }
}
