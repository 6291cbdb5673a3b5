package io.holdfast.examples.executablejar;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.server.embedded.InMemoryRedis;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the code that Spring Boot's {@code process-aot} has generated. */
@Tag("ci")
class AotIT {

  @AutoClose private final InMemoryRedis redis = InMemoryRedis.start();
  @TempDir Path folder;

  @Test
  void jobWithACondition_runsOnlyWhenItsInstanceIsLive() throws Exception {
    Journal journal = Instance.journal(folder);
    // No profile is given here, so only the generated code can have created the jobs.
    try (Instance blue =
        new Instance(
            folder,
            "blue",
            "-Dspring.aot.enabled=true",
            "--holdfast.lock.redis.uri=" + redis.uri())) {
      blue.awaitEvent(ConditionalJobs.ANYWHERE);
      await()
          .atMost(Instance.TIMEOUT)
          .until(() -> journal.events(ConditionalJobs.ANYWHERE).size() >= 3);
      assertThat(journal.events(ConditionalJobs.EACH_SECOND)).isEmpty();

      journal.add(Deployment.LIVE, blue.name);

      blue.awaitEvent(ConditionalJobs.EACH_SECOND);
    }
  }
}
