package io.holdfast.lock.redis.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.server.testing.RespClient;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;

/** Sends raw commands to a server, bypassing the lock client. */
public final class RawRedis {

  private final int port;

  private RawRedis(int port) {
    this.port = port;
  }

  public static RawRedis at(String uri) {
    return at(URI.create(uri).getPort());
  }

  public static RawRedis at(int port) {
    return new RawRedis(port);
  }

  /** Sends a command, and follows redirects to other cluster nodes. */
  public String command(String... words) {
    String reply = send(port, false, words);
    while (reply.startsWith("-MOVED ") || reply.startsWith("-ASK ")) {
      int next = Integer.parseInt(reply.substring(reply.lastIndexOf(':') + 1).trim());
      reply = send(next, reply.startsWith("-ASK "), words);
    }
    return reply;
  }

  /**
   * Waits until a client tracks a key, which it does when it has verified a new lease. Before that,
   * the verification would find a change without any notice.
   */
  public void awaitTrackedKey() {
    ReplicatedServers.inTime()
        .until(() -> !command("INFO", "stats").contains("tracking_total_keys:0"));
  }

  /** Creates a user with all permissions except the given ones. */
  public void createUser(String name, String password, String... withheld) {
    List<String> words = new ArrayList<>(List.of("ACL", "SETUSER", name, "on", ">" + password));
    words.addAll(List.of("~*", "+@all"));
    words.addAll(List.of(withheld));
    assertThat(command(words.toArray(String[]::new))).isEqualTo("+OK\r\n");
    command("ACL", "SETUSER", name, "&*"); // Redis 6.0 has no channel permissions.
  }

  private static String send(int port, boolean asking, String... words) {
    try (RespClient client = RespClient.connect(port)) {
      if (asking) {
        client.command("ASKING");
      }
      return client.command(words);
    }
  }
}
