package io.holdfast.lock.spring.core.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.server.embedded.InMemoryRedis;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Settings that differ between an AOT build and its deployment. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("ci")
class AotTest {

  private static final String FIXED = "AOT processing has decided this at build time. Build the";

  private final InMemoryRedis cache = InMemoryRedis.start();
  private final InMemoryRedis locks = InMemoryRedis.start();
  private final String withCache = ReportingApplication.CACHE_PORT + "=" + cache.port();
  private final Map<String, String> addressOfLocks = Map.of("HOLDFAST_LOCK_REDIS_URI", locks.uri());

  @TempDir Path folder;

  @AfterEach
  void stopServers() {
    cache.close();
    locks.close();
  }

  /** Builds the application with some properties, and runs it with AOT and the variables. */
  private String buildAndRun(Map<String, String> variables, String... atBuildTime)
      throws Exception {
    Map<String, Object> file = new HashMap<>();
    file.put(ReportingApplication.CACHE_PORT, cache.port());
    file.put("holdfast.lock.redis.request-timeout", "30s");
    file.put("holdfast.lock.redis.connect-timeout", "2m");
    file.put("holdfast.lock.wait-time", "1m");
    try (AotBuild build =
        new AotBuild(folder, Map.of("cache", cache, "locks", locks), atBuildTime)) {
      return build.run(true, file, variables);
    }
  }

  @Test
  void address_thatTheBuildLacked_failsTheStart() throws Exception {
    assertThat(buildAndRun(addressOfLocks, withCache))
        .startsWith("failed")
        .contains("Locks use the application's Redis, although")
        .contains(FIXED + " application with any value for holdfast.lock.redis.uri");
  }

  @Test
  void address_afterABuildWithoutAnyRedis_isUsed(CapturedOutput output) throws Exception {
    assertThat(buildAndRun(addressOfLocks)).startsWith("locked at [locks/holdfast:{report}]");
    assertThat(output).doesNotContain("ERROR");
  }

  @Test
  @Tag("slow")
  void previous_thatTheBuildLacked_isUsed() throws Exception {
    Map<String, String> move = new HashMap<>(addressOfLocks);
    move.put("HOLDFAST_LOCK_PREVIOUS_KEYPREFIX", "old");
    move.put("HOLDFAST_LOCK_PREVIOUS_REDIS_URI", cache.uri());
    move.put("HOLDFAST_LOCK_PREVIOUS_REDIS_REQUESTTIMEOUT", "30s");

    assertThat(buildAndRun(move, "holdfast.lock.redis.uri=any"))
        .startsWith("locked at [cache/old:{report}, locks/holdfast:{report}]");
    // A native image binds the properties only if the build has registered their constructor.
    try (Stream<Path> files = Files.walk(folder.resolve("classes/META-INF/native-image"))) {
      assertThat(files.filter(Files::isRegularFile))
          .anySatisfy(hints -> assertThat(hints).content().contains("LockProperties$Previous"));
    }
  }

  @Test
  @Tag("slow")
  void address_afterABuildWithAnyValue_isUsed(CapturedOutput output) throws Exception {
    assertThat(buildAndRun(addressOfLocks, withCache, "holdfast.lock.redis.uri=any"))
        .startsWith("locked at [locks/holdfast:{report}]");
    assertThat(output).doesNotContain("ERROR");
  }

  @Test
  void address_afterABuildWithQualifiedBeanNames_causesNoWarning(CapturedOutput output)
      throws Exception {
    assertThat(
            buildAndRun(
                addressOfLocks,
                "holdfast.lock.redis.uri=any",
                ReportingApplication.QUALIFIED_NAMES))
        .startsWith("locked at [locks/holdfast:{report}]");
    assertThat(output).doesNotContain("UnusedPropertyCheck");
  }

  @Test
  @Tag("slow")
  void address_afterABuildWithEmbeddedLocks_failsTheStart() throws Exception {
    assertThat(buildAndRun(addressOfLocks, "holdfast.lock.embedded=true"))
        .startsWith("failed")
        .contains("Locks use an embedded server", FIXED);
  }

  @Test
  @Tag("slow")
  void address_thatOnlyTheBuildHad_failsTheStart() throws Exception {
    assertThat(buildAndRun(Map.of(), withCache, "holdfast.lock.redis.uri=any"))
        .startsWith("failed")
        .contains(FIXED + " application without an address for locks");
  }

  @Test
  @Tag("slow")
  void locks_thatOnlyTheBuildSwitchedOff_failTheStart() throws Exception {
    assertThat(buildAndRun(addressOfLocks, "holdfast.lock.enabled=false"))
        .startsWith("failed")
        .contains("holdfast.lock.enabled is true, but locks are off", FIXED);
  }

  @Test
  @Tag("slow")
  void annotations_thatOnlyTheBuildSwitchedOff_failTheStart() throws Exception {
    assertThat(buildAndRun(addressOfLocks, "holdfast.lock.annotation.enabled=false"))
        .startsWith("failed")
        .contains(FIXED + " application with holdfast.lock.annotation.enabled=true");
  }

  @Test
  void job_needsItsKeyPrefixOnlyAtRunTime() throws Exception {
    Map<String, String> file =
        Map.of(
            "holdfast.lock.redis.uri", locks.uri(), "holdfast.lock.redis.request-timeout", "30s");
    try (AotBuild build =
        new AotBuild(folder, Map.of("locks", locks), "holdfast.lock.redis.uri=any", "job=true")) {
      assertThat(build.run(true, file, Map.of("HOLDFAST_LOCK_KEYPREFIX", "shop")))
          .startsWith("locked at [locks/shop:{report}]");
      assertThat(build.run(true, file, Map.of()))
          .startsWith("failed")
          .contains("has no key prefix");
    }
  }
}
