package io.holdfast.lock.fencing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** A MariaDB server for a test, in a temporary directory and on a free loopback port. */
public final class MariaDbServer implements AutoCloseable {

  private static final Path PROGRAM = Path.of("/usr/sbin/mariadbd");

  private final Path dir;
  private final int port;
  private final Process process;

  private MariaDbServer(Path dir, int port, Process process) {
    this.dir = dir;
    this.port = port;
    this.process = process;
  }

  /** Returns whether MariaDB is installed where Debian's package installs it. */
  public static boolean isAvailable() {
    return Files.isExecutable(PROGRAM);
  }

  /** Starts a server, and waits until it accepts connections. */
  public static MariaDbServer start() {
    try {
      Path dir = Files.createTempDirectory("holdfast-mariadb");
      String data = "--datadir=" + dir.resolve("data");
      String user = "--user=" + System.getProperty("user.name");
      Process installation =
          start(
              dir,
              "mariadb-install-db",
              "--no-defaults",
              data,
              user,
              "--auth-root-authentication-method=normal",
              "--skip-test-db");
      if (!installation.waitFor(4, TimeUnit.MINUTES) || installation.exitValue() != 0) {
        installation.destroyForcibly();
        throw new AssertionError(Files.readString(dir.resolve("log")));
      }
      int port = freePort();
      MariaDbServer server =
          new MariaDbServer(
              dir,
              port,
              start(
                  dir,
                  PROGRAM.toString(),
                  "--no-defaults",
                  data,
                  user,
                  "--port=" + port,
                  "--bind-address=127.0.0.1",
                  "--socket=" + dir.resolve("socket"),
                  "--innodb-flush-log-at-trx-commit=0"));
      server.awaitConnection();
      return server;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(e);
    }
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  private static Process start(Path dir, String... command) throws IOException {
    return new ProcessBuilder(List.of(command))
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(dir.resolve("log").toFile()))
        .start();
  }

  private void awaitConnection() {
    Awaitility.await()
        .atMost(Duration.ofMinutes(2))
        .ignoreExceptionsInstanceOf(SQLException.class)
        .until(
            () -> {
              DriverManager.getConnection(url()).close();
              return true;
            });
  }

  /** Returns the address of its database, to which properties can be added after {@code &}. */
  public String url() {
    return "jdbc:mariadb://127.0.0.1:%d/mysql?user=root".formatted(port);
  }

  @Override
  public void close() {
    process.destroy();
    try {
      if (!process.waitFor(30, TimeUnit.SECONDS)) {
        process.destroyForcibly().waitFor();
      }
      try (Stream<Path> files = Files.walk(dir)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
