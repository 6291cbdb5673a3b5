package io.holdfast.lock.redis.internal.connection;

import java.util.List;

/**
 * The role and mode of a server, from its reply to HELLO, which needs no permission. Missing fields
 * get harmless defaults.
 *
 * @param isReplica whether it is a replica now
 * @param mode {@code standalone}, {@code cluster} or {@code sentinel}
 * @param pushes whether it can push messages on the connection (RESP3), as client tracking needs
 */
public record ServerHello(boolean isReplica, String mode, boolean pushes) {

  /** Used for a server that rejects HELLO and INFO. */
  public static final ServerHello UNKNOWN = new ServerHello(false, "standalone", true);

  /** An active replica of KeyDB accepts writes, but so does its master, with other holders. */
  private static final List<String> REPLICA_ROLES = List.of("replica", "slave", "active-replica");

  /**
   * Parses the reply to HELLO.
   *
   * @param reply names and values in turn
   */
  static ServerHello parse(List<String> reply) {
    return new ServerHello(
        isReplicaRole(after("role", reply)),
        after("mode", reply),
        !after("proto", reply).equals("2"));
  }

  /**
   * Parses the sections server and replication of INFO, for a server that refuses a plain HELLO,
   * such as Redis 6.0.
   */
  static ServerHello parseInfo(String info) {
    List<String> lines = info.lines().toList();
    String mode =
        lines.stream()
            .filter(line -> line.matches("(redis|server)_mode:.*")) // Valkey says server_mode.
            .map(line -> line.substring(line.indexOf(':') + 1))
            .findFirst()
            .orElse("");
    return new ServerHello(
        REPLICA_ROLES.stream().anyMatch(role -> lines.contains("role:" + role)), mode, false);
  }

  /** Returns whether a role in HELLO or INFO is that of a replica. */
  public static boolean isReplicaRole(String role) {
    return REPLICA_ROLES.contains(role);
  }

  /** Returns whether the server runs with {@code cluster-enabled yes}. */
  public boolean isClustered() {
    return mode.equals("cluster");
  }

  /** Returns whether the server is a Sentinel. */
  public boolean isSentinel() {
    return mode.equals("sentinel");
  }

  private static String after(String name, List<String> reply) {
    int place = reply.indexOf(name);
    return place < 0 || place + 1 == reply.size() ? "" : reply.get(place + 1);
  }
}
