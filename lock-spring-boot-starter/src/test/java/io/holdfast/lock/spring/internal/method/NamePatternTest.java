package io.holdfast.lock.spring.internal.method;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NamePatternTest {

  @ParameterizedTest
  @CsvSource({
    "token, token",
    "token:acme, token:*",
    "shop:token:acme, shop:token:*",
    "token:42:eu, token:*",
    "s3:bucket, s3:*",
    "partner-token, partner-token",
    "partner-token-42, partner-token-*",
    "42, 42"
  })
  void guess_replacesTheKeyWithAStar(String name, String pattern) {
    assertThat(NamePattern.guess(List.of(name)))
        .extracting(NamePattern::text)
        .containsExactly(pattern);
  }
}
