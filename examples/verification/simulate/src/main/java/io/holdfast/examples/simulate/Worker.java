package io.holdfast.examples.simulate;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.engine.lease.WaitLimit;
import io.holdfast.lock.engine.locks.JobRecords;
import io.holdfast.lock.engine.locks.LockFactory;
import io.holdfast.lock.redlock.RedLockClient;
import io.holdfast.lock.spi.LockKind;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A process that repeatedly acquires locks, works while it holds them, and releases them. */
final class Worker {

  /** The name of the lock that all workers use. */
  static final String LOCK = "job";

  private static final long MILLI = 1_000_000;

  private static final long CALLBACK_NANOS = MILLI;
  private static final long HOLDER_LOOKUP_NANOS = 100 * MILLI;
  private static final int LONG_LEASE_FACTOR = 4;
  private static final int CALLS_WITH_A_LIMIT = 5;

  private final String name;
  private final String signature;
  private final Machine machine;
  private final List<Link> links;
  private final LockClient locks;
  private final WaitLimit waitLimit;
  private final World world;
  private final SplittableRandom random;
  private final boolean isRetaining;
  private final Buyer buyer;
  private Judge.@Nullable Grant lastGrant;
  private int waiting;
  private int holding;
  private int freeLocks;
  private int extraCalls;
  private boolean holdsLong;
  private boolean closed;

  /** Starts the next call, some time after the last one has ended. */
  private Runnable nextCall = this::want;

  Worker(
      String name,
      Machine machine,
      List<Link> links,
      LockClient locks,
      World world,
      SplittableRandom random) {
    this.name = name;
    this.signature = '@' + name;
    this.machine = machine;
    this.links = links;
    this.locks = locks;
    this.waitLimit = LockFactory.of(locks).orElseThrow().waitLimit();
    waitLimit.setMax(world.schedule().maxWaiters());
    this.world = world;
    this.random = random;
    this.isRetaining = !world.schedule().retention().isZero() && random.nextBoolean();
    this.buyer = new Buyer(this, locks, world, random);
  }

  Machine machine() {
    return machine;
  }

  String name() {
    return name;
  }

  /** Returns the suffix of the lock values of this client. */
  String signature() {
    return signature;
  }

  Link link(int master) {
    return links.get(master);
  }

  /** Returns the number of masters to which it is connected. */
  int connections() {
    return (int) links.stream().filter(Link::isConnected).count();
  }

  /** Returns its last lease, if it considers that lease valid. */
  Optional<Judge.Grant> heldGrant() {
    return Optional.ofNullable(lastGrant).filter(Judge.Grant::isBelieved);
  }

  /** Returns whether it has a lease that it has not released yet. */
  boolean isHolding() {
    return holding > 0;
  }

  /** Returns whether it neither holds nor waits for a lock. */
  boolean isIdle() {
    return waiting == 0 && holding == 0;
  }

  boolean isWaiting() {
    return waiting > 0;
  }

  /** Returns the number of its calls that have a place among the waiters. */
  int places() {
    return waitLimit.taken();
  }

  @SuppressWarnings("ReferenceEquality") // It has to be the same instance.
  boolean uses(LockClient client) {
    return client == locks && !closed;
  }

  /** Runs the job for a time, if its record allows that. */
  void callJob(int time) {
    if (world.schedule().kind() == Schedule.Kind.MOVING_JOBS) {
      new MovingJob(name, locks, machine, world).call(time);
    } else {
      job().call(time);
    }
  }

  /** Returns a new instance of the job on this client. */
  private JobInstance job() {
    return new JobInstance(name, JobRecords.of(locks).orElseThrow(), machine, world);
  }

  void start() {
    if (world.schedule().kind() == Schedule.Kind.JOBS) {
      job().start(random);
      return;
    }
    if (world.schedule().kind() == Schedule.Kind.MOVING_JOBS) {
      new MovingJob(name, locks, machine, world).start(random);
      return;
    }
    // After the masters of the quorum have been identified. On one server a client has two requests
    // at a time. With a limit on waiters, it has more calls than places.
    int calls = world.schedule().isLimited() ? CALLS_WITH_A_LIMIT : usesAllKinds() ? 2 : 1;
    for (int i = 0; i < calls; i++) {
      later(world.schedule().connectNanos() + random.nextLong(3 * MILLI, 8 * MILLI), this::want);
    }
    if (world.schedule().kind() == Schedule.Kind.SLOW) {
      later(scaled(2, 20), this::tryFreeLocks);
    }
  }

  /**
   * Starts two series of calls for the one lock of a schedule with long trouble. A healthy client
   * always waits, and a client in trouble may also only try.
   */
  void startBeside(Trouble trouble, boolean isAffected) {
    // The same for all calls, because a client in trouble would soon be left with only long ones.
    List<Duration> waitTimes =
        List.of(Duration.ofHours(1), world.schedule().leaseTime(), Duration.ZERO);
    int choices = trouble.needsStableQueue(world.schedule()) ? 1 : 2;
    Duration waitTime = waitTimes.get(random.nextInt(isAffected ? 3 : choices));
    nextCall = () -> keepAsking(trouble, isAffected, waitTime);
    holdsLong = isAffected && random.nextInt(4) == 0;
    later(scaled(1, 2), nextCall);
    later(scaled(1, 2), nextCall);
  }

  /** A fixed lease is long only if the client can still give back the half that others need. */
  private void keepAsking(Trouble trouble, boolean isAffected, Duration waitTime) {
    if (world.isEnding() || closed) {
      return;
    }
    Schedule schedule = world.schedule();
    boolean mayBeLong = isAffected && trouble.form().isOfSide() && !schedule.movePlan().hasQuorum();
    Duration leaseTime = schedule.leaseTime();
    Want want = trouble.wants().get(random.nextInt(trouble.wants().size()));
    boolean isFixed = want != Want.LEADER && !holdsLong && random.nextInt(3) == 0;
    LockOptions.Builder options = LockOptions.builder().leaseTime(leaseTime);
    if (isFixed) {
      options.fixedLease(mayBeLong ? leaseTime.multipliedBy(LONG_LEASE_FACTOR) : leaseTime);
    } else if (isRetaining && want == Want.MUTEX) {
      options.retain(schedule.retention());
    }
    // A multi-lock keeps its first part while it waits, which docs/moving.md names as a limit.
    boolean keepsAPart = isAffected && trouble.form().isOfSide() && want == Want.MULTI_LOCK;
    boolean isLimited = keepsAPart && waitTime.compareTo(leaseTime) > 0;
    acquire(want, options.waitTime(isLimited ? leaseTime : waitTime).build(), isFixed);
  }

  /** Returns the time between two calls, which is short beside a long trouble. */
  private long pauseNanos(long leastMillis, long mostMillis) {
    long nanos = scaled(leastMillis, mostMillis);
    return world.schedule().trouble().isPresent() ? nanos / 5 : nanos;
  }

  private boolean usesAllKinds() {
    return world.schedule().kind().isOneServer() || world.schedule().kind().isMoving();
  }

  /** Returns the state of the masters as its client sees them. */
  String status() {
    return locks instanceof RedLockClient quorum ? quorum.status().toString() : "one server";
  }

  void close() {
    closed = true;
    links.forEach(Link::beginClosing);
    locks.close();
  }

  private long scaled(long leastMillis, long mostMillis) {
    return random.nextLong(leastMillis * MILLI, mostMillis * MILLI) * world.schedule().scale();
  }

  void later(long nanos, Runnable task) {
    world.timeline().after(nanos, () -> machine.receive(task));
  }

  private void want() {
    if (extraCalls > 0) {
      extraCalls--; // An extra call starts no series of its own.
      return;
    }
    if (world.isEnding() || closed) {
      return;
    }
    boolean isFixed = random.nextInt(4) == 0 && !world.schedule().isRollingRestart();
    Duration leaseTime = world.schedule().leaseTime();
    boolean hasMixedLeaseTimes = world.schedule().kind() == Schedule.Kind.FORGETFUL;
    if (world.schedule().changesLeaseTimes() || (hasMixedLeaseTimes && random.nextBoolean())) {
      leaseTime = leaseTime.dividedBy(Schedule.SHORT_LEASE_DIVISOR);
    }
    // Schedules without faults check the order of the waiters, which these options change.
    boolean hasMoreOptions =
        world.schedule().kind().isStormOnOneServer()
            || (world.schedule().kind().isMoving() && !world.schedule().movePlan().hasQuorum());
    if (hasMoreOptions && !isFixed && random.nextInt(4) == 0) {
      leaseTime = leaseTime.multipliedBy(4).dividedBy(3);
    }
    LockOptions.Builder options =
        isFixed
            ? LockOptions.builder().fixedLease(leaseTime.dividedBy(2)).leaseTime(leaseTime)
            : LockOptions.builder().leaseTime(leaseTime);
    Duration waitTime =
        random.nextInt(4) == 0
            ? Duration.ZERO
            : Duration.ofNanos(scaled(5, 120) + 4 * world.schedule().replyNanos());
    Want want = Want.of(world.schedule().kind(), random);
    if (isRetaining) {
      want = random.nextBoolean() ? Want.MUTEX : want;
      if (want.kind().equals(LockKind.MUTEX)) {
        options.retain(world.schedule().retention());
      }
    }
    if (hasMoreOptions) {
      options.fair(random.nextInt(4) != 0);
      if (random.nextInt(4) == 0) {
        options.localHandover(2, leaseTime);
      }
    }
    if (hasReservations() && random.nextInt(4) != 0) {
      buyer.call(options.build(), isFixed);
      return;
    }
    Attempt attempt = acquire(want, options.waitTime(waitTime).build(), isFixed);
    Schedule.Kind kind = world.schedule().kind();
    if ((usesAllKinds() || kind.isQuorumKind()) && random.nextInt(8) == 0) {
      later(random.nextLong(1 + waitTime.toNanos()), attempt::cancel);
    }
  }

  /**
   * Acquires and checks one lock.
   *
   * @param isFixed whether the lease must end after its lease time, independent of the options
   */
  Attempt acquire(Want want, LockOptions options, boolean isFixed) {
    waiting++;
    Judge.Waiting request = world.judge().waits(name, want, options.waitTime());
    long limit = machine.nanoTime() + options.waitTime().toNanos() + slackNanos(want, options);
    world.trace().event(name, "wants " + want, 0);
    int pauses = machine.pauses();
    Attempt attempt = Attempt.start(want, locks, options, (task, nanos) -> later(nanos, task));
    attempt
        .granted()
        .whenComplete(
            world.failOnException((lease, failure) -> {
              waiting--;
              world.judgePlaces(this, world.schedule().maxWaiters());
              world.judge().waitsNoLonger(request, lease != null);
              long late = machine.nanoTime() - limit - lookupNanos(failure);
              if (late > 0 && pauses == machine.pauses()) {
                late(late);
              }
              if (lease != null) {
                work(
                    attempt,
                    lease,
                    new Judge.Grant(lease, want, isFixed, machine, name, machine.nanoTime()));
              } else {
                refused(failure, options.waitTime());
              }
            }));
    return attempt;
  }

  private boolean hasReservations() {
    return world.schedule().kind() == Schedule.Kind.RESERVATIONS;
  }

  /** Makes an extra call at once, as after a double click. */
  void callBeside(Consumer<Buyer> call) {
    machine.receive(() -> {
      if (!world.isEnding() && !closed) {
        extraCalls++;
        call.accept(buyer);
      }
    });
  }

  /** Waits for a call of its buyer. */
  <T> void await(CompletionStage<T> call, BiConsumer<T, Throwable> callback) {
    waiting++;
    call.whenComplete(
        world.failOnException((result, failure) -> {
          waiting--;
          callback.accept(result, failure);
        }));
  }

  /** Called when a call has ended without a lease. */
  void callAgain() {
    world.oneIsIdle();
    later(pauseNanos(1, 25), nextCall);
  }

  /** Works under a lease that no {@link Attempt} has asked for. */
  void workWith(Lease lease, Want want, boolean isFixed) {
    work(
        new Attempt.Granted(lease),
        lease,
        new Judge.Grant(lease, want, isFixed, machine, name, machine.nanoTime()));
  }

  /**
   * Makes many calls for other locks at once. Those that get one keep it until the others have
   * timed out.
   */
  void burst(Want want, int names) {
    Duration waitTime = Duration.ofNanos(world.schedule().patienceNanos());
    LockOptions options =
        LockOptions.builder().leaseTime(world.schedule().leaseTime()).waitTime(waitTime).build();
    long limit =
        machine.nanoTime() + waitTime.toNanos() + slackNanos(want, options) + HOLDER_LOOKUP_NANOS;
    for (int i = 0; i < Fault.TimeoutBurst.CALLS; i++) {
      waiting++;
      want.lock(locks, "burst-" + i % names, options)
          .acquireAsync()
          .whenComplete(
              world.failOnException((lease, failure) -> {
                if (machine.nanoTime() - limit > 0) {
                  late(machine.nanoTime() - limit);
                }
                if (lease == null) {
                  waiting--;
                  world.judge().refused(name, failure);
                } else {
                  later(
                      2 * waitTime.toNanos(), () -> lease.releaseAsync().thenRun(() -> waiting--));
                }
              }));
    }
  }

  private void tryFreeLocks() {
    if (!world.isEnding()) {
      tryFreeLock();
      later(scaled(2, 30), this::tryFreeLocks);
    }
  }

  /** Pauses the client while a request is in flight. */
  void stallInCall(long nanos) {
    if (world.timeline().nowNanos() > scaled(1, 2)) { // After the masters have been identified.
      machine.receive(this::tryFreeLock);
    }
    world.timeline().after(random.nextLong(MILLI), () -> machine.stall(nanos));
  }

  /** Tries once to acquire a lock that no other call uses, and releases it. */
  private void tryFreeLock() {
    locks
        .lock(name + "-" + freeLocks++)
        .tryAcquireAsync(Duration.ZERO)
        .thenCompose(lease ->
            lease.isPresent()
                ? lease.get().releaseAsync().thenApply(ReleaseResult::name)
                : CompletableFuture.completedStage("held by another"))
        .exceptionally(Throwable::getMessage)
        .thenAccept(result -> world.judge().triedFreeLock(name, result));
  }

  private void late(long nanos) {
    world
        .judge()
        .violate(
            Violation.Invariant.NO_LATE_ANSWER,
            "%s was answered %.3f ms after its deadline".formatted(name, nanos / 1e6));
  }

  private void refused(Throwable failure, Duration waitTime) {
    world.trace().event(name, failure.getClass().getSimpleName(), 0);
    if (waitTime.toNanos() >= world.schedule().patienceNanos()) {
      // A single request can fail by chance; a waiting acquisition retries.
      world.judge().refused(name, failure);
    }
    world.judgeRefusal(this);
    callAgain();
  }

  /** After a timeout, the client asks the holder of the lock what it waits for. */
  private static long lookupNanos(Throwable failure) {
    boolean isTimeout =
        failure instanceof LockTimeoutException
            || (failure != null && failure.getCause() instanceof LockTimeoutException);
    return isTimeout ? HOLDER_LOOKUP_NANOS : 0;
  }

  /** Returns the time for at least one request and its reply, for each part of a multi-lock. */
  private long slackNanos(Want want, LockOptions options) {
    long oneRequest =
        world.schedule().kind().isOneServer()
            ? world.schedule().requestTimeout().toNanos()
            : world.schedule().quorumRequestNanos();
    if (world.schedule().kind().isMoving()) {
      // One request for each half, and two for the fencing counter.
      oneRequest = 4 * Math.max(oneRequest, world.schedule().requestTimeout().toNanos());
    }
    return CALLBACK_NANOS
        + world.schedule().backlogNanos()
        + (want == Want.MULTI_LOCK
            ? 2 * oneRequest + renewalNanos(options, oneRequest)
            : oneRequest);
  }

  /**
   * Returns how long a multi-lock may wait for the renewal of its fixed leases: until they end, but
   * at most two request timeouts and a second. Without faults it needs no extra time.
   */
  private long renewalNanos(LockOptions options, long oneRequest) {
    return options.isRenewed() || world.schedule().kind() == Schedule.Kind.ONE_SERVER_CALM
        ? 0
        : Math.min(options.leaseTime().toNanos(), 2 * oneRequest + 1_000 * MILLI);
  }

  private void work(Attempt attempt, Lease lease, Judge.Grant grant) {
    holding++;
    lastGrant = grant;
    world.judge().granted(grant);
    long hold = random.nextInt(8) == 0 ? scaled(40, 150) : scaled(1, 25);
    if (world.schedule().kind() == Schedule.Kind.FORGETFUL) {
      hold = world.schedule().lengthNanos() / 2; // Until its faults have had their effect.
    }
    if (world.schedule().isRollingRestart() && !world.isEnding()) {
      hold = world.schedule().lengthNanos() - world.timeline().nowNanos();
    }
    if (world.schedule().trouble().isPresent()) {
      // A long hold lasts until the trouble has begun, and for a lease time or more beyond that.
      hold = holdsLong && !world.isEnding() ? scaled(100, 120) : scaled(2, 15);
    }
    lease.onLost(loss -> world.judge().lost(grant, loss));
    write(grant);
    later(hold / 2, () -> write(grant));
    if (world.schedule().changesLeaseTimes() && !grant.isFixed()) {
      later(scaled(0, 5), () -> changeLeaseTime(lease, true));
      hold = scaled(10, 80);
    }
    Schedule.Kind kind = world.schedule().kind();
    boolean mayDowngrade = (kind.isQuorumKind() || kind.isMoving()) && grant.want() == Want.WRITER;
    if (mayDowngrade && random.nextInt(3) == 0) {
      later(hold, () -> downgrade(attempt, grant));
    } else if (hasReservations() && random.nextInt(3) == 0) {
      later(hold, () -> turnBack(attempt, grant));
    } else {
      later(hold, () -> giveBack(attempt, grant));
    }
  }

  /** Turns the lease into a reservation, and then closes it as a try block would. */
  private void turnBack(Attempt attempt, Judge.Grant grant) {
    if (closed) {
      giveBack(attempt, grant);
      return;
    }
    buyer
        .turnBack(grant.lease(), grant.want())
        .whenComplete(world.failOnException((done, failure) -> giveBack(attempt, grant)));
  }

  private void downgrade(Attempt attempt, Judge.Grant writer) {
    // Like any new lease, the read lease could outlast the time that an ending schedule waits.
    if (!writer.lease().isHeld() || world.isEnding()) {
      giveBack(attempt, writer);
      return;
    }
    world.trace().event(name, "downgrades token", writer.token());
    if (world.schedule().kind().isMoving()) {
      world.judge().admitsReaders(writer);
    }
    locks
        .readWriteLock(LOCK)
        .downgradeAsync(writer.lease())
        .whenComplete(
            world.failOnException((lease, failure) -> {
              if (lease == null) {
                giveBack(attempt, writer);
                return;
              }
              holding--;
              workWith(lease, Want.READER, /* isFixed= */ false);
            }));
  }

  /**
   * Changes the lease time again and again. On one server it is never reduced: see "Not covered" in
   * docs/contributing/simulation.md.
   */
  private void changeLeaseTime(Lease lease, boolean isLong) {
    if (!lease.isHeld()) {
      return;
    }
    world.judgeValidity(this, lease);
    Duration leaseTime =
        world.schedule().leaseTime().dividedBy(isLong ? 1 : Schedule.SHORT_LEASE_DIVISOR);
    world.trace().event(name, "renews for milliseconds:", leaseTime.toMillis());
    lease.renewAsync(leaseTime);
    if (!world.schedule().kind().isOneServer()) {
      later(scaled(1, isLong ? 30 : 5), () -> changeLeaseTime(lease, !isLong));
    }
  }

  /** Checks whether the lease is valid and writes some time later, like many programs. */
  private void write(Judge.Grant grant) {
    if (grant.lease().isHeld()) {
      world.judgeValidity(this, grant.lease());
      later(
          random.nextLong(MILLI / 10),
          () ->
              world
                  .timeline()
                  .after(random.nextLong(2 * MILLI), () -> world.judge().written(grant)));
    }
  }

  private void giveBack(Attempt attempt, Judge.Grant grant) {
    Lease lease = grant.lease();
    world.trace().event(name, "releases token", lease.fencingToken());
    if (lease.isHeld()) {
      world.judgeValidity(this, lease);
    }
    world.judge().ending(grant);
    boolean isLost = lease.state() == LeaseState.LOST;
    boolean isOnServer = world.isHeldBy(this, grant.want());
    attempt
        .end()
        .whenComplete(
            world.failOnException((result, failure) -> {
              if (isLost && failure == null) {
                world.judge().unreported(name);
              } else if (!isLost && isOnServer && failure != null) {
                world.judge().reportedInVain(name, failure);
              }
              holding--;
              world.judge().ending(grant);
              world.oneIsIdle();
              later(pauseNanos(0, 30), nextCall);
            }));
  }
}
