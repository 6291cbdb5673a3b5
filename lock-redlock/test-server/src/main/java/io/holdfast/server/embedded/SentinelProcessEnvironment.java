package io.holdfast.server.embedded;

import io.holdfast.server.bytes.Bytes;
import io.holdfast.server.engine.config.ServerConfig;
import io.holdfast.server.sentinel.SentinelEnvironment;
import io.holdfast.server.tcp.FilePaths;
import io.holdfast.server.tcp.TcpServer;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes a Sentinel's events to a log, and runs its scripts as processes. */
final class SentinelProcessEnvironment implements SentinelEnvironment {

  // Added to a signal's number by shells, as the exit status of a process that the signal has
  // ended.
  private static final int SIGNALLED = 128;

  // The exit status of Redis Sentinel in that case.
  private static final int SIMULATED_FAILURE = 99;

  private final ServerConfig config;
  private final @Nullable ServerLog log;
  private final TcpServer server;
  private final Consumer<ProcessExit> end;

  /**
   * Creates the environment for a Sentinel.
   *
   * @param config has the directory for relative paths
   * @param log null for none
   * @param server runs the Sentinel on its thread
   * @param end ends it
   */
  SentinelProcessEnvironment(
      ServerConfig config, @Nullable ServerLog log, TcpServer server, Consumer<ProcessExit> end) {
    this.config = config;
    this.log = log;
    this.server = server;
    this.end = end;
  }

  @Override
  public void log(boolean isWarning, String line) {
    if (log != null && isWarning) {
      log.warning(line);
    } else if (log != null) {
      log.notice(line);
    }
  }

  @Override
  public boolean isProgram(String path) {
    return Files.isExecutable(FilePaths.of(config.resolveInDir(path)));
  }

  @Override
  public void crash() {
    end.accept(ProcessExit.withStatus(SIMULATED_FAILURE));
  }

  @Override
  public @Nullable Running start(List<String> command, Consumer<@Nullable Integer> ended) {
    List<String> words = new ArrayList<>();
    words.add(FilePaths.of(config.resolveInDir(command.get(0))).toAbsolutePath().toString());
    command.stream().skip(1).map(word -> Bytes.fromLatin1(word).text()).forEach(words::add);
    try {
      Process process =
          new ProcessBuilder(words)
              .directory(FilePaths.of(config.dir.get()).toFile())
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start();
      return new Script(process, process.onExit().thenAccept(done -> tell(done, ended)));
    } catch (IOException e) {
      log(true, "Cannot run " + command.get(0) + ": " + e.getMessage());
      return null;
    }
  }

  private void tell(Process done, Consumer<@Nullable Integer> ended) {
    Integer status = done.exitValue() > SIGNALLED ? null : done.exitValue();
    server.call(() -> {
      ended.accept(status);
      return true;
    });
  }

  private record Script(Process process, CompletableFuture<Void> told) implements Running {

    @Override
    public long pid() {
      return process.pid();
    }

    @Override
    public void kill() {
      process.destroyForcibly();
    }
  }
}
