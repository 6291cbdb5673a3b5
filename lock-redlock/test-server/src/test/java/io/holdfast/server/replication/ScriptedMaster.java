package io.holdfast.server.replication;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/** A scripted master, for tests that control what a replica receives. */
record ScriptedMaster(Socket replica, BufferedReader lines, String replicationId)
    implements AutoCloseable {

  private static final int TIMEOUT_MILLIS = 60_000;

  static ServerSocket listen() throws IOException {
    ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    socket.setSoTimeout(TIMEOUT_MILLIS);
    return socket;
  }

  /** Accepts a replica and reads its handshake up to the replication ID that it requests. */
  static ScriptedMaster of(ServerSocket socket) throws IOException {
    Socket replica = socket.accept();
    replica.setSoTimeout(TIMEOUT_MILLIS);
    BufferedReader lines =
        new BufferedReader(
            new InputStreamReader(replica.getInputStream(), StandardCharsets.ISO_8859_1));
    String line = "";
    while (!line.equals("PSYNC")) {
      line = lines.readLine();
      if (line.equals("PING") || line.equals("REPLCONF")) {
        replica.getOutputStream().write(new byte[] {'+', '\r', '\n'});
      }
    }
    lines.readLine();
    String replicationId = lines.readLine();
    lines.readLine();
    lines.readLine();
    return new ScriptedMaster(replica, lines, replicationId);
  }

  /**
   * Sends a full resynchronization with an RDB of the announced length, which may be longer than
   * {@code dump}.
   */
  void send(byte[] dump, int announced) throws IOException {
    String header = "+FULLRESYNC " + "a".repeat(40) + " 0\r\n$" + announced + "\r\n";
    replica.getOutputStream().write(header.getBytes(StandardCharsets.ISO_8859_1));
    replica.getOutputStream().write(dump);
  }

  @Override
  public void close() throws IOException {
    replica.close();
  }
}
