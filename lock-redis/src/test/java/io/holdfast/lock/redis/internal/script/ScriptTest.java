package io.holdfast.lock.redis.internal.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.redis.RedisScript;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ScriptTest {

  static List<RedisScript> all() {
    return List.of(Scripts.ACQUIRE, Scripts.RELEASE, Scripts.RENEW);
  }

  @ParameterizedTest
  @MethodSource("all")
  void script_containsHeaderComment_andHasDigest(RedisScript script) {
    assertThat(script.text()).contains("-- KEYS ", "-- ARGV ", "-- Returns ");
    assertThat(script.digest()).matches("[0-9a-f]{40}").isLowerCase();
  }

  @Test
  void digest_isSha1OfWholeText() throws Exception {
    byte[] sha1 =
        java.security.MessageDigest.getInstance("SHA-1")
            .digest(Scripts.RENEW.text().getBytes(java.nio.charset.StandardCharsets.UTF_8));

    assertThat(Scripts.RENEW.digest())
        .isEqualTo("%040x".formatted(new java.math.BigInteger(1, sha1)).toLowerCase(Locale.ROOT));
  }

  @Test
  void handOverCode_isOnlyInScriptsThatUseIt() {
    assertThat(Scripts.ACQUIRE.text()).contains("function chooseNextHolder");
    assertThat(Scripts.RELEASE.text()).contains("function chooseNextHolder");
    assertThat(Scripts.RENEW.text()).doesNotContain("chooseNextHolder");
  }

  /** restricted.lua replaces these commands only where they are called in this form. */
  @Test
  void timeAndPublish_areRunWithRedisCall() throws Exception {
    for (Field field : Scripts.class.getFields()) {
      RedisScript script = (RedisScript) field.get(null);
      if (script != Scripts.RIGHTS) {
        assertThat(script.text())
            .as(field.getName())
            .doesNotContainPattern("(?<![ .]call\\()'(TIME|PUBLISH)'");
      }
    }
  }

  @Test
  void missingScript_isNamedInException() {
    assertThatThrownBy(() -> RedisScript.of(ScriptTest.class, "no-such.lua"))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("Script no-such.lua is missing from the jar");
  }

  @Test
  void script_isNamedAfterItsLastFile() {
    assertThat(Scripts.ACQUIRE).hasToString("acquire.lua");
    assertThat(RedisScript.renewal()).hasToString("renew.lua");
  }
}
