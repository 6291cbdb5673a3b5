package io.holdfast.examples.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs a few features. The part {@code programs} of {@code .ci/run} runs all of them. */
@Tag("slow")
class FeaturesIT {

  @Test
  @Timeout(value = 5, unit = TimeUnit.MINUTES)
  void smokeRun_ofSomeFeatures_hasARowForEachInterface(@TempDir Path results) {
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(printed, true, StandardCharsets.UTF_8);
    List<String> arguments =
        new ArrayList<>(List.of("--features", "--smoke", "--out", results.toString()));
    for (String feature :
        List.of(
            "list, 100 ",
            "mutex, free",
            "multi-lock, 20 ",
            "reservation",
            "job",
            "service, 1,000")) {
      arguments.addAll(List.of("--only", feature));
    }

    int status = new Main(out, out).run(arguments.toArray(String[]::new));

    assertThat(status).as(printed.toString(StandardCharsets.UTF_8)).isZero();
    assertThat(results.resolve("results.md"))
        .content(StandardCharsets.UTF_8)
        .contains(
            "service, 1,000 locks a second: 99th percentile",
            "| list, 100 locks | endpoint |",
            "| mutex, free | ShedLock adapter | ShedLock |",
            "| multi-lock, 20 keys | Kotlin | Redisson |",
            "| reservation, resuming 1 name | `CompletionStage` | one script |",
            "| job, with a delay of 1 ms | annotation | ShedLock |")
        .doesNotContain("latch");
  }
}
