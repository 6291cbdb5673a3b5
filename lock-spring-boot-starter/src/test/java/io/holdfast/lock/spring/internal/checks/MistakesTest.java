package io.holdfast.lock.spring.internal.checks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.holdfast.lock.spring.MistakePolicy;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

@ExtendWith(OutputCaptureExtension.class)
class MistakesTest {

  private final Mistakes warning = new Mistakes(MistakePolicy.WARN, List.of());

  private static Finding at(int line, String problem) {
    return new Finding("kind", "Bank.deposit", line, problem, "Cure it");
  }

  @Test
  void report_ofAMillionNamesAtOnePlace_keepsOneFinding() {
    IntStream.range(0, 1_000_000).forEach(name -> warning.report(at(1, "Lock " + name)));

    assertThat(warning.findings()).containsExactly(at(1, "Lock 0"));
  }

  @Test
  void report_ofEverNewPlaces_keepsALimitedNumber() {
    IntStream.rangeClosed(0, Mistakes.MAX_FINDINGS)
        .forEach(line -> warning.report(at(line, "Wrong")));

    assertThat(warning.findings()).hasSize(Mistakes.MAX_FINDINGS);
  }

  @Test
  void report_withFail_throwsEachTime() {
    Mistakes failing = new Mistakes(MistakePolicy.FAIL, List.of());

    assertThatIllegalStateException().isThrownBy(() -> failing.report(at(1, "Wrong")));
    assertThatIllegalStateException().isThrownBy(() -> failing.report(at(1, "Wrong")));
  }

  @Test
  void search_thatFails_findsNothing() {
    assertThat(warning.search(() -> Class.forName("Missing"))).isEmpty();
  }

  @Test
  void checks_thatFailRepeatedly_eachWarnOnce(CapturedOutput output) {
    for (int i = 0; i < 3; i++) {
      warning.search(() -> Class.forName("FirstMissing"));
      warning.search(() -> Class.forName("SecondMissing"));
      warning.attempt(() -> fail(new SQLException("third check")));
      warning.attempt(() -> fail(new SQLException("fourth check")));
    }

    assertThat(output.getAll().lines().filter(line -> line.contains("WARN")))
        .hasSize(4)
        .allMatch(line -> line.contains("A check for mistakes has failed"));
    assertThat(output).contains("FirstMissing", "SecondMissing", "third check", "fourth check");
  }

  private static void fail(SQLException failure) throws SQLException {
    throw failure;
  }

  @Test
  void search_whenOff_findsNothing() {
    assertThat(new Mistakes(MistakePolicy.OFF, List.of()).search(() -> at(1, "Wrong"))).isEmpty();
  }
}
