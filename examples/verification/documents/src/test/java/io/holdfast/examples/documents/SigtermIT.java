package io.holdfast.examples.documents;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.examples.documents.InstanceFixture.Kind;
import io.holdfast.server.embedded.InMemoryRedis;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Two processes run the manual's shutdown hook and election, and are replaced again and again. */
@Tag("ci")
@DisabledOnOs(OS.WINDOWS) // It has no SIGTERM.
@Timeout(value = 30, unit = MINUTES)
class SigtermIT {

  private final InMemoryRedis redis = InMemoryRedis.start();
  private final List<Process> instances = new ArrayList<>();
  private final Random random = new Random(1);
  @TempDir private Path folder;

  @AfterEach
  void stop() throws InterruptedException {
    for (Process instance : instances) {
      instance.destroyForcibly().waitFor();
    }
    redis.close();
  }

  @ParameterizedTest
  @EnumSource(names = {"PLAIN", "BOOT"})
  void threeSigterms_giveNoSecondHolderAndLeaveNoLock(Kind kind) throws Exception {
    assertSafe(kind, 3);
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource(names = {"PLAIN", "BOOT"})
  void fiftySigterms_giveNoSecondHolderAndLeaveNoLock(Kind kind) throws Exception {
    assertSafe(kind, 50);
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"HOOK_THAT_FORCES, second holder", "BOOT_WITH_CAMPAIGN, second leader"})
  void unsafeProgram_isFound(Kind kind, String finding) throws Exception {
    start(kind);
    for (int i = 0; i < 50 && !events().contains(finding); i++) {
      replaceOne(kind);
    }

    assertThat(events()).contains(finding);
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource(names = {"PLAIN", "BOOT"})
  void crashedLeader_isReplacedOnceItsLeasesHaveExpired(Kind kind) throws Exception {
    start(kind);
    awaitEvent("led by " + instances.get(0).pid(), 0);

    instances.remove(0).destroyForcibly().waitFor();
    redis.advance(Duration.ofHours(2));
    start(kind);

    awaitEvent("led by " + instances.get(0).pid(), 0);
  }

  private void assertSafe(Kind kind, int sigterms) throws Exception {
    start(kind);
    for (int i = 1; i < sigterms; i++) {
      replaceOne(kind);
    }
    terminate(instances.get(0));

    assertThat(events()).noneMatch(event -> event.startsWith("second"));
    assertThat(events().stream().filter(event -> event.startsWith("incremented")).count())
        .isEqualTo(Files.size(folder.resolve("counter")));
    assertThat(output()).doesNotContain("They are not released");
  }

  /** Stops the leader in three of four cases. The other process must get both locks afterwards. */
  private void replaceOne(Kind kind) throws Exception {
    start(kind);
    await().pollDelay(Duration.ofMillis(random.nextInt(400))).until(() -> true);

    terminate(instances.get(random.nextInt(4) / 3));

    awaitEvent("led by " + instances.get(0).pid(), 0);
    awaitEvent("incremented by " + instances.get(0).pid(), events().size());
  }

  private void terminate(Process instance) throws InterruptedException {
    instance.toHandle().destroy();
    instance.waitFor();
    instances.remove(instance);
  }

  private void start(Kind kind) throws IOException {
    Process instance =
        SampleProgramsIT.java(InstanceFixture.class.getName(), kind.name(), redis.uri())
            .directory(folder.toFile())
            .redirectOutput(Redirect.appendTo(folder.resolve("output").toFile()))
            .start();
    instances.add(instance);
    awaitEvent("incremented by " + instance.pid(), 0);
  }

  private void awaitEvent(String event, int skipped) throws IOException {
    try {
      await().atMost(3, MINUTES).until(() -> events().lastIndexOf(event) >= skipped);
    } catch (ConditionTimeoutException e) {
      throw new AssertionError("Missing: " + event + ", after this output:\n" + output(), e);
    }
  }

  private String output() throws IOException {
    return Files.readString(folder.resolve("output"));
  }

  private List<String> events() throws IOException {
    Path file = folder.resolve("events");
    return Files.exists(file) ? Files.readAllLines(file) : List.of();
  }
}
