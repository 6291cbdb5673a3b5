package io.holdfast.lock.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.BackendException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LockConnectFailureAnalyzerTest {

  private static String actionFor(String message) {
    return new LockConnectFailureAnalyzer()
        .analyze(BackendException.permanentFailure(message, null))
        .getAction();
  }

  @ParameterizedTest
  @ValueSource(strings = {"a port with TLS needs rediss://", "add its CA certificate to tls(...)"})
  void adviceOnTls_isFollowedByItsProperties(String advice) {
    assertThat(actionFor(advice)).contains("ssl.enabled", "holdfast.lock.redis.ssl.bundle");
  }

  @Test
  void otherFailure_getsNoAdviceOnTls() {
    assertThat(actionFor("rediss://db:6379 said WRONGPASS")).doesNotContain("ssl");
  }
}
