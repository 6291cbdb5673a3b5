package io.holdfast.server.differential;

import static org.awaitility.Awaitility.await;

import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.testing.FreePort;
import io.holdfast.server.testing.RealRedis;
import io.holdfast.server.testing.RespClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the sequences about clusters on two nodes with the same nodes.conf: they serve slots 0 to
 * 9999; the others belong to a node that never replies.
 */
@EnabledIf("io.holdfast.server.testing.RealRedis#isVersion70")
@Tag("slow")
class ClusterDifferentialIT {

  @SuppressWarnings("InlineFormatString") // The template is too long to stand in its method.
  private static final String NODES =
      """
      aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa 127.0.0.1:7000@17000 myself,master - 0 0 1 connected 0-9999
      bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb 127.0.0.1:1@%1$s master - 0 0 2 connected 10000-16383
      cccccccccccccccccccccccccccccccccccccccc 127.0.0.1:3@%1$s slave bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb 0 0 2 connected
      vars currentEpoch 2 lastVoteEpoch 0
      """;

  /**
   * The bus port of the other nodes. If it rejected connections, CLUSTER LINKS would show
   * short-lived links.
   */
  private static ServerSocket unresponsiveBus;

  private static InMemoryRedis embedded;
  private static RealRedis real;
  private static SequenceRunner embeddedRunner;
  private static SequenceRunner realRunner;

  @BeforeAll
  static void startNodes(@TempDir Path embeddedDir, @TempDir Path realDir) throws IOException {
    unresponsiveBus = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    InMemoryRedis.Builder builder = InMemoryRedis.builder();
    List<String> directives = directives(embeddedDir);
    for (int i = 0; i < directives.size(); i += 2) {
      builder.config(directives.get(i).substring(2), directives.get(i + 1));
    }
    embedded = builder.start();
    real = RealRedis.start(directives(realDir).toArray(String[]::new));
    embeddedRunner = new SequenceRunner(embedded.port());
    realRunner = new SequenceRunner(real.port());
    awaitReady(embedded.port());
    awaitReady(real.port());
  }

  private static List<String> directives(Path dir) throws IOException {
    Files.writeString(dir.resolve("nodes.conf"), NODES.formatted(unresponsiveBus.getLocalPort()));
    return List.of(
        "--dir", dir.toString(),
        "--cluster-enabled", "yes",
        "--cluster-port", Integer.toString(FreePort.next()),
        "--cluster-node-timeout", "3600000",
        "--cluster-announce-ip", "127.0.0.1",
        "--cluster-announce-port", "7000",
        "--cluster-announce-bus-port", "17000");
  }

  private static void awaitReady(int port) {
    try (RespClient client = RespClient.connect(port)) {
      await()
          .atMost(Duration.ofMinutes(1))
          .pollInterval(Duration.ofMillis(10))
          .until(() ->
              client.command("CLUSTER", "INFO").contains("cluster_state:ok")
                  && client.command("CLUSTER", "LINKS").startsWith("*2"));
    }
  }

  @AfterAll
  static void closeNodes() throws IOException {
    embeddedRunner.close();
    realRunner.close();
    embedded.close();
    real.close();
    unresponsiveBus.close();
  }

  @TestFactory
  DynamicNode resp2() {
    return SequenceTests.below("cluster", sequence -> compare(sequence, 2));
  }

  @TestFactory
  DynamicNode resp3() {
    return SequenceTests.below("cluster", sequence -> compare(sequence, 3));
  }

  private static void compare(Sequence sequence, int protocol) {
    Replies.assertSame(
        sequence.source() + " in RESP" + protocol,
        () -> embeddedRunner.play(sequence, protocol),
        () -> realRunner.play(sequence, protocol));
  }
}
