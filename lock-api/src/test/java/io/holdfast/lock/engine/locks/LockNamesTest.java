package io.holdfast.lock.engine.locks;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.spi.LockNameValidator;
import java.util.List;
import org.junit.jupiter.api.Test;

class LockNamesTest {

  @Test
  void of_aValidName_isThatName() {
    assertThat(LockNames.of("order 42/ü")).isEqualTo("order 42/ü");
  }

  @Test
  void of_invalidNames_areValidAndDifferent() {
    String longKey = "x".repeat(600);
    List<String> keys =
        List.of("", " ", "a\tb", "a\nb", "}", "\ud800", "\ud801", longKey, longKey + "x");

    assertThat(keys.stream().map(LockNames::of).map(LockNameValidator::requireValid))
        .doesNotHaveDuplicates();
  }

  /** Clients of other versions must find the same lock. */
  @Test
  void of_anInvalidName_neverChanges() {
    assertThat(LockNames.of("a\tb"))
        .isEqualTo("a_b#00f9bea6afdf7911a8870000fa0711383e953a8475a12ad34980be7a965b0560");
  }
}
