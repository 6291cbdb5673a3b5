package io.holdfast.examples.simulate;

import io.holdfast.examples.simulate.Schedule.Kind;
import io.holdfast.examples.simulate.Schedule.Planned;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;

/**
 * A fault that keeps the first client, or all moving clients, from using a lock for many lease
 * times. The other clients are healthy, and {@link Progress} checks that they continue.
 *
 * @param form what fails
 * @param masters the masters that fail, or that the client has trouble with
 * @param wants the kinds of locks that all clients ask for, which exclude each other
 * @param nanos how long it lasts
 */
record Trouble(Form form, List<Integer> masters, List<Want> wants, long nanos) implements Fault {

  /** A lease of 6 s, so that a second lease time does not pass for "a few seconds". */
  private static final int SCALE = 100;

  private static final int LEASE_TIMES = 8;
  private static final int CLIENT = 0;
  private static final long SECOND = 1_000_000_000;

  private static final List<List<Want>> LOCKS =
      List.of(
          List.of(Want.MUTEX),
          List.of(Want.MUTEX, Want.MULTI_LOCK),
          List.of(Want.READER, Want.WRITER),
          List.of(Want.ONE_PERMIT, Want.ALL_PERMITS),
          List.of(Want.LEADER));

  /** The ways to be in trouble. */
  enum Form {
    /** The client does not run. */
    CLIENT_FROZEN,
    /** The client has lost its connections, and gets no new ones. */
    CLIENT_CUT_OFF,
    /** All packets of the client are dropped, while the masters consider it connected. */
    CLIENT_VANISHED,
    /** The client's requests run, but it gets neither replies nor messages. */
    CLIENT_WITHOUT_REPLIES,
    /** The masters of one side of a move are killed. */
    SIDE_DOWN,
    /** They are paused. */
    SIDE_FROZEN,
    /** Their memory is full. */
    SIDE_FULL,
    /** They are a quorum, and restart again before their quarantine has ended. */
    SIDE_IN_QUARANTINE;

    boolean isOfSide() {
      return compareTo(SIDE_DOWN) >= 0;
    }
  }

  /** Returns the schedule of a seed. Half of them have a move, the others a server or a quorum. */
  static Schedule schedule(long seed) {
    SplittableRandom random = new SplittableRandom(seed ^ 0x8EBC6AF09C88C6E3L);
    List<Want> wants = LOCKS.get(random.nextInt(LOCKS.size()));
    Kind kind =
        List.of(Kind.ONE_SERVER, kindOnAQuorum(wants), Kind.MOVING, Kind.MOVING)
            .get(random.nextInt(4));
    Schedule calm = new Schedule(seed, kind, SCALE, false, List.of());
    long nanos = LEASE_TIMES * calm.leaseTime().toNanos();
    Trouble trouble;
    if (kind == Kind.MOVING && random.nextBoolean()) {
      List<Integer> side = calm.movePlan().sideOfMovingClientsOnly();
      Form last = side.size() > 1 ? Form.SIDE_IN_QUARANTINE : Form.SIDE_FULL;
      trouble = new Trouble(between(Form.SIDE_DOWN, last, random), side, wants, nanos);
    } else {
      Form form = between(Form.CLIENT_FROZEN, Form.CLIENT_WITHOUT_REPLIES, random);
      trouble = new Trouble(form, unreachable(calm, random), wants, nanos);
    }
    return calm.with(List.of(new Planned(random.nextLong(SECOND, 4 * SECOND), trouble)));
  }

  private static Kind kindOnAQuorum(List<Want> wants) {
    if (wants.contains(Want.READER)) {
      return Kind.READERS;
    }
    return wants.contains(Want.ONE_PERMIT) ? Kind.PERMITS : Kind.STORM;
  }

  private static Form between(Form first, Form last, SplittableRandom random) {
    List<Form> forms = List.copyOf(EnumSet.range(first, last));
    return forms.get(random.nextInt(forms.size()));
  }

  /** Returns all masters, or one side of a move, or a majority, so that a minority is left. */
  private static List<Integer> unreachable(Schedule schedule, SplittableRandom random) {
    List<Integer> all = IntStream.range(0, schedule.masters()).boxed().toList();
    if (random.nextInt(3) == 0) {
      return all;
    }
    List<Integer> side =
        new ArrayList<>(
            schedule.kind().isMoving() ? schedule.movePlan().side(random.nextBoolean()) : all);
    int left = random.nextInt(4) == 0 ? 0 : side.size() / 2;
    for (int i = 0; i < left; i++) {
      side.remove(/* index */ random.nextInt(side.size()));
    }
    return List.copyOf(side);
  }

  /** Returns whether this client is in trouble, and not a healthy one. */
  boolean affects(int client, Schedule schedule) {
    return form.isOfSide()
        ? schedule.movePlan().firstState(client) == Move.State.MOVING
        : client == CLIENT;
  }

  /**
   * Returns whether the first waiter must keep its place in the queue: it must neither time out,
   * nor be overtaken by a client whose clock runs faster. Otherwise one server would admit the
   * readers or permits behind that waiter, and the client in trouble could get a second turn.
   * docs/contributing/protocol.md explains this limit under "Waiting".
   */
  boolean needsStableQueue(Schedule schedule) {
    boolean isShared = wants.stream().anyMatch(want -> !want.kind().isExclusive());
    return isShared && !form.isOfSide() && !schedule.kind().isQuorumKind();
  }

  @Override
  public void strike(World world) {
    new Progress(world, this).start();
    if (form == Form.CLIENT_FROZEN) {
      new ClientPauses(CLIENT, nanos).strike(world);
    } else {
      masters.forEach(master -> strike(world, master));
    }
  }

  private void strike(World world, int master) {
    switch (form) {
      case CLIENT_CUT_OFF -> new ClientCutOff(CLIENT, master, nanos).strike(world);
      case CLIENT_VANISHED -> {
        new SubscriptionSilent(CLIENT, master, nanos).strike(world);
        new PacketsDropped(CLIENT, master, nanos, /* retransmissionNanos= */ 0).strike(world);
      }
      case CLIENT_WITHOUT_REPLIES -> {
        new SubscriptionSilent(CLIENT, master, nanos).strike(world);
        new RepliesHeldUp(CLIENT, master, nanos).strike(world);
      }
      case SIDE_DOWN -> new MasterRestarts(master, nanos).strike(world);
      case SIDE_FROZEN -> new MasterStops(master, nanos).strike(world);
      case SIDE_FULL -> {
        world.master(master).setFull(true);
        world.timeline().after(nanos, () -> world.master(master).setFull(false));
      }
      case SIDE_IN_QUARANTINE -> {
        Fault restart = new MasterRestarts(master, SECOND / 1_000);
        for (long at = 0; at < nanos; at += nanos / LEASE_TIMES) {
          world.timeline().after(at, () -> restart.strike(world));
        }
      }
      case CLIENT_FROZEN -> throw new IllegalStateException("it concerns no master");
    }
  }

  @Override
  public boolean losesMessages() {
    return true;
  }
}
