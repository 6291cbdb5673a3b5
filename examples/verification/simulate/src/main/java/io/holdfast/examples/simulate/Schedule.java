package io.holdfast.examples.simulate;

import io.holdfast.lock.engine.lease.WaitLimit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * A list of faults with their times. It is generated from a seed, and is plain data, so that a
 * failing schedule can be reduced.
 *
 * @param seed the seed of all random choices
 * @param kind the kind of its faults
 * @param scale the factor for all durations except network delays
 * @param slowReplies whether requests arrive much faster than replies
 * @param faults in the order of time
 * @param isServerless whether the scripts of its only server can run neither TIME nor PUBLISH
 * @param maxWaiters the limit on waiters of each client
 */
record Schedule(
    long seed,
    Kind kind,
    int scale,
    boolean slowReplies,
    List<Planned> faults,
    boolean isServerless,
    int maxWaiters) {

  private static final int QUORUM = 5;
  static final int CLIENTS = 4;
  static final int FAULTS = 20;
  static final int SHORT_LEASE_DIVISOR = 6;

  private static final long MILLI = 1_000_000;

  /**
   * The time between two steps of a rolling restart, which is a little more than the quarantine.
   */
  static final long RESTART_STEP_NANOS = 4_300 * MILLI;

  private static final long QUORUM_REQUEST_NANOS = 1_000 * MILLI;
  private static final long LENGTH_NANOS = 160 * MILLI;
  // An attempt can outlast several short leases.
  private static final int MEDIUM = 10;
  // Long enough for the drift to exceed Redis's resolution of a millisecond, and for a restarted
  // master to vote again.
  private static final int LONG = 50;
  // A lease of 12 s, which outlasts a pause of several request timeouts.
  private static final int LONGEST = 200;
  private static final Duration LEASE_TIME = Duration.ofMillis(60);

  Schedule(long seed, Kind kind, int scale, boolean slowReplies, List<Planned> faults) {
    this(seed, kind, scale, slowReplies, faults, false, WaitLimit.NONE);
  }

  /** The kinds of schedules, by their faults. */
  enum Kind {
    /** All faults that the lock must survive. */
    STORM(0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10),
    /** The same faults, but only on one master, so that clients must not notice them. */
    MINORITY(0, 1, 2, 3, 4, 5, 6, 7, 8),
    /** Far masters, clients that do not always run, and a minority that stops or dies. */
    SLOW(),
    /** Holders change their lease time, while requests are overtaken, delayed and repeated. */
    REORDERED(3, 4, 7, 8, 15, 15, 15, 15),
    /** Masters forget a vote or a forced release in a restart, while one client holds the lock. */
    FORGETFUL(),
    /**
     * Also clocks that jump, which no lease can survive. Masters do not lose their data in these
     * schedules, because fencing tokens cannot increase if counters and clocks go back together.
     */
    BEYOND(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11),
    /** All faults that locks on one server must survive, if it does not lose its data. */
    ONE_SERVER(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 13, 14),
    /** As {@link #REORDERED}, on one server. */
    ONE_SERVER_REORDERED(7, 15),
    /** No faults: checks that the waiters of one server are served in order. */
    ONE_SERVER_CALM(),
    /** An operator deletes locks on one server, and their holders must detect it soon. */
    ONE_SERVER_DELETED(12),
    /** Reservations of mutexes and multi-locks on one server, also with late requests. */
    RESERVATIONS(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 13, 14, 15, 16),
    /**
     * Readers and writers on a quorum, with the faults of a storm, late requests and partitions.
     */
    READERS(0, 0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 15, 16, 16, 16),
    /** The same for a semaphore. */
    PERMITS(READERS.faults),
    /** The record of a job, while the masters are emptied in a rolling restart. */
    JOBS(2, 3, 4, 5, 6, 7, 8, 9, 10, 15, 16),
    /** All kinds of locks while they move to another server or quorum: see {@link MovePlan}. */
    MOVING(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 13, 14, 15, 16),
    /** The same for a job. */
    MOVING_JOBS(MOVING.faults);

    @SuppressWarnings("ImmutableEnumChecker") // Nothing changes the array.
    private final int[] faults;

    /**
     * Returns whether the schedule uses all kinds of locks on one server, and not one mutex on a
     * quorum.
     */
    boolean isOneServer() {
      return this == ONE_SERVER
          || this == ONE_SERVER_REORDERED
          || this == ONE_SERVER_CALM
          || this == ONE_SERVER_DELETED
          || this == RESERVATIONS;
    }

    /** Returns whether the schedule has one server, and all faults that its locks must survive. */
    boolean isStormOnOneServer() {
      return this == ONE_SERVER || this == RESERVATIONS;
    }

    /** Returns whether the schedule uses a quorum for something other than a mutex. */
    boolean isQuorumKind() {
      return this == READERS || this == PERMITS || this == JOBS;
    }

    boolean isMoving() {
      return this == MOVING || this == MOVING_JOBS;
    }

    Kind(int... faults) {
      this.faults = faults;
    }
  }

  /** A fault and its time. */
  record Planned(long atNanos, Fault fault) {}

  /** Returns the schedule of a seed, for a quorum. */
  static Schedule of(long seed, boolean beyond) {
    if (!beyond && seed % 16 == 0) {
      return slow(seed);
    }
    if (!beyond && seed % 16 == 6) {
      return forgetful(seed);
    }
    if (!beyond && seed % 16 == 10) {
      return reordered(seed, Kind.REORDERED, QUORUM);
    }
    if (!beyond && seed % 64 == 15) {
      return rollingRestart(seed, Kind.STORM);
    }
    SplittableRandom random = new SplittableRandom(seed ^ 0x5DEECE66DL);
    int scale = random.nextInt(4) == 0 ? LONG : 1;
    boolean minority = random.nextInt(8) == 0;
    // Slow replies affect all masters, so they do not fit a schedule with faults of one master.
    boolean slowReplies = random.nextInt(4) == 0 && !minority;
    Kind kind = beyond ? Kind.BEYOND : minority ? Kind.MINORITY : Kind.STORM;
    int victim = random.nextInt(QUORUM);
    int[] swarm = swarm(random, kind);
    List<Planned> faults = new ArrayList<>();
    for (int i = 0; i < FAULTS; i++) {
      int master = kind == Kind.MINORITY ? victim : random.nextInt(QUORUM);
      int number = swarm[random.nextInt(swarm.length)];
      Fault fault = fault(number, random, master, random.nextBoolean() ? scale : 1);
      faults.add(new Planned(random.nextLong(LENGTH_NANOS * scale), fault));
    }
    faults.sort(Comparator.comparingLong(Planned::atNanos));
    return new Schedule(seed, kind, scale, slowReplies, List.copyOf(faults))
        .withClientTrouble(random)
        .withCounterAhead();
  }

  /**
   * Returns the schedule of a seed for readers, permits or a job, on masters with skewed clocks.
   */
  static Schedule ofQuorumKinds(long seed) {
    SplittableRandom random = new SplittableRandom(seed ^ 0xD6E8FEB86659FD93L);
    Kind kind = List.of(Kind.READERS, Kind.PERMITS, Kind.JOBS).get((int) (seed % 3));
    if (kind != Kind.JOBS && seed % 64 == 15) {
      return rollingRestart(seed, kind);
    }
    int scale = kind == Kind.JOBS || random.nextInt(8) == 0 ? LONG : 1;
    Schedule calm = new Schedule(seed, kind, scale, false, List.of());
    List<Planned> faults = new ArrayList<>();
    // Fencing tokens need clocks that differ by less than a lease time. A record does not.
    long skewMicros = kind == Kind.JOBS ? 30_000_000 : calm.leaseTime().toMillis() * 900;
    for (int master = 0; master < calm.masters(); master++) {
      if (random.nextBoolean()) {
        faults.add(new Planned(0, new Fault.ClockAhead(master, random.nextLong(skewMicros))));
      }
    }
    int[] swarm = swarm(random, kind);
    for (int i = 0; i < FAULTS; i++) {
      faults.add(calm.planned(swarm[random.nextInt(swarm.length)], random));
    }
    int first = random.nextInt(calm.masters());
    for (int step = 0; step < calm.restartSteps(); step++) {
      Fault restart = new Fault.MasterRestartsEmpty((first + step) % calm.masters(), MILLI);
      faults.add(new Planned(step * RESTART_STEP_NANOS + millis(random, 20, 120), restart));
    }
    faults.sort(Comparator.comparingLong(Planned::atNanos));
    return calm.with(faults).withCounterAhead();
  }

  /**
   * Puts the fencing counters ahead of the clocks in one schedule out of eight, unless a master
   * loses its data. An emptied master starts again at its clock, so tokens could fall.
   */
  private Schedule withCounterAhead() {
    boolean losesData =
        faults.stream().anyMatch(planned -> planned.fault() instanceof Fault.MasterRestartsEmpty);
    if (seed % 8 != 3 || losesData) {
      return this;
    }
    List<Planned> changed = new ArrayList<>(faults);
    changed.add(0, new Planned(0, new Fault.CounterAhead()));
    return with(changed);
  }

  /**
   * Returns a schedule in which all masters lose a counter that is ahead of their clocks. The first
   * holders keep their leases throughout, and must pass their tokens on to the emptied masters.
   */
  private static Schedule rollingRestart(long seed, Kind kind) {
    SplittableRandom random = new SplittableRandom(seed ^ 0xC2B2AE3D27D4EB4FL);
    Fault restarts = new Fault.RollingRestart(random.nextInt(QUORUM));
    List<Planned> faults =
        List.of(
            new Planned(0, new Fault.CounterAhead()),
            new Planned(millis(random, 1_000, 2_000), restarts));
    return new Schedule(seed, kind, LONG, false, faults);
  }

  /** Returns whether all masters are emptied in turn, while the holders keep their leases. */
  boolean isRollingRestart() {
    return faults.stream().anyMatch(planned -> planned.fault() instanceof Fault.RollingRestart);
  }

  /**
   * A job's faults surround the restarts. Only late requests may last for a whole quarantine,
   * because a refill needs a client that reaches a majority.
   */
  private Planned planned(int number, SplittableRandom random) {
    boolean isLong = random.nextBoolean() && (kind != Kind.JOBS || number == 15);
    long at =
        kind == Kind.JOBS
            ? random.nextInt(restartSteps()) * RESTART_STEP_NANOS + millis(random, 0, 100)
            : random.nextLong(lengthNanos());
    return new Planned(at, fault(number, random, random.nextInt(masters()), isLong ? scale : 1));
  }

  /** Returns how many masters a rolling restart empties: a majority, which could lose a record. */
  int restartSteps() {
    return kind == Kind.JOBS ? masters() / 2 + 1 : 0;
  }

  /** Returns a schedule with faults for each master, so that many majorities are bare ones. */
  private static Schedule reordered(long seed, Kind kind, int masters) {
    SplittableRandom random = new SplittableRandom(seed ^ 0xBF58476D1CE4E5B9L);
    List<Planned> faults = new ArrayList<>();
    for (int i = 0; i < FAULTS * masters; i++) {
      int number = kind.faults[random.nextInt(kind.faults.length)];
      Fault fault = fault(number, random, i % masters, random.nextInt(1, LONG));
      faults.add(new Planned(random.nextLong(LENGTH_NANOS * LONG), fault));
    }
    faults.sort(Comparator.comparingLong(Planned::atNanos));
    return new Schedule(seed, kind, LONG, false, List.copyOf(faults));
  }

  /** Returns a schedule whose faults need each other in an order that chance hardly produces. */
  private static Schedule forgetful(long seed) {
    SplittableRandom random = new SplittableRandom(seed ^ 0x94D049BB133111EBL);
    List<Integer> masters = new ArrayList<>(IntStream.range(0, QUORUM).boxed().toList());
    Collections.shuffle(masters, new Random(random.nextLong()));
    long start = millis(random, 20, 100);
    List<Planned> faults;
    if (random.nextInt(4) == 0) {
      List<Integer> restarted = List.copyOf(masters.subList(0, random.nextInt(1, QUORUM + 1)));
      faults =
          List.of(new Planned(start, new Fault.ForceForgotten(restarted, millis(random, 1, 30))));
    } else {
      faults = forgottenVote(random, masters, start);
    }
    return new Schedule(seed, Kind.FORGETFUL, MEDIUM, false, faults);
  }

  /**
   * A holder with a short lease loses a minority of the masters. A waiter gets their votes, and
   * waits for the other masters. One of the minority restarts, and the holder reaches it again.
   * Then the holder loses another master, whose lock expires before the waiter's request arrives.
   */
  private static List<Planned> forgottenVote(
      SplittableRandom random, List<Integer> masters, long start) {
    long leaseNanos = LEASE_TIME.toNanos() * MEDIUM;
    long shortLeaseNanos = leaseNanos / SHORT_LEASE_DIVISOR;
    long expiry = start + shortLeaseNanos;
    long restart = expiry + millis(random, 20, 150);
    long cutOff = restart + millis(random, 0, 80);
    long slowNanos = cutOff - expiry + shortLeaseNanos + millis(random, 0, 50);
    List<Planned> faults = new ArrayList<>();
    // The fencing token then needs no second request, which the restarted master would refuse.
    Fault ahead = new Fault.ClockAhead(masters.get(0), random.nextLong(leaseNanos / 1_000));
    faults.add(new Planned(0, ahead));
    for (int master : masters.subList(0, QUORUM / 2)) {
      faults.add(new Planned(start, new Fault.HolderCutOff(master, restart - start)));
    }
    for (int master : masters.subList(QUORUM / 2, QUORUM)) {
      faults.add(new Planned(expiry, new Fault.WaitersHeldUp(master, slowNanos)));
    }
    faults.add(new Planned(restart, new Fault.MasterRestartsEmpty(masters.get(0), MILLI)));
    faults.add(new Planned(cutOff, new Fault.HolderCutOff(masters.get(QUORUM - 1), leaseNanos)));
    return List.copyOf(faults);
  }

  private static long millis(SplittableRandom random, long least, long most) {
    return random.nextLong(least * MILLI, most * MILLI);
  }

  /** Returns whether holders begin with a short lease time, and change it. */
  boolean changesLeaseTimes() {
    return kind == Kind.REORDERED || kind == Kind.ONE_SERVER_REORDERED;
  }

  /** Returns a schedule in which a majority always answers well within the lease. */
  private static Schedule slow(long seed) {
    SplittableRandom random = new SplittableRandom(seed ^ 0x9E3779B97F4A7C15L);
    long length = LENGTH_NANOS * LONGEST;
    List<Planned> faults = new ArrayList<>();
    for (int master = 0; master < QUORUM; master++) {
      if (random.nextBoolean()) {
        long at = random.nextBoolean() ? 0 : random.nextLong(length);
        faults.add(new Planned(at, new Fault.MasterFar(master, random.nextLong(300 * MILLI))));
      }
    }
    for (int victim = random.nextInt(3); victim < 2; victim++) {
      long nanos = random.nextLong(length / 2);
      Fault fault =
          random.nextBoolean()
              ? new Fault.MasterStops(victim, nanos)
              : new Fault.MasterRestartsEmpty(victim, nanos);
      faults.add(new Planned(random.nextLong(length / 2), fault));
    }
    for (int client = 0; client < CLIENTS; client++) {
      Fault throttled =
          new Fault.ClientThrottled(client, random.nextInt(10, 50), random.nextLong(length / 4));
      faults.add(new Planned(random.nextLong(length / 2), throttled));
      for (long at = 0; at < length; at += length / 2) { // A lease is renewed between two.
        Fault stall = new Fault.ClientStalls(client, random.nextLong(300 * MILLI, 3_500 * MILLI));
        faults.add(new Planned(at + random.nextLong(length / 4), stall));
      }
    }
    faults.sort(Comparator.comparingLong(Planned::atNanos));
    return new Schedule(seed, Kind.SLOW, LONGEST, false, List.copyOf(faults));
  }

  /** Returns the schedule of a seed, for all kinds of locks on one server. */
  static Schedule ofOneServer(long seed) {
    if (seed % 16 == 10) {
      return reordered(seed, Kind.ONE_SERVER_REORDERED, 1);
    }
    SplittableRandom random = new SplittableRandom(seed ^ 0x2545F4914F6CDD1DL);
    int drawn = random.nextInt(8);
    Kind kind =
        drawn == 0 ? Kind.ONE_SERVER_CALM : drawn == 1 ? Kind.ONE_SERVER_DELETED : Kind.ONE_SERVER;
    // Only long leases are held long enough to be verified and watched.
    int scale = kind == Kind.ONE_SERVER_DELETED || random.nextInt(4) == 0 ? LONG : 1;
    return onOneServer(seed, kind, scale, random);
  }

  private static Schedule onOneServer(long seed, Kind kind, int scale, SplittableRandom random) {
    List<Planned> faults = new ArrayList<>();
    if (kind != Kind.ONE_SERVER_CALM) {
      int[] swarm = swarm(random, kind);
      for (int i = 0; i < FAULTS; i++) {
        int number = swarm[random.nextInt(swarm.length)];
        Fault fault = fault(number, random, 0, random.nextBoolean() ? scale : 1);
        faults.add(new Planned(random.nextLong(LENGTH_NANOS * scale), fault));
      }
      faults.sort(Comparator.comparingLong(Planned::atNanos));
    }
    return new Schedule(seed, kind, scale, false, List.copyOf(faults))
        .withClientTrouble(random)
        .withCounterAhead();
  }

  /** Returns the schedule of a seed, for one server without TIME and without messages. */
  static Schedule ofServerless(long seed) {
    Schedule usual = ofOneServer(seed);
    // A short lease could expire between two polls, and its waiter would then lose its turn.
    int scale = usual.kind == Kind.ONE_SERVER_CALM ? MEDIUM : usual.scale;
    return new Schedule(seed, usual.kind, scale, false, usual.faults, true, WaitLimit.NONE);
  }

  /** Returns the schedule of a seed with reservations. A fifth have a restricted server. */
  static Schedule ofReservations(long seed) {
    SplittableRandom random = new SplittableRandom(seed ^ 0xE7037ED1A0B428DBL);
    int scale = random.nextInt(4) == 0 ? LONG : 1;
    Schedule usual = onOneServer(seed, Kind.RESERVATIONS, scale, random);
    boolean isServerless = seed % 5 == 0;
    return new Schedule(
        seed, usual.kind, usual.scale, false, usual.faults, isServerless, WaitLimit.NONE);
  }

  /**
   * Returns whether each mutex needs a script of its own, as in a cluster. Never in a burst: see
   * "Not covered" in docs/contributing/simulation.md.
   */
  boolean isSharded() {
    return kind == Kind.RESERVATIONS && seed % 3 == 0 && !isOverload();
  }

  /**
   * Returns the schedule of a seed whose clients have a small limit on waiters: on one server, on a
   * quorum or in a move. A schedule in which every call must be able to wait is replaced by one
   * without faults.
   */
  static Schedule ofLimitedWaiters(long seed) {
    SplittableRandom random = new SplittableRandom(seed ^ 0xA0761D6478BD642FL);
    Schedule usual =
        switch (random.nextInt(8)) {
          case 0 -> MovePlan.schedule(seed);
          case 1, 2 -> of(seed, /* beyond= */ false);
          case 3 -> ofQuorumKinds(seed);
          default -> ofOneServer(seed);
        };
    List<Kind> kinds =
        List.of(Kind.STORM, Kind.ONE_SERVER, Kind.READERS, Kind.PERMITS, Kind.MOVING);
    if (!kinds.contains(usual.kind) || usual.isRollingRestart()) {
      usual = new Schedule(seed, Kind.ONE_SERVER, 1, false, List.of());
    }
    return new Schedule(
        seed,
        usual.kind,
        usual.scale,
        usual.slowReplies,
        usual.faults,
        false,
        random.nextInt(1, 4));
  }

  boolean isLimited() {
    return maxWaiters != WaitLimit.NONE;
  }

  /** Returns whether the server reports changed keys. Half of those without TIME do not. */
  boolean hasTracking() {
    if (kind.isMoving()) {
      return seed % 7 == 0; // Only a few, because such a server takes long to start.
    }
    return !isServerless || seed % 2 == 0 || kind == Kind.ONE_SERVER_DELETED;
  }

  /**
   * Gives some schedules errors in timers, silent subscriptions or packet loss instead of a quarter
   * of their faults. A few get a burst of timeouts and nothing else, because nothing may go wrong
   * then.
   */
  private Schedule withClientTrouble(SplittableRandom random) {
    int drawn = random.nextInt(64);
    if ((kind != Kind.STORM && !kind.isStormOnOneServer()) || (drawn > 16 && drawn < 60)) {
      return this;
    }
    if (drawn == 0) {
      Want lock = kind.isOneServer() ? Want.any(random) : Want.MUTEX;
      Fault burst =
          new Fault.TimeoutBurst(
              random.nextInt(CLIENTS),
              lock == Want.LEADER ? Want.MUTEX : lock,
              random.nextBoolean() ? 1 : Fault.TimeoutBurst.CALLS);
      return new Schedule(seed, kind, LONG, false, List.of(new Planned(lengthNanos() / 4, burst)));
    }
    List<Planned> changed = new ArrayList<>(faults);
    for (int i = 0; i < FAULTS; i += 4) {
      int client = random.nextInt(CLIENTS);
      Fault fault;
      if (drawn <= 16 && drawn % 2 == 0) {
        fault = new Fault.ErrorInTimer(client, random.nextInt(8));
      } else {
        int master = random.nextInt(masters());
        long nanos = random.nextLong(MILLI, 100 * MILLI) * scale;
        fault =
            drawn <= 16
                ? new Fault.SubscriptionSilent(client, master, nanos)
                : new Fault.PacketsDropped(client, master, nanos, /* retransmissionNanos= */ 0);
      }
      changed.set(i, new Planned(faults.get(i).atNanos(), fault));
    }
    return with(changed);
  }

  /** Returns whether its fault is a burst of timeouts. */
  boolean isOverload() {
    return faults.stream().anyMatch(planned -> planned.fault() instanceof Fault.TimeoutBurst);
  }

  /**
   * Returns the time for which a request occupies its connection, which matters only in a burst.
   */
  long requestNanos() {
    long timeout =
        kind.isOneServer()
            ? requestTimeout().toNanos()
            : hasFixedNodeTimeout() ? nodeTimeoutNanos() : QUORUM_REQUEST_NANOS / 2;
    return isOverload() ? timeout / 200 : 0;
  }

  /**
   * Returns how much later than its deadline a call may end, because its request waits in the
   * client.
   */
  long backlogNanos() {
    return 4L * Fault.TimeoutBurst.CALLS * requestNanos();
  }

  /** Returns the sides and steps of a schedule that moves the locks. */
  MovePlan movePlan() {
    MovePlan plan = MovePlan.of(seed, kind, scale);
    return trouble().isPresent() ? plan.withoutDeployments() : plan;
  }

  /** Returns the fault that lasts for many lease times, if the schedule consists of one. */
  Optional<Trouble> trouble() {
    return faults.size() == 1 && faults.get(0).fault() instanceof Trouble trouble
        ? Optional.of(trouble)
        : Optional.empty();
  }

  /** Returns the number of masters. */
  int masters() {
    if (kind.isMoving()) {
      return movePlan().masters();
    }
    if (kind.isQuorumKind()) {
      return seed / 12 % 2 == 0 ? 3 : QUORUM;
    }
    return kind.isOneServer() ? 1 : QUORUM;
  }

  /**
   * Chooses the few kinds of faults of this schedule. If every schedule had all kinds, faults would
   * mask each other, and bugs that need many faults of one kind would not be found.
   *
   * <p>Source: Groce et al., "Swarm Testing", ISSTA 2012.
   */
  static int[] swarm(SplittableRandom random, Kind kind) {
    int[] swarm = new int[random.nextInt(1, 5)];
    for (int i = 0; i < swarm.length; i++) {
      swarm[i] = kind.faults[random.nextInt(kind.faults.length)];
    }
    return swarm;
  }

  static Fault fault(int number, SplittableRandom random, int master, int scale) {
    int client = random.nextInt(CLIENTS);
    long little = random.nextLong(MILLI, 10 * MILLI);
    long longer = random.nextLong(MILLI, 100 * MILLI) * scale;
    return switch (number) {
      case 0 -> new Fault.MasterRestartsEmpty(master, little);
      case 1 -> new Fault.MasterRestarts(master, little);
      case 2 -> new Fault.MasterStops(master, longer);
      case 3 -> new Fault.RequestsHeldUp(client, master, longer);
      case 4 -> new Fault.RepliesHeldUp(client, master, longer);
      case 5 -> new Fault.ConnectionLost(client, master);
      case 6 -> new Fault.ReplyLost(client, master);
      case 7 -> new Fault.RequestRepeated(client, master);
      case 8 -> new Fault.LinkSlow(client, master, little, longer);
      case 9 -> new Fault.ClientPauses(client, longer);
      case 10 -> new Fault.ClientCrashes(client);
      case 12 -> new Fault.LockDeleted(Want.any(random));
      case 13 -> new Fault.SubscriptionLost(client, master);
      case 14 -> new Fault.ClientCloses(client);
      case 15 -> new Fault.RequestOvertaken(client, master, longer);
      case 16 -> new Fault.ClientCutOff(client, master, longer);
      default ->
          new Fault.ClockJumps(master, random.nextLong(-150_000, 150_000) * Math.max(1, scale));
    };
  }

  /** Returns how long clients compete for the lock. */
  long lengthNanos() {
    if (trouble().isPresent()) {
      return quietFromNanos() + leaseTime().toNanos() / 2;
    }
    if (kind.isMoving()) {
      return movePlan().lengthNanos();
    }
    if (isRollingRestart()) {
      return (masters() + 1) * RESTART_STEP_NANOS;
    }
    return kind == Kind.JOBS ? restartSteps() * RESTART_STEP_NANOS : LENGTH_NANOS * scale;
  }

  /** Returns the lease time. */
  Duration leaseTime() {
    return Duration.ofMillis(LEASE_TIME.toMillis() * scale);
  }

  /** Returns how long a client may retain a mutex; a quorum does not support it. */
  Duration retention() {
    boolean isRetained =
        kind.isOneServer() || (kind == Kind.MOVING && hasTracking() && !movePlan().hasQuorum());
    return isRetained ? leaseTime().multipliedBy(3) : Duration.ZERO;
  }

  /** Returns whether the clients of a quorum set their node timeout, as a quarter of them do. */
  boolean hasFixedNodeTimeout() {
    return seed % 4 == 1 && !kind.isMoving();
  }

  /** Returns how long one request to a quorum may take: its votes, and then its fencing token. */
  long quorumRequestNanos() {
    return hasFixedNodeTimeout()
        ? 2 * nodeTimeoutNanos() + 20 * MILLI
        : 2 * Math.min(QUORUM_REQUEST_NANOS, leaseTime().toNanos());
  }

  /** Returns the fixed or the short node timeout: a twentieth of the lease time, 5 to 50 ms. */
  long nodeTimeoutNanos() {
    return scale == 1 ? 5 * MILLI : 50 * MILLI;
  }

  /** Returns how much longer than a request a reply may take. */
  long replyNanos() {
    return slowReplies ? nodeTimeoutNanos() * 4 / 5 : 1;
  }

  /** Returns how long a client needs to identify the masters, as {@code connect()} does. */
  long connectNanos() {
    return kind == Kind.SLOW ? 400 * MILLI : 2 * replyNanos();
  }

  /** Returns the request timeout for one server. */
  Duration requestTimeout() {
    return Duration.ofNanos(4 * nodeTimeoutNanos());
  }

  /** Returns a wait time that is long enough for at least four attempts. */
  long patienceNanos() {
    return 8 * nodeTimeoutNanos();
  }

  /**
   * Returns how long a client needs at most to release failed attempts; less than the lease time.
   */
  long undoNanos() {
    return kind == Kind.SLOW ? QUORUM_REQUEST_NANOS : 6 * nodeTimeoutNanos();
  }

  /** Returns how much longer a master may keep a key because its clock was set back. */
  long setBackNanos() {
    return faults.stream()
        .mapToLong(planned ->
            planned.fault() instanceof Fault.ClockJumps jump
                ? Math.max(0, -jump.micros() * 1_000)
                : 0)
        .sum();
  }

  boolean isWithinBounds() {
    return faults.stream().allMatch(planned -> planned.fault().isWithinBounds());
  }

  /** Returns whether all messages arrive eventually, so that no lock may be left behind. */
  boolean losesNothing() {
    return faults.stream().noneMatch(planned -> planned.fault().losesMessages());
  }

  /** Returns whether all clients stay until the end. */
  boolean keepsClients() {
    return faults.stream().noneMatch(planned -> planned.fault().endsClient());
  }

  /** Returns whether a request on a lost connection may run that much later, or more. */
  boolean overtakesFor(long nanos) {
    return faults.stream()
        .anyMatch(
            one -> one.fault() instanceof Fault.RequestOvertaken late && late.nanos() >= nanos);
  }

  /** Returns when the last fault has ended. */
  long quietFromNanos() {
    return faults.stream()
        .mapToLong(planned -> planned.atNanos() + planned.fault().nanos())
        .max()
        .orElse(0);
  }

  /** Returns when every lease has been renewed after the last fault. */
  long renewedByNanos() {
    return quietFromNanos() + leaseTime().toNanos() / 3 + nodeTimeoutNanos();
  }

  /** Returns a copy without some of its faults. */
  Schedule with(List<Planned> fewer) {
    return new Schedule(
        seed, kind, scale, slowReplies, List.copyOf(fewer), isServerless, maxWaiters);
  }
}
