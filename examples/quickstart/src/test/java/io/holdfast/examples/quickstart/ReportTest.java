package io.holdfast.examples.quickstart;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReportTest {

  @Test
  void asText_alignsColumnsAndLinesOfCells() {
    Report report = new Report();
    report.add("1 no lock", "updates get lost", Outcome.of(true, "7 lost"));
    report.add("2 stop", "LOST;\nrefused", Outcome.of(false, "HELD;\naccepted"));
    report.add("3 end", "it ends", Outcome.skipped("no time"));

    assertThat(report.asText())
        .isEqualToNormalizingNewlines(
            """
            scenario   expected          observed  result
            ---------  ----------------  --------  -------
            1 no lock  updates get lost  7 lost    passed
            2 stop     LOST;             HELD;     FAILED
                       refused           accepted
            3 end      it ends           no time   skipped
            """);
  }

  @Test
  void asText_wrapsLongMessages() {
    Report report = new Report();
    report.add("1 no lock", "updates get lost", Outcome.of(false, "many words ".repeat(12)));

    assertThat(report.asText().lines()).allMatch(line -> line.length() <= 100).hasSize(5);
  }

  @Test
  void asText_keepsLineBreaksOfACell() {
    Report report = new Report();
    report.add("1", "it ends", Outcome.of(true, "resumed after 1.5 s;\n47 updates"));

    assertThat(report.asText())
        .isEqualToNormalizingNewlines(
            """
            scenario  expected  observed              result
            --------  --------  --------------------  ------
            1         it ends   resumed after 1.5 s;  passed
                                47 updates
            """);
  }
}
