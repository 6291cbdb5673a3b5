package io.holdfast.server.embedded;

import io.holdfast.server.engine.config.ServerConfig;
import io.holdfast.server.host.Service;
import io.holdfast.server.persistence.Persistence;
import io.holdfast.server.tcp.TcpServer;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A server that has been assembled and listens. It replies after {@link #begin}.
 *
 * @param service runs the requests
 * @param recovery loads the data from the disk, on the server's thread; returns the failure, or
 *     null
 * @param persistence for the server's thread only; null if nothing is ever saved
 * @param shutdown shuts down in order, for that thread only; null if the server may end immediately
 * @param crash reports crashes, for that thread only; null if crashes are not reported
 */
record RunningServer(
    TcpServer server,
    Service service,
    Supplier<@Nullable IOException> recovery,
    @Nullable Persistence persistence,
    @Nullable Shutdown shutdown,
    @Nullable CrashReporter crash) {

  /**
   * Starts to serve clients and loads the data from the disk; clients may get replies before all of
   * it is loaded.
   *
   * @throws RecoveryException if the data cannot be read; then the server is closed
   */
  RunningServer begin() throws RecoveryException {
    IOException failure;
    try {
      failure = server.begin(service, recovery);
    } catch (RuntimeException | Error e) {
      server.close();
      throw e;
    }
    if (failure != null) {
      server.close();
      throw new RecoveryException(failure);
    }
    return this;
  }

  /** Returns whether it is loading data, so that its thread runs no other task. */
  boolean isLoading() {
    return shutdown != null && shutdown.isLoading();
  }

  /**
   * Requests a shutdown with the options of {@code shutdown-on-sigterm}. The server may continue.
   */
  void shutDown(List<String> options) {
    server.call(() -> {
      Objects.requireNonNull(shutdown).ask(options);
      return true;
    });
  }

  /** Crashes it like a signal that another process has sent, with a report. */
  void crash(int signal) {
    server.call(() -> {
      Objects.requireNonNull(crash).signalled(signal, 0);
      return true;
    });
  }

  /** Logs what the server's thread does if that takes longer than {@code watchdog-period}. */
  void watch(ServerConfig config) {
    CrashReporter reporter = crash;
    if (reporter != null) {
      config.watchdogPeriodMillis.observe(millis -> server.watch(millis, reporter::stuck));
    }
  }

  /** Saves the data if save points are configured; returns whether that succeeded. */
  boolean saveLast() {
    return persistence == null || server.call(() -> persistence.saveBeforeExit(null));
  }
}
