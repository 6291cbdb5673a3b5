package io.holdfast.lock.redis.internal.connection;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.redis.ServerFacts;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Parses the replies to INFO and CLUSTER INFO. */
public final class ServerInfo {

  private ServerInfo() {}

  /** Returns the value of each field by its name. */
  public static Map<String, String> fields(String info) {
    Map<String, String> fields = new HashMap<>();
    for (String line : info.lines().toList()) {
      int colon = line.indexOf(':');
      if (colon > 0) {
        fields.put(line.substring(0, colon), line.substring(colon + 1).trim());
      }
    }
    return fields;
  }

  /**
   * Returns the identity, role and persistence settings of a server.
   *
   * @param info the sections server, replication and persistence
   * @param appendFsync the value of appendfsync, or empty if unknown
   * @throws BackendException if the reply lacks the expected fields
   */
  static ServerFacts facts(String info, String appendFsync) {
    Map<String, String> lines = fields(info);
    String runId = lines.get("run_id");
    String uptime = lines.get("uptime_in_seconds");
    if (runId == null || uptime == null || !uptime.matches("-?\\d{1,12}")) {
      throw BackendException.permanentFailure(
          "its INFO names no run_id and no uptime_in_seconds", null);
    }
    String formerHistory = formerHistory(lines);
    return new ServerFacts(
        runId + formerHistory,
        Duration.ofSeconds(Math.max(0, Long.parseLong(uptime))),
        ServerHello.isReplicaRole(lines.getOrDefault("role", ""))
            ? lines.get("master_host") + ":" + lines.get("master_port")
            : null,
        "cluster".equals(lines.getOrDefault("redis_mode", lines.get("server_mode"))), // Valkey
        "1".equals(lines.get("aof_enabled"))
            && "always".equals(appendFsync)
            && formerHistory.isEmpty());
  }

  /**
   * Returns the replication history that the server left when it became a master; empty if it was
   * never a replica. Redis forgets it after {@code repl-backlog-ttl}, and then the server looks
   * restarted although it has lost nothing, which errs on the safe side.
   */
  private static String formerHistory(Map<String, String> lines) {
    String id = lines.getOrDefault("master_replid2", "");
    return id.matches("0*") ? "" : "+" + id + "@" + lines.get("second_repl_offset");
  }
}
