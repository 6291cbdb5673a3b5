package io.holdfast.lock.redis.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.server.embedded.VirtualRedis;
import io.holdfast.server.simulation.VirtualHost;
import io.holdfast.server.simulation.VirtualNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Hosts vanish on which a lock is held and waited for, in virtual time. No packet tells Redis,
 * whose connections to them stay open.
 */
class VanishedHostSimulationTest {

  private static final Duration LEASE_TIME = Duration.ofSeconds(10);
  private static final Duration STEP = Duration.ofMillis(50);

  private static final LockOptions OPTIONS =
      LockOptions.builder().leaseTime(LEASE_TIME).waitTime(Duration.ofHours(1)).build();

  /** The kinds of locks that one client can hold at a time. */
  enum Kind {
    MUTEX,
    WRITE,
    PERMIT,
    LEADERSHIP;

    DistributedLock of(LockClient client) {
      return switch (this) {
        case MUTEX, LEADERSHIP -> client.lock("job");
        case WRITE -> client.readWriteLock("job").writeLock();
        case PERMIT -> client.semaphore("job", 1).permit();
      };
    }
  }

  private final VirtualNetwork network = new VirtualNetwork(1);
  private final VirtualHost server = network.host("redis");
  private final VirtualRedis redis = VirtualRedis.start(network, server);
  private final List<Member> members = new ArrayList<>();

  /** A service instance that acquires the lock once, and notes its leases. */
  private final class Member {
    private final VirtualHost host = network.host("host-" + members.size());
    private final LockClient client;
    private final List<Lease> leases = new ArrayList<>();

    Member() {
      VirtualMachine machine = new VirtualMachine(host);
      VirtualNode node = new VirtualNode(machine, "redis", text -> text);
      client = RedisLocks.builder().defaultOptions(OPTIONS).build(node, machine);
      members.add(this);
    }

    Member acquire(Kind kind) {
      if (kind == Kind.LEADERSHIP) {
        if (leases.isEmpty()) { // Otherwise it has continued to campaign.
          client.election("job").campaign(leases::add);
        }
      } else {
        kind.of(client).acquireAsync().thenAccept(leases::add);
      }
      network.advance(STEP);
      return this;
    }

    Member acquireReadLock() {
      client.readWriteLock("job").readLock().acquireAsync().thenAccept(leases::add);
      network.advance(STEP);
      return this;
    }

    void vanish() {
      network.partition(host, server);
    }

    void comeBack() {
      network.heal(host, server);
    }

    boolean isHolder() {
      return leases.stream().anyMatch(Lease::isHeld);
    }

    Member release() {
      List.copyOf(leases).forEach(Lease::releaseAsync);
      network.advance(STEP);
      return this;
    }
  }

  VanishedHostSimulationTest() {
    network.delay(Duration.ofMillis(1), Duration.ofMillis(5));
  }

  private List<Member> start(int count, Kind kind) {
    return IntStream.range(0, count).mapToObj(i -> new Member().acquire(kind)).toList();
  }

  /** Advances until the process holds the lock, and returns how long that took. */
  private Duration until(Member process) {
    Duration passed = Duration.ZERO;
    while (!process.isHolder()) {
      assertThat(members.stream().filter(Member::isHolder).count()).isLessThan(2);
      network.advance(STEP);
      passed = passed.plus(STEP);
      assertThat(passed).isLessThan(Duration.ofMinutes(5));
    }
    return passed;
  }

  @ParameterizedTest
  @EnumSource
  void lockOfAVanishedHost_isHeldAgainAfterOneLeaseTimeAndASecond(Kind kind) {
    List<Member> lost = start(9, kind);
    Member living = new Member().acquire(kind);
    lost.forEach(Member::vanish);

    assertThat(until(living)).isLessThan(LEASE_TIME.plusSeconds(1));
  }

  /** One waiter gives up in each millisecond, so one is the first to find the lease expired. */
  @ParameterizedTest
  @EnumSource(names = {"MUTEX", "WRITE", "PERMIT"})
  void waiter_thatGivesUpAsTheLeaseExpires_grantsNoLeaseToAVanishedWaiter(Kind kind) {
    List<Member> lost = start(2, kind);
    Member living = new Member().acquire(kind);
    List<CompletableFuture<Lease>> impatient =
        IntStream.range(0, 50)
            .mapToObj(i -> kind.of(new Member().client).acquireAsync().toCompletableFuture())
            .toList();
    lost.forEach(Member::vanish);
    network.advance(LEASE_TIME.minus(STEP.multipliedBy(3)));

    for (CompletableFuture<Lease> waiter : impatient) {
      waiter.cancel(true);
      network.advance(Duration.ofMillis(1));
    }

    assertThat(until(living)).isLessThan(Duration.ofSeconds(1));
  }

  /** The release shows that the holder has not vanished, so the queue need not be emptied. */
  @Test
  void holder_thatReleasesADeletedLock_keepsTheOrderOfTheWaiters() {
    Member holder = new Member().acquire(Kind.WRITE);
    Member firstReader = new Member().acquireReadLock();
    Member writer = new Member().acquire(Kind.WRITE);
    new Member().acquireReadLock();
    writer.vanish(); // So it could not regain its position in time.
    assertThat(redis.execute("DEL", "holdfast:{job}:rw")).contains("1");

    holder.release();

    assertThat(members.stream().filter(Member::isHolder)).containsExactly(firstReader);
  }

  @Test
  void vanishedReader_withQueuedWriters_costsOneLeaseTime() {
    Member reader = new Member().acquireReadLock();
    List<Member> writers = start(3, Kind.WRITE);
    Member living = new Member().acquire(Kind.WRITE);
    reader.vanish();
    writers.forEach(Member::vanish);

    assertThat(until(living)).isLessThan(LEASE_TIME.plusSeconds(1));
  }

  /** No waiter fits when the read lease expires, so the vanished writers stay in the queue. */
  @Test
  void vanishedReader_thatExpiresBesideALivingReader_costsOneMoreLeaseTimeForAllWriters() {
    Member livingReader = new Member().acquireReadLock();
    Member reader = new Member().acquireReadLock();
    List<Member> writers = start(3, Kind.WRITE);
    Member living = new Member().acquire(Kind.WRITE);
    reader.vanish();
    writers.forEach(Member::vanish);
    network.advance(LEASE_TIME.plusSeconds(2));

    livingReader.release();

    assertThat(until(living)).isCloseTo(LEASE_TIME, Duration.ofSeconds(1));
  }

  @ParameterizedTest
  @EnumSource
  void waitersOfOtherHosts_getTheLockInTheirOrder(Kind kind) {
    List<Member> all = start(8, kind);
    List<Member> lost = List.of(all.get(0), all.get(1), all.get(3), all.get(5), all.get(7));
    lost.forEach(Member::vanish);

    Duration first = until(all.get(2));
    all.get(2).release();
    Duration second = until(all.get(4));
    all.get(4).release();
    Duration third = until(all.get(6));

    assertThat(first).isLessThan(LEASE_TIME.plusSeconds(1));
    assertThat(second).isLessThan(Duration.ofSeconds(1));
    assertThat(third).isLessThan(Duration.ofSeconds(1));
  }

  @ParameterizedTest
  @EnumSource
  void waiterOfAHostThatComesBack_isStillServedFirst(Kind kind) {
    List<Member> all = start(4, kind);
    List<Member> lost = all.subList(0, 2);
    lost.forEach(Member::vanish);
    until(all.get(2));

    lost.forEach(Member::comeBack);
    network.advance(Duration.ofSeconds(2));
    assertThat(members.stream().filter(Member::isHolder)).containsExactly(all.get(2));
    all.get(2).release();

    assertThat(until(all.get(1))).isLessThan(Duration.ofSeconds(1));
  }

  /** Hosts vanish and come back at random, while the lock is held, handed over and lost. */
  @ParameterizedTest
  @EnumSource
  void lockOfHostsThatVanishAndComeBack_hasOneHolder_andServesEverybody(Kind kind) {
    SplittableRandom random = new SplittableRandom(1);
    start(6, kind);
    int served = 0;
    for (int round = 0; round < 1_000; round++) {
      Member any = members.get(random.nextInt(members.size()));
      switch (random.nextInt(20)) {
        case 0 -> any.vanish();
        case 1, 2 -> any.comeBack();
        default -> {}
      }
      List<Member> holders = members.stream().filter(Member::isHolder).toList();
      assertThat(holders).as("round %d", round).hasSizeLessThan(2);
      if (!holders.isEmpty() && random.nextInt(8) == 0) {
        holders.get(0).release();
        holders.get(0).acquire(kind);
        served++;
      }
      network.advance(STEP);
    }
    assertThat(served).isGreaterThan(25);
    members.forEach(Member::comeBack);
    Set<Member> last = new HashSet<>();
    for (int round = 0; round < 2_000 && last.size() < members.size(); round++) {
      members.stream().filter(Member::isHolder).forEach(holder -> last.add(holder.release()));
      network.advance(STEP);
    }
    assertThat(last).containsExactlyInAnyOrderElementsOf(members);
  }
}
