package io.holdfast.server.testing;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A Redis Cluster of real {@code redis-server} processes that share the slots evenly, all masters.
 * The test that starts it must close it.
 */
public final class RealRedisCluster implements AutoCloseable {

  private static final int SLOTS = 16_384;

  private final List<RealRedis> nodes = new ArrayList<>();

  private RealRedisCluster() {}

  /** Starts that many masters and waits until the cluster is up. */
  public static RealRedisCluster start(int masters) {
    RealRedisCluster cluster = new RealRedisCluster();
    try {
      for (int i = 0; i < masters; i++) {
        cluster.nodes.add(
            RealRedis.start("--cluster-enabled", "yes", "--cluster-node-timeout", "2000"));
      }
      cluster.join();
      return cluster;
    } catch (RuntimeException | Error e) {
      cluster.close();
      throw e;
    }
  }

  private void join() {
    for (int i = 0; i < nodes.size(); i++) {
      command(i, "CLUSTER", "SET-CONFIG-EPOCH", Integer.toString(i + 1));
      command(i, addSlots(i * SLOTS / nodes.size(), (i + 1) * SLOTS / nodes.size()));
      if (i > 0) {
        command(0, "CLUSTER", "MEET", "127.0.0.1", Integer.toString(nodes.get(i).port()));
      }
    }
    await()
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofMillis(50))
        .until(() -> nodes.stream().allMatch(this::serves));
  }

  /** Lists each slot, because only Redis 7 supports ranges. */
  private static String[] addSlots(int first, int end) {
    return Stream.concat(
            Stream.of("CLUSTER", "ADDSLOTS"),
            IntStream.range(first, end).mapToObj(Integer::toString))
        .toArray(String[]::new);
  }

  private boolean serves(RealRedis node) {
    try (RespClient client = node.client()) {
      String state = client.command("CLUSTER", "INFO");
      return state.contains("cluster_state:ok")
          && state.contains("cluster_slots_ok:" + SLOTS)
          && state.contains("cluster_known_nodes:" + nodes.size());
    }
  }

  private void command(int node, String... args) {
    try (RespClient client = nodes.get(node).client()) {
      String reply = client.command(args);
      if (reply.startsWith("-")) {
        throw new IllegalStateException(String.join(" ", args) + ": " + reply);
      }
    }
  }

  /** Returns the nodes, in the order of their slots. */
  public List<RealRedis> nodes() {
    return List.copyOf(nodes);
  }

  /** Returns the addresses of all nodes. */
  public List<String> uris() {
    return nodes.stream().map(RealRedis::uri).collect(Collectors.toList());
  }

  @Override
  public void close() {
    nodes.forEach(RealRedis::close);
  }
}
