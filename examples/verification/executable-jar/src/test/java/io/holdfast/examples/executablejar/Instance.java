package io.holdfast.examples.executablejar;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A process that runs the executable jar. The system property {@code service.java.home} selects its
 * JDK; {@code .ci/run} passes the newest one. The test that starts the process must close it.
 */
final class Instance implements AutoCloseable {

  static final Duration TIMEOUT = Duration.ofMinutes(3);

  private static final String JAVA_HOME =
      System.getProperty("service.java.home", System.getProperty("java.home"));

  final String name;

  private final Journal journal;
  private final int earlierEvents;
  private final Path log;
  private final Process process;

  /**
   * Starts the service, and does not wait for it.
   *
   * @param arguments system properties ({@code -D}) and Spring's settings ({@code --})
   */
  Instance(Path folder, String name, String... arguments) throws IOException {
    this.name = name;
    this.journal = journal(folder);
    this.earlierEvents = journal.events().size();
    this.log = Files.createTempFile(folder, name, ".log");
    List<String> command = new ArrayList<>();
    command.add(Path.of(JAVA_HOME, "bin", "java").toString());
    command.addAll(List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    // With a single thread, a test knows which thread Holdfast gets from Reactor.
    command.add("-Dreactor.schedulers.defaultBoundedElasticSize=1");
    Stream.of(arguments).filter(argument -> argument.startsWith("-D")).forEach(command::add);
    command.addAll(List.of("-jar", "target/service-executable.jar"));
    command.addAll(List.of("--journal=" + folder.resolve("journal"), "--instance=" + name));
    Stream.of(arguments).filter(argument -> argument.startsWith("--")).forEach(command::add);
    this.process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
  }

  /** Returns the journal that a test shares with the instances in this folder. */
  static Journal journal(Path folder) {
    return new Journal(folder.resolve("journal").toString(), "test");
  }

  /** Waits until this instance has reported an event of the type. */
  void awaitEvent(String type) {
    await().atMost(TIMEOUT).until(() -> !process.isAlive() || hasReported(type));
    assertThat(hasReported(type)).as("%s has reported '%s'", name, type).isTrue();
  }

  boolean hasReported(String type) {
    return journal.events().stream()
        .skip(earlierEvents) // A former process may have had the same name.
        .anyMatch(event -> event.type().equals(type) && event.instance().equals(name));
  }

  /** Sends SIGTERM, and does not wait for the end of the process. */
  void terminate() {
    process.toHandle().destroy();
  }

  /** Writes a line to the standard input of the process. */
  void send(String line) throws IOException {
    process.outputWriter().append(line).append('\n').flush();
  }

  int awaitExit() throws InterruptedException {
    assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
        .as("%s has exited", name)
        .isTrue();
    return process.exitValue();
  }

  /** Kills the process, and copies its output to the log of the test. */
  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
    System.out.printf("== Output of %s%n%s%n", name, output());
  }

  String output() {
    try {
      return Files.readString(log);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
