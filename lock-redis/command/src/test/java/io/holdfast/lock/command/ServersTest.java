package io.holdfast.lock.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The URIs that options and variables stand for. Nothing connects to them. */
class ServersTest {

  private static Servers of(String options, Map<String, String> environment) {
    return Servers.of(Arguments.parse(Map.of(), (options + " ls").split(" ")), environment);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--tls -h ::1 -p 7 -n 2                 | rediss://[::1]:7/2",
        "--tls -u redis://a                     | rediss://a",
        "--tls -u REDIS://a -u rediss://b       | rediss://a rediss://b",
        "--tls -u redis-sentinel://a,b#m        | rediss-sentinel://a,b#m",
        "--tls                                  | rediss://x rediss://y rediss://z",
        "--insecure -u rediss://a?timeout=1s    | rediss://a?timeout=1s&verifyPeer=NONE",
        "--insecure -u rediss-sentinel://a#m    | rediss-sentinel://a?verifyPeer=NONE#m",
        "-u ,redis://a,,redis://b,              | redis://a redis://b",
        "-u redis://a,redis://b                 | redis://a redis://b"
      })
  void options_applyToEachUri(String options, String uris) {
    Servers servers = of(options, Map.of("HOLDFAST_REDIS_URI", " redis://x, redis://y redis://z"));

    assertThat(servers.uris()).containsExactly(uris.split(" "));
  }

  @Test
  void otherMasters_keepTlsAndDatabase() {
    assertThat(of("--tls --insecure -n 3", Map.of()).at(List.of("redis://b:1")).uris())
        .containsExactly("rediss://b:1/3?verifyPeer=NONE");
  }

  @Test
  void password_thatTheJvmCouldNotDecode_isRefusedWithTheCause() {
    assertThatThrownBy(() -> of("-p 1", Map.of("REDISCLI_AUTH", "gr\uFFFDn")))
        .hasMessageContaining("The password has bytes that are not valid in this locale");
  }
}
