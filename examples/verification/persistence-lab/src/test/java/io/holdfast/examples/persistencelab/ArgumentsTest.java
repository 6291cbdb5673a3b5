package io.holdfast.examples.persistencelab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ArgumentsTest {

  @Test
  void parse_withoutArguments_usesTheDefaults() {
    assertThat(Arguments.parse())
        .isEqualTo(new Arguments(8, Duration.ofSeconds(3), 1_000_000, 0, null, false));
  }

  @Test
  void parse_allArguments_areApplied() {
    assertThat(Arguments.parse("--clients=2", "--seconds", "1", "--keys", "5", "--chart", "c.svg"))
        .isEqualTo(new Arguments(2, Duration.ofSeconds(1), 5_000, 0, Path.of("c.svg"), false));
  }

  @Test
  void includes_withAnAct_isTrueOnlyForIt() {
    Arguments arguments = Arguments.parse("--act", "3");

    assertThat(arguments.includes(3)).isTrue();
    assertThat(arguments.includes(2)).isFalse();
  }

  @Test
  void parse_chartWithOneAct_isRejected() {
    assertThatThrownBy(() -> Arguments.parse("--act", "3", "--chart", "c.svg"))
        .hasMessage("--chart needs all experiments and cannot be combined with --act");
  }

  @Test
  void parse_numberOutOfRange_namesTheLimits() {
    assertThatThrownBy(() -> Arguments.parse("--clients", "0"))
        .hasMessage("--clients must be a number from 1 to 64, was '0'");
  }
}
