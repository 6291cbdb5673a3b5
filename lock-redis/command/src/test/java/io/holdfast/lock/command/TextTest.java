package io.holdfast.lock.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.LockReport;
import io.holdfast.lock.LockType;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the command writes, for people and for programs. */
class TextTest {

  @Test
  void printable_escapesWhatATerminalWouldObey() {
    assertThat(Text.printable("a\u001b[2Jb\nc\u202Ed\u2028e\uD800"))
        .isEqualTo("a\\u001b[2Jb\\u000ac\\u202ed\\u2028e\\ud800");
  }

  @Test
  void printable_keepsAllOtherText() {
    String text = "größe 注文 👩‍💻 <b>\"\\";

    assertThat(Text.printable(text)).isEqualTo(text);
  }

  @ParameterizedTest
  @CsvSource({
    "PT0.25S, 250 ms",
    "PT41.9S, 41 s",
    "PT2M5S, 2 min 5 s",
    "PT3H12M, 3 h 12 min",
    "P2DT4H, 2 d 4 h"
  })
  void duration_hasItsTwoLargestUnits(Duration duration, String text) {
    assertThat(Text.duration(duration)).isEqualTo(text);
  }

  @Test
  void table_alignsItsColumns() {
    assertThat(Text.table(List.of(List.of("LOCK", "FOR"), List.of("👍", "1 s"))))
        .isEqualTo("LOCK  FOR\n👍     1 s\n");
  }

  @Test
  void json_escapesStrings() {
    LockReport free = LockReport.free("a\"\n<👍", 0, List.of());

    assertThat(JsonView.of(free.lockName(), Map.of(LockType.MUTEX, free)))
        .contains("\"name\":\"a\\\"\\n<👍\"")
        .hasLineCount(1);
  }
}
