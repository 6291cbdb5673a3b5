package io.holdfast.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.server.simulation.VirtualHost;
import io.holdfast.server.testing.Seeds;
import io.holdfast.server.testing.VirtualClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A cluster under load, while links break, nodes are isolated, crash and restart with their files,
 * and operators trigger failovers. {@link Seeds} describes how to run more schedules or repeat one.
 */
@Tag("ci")
class ClusterSimulationTest {

  private static final int SEEDS = 5;
  private static final int STEPS = 60;
  private static final Duration MAX_DELAY = Duration.ofMillis(100);
  private static final Duration TIME_TO_SETTLE = Duration.ofMinutes(10);

  static LongStream seeds() {
    return Seeds.usually(SEEDS);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void afterRandomFaults_shardsHaveOneMaster_andInSyncReplicas_withoutDataLoss(long seed) {
    Schedule schedule = new Schedule(seed);

    schedule.run();
    schedule.settle();

    for (int shard = 0; shard < schedule.masters; shard++) {
      assertThat(schedule.mastersOf(shard)).describedAs("shard %d", shard).hasSize(1);
      assertThat(schedule.digestsOf(shard)).describedAs("data of shard %d", shard).hasSize(1);
    }
    assertThat(schedule.lost()).describedAs("writes that all had").isEmpty();
    assertThat(schedule.mastersByEpoch.values()).allSatisfy(ids -> assertThat(ids).hasSize(1));
  }

  private static final class Schedule {
    private final SplittableRandom random;
    private final int masters;
    private final int replicasEach;
    private final VirtualCluster cluster;
    private final boolean[] isDown;
    private final List<String> replicatedKeys = new ArrayList<>();
    private final Map<String, Set<String>> mastersByEpoch = new HashMap<>();
    private int writes;

    Schedule(long seed) {
      random = new SplittableRandom(seed);
      // With five masters, two can fail at once, and their replicas compete for votes.
      masters = random.nextBoolean() ? 3 : 5;
      replicasEach = masters == 5 ? 1 : 2;
      // Disables replica migration, so that each shard keeps the same nodes.
      cluster =
          VirtualCluster.of(
              seed, masters, replicasEach, "appendonly", "yes", "cluster-migration-barrier", "9");
      cluster.fleet().network().delay(Duration.ZERO, MAX_DELAY);
      isDown = new boolean[cluster.size()];
    }

    void run() {
      for (int i = 0; i < STEPS; i++) {
        switch (random.nextInt(16)) {
          case 0, 1 -> cluster.fleet().network().partition(anyHost(), anyHost());
          case 2 -> cluster.isolate(any());
          case 3, 4, 5 -> cluster.heal();
          case 6 -> cluster.fleet().network().reset(anyHost(), anyHost());
          case 7 -> kill(any());
          case 8 -> {
            kill(any());
            kill(any());
          }
          case 9, 10, 11 ->
              cluster.nodes().filter(node -> isDown[node]).findAny().ifPresent(this::start);
          case 12 -> changeRoles(any());
          default -> {
            // No fault in this step.
          }
        }
        write("SET", "key:" + random.nextInt(50), Integer.toString(writes++));
        writeReplicated();
        cluster.advance(Duration.ofMillis(random.nextInt(2_000)));
        recordEpochs();
      }
    }

    private int any() {
      return random.nextInt(cluster.size());
    }

    private VirtualHost anyHost() {
      return cluster.fleet().host(any());
    }

    private void kill(int node) {
      if (!isDown[node]) {
        cluster.kill(node);
        isDown[node] = true;
      }
    }

    private void start(int node) {
      cluster.start(node);
      isDown[node] = false;
    }

    private void changeRoles(int node) {
      if (!isDown[node]) {
        cluster.line(node, "CLUSTER FAILOVER"); // Rejected if it does not apply.
      }
    }

    private IntStream runningNodes() {
      return cluster.nodes().filter(node -> !isDown[node]);
    }

    /** Records the masters, as each of them reports itself, by config epoch. */
    private void recordEpochs() {
      runningNodes()
          .mapToObj(node -> cluster.line(node, "CLUSTER NODES"))
          .flatMap(String::lines)
          .filter(line -> line.contains("myself,master"))
          .map(line -> line.split(" ", -1))
          .forEach(fields ->
              mastersByEpoch.computeIfAbsent(fields[6], any -> new HashSet<>()).add(fields[0]));
    }

    // ---- load

    private void writeReplicated() {
      String key = "safe:" + writes++;
      VirtualClient client = write("SET", key, "1");
      if (client != null) {
        String reply = client.line("WAIT " + replicasEach + " 300");
        cluster.advance(Duration.ofMillis(301));
        reply += client.read();
        if (reply.equals(":" + replicasEach + "\r\n")) {
          replicatedKeys.add(key);
        }
      }
    }

    /**
     * Writes like a cluster client that starts at any node and follows redirects. Returns the
     * client whose write succeeded, or null.
     */
    private VirtualClient write(String... command) {
      int node = any();
      for (int i = 0; i < masters && !isDown[node]; i++) {
        VirtualClient client = cluster.fleet().server(node).client();
        String reply = client.command(command);
        if (!reply.startsWith("-MOVED ")) {
          return reply.equals("+OK\r\n") ? client : null;
        }
        node = Integer.parseInt(reply.replaceAll(".* 10\\.0\\.0\\.(\\d+):.*\\r\\n", "$1")) - 1;
      }
      return null;
    }

    // ---- after the faults

    void settle() {
      cluster.heal();
      cluster.nodes().filter(node -> isDown[node]).forEach(this::start);
      cluster.advance(Duration.ofSeconds(5));
      cluster.advanceUntil(TIME_TO_SETTLE, cluster::isHealthy);
      cluster.advance(Duration.ofSeconds(1));
    }

    /** Returns the nodes that initially formed one shard. */
    private IntStream shard(int number) {
      int firstReplica = masters + number * replicasEach;
      return IntStream.concat(
          IntStream.of(number), IntStream.range(firstReplica, firstReplica + replicasEach));
    }

    List<Integer> mastersOf(int shard) {
      return shard(shard)
          .filter(node -> cluster.fleet().info(node, "role").equals("master"))
          .boxed()
          .toList();
    }

    Set<String> digestsOf(int shard) {
      Set<String> digests = new HashSet<>();
      shard(shard).forEach(node -> digests.add(cluster.fleet().digest(node)));
      return digests;
    }

    List<String> lost() {
      return replicatedKeys.stream()
          .filter(key ->
              cluster
                  .nodes()
                  .mapToObj(node -> cluster.line(node, "EXISTS " + key))
                  .noneMatch(":1\r\n"::equals))
          .toList();
    }
  }
}
