package io.holdfast.examples.orderservice;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Starts and stops one process of the service. */
final class ServiceProcess implements AutoCloseable {

  private static final Duration START_TIMEOUT = Duration.ofMinutes(5);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);
  private static final int LAST_LINES = 8;

  private final String name;
  private final Process process;
  private final CompletableFuture<URI> ready = new CompletableFuture<>();
  private volatile String failure = "";

  private ServiceProcess(String name, Process process) {
    this.name = name;
    this.process = process;
  }

  /**
   * Starts a process without waiting until it is ready.
   *
   * @param name the name of the application
   * @param settings its properties as {@code key=value}. They are passed as environment variables,
   *     because other users of this machine can read arguments, and a property may contain a
   *     password
   */
  static ServiceProcess start(String name, List<String> settings) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx192m"));
    command.addAll(List.of("-cp", absolute(System.getProperty("java.class.path"))));
    command.add(OrderService.class.getName());
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("SPRING_APPLICATION_NAME", name);
    for (String setting : settings) {
      int equals = setting.indexOf('=');
      builder
          .environment()
          .put(variable(setting.substring(0, equals)), setting.substring(equals + 1));
    }
    try {
      ServiceProcess service = new ServiceProcess(name, builder.start());
      Thread listener = new Thread(service::listen, name + "-listener");
      listener.setDaemon(true);
      listener.start();
      return service;
    } catch (IOException e) {
      throw new DemoException("cannot start a process: " + e.getMessage());
    }
  }

  private static String absolute(String classPath) {
    List<String> entries = new ArrayList<>();
    for (String entry : classPath.split(File.pathSeparator, -1)) {
      entries.add(Path.of(entry).toAbsolutePath().toString());
    }
    return String.join(File.pathSeparator, entries);
  }

  /** Returns the environment variable that Spring Boot reads for a property. */
  private static String variable(String property) {
    return property.toUpperCase(Locale.ROOT).replace('.', '_').replace("-", "");
  }

  private void listen() {
    Deque<String> last = new ArrayDeque<>();
    try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.startsWith(OrderService.READY)) {
          ready.complete(
              URI.create("http://127.0.0.1:" + line.substring(OrderService.READY.length())));
        } else if (!line.isBlank()) {
          last.add(line.strip());
          if (last.size() > LAST_LINES) {
            last.remove();
          }
        }
      }
    } catch (IOException e) {
      last.add(String.valueOf(e.getMessage())); // For example because the process was killed.
    }
    failure = "%s ended: %s".formatted(name, String.join(" | ", last));
    ready.completeExceptionally(new DemoException(failure));
  }

  /** Waits until the process is ready, and returns its address. */
  URI uri() throws InterruptedException {
    try {
      return ready.get(START_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw new DemoException(failure);
    } catch (TimeoutException e) {
      throw new DemoException(
          "%s did not start within %d s".formatted(name, START_TIMEOUT.toSeconds()));
    }
  }

  /** Stops the process gracefully, or kills it if that takes too long. */
  @Override
  public void close() {
    try {
      process.getOutputStream().close();
      if (!process.waitFor(STOP_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        process.destroyForcibly();
      }
    } catch (IOException e) {
      process.destroyForcibly(); // The process has ended, or does not react.
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public String toString() {
    return name;
  }
}
