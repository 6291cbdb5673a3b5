package io.holdfast.server.sentinel;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.server.simulation.VirtualHost;
import io.holdfast.server.testing.Seeds;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Servers under load, monitored by Sentinels, while links break, hosts are isolated, clocks jump,
 * and servers and Sentinels crash and restart. {@link Seeds} describes how to run more schedules or
 * repeat one.
 */
@Tag("slow")
class SentinelSimulationTest {

  private static final int SEEDS = 50;
  private static final int STEPS = 60;
  private static final Duration TIME_TO_SETTLE = Duration.ofMinutes(10);

  static LongStream seeds() {
    return Seeds.usually(SEEDS);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void afterRandomFaults_oneMasterRemains_andEachEpochHadOneLeader(long seed) {
    Schedule schedule = new Schedule(seed);

    schedule.run();

    Elections elections = schedule.elections();
    assertThat(elections.epochsWithSeveralLeaders()).describedAs("seed %d", seed).isEmpty();
    assertThat(elections.conflictingVotes()).describedAs("seed %d", seed).isEmpty();
    schedule.settle();
    int master = schedule.fleet.master(0);
    for (int i = 0; i < schedule.fleet.servers(); i++) {
      assertThat(schedule.fleet.command(i, "DEBUG DIGEST"))
          .describedAs("data of server %d, seed %d", i, seed)
          .isEqualTo(schedule.fleet.command(master, "DEBUG DIGEST"));
    }
    assertThat(schedule.elections().epochsWithSeveralLeaders())
        .describedAs("seed %d", seed)
        .isEmpty();
  }

  private static final class Schedule {
    private final SplittableRandom random;
    private final SentinelFleet fleet;
    private final boolean[] isServerDown;
    private final boolean[] isSentinelDown;
    private int writes;

    Schedule(long seed) {
      random = new SplittableRandom(seed);
      int replicas = 1 + random.nextInt(3);
      int sentinels = random.nextBoolean() ? 3 : 5;
      fleet = SentinelFleet.of(seed, replicas, sentinels, "parallel-syncs main 2");
      isServerDown = new boolean[replicas + 1];
      isSentinelDown = new boolean[sentinels];
    }

    void run() {
      for (int i = 0; i < STEPS; i++) {
        switch (random.nextInt(16)) {
          case 0, 1 -> fleet.network().partition(anyHost(), anyHost());
          case 2, 3 -> healAll();
          case 4 -> fleet.network().reset(anyHost(), anyHost());
          case 5, 6 -> killOrStartServer(random.nextInt(isServerDown.length));
          case 7, 8 -> killOrStartSentinel(random.nextInt(isSentinelDown.length));
          case 9 -> killMaster();
          case 10 -> jump();
          default -> write();
        }
        fleet.advance(Duration.ofMillis(random.nextInt(4_000)));
      }
    }

    private VirtualHost anyHost() {
      return hostOf(random.nextInt(isServerDown.length + isSentinelDown.length));
    }

    private void healAll() {
      int all = isServerDown.length + isSentinelDown.length;
      for (int i = 0; i < all; i++) {
        for (int j = i + 1; j < all; j++) {
          fleet.network().heal(hostOf(i), hostOf(j));
        }
      }
    }

    private VirtualHost hostOf(int number) {
      return number < isServerDown.length
          ? fleet.host(number)
          : fleet.sentinelHost(number - isServerDown.length);
    }

    private void killOrStartServer(int number) {
      if (isServerDown[number]) {
        fleet.startServer(number);
      } else {
        fleet.killServer(number);
      }
      isServerDown[number] ^= true;
    }

    private void killOrStartSentinel(int number) {
      if (isSentinelDown[number]) {
        fleet.startSentinel(number);
      } else {
        fleet.killSentinel(number);
      }
      isSentinelDown[number] ^= true;
    }

    private void killMaster() {
      int master = masterAccordingToSentinel();
      if (!isServerDown[master]) {
        killOrStartServer(master);
      }
    }

    private void jump() {
      int sentinel = random.nextInt(isSentinelDown.length);
      fleet.sentinelHost(sentinel).jump(Duration.ofMillis(random.nextInt(-9_000, 9_000)));
    }

    /** Returns the master according to the first running Sentinel, as a client would look it up. */
    private int masterAccordingToSentinel() {
      return IntStream.range(0, isSentinelDown.length)
          .filter(i -> !isSentinelDown[i])
          .map(fleet::master)
          .findFirst()
          .orElse(0);
    }

    private void write() {
      int master = masterAccordingToSentinel();
      if (!isServerDown[master]) {
        fleet.command(master, "SET key:" + random.nextInt(20) + " " + writes++);
      }
    }

    Elections elections() {
      Elections elections = new Elections();
      for (int i = 0; i < fleet.sentinels(); i++) {
        elections.read("sentinel " + i, fleet.log(i));
      }
      return elections;
    }

    void settle() {
      healAll();
      for (int i = 0; i < isServerDown.length; i++) {
        if (isServerDown[i]) {
          killOrStartServer(i);
        }
      }
      for (int i = 0; i < isSentinelDown.length; i++) {
        if (isSentinelDown[i]) {
          killOrStartSentinel(i);
        }
      }
      fleet.advance(Duration.ofSeconds(30));
      fleet.advanceUntil(TIME_TO_SETTLE, this::isSettled);
    }

    private boolean isSettled() {
      int master = fleet.master(0);
      String offset = fleet.info(master, "master_repl_offset");
      return IntStream.range(1, fleet.sentinels()).allMatch(i -> fleet.master(i) == master)
          && IntStream.range(0, fleet.servers())
              .allMatch(i -> i == master ? isMaster(i) : follows(i, master, offset));
    }

    private boolean isMaster(int server) {
      return fleet.info(server, "role").equals("master");
    }

    private boolean follows(int server, int master, String offset) {
      return fleet.info(server, "master_host").equals(fleet.address(master))
          && fleet.info(server, "master_link_status").equals("up")
          && fleet.info(server, "master_repl_offset").equals(offset);
    }
  }
}
