package io.holdfast.server.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** A server process that runs the built classes. The test that starts it must close it. */
public final class ServerProcess implements AutoCloseable {

  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final Process process;
  private final Path log;

  private ServerProcess(Process process, Path log) {
    this.process = process;
    this.log = log;
  }

  /**
   * Starts a server with the given arguments in the given directory, without waiting until it is
   * ready.
   */
  public static ServerProcess start(Path dir, String... arguments) {
    return start(dir, Map.of(), arguments);
  }

  /** Like {@link #start(Path, String...)}, with additional environment variables. */
  public static ServerProcess start(Path dir, Map<String, String> variables, String... arguments) {
    List<String> command = new ArrayList<>();
    if (ignoresInterrupts()) {
      command.addAll(List.of("env", "--default-signal=INT"));
    }
    command.add(Path.of("bin", "redis-server").toAbsolutePath().toString());
    command.addAll(List.of(arguments));
    try {
      Path log = Files.createTempFile(dir, "output", ".log");
      ProcessBuilder builder =
          new ProcessBuilder(command)
              .directory(dir.toFile())
              .redirectErrorStream(true)
              .redirectOutput(log.toFile());
      builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
      builder.environment().putAll(variables);
      return new ServerProcess(builder.start(), log);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns whether this JVM ignores SIGINT, as background jobs of a shell do; its child processes
   * would inherit that.
   */
  private static boolean ignoresInterrupts() {
    Path status = Path.of("/proc/self/status");
    try {
      return Files.exists(status)
          && Files.readAllLines(status).stream()
              .filter(line -> line.startsWith("SigIgn:"))
              .anyMatch(line -> (Long.parseUnsignedLong(line.substring(7).strip(), 16) & 2) != 0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Waits until the server is ready. */
  public ServerProcess awaitReady() {
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofMillis(10))
        .until(() -> {
          assertThat(process.isAlive()).describedAs("it runs: %s", output()).isTrue();
          return output().contains("Ready to accept connections");
        });
    return this;
  }

  /** Returns whether the process is still running. */
  public boolean isAlive() {
    return process.isAlive();
  }

  /** Returns everything that the process has printed. */
  public String output() {
    try {
      // The JVM names the options that it has found in a variable such as JAVA_TOOL_OPTIONS.
      return Files.readString(log).replaceAll("(?m)^(NOTE: )?Picked up .*\\R", "");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the process ID. */
  public long pid() {
    return process.pid();
  }

  /** Sends SIGTERM. */
  public ServerProcess terminate() {
    process.destroy();
    return this;
  }

  /** Waits until the process has exited; returns its exit status. */
  public int awaitExit() {
    try {
      assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
    return process.exitValue();
  }

  @Override
  public void close() {
    process.destroyForcibly();
    process.onExit().join();
  }
}
