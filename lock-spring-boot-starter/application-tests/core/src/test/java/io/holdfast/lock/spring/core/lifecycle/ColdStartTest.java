package io.holdfast.lock.spring.core.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.spring.core.Bare;
import io.holdfast.server.testing.RealRedis;
import java.nio.file.Path;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/**
 * Starts an application as its users do: in a new JVM, once, and with the default of every timeout.
 * A failure on a busy machine is a bug of the starter.
 */
@DisplayName("A cold start [real]")
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@Tag("ci")
class ColdStartTest {

  /** Prints the result of one locked method. */
  static final class Application {

    private Application() {}

    public static void main(String[] arguments) {
      System.out.println("result: " + Bare.work(arguments));
    }
  }

  @Test
  void application_withDefaults_startsLocksAndEnds(@TempDir Path folder) throws Exception {
    try (RealRedis redis = RealRedis.start()) {
      assertThat(
              ApplicationProcess.run(
                  Application.class, folder, "--holdfast.lock.redis.uri=" + redis.uri()))
          .contains("result: locked");
    }
  }
}
