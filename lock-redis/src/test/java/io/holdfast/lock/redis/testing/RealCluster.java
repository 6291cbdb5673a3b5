package io.holdfast.lock.redis.testing;

import static io.holdfast.lock.redis.testing.ReplicatedServers.inTime;

import io.holdfast.server.testing.RealRedis;
import io.holdfast.server.testing.WallClock;
import java.util.ArrayList;
import java.util.List;

/** A cluster of real servers: masters first, then a replica for each of them. */
public record RealCluster(int masters, List<RealRedis> nodes) implements AutoCloseable {

  private static final int SLOTS = 16_384;
  private static final String[] ARGUMENTS = {
    "--cluster-enabled", "yes",
    "--cluster-node-timeout", "2000",
    "--repl-diskless-sync-delay", "0"
  };

  /** Starts the cluster, and waits until every node knows all others. */
  public static RealCluster start(int masters) {
    return start(masters, RealRedis.start(ARGUMENTS));
  }

  /** Starts the cluster with a separate clock for the first master. */
  public static RealCluster start(int masters, WallClock firstClock) {
    return start(masters, RealRedis.start(firstClock, ARGUMENTS));
  }

  private static RealCluster start(int masters, RealRedis first) {
    List<RealRedis> nodes = new ArrayList<>(List.of(first));
    while (nodes.size() < 2 * masters) {
      nodes.add(RealRedis.start(ARGUMENTS));
    }
    RealCluster cluster = new RealCluster(masters, nodes);
    cluster.join();
    return cluster;
  }

  private void join() {
    for (int i = 0; i < masters; i++) {
      List<String> command = new ArrayList<>(List.of("CLUSTER", "ADDSLOTS"));
      for (int slot = i * SLOTS / masters; slot < (i + 1) * SLOTS / masters; slot++) {
        command.add(Integer.toString(slot));
      }
      at(i, command.toArray(String[]::new));
    }
    for (int i = 0; i < nodes.size(); i++) {
      at(i, "CLUSTER", "SET-CONFIG-EPOCH", Integer.toString(i + 1));
      at(i, "CLUSTER", "MEET", "127.0.0.1", Integer.toString(nodes.get(0).port()));
    }
    for (int i = 0; i < nodes.size(); i++) {
      awaitAt(i, "INFO", "cluster_known_nodes:" + nodes.size());
    }
    for (int i = 0; i < masters; i++) {
      String id = at(i, "CLUSTER", "MYID").lines().toList().get(1);
      int replica = masters + i;
      // The master may still be in handshake, and then the replica does not know its id.
      inTime().until(() -> at(replica, "CLUSTER", "REPLICATE", id).equals("+OK\r\n"));
    }
    for (int i = 0; i < nodes.size(); i++) {
      int node = i;
      awaitAt(i, "INFO", "cluster_state:ok");
      inTime().until(() -> at(node, "CLUSTER", "NODES").split("slave ", -1).length == masters + 1);
    }
    for (int i = masters; i < nodes.size(); i++) {
      int replica = i;
      inTime().until(() -> at(replica, "INFO", "replication").contains("link_status:up"));
    }
  }

  private void awaitAt(int node, String infoCommand, String part) {
    inTime().until(() -> at(node, "CLUSTER", infoCommand).contains(part));
  }

  /** Sends a command to a node, and returns the reply. */
  public String at(int node, String... words) {
    try (var client = nodes.get(node).client()) {
      return client.command(words);
    }
  }

  /** Returns the index of the master that serves a key. */
  public int masterOf(String key) {
    for (int i = 0; i < masters; i++) {
      if (at(i, "EXISTS", key).startsWith(":")) {
        return i;
      }
    }
    throw new IllegalStateException("no master serves " + key);
  }

  /** Pauses a master with SIGSTOP, and waits until its replica has replaced it. */
  public void replaceSilentMaster(int master) {
    nodes.get(master).stop();
    inTime().until(() -> at(masters + master, "INFO", "replication").contains("role:master"));
  }

  /** Makes a replica the master of its slots without losing a write. */
  public void promote(int replica) {
    at(replica, "CLUSTER", "FAILOVER");
    inTime().until(() -> at(replica, "INFO", "replication").contains("role:master"));
  }

  /**
   * Promotes the replica of a master, and waits until the former master follows it and redirects.
   *
   * <p>The last message that the new master has sent as a replica can arrive after its first one as
   * a master. The former master then replies CLUSTERDOWN until the next message.
   */
  public void swapRoles(int master) {
    promote(masters + master);
    inTime().until(() -> at(master, "INFO", "replication").contains("link_status:up"));
    awaitAt(master, "INFO", "cluster_state:ok");
  }

  /** Removes a node from the cluster. The node keeps running. */
  public void remove(int node) {
    if (node < masters) {
      swapRoles(node);
    }
    String id = at(node, "CLUSTER", "MYID").lines().toList().get(1);
    for (int i = 0; i < nodes.size(); i++) {
      at(i, "CLUSTER", i == node ? "RESET" : "FORGET", i == node ? "HARD" : id);
    }
  }

  /** Assigns a slot to a master in the configuration of one node. */
  public void assign(int node, String slot, int master) {
    String id = at(master, "CLUSTER", "MYID").lines().toList().get(1);
    at(node, "CLUSTER", "SETSLOT", slot, "NODE", id);
  }

  /** Adds a node as another master, and moves the slot of a key to it. */
  public void moveSlot(String key, int from, RealRedis added) {
    RawRedis target = RawRedis.at(added.port());
    target.command("CLUSTER", "MEET", "127.0.0.1", Integer.toString(nodes.get(0).port()));
    inTime().until(() -> target.command("CLUSTER", "INFO").contains("cluster_state:ok"));
    String id = target.command("CLUSTER", "MYID").lines().toList().get(1);
    inTime().until(() -> at(from, "CLUSTER", "NODES").contains(id));
    String slot = at(from, "CLUSTER", "KEYSLOT", key).substring(1).strip();
    String old = at(from, "CLUSTER", "MYID").lines().toList().get(1);
    target.command("CLUSTER", "SETSLOT", slot, "IMPORTING", old);
    at(from, "CLUSTER", "SETSLOT", slot, "MIGRATING", id);
    while (!at(from, "CLUSTER", "COUNTKEYSINSLOT", slot).startsWith(":0")) {
      String next = at(from, "CLUSTER", "GETKEYSINSLOT", slot, "1").lines().toList().get(2);
      at(from, "MIGRATE", "127.0.0.1", Integer.toString(added.port()), next, "0", "5000");
    }
    target.command("CLUSTER", "SETSLOT", slot, "NODE", id);
    at(from, "CLUSTER", "SETSLOT", slot, "NODE", id);
  }

  /** Waits until all nodes know that an added node has a slot. */
  public void awaitKnownAsMaster(RealRedis added) {
    String id = RawRedis.at(added.port()).command("CLUSTER", "MYID").lines().toList().get(1);
    for (int i = 0; i < nodes.size(); i++) {
      int node = i;
      inTime().until(() -> at(node, "CLUSTER", "SLOTS").contains(id));
    }
  }

  @Override
  public void close() {
    nodes.forEach(RealRedis::close);
  }
}
