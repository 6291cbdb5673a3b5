package io.holdfast.examples.benchmarks;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/**
 * Counts commands with MONITOR, which distinguishes commands of clients from commands in scripts.
 * It slows down the server, so nothing is timed in these rounds.
 */
final class Monitor implements AutoCloseable {

  private static final Duration QUIET = Duration.ofMillis(60);

  /**
   * The number of commands so far.
   *
   * @param sent by clients
   * @param inScripts called by scripts
   * @param messages published
   */
  record Count(long sent, long inScripts, long messages) {

    Count since(Count earlier) {
      return new Count(
          sent - earlier.sent, inScripts - earlier.inScripts, messages - earlier.messages);
    }
  }

  private final Socket socket;
  private volatile Count count = new Count(0, 0, 0);
  private volatile boolean hasEnded;

  private Monitor(Socket socket) {
    this.socket = socket;
  }

  static Monitor of(ServerProcess server) throws IOException {
    return of(server.port());
  }

  static Monitor of(int port) throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
    BufferedReader lines =
        new BufferedReader(
            new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8), 1 << 16);
    socket.getOutputStream().write("MONITOR\r\n".getBytes(StandardCharsets.UTF_8));
    lines.readLine(); // +OK: all later commands are reported.
    Monitor monitor = new Monitor(socket);
    Thread reader = new Thread(() -> monitor.read(lines), "monitor");
    reader.setDaemon(true);
    reader.start();
    return monitor;
  }

  private void read(BufferedReader lines) {
    try {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        count = add(count, line);
      }
    } catch (IOException e) {
      // Expected after close(). Before it, now() reports that counting has ended.
    } finally {
      hasEnded = true;
    }
  }

  /** Counts a line of the form {@code +time [database address] "command" "argument" ...}. */
  static Count add(Count before, String line) {
    int address = line.indexOf(" lua] \"");
    int command = line.indexOf("] \"") + 3;
    boolean message =
        line.regionMatches(true, command, "publish\"", 0, 8)
            || line.regionMatches(true, command, "spublish\"", 0, 9);
    return new Count(
        before.sent + (address < 0 ? 1 : 0),
        before.inScripts + (address < 0 ? 0 : 1),
        before.messages + (message ? 1 : 0));
  }

  /** The number of commands, after waiting until no more arrive. */
  Count awaitQuiet() throws InterruptedException {
    Count seen = count;
    while (true) {
      Pause.of(QUIET);
      if (now().equals(seen)) {
        return seen;
      }
      seen = count;
    }
  }

  /** The number of commands received until now. */
  Count now() {
    if (hasEnded) {
      throw new BenchmarkException("the connection for MONITOR was lost, so commands are missing");
    }
    return count;
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
