package io.holdfast.lock.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DurationsTest {

  @ParameterizedTest
  @CsvSource({
    "PT0S, 0 ms",
    "PT0.2379S, 237 ms",
    "PT1S, 1 s",
    "PT1.099S, 1 s",
    "PT3.333333333S, 3.3 s",
    "PT41.9S, 41 s",
    "PT5M, 5 min",
    "PT2M5.5S, 2 min 5 s",
    "PT3H12M59S, 3 h 12 min",
    "PT49H30M, 2 d 1 h",
    "PT-1.5S, -1.5 s"
  })
  void rounded_keepsTheTwoLargestUnits(Duration duration, String text) {
    assertThat(Durations.rounded(duration)).isEqualTo(text);
  }

  @ParameterizedTest
  @CsvSource({
    "PT0S, 0 ms",
    "PT0.0005S, 0.5 ms",
    "PT0.01S, 10 ms",
    "PT1.25S, 1.25 s",
    "PT30S, 30 s",
    "PT60.001S, 1 min 0.001 s",
    "PT24H, 24 h",
    "PT49H30M, 2 d 1 h 30 min",
    "P365D, 365 d",
    "PT-0.001S, -1 ms"
  })
  void exact_losesNothing(Duration duration, String text) {
    assertThat(Durations.exact(duration)).isEqualTo(text);
  }

  @Test
  void extremeDurations_doNotOverflow() {
    Duration longest = Duration.ofSeconds(Long.MAX_VALUE);
    Duration mostNegative = Duration.ofSeconds(Long.MIN_VALUE);

    assertThat(Durations.rounded(longest)).isEqualTo("106751991167300 d 15 h");
    assertThat(Durations.exact(mostNegative)).startsWith("-106751991167300 d 15 h");
  }
}
