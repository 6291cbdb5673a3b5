package io.holdfast.lock.redlock;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.server.embedded.InMemoryRedis;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An application that is stopped leaves nothing behind in the process that ran it. */
@Timeout(value = 300, unit = SECONDS)
@Tag("slow")
class StoppedApplicationIT {

  @TempDir Path folder;

  @Test
  void applicationThatClosedItsClients_isUnloaded() throws Exception {
    File output = folder.resolve("output").toFile();
    try (InMemoryRedis a = InMemoryRedis.start();
        InMemoryRedis b = InMemoryRedis.start();
        InMemoryRedis c = InMemoryRedis.start()) {
      Process server =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  // Collects what Java would keep while there is enough memory.
                  "-XX:SoftRefLRUPolicyMSPerMB=0",
                  "-Dio.netty.jfr.enabled=false", // See docs/reference/packaging.md.
                  "-XX:TieredStopAtLevel=1",
                  "-XX:+UseSerialGC",
                  "-cp",
                  System.getProperty("java.class.path"),
                  StoppedApplication.class.getName(),
                  a.uri(),
                  b.uri(),
                  c.uri())
              .redirectErrorStream(true)
              .redirectOutput(output)
              .start();

      int loadersLeft = server.waitFor();

      assertThat(loadersLeft).as(Files.readString(output.toPath())).isZero();
    }
  }
}
