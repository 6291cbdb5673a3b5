package io.holdfast.examples.documents;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Checks that the README's comparison quotes the figures of docs/benchmarks.md. */
class ComparisonTest {

  private static final Document README = Document.named("README.md");
  private static final Document BENCHMARKS = Document.named("docs/benchmarks.md");
  private static final Pattern TABLE = Pattern.compile("(?m)((?:^\\|.*\\R)+)");

  @Test
  void readme_hasTheMeasuredTimes() {
    String column = "median time, µs";

    assertThat(README.text()).contains("takes %s µs".formatted(measured("Holdfast", column)));
    for (String library : List.of("Redisson", "Spring Integration", "ShedLock")) {
      assertThat(README.text())
          .contains("%s µs for %s".formatted(measured(library, column), library));
    }
  }

  @Test
  void readme_hasTheMeasuredRatesUnderContention() {
    String column = "acquisitions a second";

    assertThat(README.text()).contains(" " + measured("Holdfast", column) + " times a second");
    for (String library : List.of("Redisson", "Spring Integration")) {
      assertThat(README.text()).contains(" " + measured(library, column) + " for " + library);
    }
  }

  private static String measured(String library, String column) {
    for (String table : BENCHMARKS.find(TABLE)) {
      List<List<String>> rows = table.lines().map(ComparisonTest::cells).toList();
      int index = rows.get(0).indexOf(column);
      for (List<String> row : rows) {
        if (index >= 0 && row.get(0).equals(library)) {
          return row.get(index);
        }
      }
    }
    throw new AssertionError("%s has no '%s' for %s".formatted(BENCHMARKS, column, library));
  }

  private static List<String> cells(String row) {
    return List.of(row.substring(1).replace("**", "").strip().split(" *\\| *"));
  }
}
