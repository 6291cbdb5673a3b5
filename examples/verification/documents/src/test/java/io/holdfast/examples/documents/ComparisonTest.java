package io.holdfast.examples.documents;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that the README's comparison quotes the figures of the measurements. */
class ComparisonTest {

  private static final Document README = Document.named("README.md");
  private static final Document MEASUREMENTS = Document.named("docs/contributing/measurements.md");
  private static final String LOOPBACK = "loopback, µs";
  private static final String NETWORK = "1 ms, µs";
  private static final Pattern TABLE = Pattern.compile("(?m)((?:^\\|.*\\R)+)");

  @Test
  void readme_hasTheMeasuredTimesOfAFreeLock() {
    String feature = "mutex, 32 threads, a lock each";

    assertThat(README.text())
        .contains(
            "every %s µs, compared with %s µs for Redisson, %s µs for Spring Integration and %s µs for ShedLock"
                .formatted(
                    measured(feature, "Holdfast", LOOPBACK),
                    measured(feature, "Redisson", LOOPBACK),
                    measured(feature, "Spring spin", LOOPBACK),
                    measured(feature, "ShedLock", LOOPBACK)));
  }

  @Test
  void readme_hasTheMeasuredTimesUnderContention() {
    String feature = "mutex, 32 threads, one lock";

    assertThat(README.text())
        .contains(
            "every %s µs, compared with %s µs for Redisson and %s µs for Spring Integration"
                .formatted(
                    measured(feature, "Holdfast", LOOPBACK),
                    measured(feature, "Redisson", LOOPBACK),
                    measured(feature, "Spring spin", LOOPBACK)));
  }

  @Test
  void readme_hasTheMeasuredTimesOfAMultiLock() {
    String feature = "multi-lock, 20 keys";

    assertThat(README.text())
        .contains(
            "20 keys then takes %s µs, compared with %s µs for Redisson"
                .formatted(
                    measured(feature, "Holdfast", NETWORK),
                    measured(feature, "Redisson", NETWORK)));
  }

  private static String measured(String feature, String library, String column) {
    for (String table : MEASUREMENTS.find(TABLE)) {
      List<List<String>> rows = table.lines().map(ComparisonTest::cells).toList();
      int index = rows.get(0).indexOf(column);
      for (List<String> row : rows) {
        if (index >= 0 && row.subList(0, 2).equals(List.of(feature, library))) {
          return row.get(index);
        }
      }
    }
    throw new AssertionError("%s has no '%s' for %s".formatted(MEASUREMENTS, feature, library));
  }

  private static List<String> cells(String row) {
    return List.of(row.substring(1).replace("**", "").strip().split(" *\\| *"));
  }
}
