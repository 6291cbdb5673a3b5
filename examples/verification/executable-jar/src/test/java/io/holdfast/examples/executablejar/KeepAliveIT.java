package io.holdfast.examples.executablejar;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.server.embedded.InMemoryRedis;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The work of a leader runs on a daemon thread, which does not keep a service running. */
@Tag("ci")
class KeepAliveIT {

  private static final String LEADER = "--spring.profiles.active=leader";

  @AutoClose private final InMemoryRedis redis = InMemoryRedis.start();
  @TempDir Path folder;

  @Test
  void service_whoseOnlyWorkIsLead_exitsAfterItsStart() throws Exception {
    try (Instance service = new Instance(folder, "leader", LEADER, address())) {
      assertThat(service.awaitExit()).isZero();
      assertThat(service.hasReported("elected")).isTrue();
    }
  }

  @Test
  void service_withKeepAlive_goesOnLeading() throws Exception {
    try (Instance service =
        new Instance(folder, "leader", LEADER, address(), "--spring.main.keep-alive=true")) {
      service.awaitEvent("outlived main");
    }
  }

  private String address() {
    return "--holdfast.lock.redis.uri=" + redis.uri();
  }
}
