package io.holdfast.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.server.testing.EitherServer;
import io.holdfast.server.testing.EitherServer.Kind;
import io.holdfast.server.testing.FreePort;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** redis-cli creates, checks and repairs clusters of embedded nodes. */
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@Tag("slow")
class RedisCliIT {

  private static final int MAX_PROMPTS = 10;

  private final List<EitherServer> nodes = new ArrayList<>();

  @TempDir Path directory;

  /**
   * Creates a cluster of three nodes with data. redis-cli expects the bus port at client port plus
   * 10000.
   */
  @BeforeEach
  void create() {
    for (int i = 0; i < 3; i++) {
      String port = Integer.toString(FreePort.next());
      nodes.add(EitherServer.start(Kind.EMBEDDED, "port", port, "cluster-enabled", "yes"));
    }
    String created = cluster("create", nodes.stream().map(RedisCliIT::address));
    assertThat(created).contains("[OK] All 16384 slots covered.");
    for (int i = 0; i < 300; i++) {
      String key = "key" + i;
      // The owner of the slot accepts it.
      nodes.forEach(node -> node.line("SET " + key + " " + key));
    }
  }

  @AfterEach
  void close() {
    nodes.forEach(EitherServer::close);
  }

  @Test
  void reshardAndRebalance_moveSlotsWithTheirKeys() {
    String node = address(nodes.get(0));

    cluster(
        "reshard",
        Stream.of(
            node,
            "--cluster-from",
            id(0),
            "--cluster-to",
            id(1),
            "--cluster-slots",
            "200",
            "--cluster-yes"));

    awaitCheck("300 keys in 3 masters", "5261 slots", "5662 slots");
    cluster("rebalance", Stream.of(node));
    awaitCheck("300 keys in 3 masters", "5461 slots", "5462 slots");
  }

  @Test
  void fix_openSlotAndUnassignedSlot_repairsBoth() {
    nodes.get(0).line("CLUSTER SETSLOT 100 MIGRATING " + id(1));
    nodes.forEach(node -> node.line("CLUSTER DELSLOTS 200"));
    assertThat(check()).contains("[ERR]", "[WARNING]");

    cluster("fix", Stream.of(address(nodes.get(0))));

    awaitCheck("300 keys in 3 masters");
  }

  /** Waits until {@code redis-cli --cluster check} reports no errors, and the given texts. */
  private void awaitCheck(String... parts) {
    MixedCluster.eventually(() -> {
      String found = check();
      return !found.contains("[ERR]")
          && !found.contains("[WARNING]")
          && Stream.of(parts).allMatch(found::contains);
    });
  }

  private String check() {
    return cluster("check", Stream.of(address(nodes.get(2))));
  }

  private String id(int node) {
    return MixedCluster.id(nodes.get(node));
  }

  private static String address(EitherServer node) {
    return "127.0.0.1:" + node.port();
  }

  /**
   * Runs a {@code redis-cli --cluster} command, confirms all prompts and returns the output. The
   * answers come from a file: a command that asks nothing can end before a pipe is written to.
   */
  private String cluster(String subcommand, Stream<String> arguments) {
    List<String> command = new ArrayList<>(List.of("redis-cli", "--cluster", subcommand));
    arguments.forEach(command::add);
    try {
      Path answers = Files.writeString(directory.resolve("answers"), "yes\n".repeat(MAX_PROMPTS));
      Process process =
          new ProcessBuilder(command)
              .redirectInput(answers.toFile())
              .redirectErrorStream(true)
              .start();
      return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new AssertionError(command.toString(), e);
    }
  }
}
