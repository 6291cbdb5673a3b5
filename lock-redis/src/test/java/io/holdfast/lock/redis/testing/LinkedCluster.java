package io.holdfast.lock.redis.testing;

import static io.holdfast.lock.redis.testing.ReplicatedServers.inTime;

import io.holdfast.lock.redis.internal.script.ClusterSlots;
import io.holdfast.server.testing.RealRedis;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A real cluster of two masters. Clients reach one of them through a link, which can fail while the
 * nodes still reach each other.
 */
public final class LinkedCluster implements AutoCloseable {

  private static final int HALF = ClusterSlots.COUNT / 2;

  public final RealRedis linked = RealRedis.start("--cluster-enabled", "yes");
  public final RealRedis healthy = RealRedis.start("--cluster-enabled", "yes");
  public final TcpLink link = new TcpLink(linked.port());

  /** Starts the cluster, and waits until it serves all slots. */
  public LinkedCluster() throws IOException {
    RawRedis first = RawRedis.at(linked.port());
    RawRedis second = RawRedis.at(healthy.port());
    first.command("CONFIG", "SET", "cluster-announce-port", Integer.toString(link.port()));
    addSlots(first, 0);
    addSlots(second, HALF);
    first.command("CLUSTER", "MEET", "127.0.0.1", Integer.toString(healthy.port()));
    for (RawRedis node : List.of(first, second)) {
      inTime().until(() -> node.command("CLUSTER", "INFO").contains("cluster_state:ok"));
    }
    inTime().until(() -> second.command("CLUSTER", "NODES").contains(":" + link.port() + "@"));
  }

  private static void addSlots(RawRedis node, int from) {
    node.command(
        Stream.concat(
                Stream.of("CLUSTER", "ADDSLOTS"),
                IntStream.range(from, from + HALF).mapToObj(Integer::toString))
            .toArray(String[]::new));
  }

  /** Returns whether the master behind the link has the lock of this name. */
  public static boolean isLinked(String name) {
    return ClusterSlots.of("{" + name + "}") < HALF;
  }

  /** Returns the name of a lock on one of the two masters. */
  public static String name(String prefix, boolean isLinked) {
    return IntStream.iterate(0, i -> i + 1)
        .mapToObj(i -> prefix + "-" + i)
        .filter(name -> isLinked(name) == isLinked)
        .findFirst()
        .orElseThrow();
  }

  @Override
  public void close() {
    link.close();
    linked.close();
    healthy.close();
  }
}
