package io.holdfast.server.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * A real {@code redis-server} process on a free loopback port, without persistence. The caller
 * closes it; it also ends with the JVM.
 */
public final class RealRedis implements AutoCloseable {

  private static final String PROGRAM = "redis-server";
  private static final int MAX_ATTEMPTS = 3;

  /** Redis 7 disables DEBUG without this directive; earlier versions do not know the directive. */
  private static final String DEBUG_DIRECTIVE = "--enable-debug-command";

  private final int port;
  private final Path dir;
  private final List<String> command;
  private Process process;

  private RealRedis(int port, Path dir, List<String> command) {
    this.port = port;
    this.dir = dir;
    this.command = command;
  }

  /** Returns whether this machine has a {@code redis-server}. */
  public static boolean isAvailable() {
    return Installed.SERIES > 0;
  }

  /** Returns whether it is Redis 7 or later, for tests of features that earlier versions lack. */
  public static boolean isVersion7() {
    return isAtLeast("7.0");
  }

  /** Returns whether it is the version that the embedded server equals byte for byte. */
  public static boolean isVersion70() {
    return isVersion7() && !isAtLeast("7.2");
  }

  /**
   * Returns whether it has the features of a version of Redis. All versions of Valkey have those of
   * Redis 7.2, but none of those that followed.
   */
  public static boolean isAtLeast(String series) {
    return Installed.SERIES >= Installed.number(series);
  }

  /**
   * Starts a server with the given arguments, as {@code --name value}, and waits until it replies.
   */
  public static RealRedis start(String... arguments) {
    return startBy(List.of(), arguments);
  }

  /** Starts a server that uses the given clock. */
  public static RealRedis start(WallClock clock, String... arguments) {
    return startBy(clock.launcher(), arguments);
  }

  private static RealRedis startBy(List<String> launcher, String... arguments) {
    for (int attempt = 1; true; attempt++) {
      int port = FreePort.next();
      List<String> program = new ArrayList<>(launcher);
      program.addAll(List.of(PROGRAM, "--port", Integer.toString(port)));
      try {
        return startWith(port, program, List.of(arguments));
      } catch (AssertionError notRunning) {
        if (attempt == MAX_ATTEMPTS) { // Another process may have taken the port.
          throw notRunning;
        }
      }
    }
  }

  /**
   * Starts a Sentinel that monitors the master on the given port under the name {@code main}.
   *
   * @param lines additional lines of its configuration file
   */
  public static RealRedis startSentinel(int masterPort, String... lines) {
    int port = FreePort.next();
    try {
      Path dir = Files.createTempDirectory("holdfast-sentinel");
      Path config = dir.resolve("sentinel.conf");
      Files.writeString(
          config,
          "port %d%nbind 127.0.0.1%nsentinel monitor main 127.0.0.1 %d 1%n"
                  .formatted(port, masterPort)
              + String.join("\n", lines));
      RealRedis sentinel =
          new RealRedis(port, dir, List.of(PROGRAM, config.toString(), "--sentinel"));
      sentinel.launch();
      return sentinel;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static RealRedis startWith(int port, List<String> program, List<String> arguments) {
    try {
      Path dir = Files.createTempDirectory("holdfast-redis");
      List<String> command = new ArrayList<>(program);
      command.addAll(List.of("--bind", "127.0.0.1", "--save", "", "--appendonly", "no"));
      command.addAll(List.of("--dir", dir.toString()));
      command.addAll(arguments);
      int debug = command.indexOf(DEBUG_DIRECTIVE);
      if (debug >= 0 && !isVersion7()) {
        command.subList(debug, debug + 2).clear();
      }
      RealRedis redis = new RealRedis(port, dir, command);
      redis.launch();
      return redis;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The version of the installed server, determined once because nearly every test needs it. */
  private static final class Installed {

    /** The number of the version of Redis, or 0 if there is no {@code redis-server}. */
    static final int SERIES = series();

    private static int series() {
      try {
        Process process = new ProcessBuilder(PROGRAM, "--version").start();
        String version =
            new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return number(
            version.startsWith("Valkey")
                ? "7.2"
                : version.replaceFirst("(?s).* v=(\\d+\\.\\d+).*", "$1"));
      } catch (IOException e) {
        return 0;
      }
    }

    /** Returns 704 for 7.4. */
    static int number(String series) {
      String[] parts = series.split("\\.", -1);
      return Integer.parseInt(parts[0]) * 100 + Integer.parseInt(parts[1]);
    }
  }

  private void launch() throws IOException {
    process =
        new ProcessBuilder(command)
            .directory(dir.toFile())
            .redirectErrorStream(true)
            .redirectOutput(dir.resolve("log").toFile())
            .start();
    Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
    await()
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofMillis(10))
        .until(this::isResponding);
  }

  private boolean isResponding() {
    assertThat(process.isAlive()).describedAs("the server runs: %s", command).isTrue();
    try (RespClient client = RespClient.connect(port)) {
      // Any reply will do: a server that requires a password or is loading rejects PING.
      return !client.command("PING").isEmpty();
    } catch (UncheckedIOException e) {
      return false;
    }
  }

  /** Returns the loopback port. */
  public int port() {
    return port;
  }

  /** Returns {@code redis://127.0.0.1:port}. */
  public String uri() {
    return "redis://127.0.0.1:" + port;
  }

  /** Opens a connection. */
  public RespClient client() {
    return RespClient.connect(port);
  }

  /** Suspends the process (SIGSTOP): connections stay open, but nothing is answered. */
  public void stop() {
    signal("STOP");
  }

  /** Resumes the process after {@link #stop()}. */
  public void resume() {
    signal("CONT");
  }

  private void signal(String name) {
    try {
      Process kill = new ProcessBuilder("kill", "-" + name, Long.toString(process.pid())).start();
      assertThat(kill.waitFor()).isZero();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Kills the process (SIGKILL). */
  public void kill() {
    process.destroyForcibly();
    process.onExit().join();
  }

  /** Restarts the server on the same port, empty. */
  public void restart() {
    if (process.isAlive()) {
      kill();
    }
    try {
      launch();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    kill();
    try (Stream<Path> files = Files.exists(dir) ? Files.walk(dir) : Stream.empty()) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
