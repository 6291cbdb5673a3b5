package io.holdfast.examples.documents;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the README's comparison quotes the figures of the measurements. */
class ComparisonTest {

  private static final Document README = Document.named("README.md");
  private static final Document MEASUREMENTS = Document.named("docs/reference/measurements.md");
  private static final String NETWORK = "1 ms, µs";
  private static final String MEDIAN = "median, µs";
  private static final Pattern TABLE = Pattern.compile("(?m)((?:^\\|.*\\R)+)");

  @ParameterizedTest
  @ValueSource(strings = {MEDIAN, "99th percentile, µs", "CPU of Redis for a lock, µs"})
  void readme_hasTheFiguresOfAService(String column) {
    assertThat(README.text())
        .contains(
            "| %s | %s | %s | %s |"
                .formatted(
                    column,
                    measured("1,000", "Holdfast", column),
                    measured("1,000", "Redisson", column),
                    measured("1,000", "ShedLock", column)));
  }

  @Test
  void readme_hasTheMediansAtTheHigherRate() {
    assertThat(README.text())
        .contains(
            "the median is %s µs, compared with %s µs for ShedLock"
                .formatted(
                    measured("6,000", "Holdfast", MEDIAN), measured("6,000", "ShedLock", MEDIAN)));
  }

  @Test
  void readme_hasTheMeasuredTimesOfAMultiLock() {
    String feature = "multi-lock, 20 keys";

    assertThat(README.text())
        .contains(
            "20 keys takes %s µs with that delay, compared with %s µs for Redisson"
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
