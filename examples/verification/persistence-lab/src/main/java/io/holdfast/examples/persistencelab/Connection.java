package io.holdfast.examples.persistencelab;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/**
 * A plain connection that sends commands and reads replies. Unlike a Redis client, it never resends
 * a command.
 */
final class Connection implements AutoCloseable {

  /** The longest wait for a reply. */
  static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final Socket socket;
  private final InputStream in;
  private final OutputStream out;

  Connection(int port) throws IOException {
    socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setTcpNoDelay(true);
    socket.setSoTimeout((int) TIMEOUT.toMillis());
    in = new BufferedInputStream(socket.getInputStream());
    out = socket.getOutputStream();
  }

  /** Sends one command and returns the reply without its framing. */
  String command(String... words) throws IOException {
    ByteArrayOutputStream request = new ByteArrayOutputStream();
    append(request, words);
    request.writeTo(out);
    return reply();
  }

  /** Appends a command to a pipeline. */
  static void append(ByteArrayOutputStream requests, String... words) {
    StringBuilder text = new StringBuilder("*" + words.length + "\r\n");
    for (String word : words) {
      text.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
    }
    requests.writeBytes(text.toString().getBytes(StandardCharsets.ISO_8859_1));
  }

  /** Sends a pipeline and reads that number of replies. */
  void pipeline(ByteArrayOutputStream requests, int replies) throws IOException {
    requests.writeTo(out);
    for (int i = 0; i < replies; i++) {
      reply();
    }
  }

  private String reply() throws IOException {
    String line = line();
    if (!line.startsWith("$") || line.equals("$-1")) {
      return line;
    }
    byte[] content = in.readNBytes(Integer.parseInt(line.substring(1)));
    line();
    return new String(content, StandardCharsets.ISO_8859_1);
  }

  private String line() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int octet = in.read(); octet != '\n'; octet = in.read()) {
      if (octet < 0) {
        throw new IOException("the server closed the connection");
      }
      if (octet != '\r') {
        line.append((char) octet);
      }
    }
    return line.toString();
  }

  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException e) {
      // The connection is unusable in any case.
    }
  }
}
