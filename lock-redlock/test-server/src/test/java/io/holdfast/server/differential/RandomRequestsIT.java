package io.holdfast.server.differential;

import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.holdfast.server.bytes.Bytes;
import io.holdfast.server.differential.ServerComparison.Difference;
import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.testing.RealRedis;
import io.holdfast.server.testing.RespClient;
import io.holdfast.server.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.condition.EnabledIf;

/**
 * Compares replies to random requests, and the data that they leave, with a real server. A failure
 * shows the shortest sequence of requests that causes it, in the format of the sequence files. The
 * test's name contains the seed; {@code -Dholdfast.seed=N} repeats it.
 */
@EnabledIf("io.holdfast.server.testing.RealRedis#isVersion70")
@Tag("slow")
class RandomRequestsIT {

  private static final int REQUESTS = 2_000;

  private static InMemoryRedis embedded;
  private static RealRedis real;
  private static ServerComparison comparison;
  private static List<DocumentedCommand> commands;

  @BeforeAll
  static void startServers() {
    embedded = InMemoryRedis.builder().config("enable-debug-command", "yes").start();
    real = RealRedis.start("--enable-debug-command", "yes", "--hz", "500");
    comparison = new ServerComparison(embedded.port(), real.port());
    try (RespClient client = RespClient.connect(embedded.port())) {
      commands = DocumentedCommand.all(client);
    }
  }

  @AfterAll
  static void closeServers() {
    comparison.close();
    embedded.close();
    real.close();
  }

  @TestFactory
  Stream<DynamicTest> requests() {
    List<String> groups = new ArrayList<>(RandomRequests.GROUPS);
    groups.add("any");
    return Seeds.usually(1)
        .boxed()
        .flatMap(seed ->
            groups.stream()
                .map(group -> dynamicTest(group + ", seed " + seed, () -> play(group, seed))));
  }

  private static void play(String group, long seed) {
    RandomGenerator random = new SplittableRandom(seed);
    List<List<String>> settings = settings(random);
    List<List<String>> requests = new RandomRequests(random, commands, group).next(REQUESTS);
    Difference difference = comparison.play(settings, requests);
    if (difference != null) {
      List<List<String>> fewest =
          Shrinker.smallest(
              requests.subList(0, difference.request() + 1),
              fewer -> comparison.play(settings, fewer) != null);
      Difference smallest = comparison.play(settings, fewest);
      throw new AssertionError(
          "%s, seed %d:%n%s%n%n%s%nembedded: %s%nreal: %s"
              .formatted(
                  group,
                  seed,
                  text(settings),
                  text(fewest),
                  smallest == null ? "(not again)" : smallest.embedded(),
                  smallest == null ? difference : smallest.real()));
    }
  }

  private static String text(List<List<String>> requests) {
    return requests.stream()
        .map(request ->
            request.stream()
                .map(arg -> arg.matches("[^\\s\"'\\\\]+") ? arg : Bytes.fromLatin1(arg).quoted())
                .collect(Collectors.joining(" ")))
        .collect(Collectors.joining("\n"));
  }

  /** Small limits make short values change their encoding, as large ones do by default. */
  private static List<List<String>> settings(RandomGenerator random) {
    List<List<String>> settings = new ArrayList<>();
    settings.add(List.of("HELLO", Integer.toString(random.nextInt(2, 4))));
    settings.add(List.of("FUNCTION", "LOAD", "REPLACE", RandomScripts.LIBRARY));
    boolean small = random.nextBoolean();
    settings.add(setting("hash-max-listpack-entries", small ? 4 : 512));
    settings.add(setting("zset-max-listpack-entries", small ? 4 : 128));
    settings.add(setting("set-max-intset-entries", small ? 3 : 512));
    settings.add(setting("stream-node-max-entries", small ? 3 : 100));
    settings.add(setting("list-max-listpack-size", small ? 3 : -2));
    settings.add(setting("hll-sparse-max-bytes", small ? 60 : 3000));
    return settings;
  }

  private static List<String> setting(String name, int value) {
    return List.of("CONFIG", "SET", name, Integer.toString(value));
  }
}
