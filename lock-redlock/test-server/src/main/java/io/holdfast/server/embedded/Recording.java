package io.holdfast.server.embedded;

import io.holdfast.server.bytes.Bytes;
import io.holdfast.server.engine.Engine;
import io.holdfast.server.engine.client.Monitors;
import io.holdfast.server.tcp.TcpServer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * Records the commands that clients send, in the form of MONITOR: without passwords and
 * administrative commands. Created by {@link InMemoryRedis#record()}. Thread-safe.
 */
public final class Recording implements AutoCloseable {

  private final TcpServer server;
  private final Consumer<Bytes[]> recorder = this::add;
  private final List<List<String>> commands = new ArrayList<>();

  Recording(TcpServer server) {
    this.server = server;
    withMonitors(monitors -> monitors.add(recorder));
  }

  private void withMonitors(Consumer<Monitors> task) {
    server.call(() -> {
      task.accept(((Engine) server.service()).monitors());
      return true;
    });
  }

  private void add(Bytes[] args) {
    synchronized (commands) {
      commands.add(Arrays.stream(args).map(Bytes::text).toList());
    }
  }

  /** Returns the commands with their arguments, in the order of execution. */
  public List<List<String>> commands() {
    synchronized (commands) {
      return List.copyOf(commands);
    }
  }

  /** Ends the recording. The recorded commands stay available. */
  @Override
  public void close() {
    withMonitors(monitors -> monitors.remove(recorder));
  }
}
