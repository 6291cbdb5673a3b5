package io.holdfast.lock.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.support.descriptor.ClassSource;

class AwaitilityDefaultsTest {

  @Test
  void await_withoutSettings_pollsAtOnceAndThenAtGrowingIntervals() {
    List<Duration> delays = new ArrayList<>();

    await()
        .pollInSameThread()
        .conditionEvaluationListener(poll -> delays.add(poll.getPollInterval()))
        .until(() -> delays.size() == 2);

    assertThat(delays).containsExactly(Duration.ZERO, Duration.ofMillis(1), Duration.ofMillis(2));
  }

  @Test
  void classOfAnotherProject_doesNotActivateTheSettings() {
    assertThat(new AwaitilityDefaults().isOwn(ClassSource.from(String.class))).isFalse();
  }

  @Test
  void copyOfTheTestServer_hasTheSameCode() throws IOException {
    assertThat(codeIn("../lock-redlock/test-server/src/test/java/io/holdfast/server/testing"))
        .isEqualTo(codeIn("src/test/java/io/holdfast/lock/testkit"));
  }

  private static String codeIn(String folder) throws IOException {
    String source = Files.readString(Path.of(folder, "AwaitilityDefaults.java"));
    return source.substring(source.indexOf("public final class"));
  }
}
