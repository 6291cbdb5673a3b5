package io.holdfast.examples.documents.moving;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.examples.documents.moving.Place.Target;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * The previous release and the current code share a mutex, readers and a writer, permits, an
 * election, the records of jobs, and a fenced table, as docs/upgrading.md promises.
 */
@Tag("ci")
@DisplayName("A rolling upgrade [real]")
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@EnabledOnOs(OS.LINUX) // Its processes share the monotonic clock.
@Timeout(value = 30, unit = MINUTES)
class RollingUpgradeIT extends InstancesFixture {

  @Test
  void upgrade_onOneRedis_breaksNoPromise() throws Exception {
    upgrade();
  }

  @Test
  void upgrade_onAQuorum_breaksNoPromise() throws Exception {
    current = previous.start(Target.QUORUM);

    upgrade();
  }

  private void upgrade() throws Exception {
    Instance old = startOld(current);
    old.awaitMore(1, "ran tick");

    Instance upgraded = replace(old, current.alone());

    assertNoBrokenPromise(upgraded);
    assertThat(old.events("uses")).singleElement().asString().contains(Version.COMMIT);
    assertThat(upgraded.events("uses")).singleElement().asString().doesNotContain(Version.COMMIT);
  }
}
