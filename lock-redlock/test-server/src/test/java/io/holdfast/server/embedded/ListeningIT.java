package io.holdfast.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.server.testing.RespClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Pending connections, and changes of the listening port by CONFIG SET. */
@Tag("ci")
class ListeningIT {

  private final InMemoryRedis redis = InMemoryRedis.start();
  private final RespClient client = RespClient.connect(redis.port());

  @AfterEach
  void close() {
    client.close();
    redis.close();
  }

  private static ServerSocket anyPort() throws IOException {
    return new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
  }

  @Test
  void connect_beforeACommand_isAcceptedBeforeItRuns() {
    redis.stop();
    try (RespClient one = RespClient.connect(redis.port());
        RespClient two = RespClient.connect(redis.port())) {
      redis.resume();

      assertThat(client.command("CLIENT", "KILL", "TYPE", "normal")).isEqualTo(":2\r\n");
      assertThat(one.reply() + two.reply()).isEmpty();
    }
  }

  @Test
  void setPort_free_movesTheListenerAndKeepsClients() throws IOException {
    int before = redis.port();
    int port;
    try (ServerSocket free = anyPort()) {
      port = free.getLocalPort();
    }

    assertThat(client.command("CONFIG", "SET", "port", Integer.toString(port)))
        .isEqualTo("+OK\r\n");

    try (RespClient newClient = RespClient.connect(port)) {
      assertThat(newClient.command("PING")).isEqualTo("+PONG\r\n");
    }
    assertThat(client.command("PING")).isEqualTo("+PONG\r\n");
    assertThatThrownBy(() -> RespClient.connect(before)).isInstanceOf(RuntimeException.class);
  }

  @Test
  void setPort_inUse_isRejectedAndChangesNothing() throws IOException {
    int before = redis.port();
    try (ServerSocket taken = anyPort()) {
      String port = Integer.toString(taken.getLocalPort());

      assertThat(client.command("CONFIG", "SET", "maxclients", "50", "port", port))
          .contains("argument 'port') - Unable to listen on this port");
    }

    assertThat(client.command("CONFIG", "GET", "maxclients")).endsWith("$5\r\n10000\r\n");
    try (RespClient newClient = RespClient.connect(before)) {
      assertThat(newClient.command("PING")).isEqualTo("+PONG\r\n");
    }
  }
}
