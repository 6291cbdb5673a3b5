package io.holdfast.examples.safetylab;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The output of a lab. */
@Tag("ci")
@Timeout(value = 10, unit = TimeUnit.MINUTES) // Scenarios compute for long on a busy machine.
class MainTest {

  @TempDir private Path folder;

  private String outputOfAPause(LockSetup... setups) {
    Program program =
        new Program("lab", "", List.of(Scenario.LONG_PAUSE), List.of(setups), "", "", lab -> true);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    PrintStream printer = new PrintStream(out, true, UTF_8);
    new Main(program, printer, printer).run("--out", folder.resolve("lab.html").toString());
    return out.toString(UTF_8).strip();
  }

  @Test
  void run_endsWithTheSetupsThatAlwaysProtectedTheData() {
    assertThat(outputOfAPause(LockSetup.ONE_REDIS, LockSetup.ONE_REDIS_FENCED))
        .containsPattern("Holdfast, one Redis +0 of 1")
        .containsPattern("One Redis with fencing +1 of 1")
        .endsWith("Conclusion: the data was always protected only by One Redis with fencing.");
  }

  @Test
  void run_withoutASafeSetup_saysSo() {
    assertThat(outputOfAPause(LockSetup.SET_NX))
        .endsWith("Conclusion: no setup always protected the data.");
  }
}
