package io.holdfast.examples.documents.moving;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.core.ConditionTimeoutException;
import org.awaitility.core.TerminalFailureException;

/** A process that runs the {@link ShopFixture}. */
record Instance(Process process, Path output) {

  private static final List<String> WORK =
      List.of("counted", "held mutex", "held read", "held write", "held permit");

  static Instance start(Path output, List<String> properties, Version version) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp"));
    command.add(version.classPath());
    command.add(ShopFixture.class.getName());
    properties.forEach(property -> command.add("--" + property));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    return new Instance(builder.redirectOutput(output.toFile()).start(), output);
  }

  String log() {
    try {
      return Files.readString(output);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the events that begin with the text. Omits a line that is not complete. */
  List<String> events(String beginning) {
    String log = log();
    return log.substring(0, log.lastIndexOf('\n') + 1)
        .lines()
        .filter(line -> line.startsWith("> " + beginning))
        .map(line -> line.substring(2))
        .toList();
  }

  /** Waits for further events that begin with the text. */
  void awaitMore(int count, String beginning) {
    awaitTotal(events(beginning).size() + count, beginning);
  }

  private void awaitTotal(int wanted, String beginning) {
    try {
      await()
          .atMost(3, MINUTES)
          .pollInterval(Duration.ofMillis(300))
          .failFast(() -> !process.isAlive())
          .until(() -> events(beginning).size() >= wanted);
    } catch (ConditionTimeoutException | TerminalFailureException e) {
      throw new AssertionError("Missing: " + beginning + ", after this output:\n" + log(), e);
    }
  }

  /** Waits until the instance has had each lock but the leadership, which has one holder. */
  void awaitWork() {
    List<Integer> before = WORK.stream().map(kind -> events(kind).size()).toList();
    for (int i = 0; i < WORK.size(); i++) {
      awaitTotal(before.get(i) + 2, WORK.get(i));
    }
  }

  void stop() throws InterruptedException {
    process.toHandle().destroy();
    process.waitFor();
  }

  void kill() throws InterruptedException {
    process.destroyForcibly().waitFor();
  }
}
