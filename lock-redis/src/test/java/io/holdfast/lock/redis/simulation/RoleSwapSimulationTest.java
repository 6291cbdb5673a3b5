package io.holdfast.lock.redis.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.server.embedded.VirtualRedis;
import io.holdfast.server.simulation.VirtualHost;
import io.holdfast.server.simulation.VirtualNetwork;
import io.holdfast.server.testing.Seeds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/**
 * A master and its replica swap roles again and again, in virtual time, while clients compete for
 * one lock. Each client is configured with one of the two addresses, and its connections stay: so
 * some commands and some subscriptions are on a replica.
 */
class RoleSwapSimulationTest {

  private static final int SEEDS = 40;
  private static final int CLIENTS = 4;
  private static final int ROUNDS = 60;
  private static final Duration STEP = Duration.ofMillis(50);

  private static final LockOptions OPTIONS =
      LockOptions.builder()
          .leaseTime(Duration.ofSeconds(2))
          .waitTime(Duration.ofSeconds(30))
          .build();

  /** The planted bug: scripts publish to a waiter before they count its subscribers. */
  private static final String COUNTED_FIRST = "isSubscribed(lock, inbox) then\n      notifyWaiter(";

  private static final String PUBLISHED_FIRST =
      "redis.call('PUBLISH', inbox,"
          + " string.format('%.0f %.0f %s', now, now, value)) > 0 then notifyWaiter(";

  @Test
  void lock_acrossRoleSwaps_hasOneHolder() {
    int granted = 0;
    for (int seed = 0; seed < Seeds.scaled(SEEDS); seed++) {
      World world = new World(seed, text -> text);
      world.run();
      assertThat(world.overlaps).describedAs("overlaps with seed %d", seed).isZero();
      granted += world.granted;
    }
    assertThat(granted).isGreaterThan(Seeds.scaled(SEEDS) * 5);
  }

  @Test
  void plantedBug_ofPublishingBeforeCounting_isFound() {
    int overlaps = 0;
    for (int seed = 0; seed < SEEDS && overlaps == 0; seed++) {
      World world =
          new World(
              seed,
              text -> {
                if (text.contains("local function handOver(")) {
                  assertThat(text).contains(COUNTED_FIRST);
                }
                return text.replace(COUNTED_FIRST, PUBLISHED_FIRST);
              });
      world.run();
      overlaps += world.overlaps;
    }
    assertThat(overlaps).isPositive();
  }

  /** One run, determined by its seed. */
  private static final class World {

    private final SplittableRandom random;
    private final VirtualNetwork network;
    private final List<VirtualRedis> servers = new ArrayList<>();
    private final List<LockClient> clients = new ArrayList<>();
    private final List<Holder> holders = new ArrayList<>();
    private int master;
    private int overlaps;
    private int granted;

    World(int seed, UnaryOperator<String> scripts) {
      this.random = new SplittableRandom(seed);
      this.network = new VirtualNetwork(seed);
      for (String name : List.of("a", "b")) {
        servers.add(VirtualRedis.start(network, network.host(name)));
      }
      servers.get(1).execute("REPLICAOF", "a", Integer.toString(VirtualRedis.PORT));
      network.advance(Duration.ofSeconds(5));
      for (int i = 0; i < CLIENTS; i++) {
        VirtualHost host = network.host("client-" + i);
        VirtualMachine machine = new VirtualMachine(host);
        VirtualNode node = new VirtualNode(machine, i % 2 == 0 ? "a" : "b", scripts);
        clients.add(RedisLocks.builder().defaultOptions(OPTIONS).build(node, machine));
      }
      network.advance(Duration.ofSeconds(1));
    }

    void run() {
      clients.forEach(this::acquire);
      for (int round = 0; round < ROUNDS; round++) {
        if (random.nextInt(12) == 0) {
          swapRoles();
        }
        network.advance(STEP);
        checkHolders();
      }
    }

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

    private record Holder(LockClient client, Lease lease) {}

    /** Counts the holders, and sometimes releases one lease. Its client requests the lock again. */
    private void checkHolders() {
      for (Holder holder : List.copyOf(holders)) {
        if (!holder.lease().isHeld()) {
          end(holder);
        }
      }
      overlaps += holders.size() > 1 ? 1 : 0;
      if (!holders.isEmpty() && random.nextInt(3) == 0) {
        end(holders.get(0));
      }
    }

    private void end(Holder holder) {
      holders.remove(holder);
      holder.lease().releaseAsync().whenComplete((result, failure) -> acquire(holder.client()));
    }

    /** A planned failover: the master pauses writes until the replica is up to date. */
    private void swapRoles() {
      servers.get(master).execute("FAILOVER");
      network.advance(STEP);
      if (servers.get(1 - master).execute("ROLE").contains("master")) {
        master = 1 - master;
      }
    }
  }
}
