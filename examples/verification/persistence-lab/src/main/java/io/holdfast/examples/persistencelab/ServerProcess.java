package io.holdfast.examples.persistencelab;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A server process with its files in one directory, which can be killed and restarted. */
final class ServerProcess implements AutoCloseable {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final long POLL_INTERVAL_MILLIS = 5;

  private final Program program;
  private final Path dir;
  private final int port;
  private final List<String> directives;
  private Process process;
  private Duration startTime = Duration.ZERO;

  /** Starts the embedded server in that directory and waits until it serves. */
  ServerProcess(Path dir, List<String> directives) throws InterruptedException {
    this(Program.THIS, dir, directives);
  }

  /** Starts that program in that directory and waits until it serves. */
  ServerProcess(Program program, Path dir, List<String> directives) throws InterruptedException {
    this.program = program;
    this.dir = dir;
    this.directives = directives;
    this.port = freePort();
    this.process = launch();
  }

  private static int freePort() {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    } catch (IOException e) {
      throw new LabException("there is no free port", e);
    }
  }

  private Process launch() throws InterruptedException {
    List<String> command = new ArrayList<>(program.command());
    command.addAll(List.of("--port", Integer.toString(port), "--dir", dir.toString()));
    command.addAll(directives);
    long began = System.nanoTime();
    try {
      Path log = dir.resolve("server.log");
      Process started =
          new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
              .start();
      awaitReady(started, began);
      return started;
    } catch (IOException e) {
      throw new LabException("cannot start a server", e);
    }
  }

  private void awaitReady(Process started, long beganNanos) throws InterruptedException {
    while (!isReady()) {
      if (started.waitFor(POLL_INTERVAL_MILLIS, TimeUnit.MILLISECONDS)) {
        throw new LabException("the server ended: " + logTail());
      }
      if (System.nanoTime() - beganNanos > TIMEOUT.toNanos()) {
        started.destroyForcibly();
        throw new LabException("the server does not answer: " + logTail());
      }
    }
    startTime = Duration.ofNanos(System.nanoTime() - beganNanos);
  }

  /** The last lines of its output. */
  private String logTail() {
    try {
      List<String> lines = Files.readAllLines(dir.resolve("server.log"));
      return String.join(" | ", lines.subList(Math.max(0, lines.size() - 3), lines.size()));
    } catch (IOException e) {
      throw new LabException("cannot read the server's log", e);
    }
  }

  private boolean isReady() {
    try (Connection connection = new Connection(port)) {
      return connection.command("PING").equals("+PONG");
    } catch (IOException e) {
      return false;
    }
  }

  int port() {
    return port;
  }

  /** The time from the last start of the process to its first answer. */
  Duration startTime() {
    return startTime;
  }

  /** The processor time since its last start. */
  Duration processorTime() {
    return process.info().totalCpuDuration().orElse(Duration.ZERO);
  }

  /** Kills the process, as {@code kill -9} does. */
  void kill() {
    process.destroyForcibly();
    process.onExit().join();
  }

  /** Restarts the process on the same port with the same files. */
  void restart() throws InterruptedException {
    process = launch();
  }

  /** The size of its data files in bytes. */
  long bytes() {
    try (Stream<Path> files = Files.walk(dir)) {
      return files
          .filter(file -> Files.isRegularFile(file) && !file.endsWith("server.log"))
          .mapToLong(file -> file.toFile().length())
          .sum();
    } catch (IOException e) {
      throw new LabException("cannot look at " + dir, e);
    }
  }

  @Override
  public void close() {
    kill();
  }
}
