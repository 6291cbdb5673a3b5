package io.holdfast.lock.fencing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A PostgreSQL server for a test, in a temporary directory and on a free loopback port. PostgreSQL
 * refuses to run as root, so root starts it as the user that its package created.
 */
public final class PostgresCluster implements AutoCloseable {

  private static final Path VERSIONS = Path.of("/usr/lib/postgresql");
  private static final String USER = "postgres";

  private final Path bin;
  private final Path dir;
  private final int port;

  private PostgresCluster(Path bin, Path dir, int port) {
    this.bin = bin;
    this.dir = dir;
    this.port = port;
  }

  /** Returns whether PostgreSQL is installed where Debian's packages install it. */
  public static boolean isAvailable() {
    return Files.isDirectory(VERSIONS);
  }

  public static PostgresCluster start() {
    try {
      Path dir = Files.createTempDirectory("holdfast-postgres");
      Path bin = newestBin();
      if (isRoot()) {
        run(List.of("chown", USER, dir.toString()));
      }
      postgres(bin, "initdb", "-D", dir + "/data", "-U", USER, "-A", "trust", "--no-sync");
      // Only now, because another process may take the port until the server has it.
      PostgresCluster cluster = new PostgresCluster(bin, dir, freePort());
      postgres(
          bin,
          "pg_ctl",
          "-D",
          dir + "/data",
          "-l",
          dir + "/log",
          "-w",
          "-o",
          cluster.options(),
          "start");
      return cluster;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String options() {
    return "-p %d -c listen_addresses=127.0.0.1 -c unix_socket_directories=%s -c fsync=off"
        .formatted(port, dir);
  }

  private static Path newestBin() throws IOException {
    try (Stream<Path> versions = Files.list(VERSIONS)) {
      return versions.max(Comparator.naturalOrder()).orElseThrow().resolve("bin");
    }
  }

  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  private static boolean isRoot() {
    return "root".equals(System.getProperty("user.name"));
  }

  private static void postgres(Path bin, String program, String... arguments) throws IOException {
    List<String> command = new ArrayList<>();
    if (isRoot()) {
      command.addAll(List.of("runuser", "-u", USER, "--"));
    }
    command.add(bin.resolve(program).toString());
    command.addAll(List.of(arguments));
    run(command);
  }

  private static void run(List<String> command) throws IOException {
    Path log = Files.createTempFile("holdfast-postgres", ".log");
    try {
      Process process =
          new ProcessBuilder(command)
              .directory(Path.of("/").toFile())
              .redirectErrorStream(true)
              .redirectOutput(log.toFile())
              .start();
      if (!process.waitFor(4, TimeUnit.MINUTES) || process.exitValue() != 0) {
        process.destroyForcibly();
        throw new AssertionError(command + " failed:\n" + Files.readString(log));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError(e);
    } finally {
      Files.delete(log);
    }
  }

  public String url() {
    return "jdbc:postgresql://127.0.0.1:%d/postgres?user=%s".formatted(port, USER);
  }

  @Override
  public void close() {
    try {
      postgres(bin, "pg_ctl", "-D", dir + "/data", "-m", "immediate", "-w", "stop");
      try (Stream<Path> files = Files.walk(dir)) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(file);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
