package io.holdfast.examples.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.examples.launch.ExitStatus;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MainTest {

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();

  private int run(String... args) {
    return new Main(
            new PrintStream(out, true, StandardCharsets.UTF_8),
            new PrintStream(err, true, StandardCharsets.UTF_8))
        .run(args);
  }

  @Test
  void simulate_someSchedules_printsSummaryAndSucceeds() {
    int status = run("--schedules", "20", "--seed", "5");

    assertThat(status).isEqualTo(ExitStatus.SUCCESS);
    assertThat(out.toString(StandardCharsets.UTF_8))
        .contains("20 schedules from seed 5", "mutual exclusion", "leases granted", "digest");
  }

  @Test
  void simulate_replay_printsTimeline() {
    int status = run("--replay", "5");

    assertThat(status).isEqualTo(ExitStatus.SUCCESS);
    assertThat(out.toString(StandardCharsets.UTF_8)).contains("FAULT", "is granted MUTEX");
  }

  @Test
  @Tag("slow")
  void simulate_codeWithBug_failsAndPrintsReducedFaultsAndReplayCommand(@TempDir Path work)
      throws IOException {
    Mutant overwrites =
        Mutant.all().stream()
            .filter(mutant -> mutant.name().equals("a vote overwrites another client's lock"))
            .findFirst()
            .orElseThrow();

    String printed = new Laboratory(work).simulate(overwrites, "--schedules", "20", "--seed", "1");

    assertThat(printed)
        .containsPattern("mutual exclusion +[1-9]")
        .containsPattern("reduced to \\d+ of its 20 faults")
        .containsPattern("JUDGE +MUTUAL_EXCLUSION")
        .containsPattern("examples/run simulate --replay \\d+")
        .endsWith("exit status " + ExitStatus.FAILURE);
  }

  @ParameterizedTest
  @ValueSource(strings = {"--seed", "--replay"})
  @Tag("ci")
  void simulate_scriptThatFails_failsAndPrintsSeedAndCause(String option, @TempDir Path work)
      throws IOException {
    String script = "lock-redlock/src/main/resources/io/holdfast/lock/redlock/vote.lua";
    Mutant typo = new Mutant("a typo", script, "unpack(ARGV)", "unpak(ARGV)", "quorum");

    String printed = new Laboratory(work).simulate(typo, "--schedules", "1", option, "7");

    assertThat(printed)
        .contains("The schedule of seed 7 failed", "unpak", "examples/run simulate --replay 7")
        .doesNotContain("No guarantee was violated")
        .endsWith("exit status " + ExitStatus.FAILURE);
  }

  @Test
  void simulate_invalidSeed_isRejectedWithOneLineMessage() {
    int status = run("--seed", "soon");

    assertThat(status).isEqualTo(ExitStatus.USAGE_ERROR);
    assertThat(err.toString(StandardCharsets.UTF_8))
        .isEqualTo(
            "simulate: --seed must be a number of up to 18 digits, was 'soon'. See examples/run"
                + " simulate --help\n");
  }
}
