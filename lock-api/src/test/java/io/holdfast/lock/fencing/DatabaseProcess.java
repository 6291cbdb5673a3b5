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
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** A server of MySQL or MariaDB, in a temporary directory and on a free loopback port. */
public abstract class DatabaseProcess implements AutoCloseable {

  private final String urlFormat;
  private final Path dir;
  private int port;
  private Process process;

  DatabaseProcess(String urlFormat) {
    this.urlFormat = urlFormat;
    try {
      this.dir = Files.createTempDirectory("holdfast-mysql");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Runs the program that creates the data directory. */
  final void install(String program, List<String> settings, String... options) {
    try {
      Process installation = start(program, settings, List.of(options));
      if (!installation.waitFor(4, TimeUnit.MINUTES) || installation.exitValue() != 0) {
        installation.destroyForcibly();
        throw new AssertionError(log());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(e);
    }
  }

  /** Starts the server, and waits until it accepts connections. */
  final void serve(String program, List<String> settings, String... options) {
    try {
      port = freePort();
      List<String> all = new ArrayList<>(List.of(options));
      all.addAll(
          List.of(
              "--port=" + port,
              "--bind-address=127.0.0.1",
              "--socket=" + dir.resolve("socket"),
              "--innodb-flush-log-at-trx-commit=0"));
      process = start(program, settings, all);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Awaitility.await()
        .atMost(Duration.ofMinutes(2))
        .failFast(() -> assertAlive())
        .ignoreExceptionsInstanceOf(SQLException.class)
        .until(() -> {
          DriverManager.getConnection(url()).close();
          return true;
        });
  }

  private void assertAlive() throws IOException {
    if (!process.isAlive()) {
      throw new AssertionError(log());
    }
  }

  private String log() throws IOException {
    return Files.readString(dir.resolve("log"));
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  private Process start(String program, List<String> settings, List<String> options)
      throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                program,
                "--no-defaults",
                "--datadir=" + dir.resolve("data"),
                "--user=" + System.getProperty("user.name")));
    command.addAll(settings);
    command.addAll(options);
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(dir.resolve("log").toFile()))
        .start();
  }

  /** Returns the address of its database, to which properties can be added after {@code &}. */
  public final String url() {
    return urlFormat.formatted(port);
  }

  /** Creates a database, and returns its address. */
  public final String createDatabase(String name) {
    try (var connection = DriverManager.getConnection(url());
        var statement = connection.createStatement()) {
      statement.execute("CREATE DATABASE " + name);
    } catch (SQLException e) {
      throw new AssertionError(e);
    }
    return url().replace("/mysql?", "/" + name + "?");
  }

  @Override
  public final void close() {
    try {
      process.destroyForcibly().waitFor(); // Its data is deleted anyway.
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
