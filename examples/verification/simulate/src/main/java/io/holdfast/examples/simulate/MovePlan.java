package io.holdfast.examples.simulate;

import io.holdfast.examples.simulate.Move.State;
import io.holdfast.examples.simulate.Schedule.Kind;
import io.holdfast.examples.simulate.Schedule.Planned;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * The sides and the steps of a schedule that moves the locks. A schedule either takes both rolling
 * deployments, forward or back, or stays in the middle of one.
 *
 * @param previousMasters one, or three for a quorum
 * @param currentMasters one, or three for a quorum
 * @param from the state of the clients that are not moving at the start
 * @param isComplete whether all clients start in that state, and end on the other side
 * @param stepNanos how long each deployment takes
 * @param waitNanos the time between the two deployments
 */
record MovePlan(
    int previousMasters,
    int currentMasters,
    State from,
    boolean isComplete,
    long stepNanos,
    long waitNanos) {

  private static final long MILLI = 1_000_000;

  /** Long enough for the faults to end, and for the periodic copy of a job's record. */
  private static final long JOB_WAIT_NANOS = 20_000 * MILLI;

  private static final long LARGE_SKEW_MICROS = 20_000_000;
  private static final int[] SCALES = {1, 1, 1, 1, 1, 1, 10, 50};
  private static final int JOB_SCALE = 50;

  /** Returns the plan of a seed. Its low bits choose among all combinations in turn. */
  static MovePlan of(long seed, Kind kind, int scale) {
    boolean isJob = kind == Kind.MOVING_JOBS;
    return new MovePlan(
        seed / 4 % 4 == 3 || seed / 4 % 16 == 2 ? 3 : 1,
        seed / 4 % 4 == 2 ? 3 : 1,
        seed % 2 == 0 ? State.OLD : State.NEW,
        isJob || seed / 2 % 2 == 0,
        100 * MILLI * scale,
        isJob ? JOB_WAIT_NANOS : 40 * MILLI * scale);
  }

  /** Returns the schedule of a seed. One in five has a job, and the others all kinds of locks. */
  static Schedule schedule(long seed) {
    SplittableRandom random = new SplittableRandom(seed ^ 0xA0761D6478BD642FL);
    Kind kind = seed % 5 == 0 ? Kind.MOVING_JOBS : Kind.MOVING;
    int scale = kind == Kind.MOVING_JOBS ? JOB_SCALE : SCALES[random.nextInt(SCALES.length)];
    MovePlan plan = of(seed, kind, scale);
    List<Planned> faults = new ArrayList<>(plan.skew(random));
    if (plan.isComplete) {
      faults.addAll(plan.deployments(random));
    }
    int[] swarm = Schedule.swarm(random, kind);
    // Some schedules have no faults, so that each half of a lock must be released at once.
    int count = seed % 11 == 0 ? 0 : Schedule.FAULTS;
    for (int i = 0; i < count; i++) {
      int number = swarm[random.nextInt(swarm.length)];
      int master = random.nextInt(plan.masters());
      Fault fault = Schedule.fault(number, random, master, random.nextBoolean() ? scale : 1);
      faults.add(new Planned(plan.faultTime(seed, kind, random), fault));
    }
    faults.sort(Comparator.comparingLong(Planned::atNanos));
    return new Schedule(seed, kind, scale, false, List.copyOf(faults));
  }

  /** Sets the clocks of one side ahead. A complete move waits for longer than they differ. */
  private List<Planned> skew(SplittableRandom random) {
    long micros = random.nextLong(isComplete ? waitNanos / 2_000 : LARGE_SKEW_MICROS);
    boolean isPreviousAhead = random.nextBoolean();
    List<Planned> faults = new ArrayList<>();
    for (int master = 0; master < masters(); master++) {
      if (master < previousMasters == isPreviousAhead) {
        faults.add(new Planned(0, new Fault.ClockAhead(master, micros)));
      }
    }
    return faults;
  }

  private List<Planned> deployments(SplittableRandom random) {
    State to = from == State.OLD ? State.NEW : State.OLD;
    List<Planned> steps = new ArrayList<>();
    for (int client = 0; client < Schedule.CLIENTS; client++) {
      steps.add(new Planned(random.nextLong(stepNanos), new Fault.Deployed(client, State.MOVING)));
      long second = stepNanos + waitNanos + random.nextLong(stepNanos);
      steps.add(new Planned(second, new Fault.Deployed(client, to)));
    }
    return steps;
  }

  /** A job's faults surround its times, because it sends hardly any request in between. */
  private long faultTime(long seed, Kind kind, SplittableRandom random) {
    if (kind != Kind.MOVING_JOBS) {
      return random.nextLong(lengthNanos());
    }
    List<Long> times = jobTimes(seed);
    return times.get(random.nextInt(times.size())) + random.nextLong(8 * MILLI);
  }

  /** Returns the job's times, which are during the deployments. It may have only an early one. */
  List<Long> jobTimes(long seed) {
    SplittableRandom random = new SplittableRandom(seed ^ 0xE7037ED1A0B428DBL);
    List<Long> times = new ArrayList<>(List.of(random.nextLong(10 * MILLI, stepNanos)));
    for (int more = random.nextInt(5); more > 0; more--) {
      times.add(random.nextLong(stepNanos) + (random.nextBoolean() ? 0 : stepNanos + waitNanos));
    }
    return times;
  }

  /** Returns a copy that stays in the middle of a deployment. */
  MovePlan withoutDeployments() {
    return new MovePlan(previousMasters, currentMasters, from, false, stepNanos, waitNanos);
  }

  /** Returns the masters of one side. */
  List<Integer> side(boolean isPrevious) {
    return IntStream.range(0, masters())
        .filter(master -> master < previousMasters == isPrevious)
        .boxed()
        .toList();
  }

  /** Returns the masters of the side that the old or new clients do not use at the start. */
  List<Integer> sideOfMovingClientsOnly() {
    return side(/* isPrevious= */ from == State.NEW);
  }

  State firstState(int client) {
    return isComplete || client % 2 == 1 ? from : State.MOVING;
  }

  int masters() {
    return previousMasters + currentMasters;
  }

  boolean hasQuorum() {
    return masters() > 2;
  }

  /** Returns whether the master is a side of its own, and not a part of a quorum. */
  boolean isAlone(int master) {
    return (master < previousMasters ? previousMasters : currentMasters) == 1;
  }

  long lengthNanos() {
    return isComplete ? 2 * stepNanos + waitNanos + stepNanos / 4 : 2 * stepNanos;
  }
}
