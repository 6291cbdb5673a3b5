package io.holdfast.server.tcp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.server.host.Conversation;
import io.holdfast.server.host.Service;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Behavior of clients and callers when the event loop fails. */
@Tag("ci")
class TcpServerIT {

  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  /** Throws an error, like a command that overflows the stack. */
  private static final class FailingConversation implements Conversation {

    @Override
    public void receive(byte[] source, int offset, int length) {
      // The error is expected, so the JVM must not print it.
      Thread.currentThread().setUncaughtExceptionHandler((thread, error) -> {});
      throw new StackOverflowError("by a test");
    }

    @Override
    public ByteBuffer output() {
      return ByteBuffer.allocate(0);
    }

    @Override
    public void sent(int bytes) {}

    @Override
    public void end() {}
  }

  private static TcpServer start(Service service) throws IOException {
    TcpServer server =
        new TcpServer(
            "failing",
            Endpoint.anyLoopbackPort(),
            () -> {
              throw new IllegalStateException("No TLS here");
            });
    server.begin(service, () -> true);
    return server;
  }

  private static void causeError(TcpServer server) throws IOException {
    try (Socket client = new Socket(LOOPBACK, server.port())) {
      client.setSoTimeout((int) Duration.ofSeconds(20).toMillis());
      client.getOutputStream().write('x');
      assertThat(client.getInputStream().read()).isEqualTo(-1);
    }
  }

  @Test
  void errorInEventLoop_closesConnections() throws IOException {
    try (TcpServer server = start(peer -> new FailingConversation())) {
      causeError(server);
    }
  }

  @Test
  void errorInEventLoop_callersReceiveItsCause() throws IOException {
    try (TcpServer server = start(peer -> new FailingConversation())) {
      causeError(server);

      assertThatThrownBy(() -> server.call(() -> true))
          .isInstanceOf(IllegalStateException.class)
          .hasRootCauseMessage("by a test");
      server.stop();
      assertThat(server.isServing()).isFalse();
    }
  }

  @Test
  void errorInEventLoop_unlocksFiles(@TempDir Path dir) throws IOException {
    String file = dir.resolve("nodes.conf").toString();
    try (TcpServer failing = start(peer -> new FailingConversation());
        TcpServer next = start(peer -> new FailingConversation())) {
      assertThat(failing.call(() -> claim(failing, file))).isTrue();
      assertThat(next.call(() -> claim(next, file))).isFalse();

      causeError(failing);

      // The uncaught error of the failing server's thread is expected, and may arrive only now.
      await()
          .dontCatchUncaughtExceptions()
          .untilAsserted(() -> assertThat(next.call(() -> claim(next, file))).isTrue());
    }
  }

  private static boolean claim(TcpServer server, String file) {
    try {
      return server.host().disk().claim(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void anyPort_isTheSameOnAllLoopbackAddresses() throws IOException {
    try (TcpServer server = start(peer -> new FailingConversation())) {
      for (InetAddress address :
          Collections.list(NetworkInterface.getByInetAddress(LOOPBACK).getInetAddresses())) {
        new Socket(address, server.port()).close();
      }
    }
  }
}
