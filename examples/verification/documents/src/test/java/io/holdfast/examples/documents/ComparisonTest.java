package io.holdfast.examples.documents;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that the README's comparison quotes the figures of the measurements. */
class ComparisonTest {

  private static final Document README = Document.named("README.md");
  private static final Document MEASUREMENTS = Document.named("docs/reference/measurements.md");
  private static final String NETWORK = "1 ms, µs";
  private static final Pattern TABLE = Pattern.compile("(?m)((?:^\\|.*\\R)+)");

  @Test
  void readme_namesTheWorstRatioToAnotherLibrary() {
    List<String> worst =
        MEASUREMENTS.find(TABLE).stream()
            .flatMap(String::lines)
            .map(ComparisonTest::cells)
            .filter(row -> row.size() == 7 && row.get(2).matches("(Redisson|ShedLock|Spring).*"))
            .findFirst() // The worst row comes first.
            .orElseThrow();

    assertThat(worst).startsWith("mutex, free", "Kotlin");
    assertThat(README.text()).contains("it takes %s times as long as".formatted(worst.get(4)));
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
