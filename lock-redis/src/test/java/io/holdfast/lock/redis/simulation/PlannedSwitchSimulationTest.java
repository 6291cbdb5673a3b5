package io.holdfast.lock.redis.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.server.embedded.VirtualRedis;
import io.holdfast.server.simulation.VirtualNetwork;
import io.holdfast.server.testing.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Sentinels switch from a master to its replica as planned, in virtual time: the old master still
 * grants locks for ten seconds, and the clients find the new one within half a second.
 */
class PlannedSwitchSimulationTest {

  private static final int SEEDS = 40;
  private static final int CLIENTS = 2;
  private static final Duration STEP = Duration.ofMillis(50);
  private static final int STEPS_TO_LEARN = 10;
  private static final int STEPS_UNTIL_ONE_HOLDER = 20;
  private static final int STEPS_UNTIL_DEMOTED = 200;

  /** Renewals are ten seconds apart, so that none of them reveals what the switch has lost. */
  private static final LockOptions OPTIONS =
      LockOptions.builder()
          .leaseTime(Duration.ofSeconds(30))
          .waitTime(Duration.ofMinutes(1))
          .build();

  @Test
  void lock_oneSecondAfterSwitch_hasOneHolder() {
    int granted = 0;
    for (int seed = 0; seed < Seeds.scaled(SEEDS); seed++) {
      World world = new World(seed, true);
      world.run();
      assertThat(world.overlaps).describedAs("overlaps with seed %d", seed).isZero();
      granted += world.granted;
    }
    assertThat(granted).isGreaterThan(Seeds.scaled(SEEDS) * 5);
  }

  /** The planted bug: leases from the old master are not checked on the new one. */
  @Test
  @Tag("ci")
  void plantedBug_ofNotCheckingLeasesAfterSwitch_isFound() {
    int overlaps = 0;
    for (int seed = 0; seed < SEEDS && overlaps == 0; seed++) {
      World world = new World(seed, false);
      world.run();
      overlaps += world.overlaps;
    }
    assertThat(overlaps).isPositive();
  }

  /** One run, determined by its seed. */
  private static final class World {

    private final SplittableRandom random;
    private final VirtualNetwork network;
    private final VirtualRedis old;
    private final VirtualRedis next;
    private final List<FollowingNode> nodes = new ArrayList<>();
    private final List<LockClient> clients = new ArrayList<>();
    private final List<LockClient> idle = new ArrayList<>();
    private final List<Holder> holders = new ArrayList<>();
    private String master = "a";
    private int overlaps;
    private int granted;

    World(int seed, boolean checksLeases) {
      this.random = new SplittableRandom(seed);
      this.network = new VirtualNetwork(seed);
      this.old = VirtualRedis.start(network, network.host("a"));
      this.next = VirtualRedis.start(network, network.host("b"));
      next.execute("REPLICAOF", "a", Integer.toString(VirtualRedis.PORT));
      network.advance(Duration.ofSeconds(5));
      for (int i = 0; i < CLIENTS; i++) {
        VirtualMachine machine = new VirtualMachine(network.host("client-" + i));
        FollowingNode node = new FollowingNode(machine, () -> master, checksLeases);
        nodes.add(node);
        network.advance(Duration.ofSeconds(1));
        clients.add(RedisLocks.builder().defaultOptions(OPTIONS).build(node, machine));
      }
      network.advance(Duration.ofSeconds(1));
    }

    void run() {
      idle.addAll(clients);
      steps(20 + random.nextInt(20));
      next.execute("REPLICAOF", "NO", "ONE");
      master = "b";
      List<FollowingNode> toLearn = new ArrayList<>(nodes);
      for (int step = 0; step < STEPS_TO_LEARN; step++) {
        steps(1);
        if (step == STEPS_TO_LEARN - 1) {
          toLearn.forEach(FollowingNode::checkMaster);
        } else if (!toLearn.isEmpty() && random.nextInt(3) == 0) {
          toLearn.remove(random.nextInt(toLearn.size())).checkMaster();
        }
      }
      steps(STEPS_UNTIL_ONE_HOLDER - STEPS_TO_LEARN);
      overlaps = 0; // Overlaps before this point cannot be detected by any client.
      steps(STEPS_UNTIL_DEMOTED - STEPS_UNTIL_ONE_HOLDER);
      old.execute("REPLICAOF", "b", Integer.toString(VirtualRedis.PORT));
      steps(20);
    }

    private void steps(int count) {
      for (int i = 0; i < count; i++) {
        network.advance(STEP);
        checkHolders();
      }
    }

    private record Holder(LockClient client, Lease lease) {}

    private void acquire(LockClient client) {
      client
          .lock("job")
          .acquireAsync()
          .whenComplete((lease, failure) -> {
            if (lease == null) {
              acquire(client);
            } else {
              granted++;
              holders.add(new Holder(client, lease));
            }
          });
    }

    /** Counts the holders, and sometimes releases one lease. Its client requests the lock again. */
    private void checkHolders() {
      for (Holder holder : List.copyOf(holders)) {
        if (!holder.lease().isHeld()) {
          end(holder);
        }
      }
      overlaps += holders.size() > 1 ? 1 : 0;
      if (!holders.isEmpty() && random.nextInt(10) == 0) {
        end(holders.get(0));
      }
      if (!idle.isEmpty() && random.nextInt(5) == 0) {
        acquire(idle.remove(0));
      }
    }

    private void end(Holder holder) {
      holders.remove(holder);
      holder.lease().releaseAsync();
      idle.add(holder.client());
    }
  }
}
