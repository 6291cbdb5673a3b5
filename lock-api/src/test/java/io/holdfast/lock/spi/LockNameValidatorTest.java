package io.holdfast.lock.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LockNameValidatorTest {

  private static final String PAIR = "\uD83D\uDD12";
  private static final char HIGH = '\uD83D';
  private static final char LOW = '\uDD12';

  @ParameterizedTest
  @ValueSource(strings = {"job", "pr\u00fcfung", "\u9280\u884c", "a " + PAIR + PAIR})
  void requireValid_ofTextInAnyLanguage_returnsIt(String name) {
    assertThat(LockNameValidator.requireValid(name)).isEqualTo(name);
  }

  @Test
  void requireValid_measuresTheLengthInUtf8() {
    assertThat(LockNameValidator.requireValid("\u9280".repeat(170))).hasSize(170);

    assertThatThrownBy(() -> LockNameValidator.requireValid("\u9280".repeat(171)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("lock name must be 1..512 bytes of UTF-8, was 513");
  }

  @Test
  void requireValid_ofAnUnpairedSurrogate_throws() {
    for (String name : new String[] {"a" + HIGH, HIGH + "a", "a" + LOW, LOW + "a", PAIR + LOW}) {
      assertThatThrownBy(() -> LockNameValidator.requireValid(name))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessage("lock name must be text, had half of a character");
    }
  }
}
