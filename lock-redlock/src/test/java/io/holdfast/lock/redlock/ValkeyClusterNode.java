package io.holdfast.lock.redlock;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * Identifies itself as a node of a Valkey cluster does, and rejects locks. INFO says {@code
 * server_mode} where Redis says {@code redis_mode} ({@code genValkeyInfoString} in Valkey's
 * server.c).
 */
final class ValkeyClusterNode implements AutoCloseable {

  private static final String HELLO =
      String.join(
          "\r\n",
          List.of(
              "%7",
              "+server",
              "+valkey",
              "+version",
              "+8.0.1",
              "+proto",
              ":3",
              "+id",
              ":7",
              "+mode",
              "+cluster",
              "+role",
              "+master",
              "+modules",
              "*0",
              ""));

  private static final String INFO =
      String.join(
          "\r\n",
          "# Server",
          "redis_version:7.2.4",
          "server_name:valkey",
          "valkey_version:8.0.1",
          "server_mode:cluster",
          "run_id:5f0a1d6b1c9b6d4f6a0b8c7e2d3f4a5b6c7d8e9f",
          "uptime_in_seconds:86400",
          "# Replication",
          "role:master",
          "# Persistence",
          "aof_enabled:0",
          "");

  private final ServerSocket server;

  private ValkeyClusterNode(ServerSocket server) {
    this.server = server;
  }

  static ValkeyClusterNode start() throws IOException {
    ValkeyClusterNode node =
        new ValkeyClusterNode(new ServerSocket(0, 50, InetAddress.getLoopbackAddress()));
    startThread(node::accept);
    return node;
  }

  String uri() {
    return "redis://127.0.0.1:" + server.getLocalPort();
  }

  private static void startThread(Runnable task) {
    Thread thread = new Thread(task, "valkey-cluster-node");
    thread.setDaemon(true);
    thread.start();
  }

  private void accept() {
    while (!server.isClosed()) {
      try {
        Socket client = server.accept();
        startThread(() -> serve(client));
      } catch (IOException closed) {
        return;
      }
    }
  }

  private static void serve(Socket client) {
    try (client;
        BufferedReader requests =
            new BufferedReader(new InputStreamReader(client.getInputStream(), ISO_8859_1));
        OutputStream replies = client.getOutputStream()) {
      for (String header = requests.readLine(); header != null; header = requests.readLine()) {
        List<String> words = new ArrayList<>();
        for (int left = Integer.parseInt(header.substring(1)); left > 0; left--) {
          requests.readLine(); // The length of the word.
          words.add(requests.readLine());
        }
        replies.write(replyTo(words).getBytes(ISO_8859_1));
        replies.flush();
      }
    } catch (IOException disconnected) {
      // The client has closed the connection.
    }
  }

  private static String replyTo(List<String> words) {
    String command = words.get(0).toUpperCase(Locale.ROOT);
    return switch (command) {
      case "HELLO" -> HELLO;
      case "CLIENT" -> "+OK\r\n"; // The oldest Lettuce does not connect if SETINFO is refused.
      case "INFO" -> "$" + INFO.length() + "\r\n" + INFO + "\r\n";
      case "SUBSCRIBE" ->
          words.stream()
              .skip(1)
              .map(channel -> ">3\r\n+subscribe\r\n+" + channel + "\r\n:1\r\n")
              .collect(Collectors.joining());
      default -> "-ERR unknown command '" + command + "'\r\n";
    };
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
