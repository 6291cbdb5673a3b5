package io.holdfast.lock.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

class BootVersionCheckTest {

  @ParameterizedTest
  @ValueSource(strings = {"2.3.12.RELEASE", "2.7.18", "3.0.0", "3.5.16", "3.10.1"})
  void check_ofAnOlderVersion_namesBoth(String version) {
    assertThatThrownBy(() -> BootVersionCheck.check(version))
        .isInstanceOf(LockSetupException.class)
        .hasMessageContaining(
            "needs Spring Boot 4.0 or later, and this application has " + version);
  }

  @ParameterizedTest
  @NullSource
  @ValueSource(strings = {"4.0.0-M1", "4.0.0", "4.2.1", "10.0.0"})
  void check_ofALaterOrUnknownVersion_passes(String version) {
    assertThatNoException().isThrownBy(() -> BootVersionCheck.check(version));
  }
}
