package io.holdfast.lock.redis.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.testkit.DefaultLocale;
import io.lettuce.core.RedisCredentials;
import io.lettuce.core.RedisURI;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** URIs as users type, paste and store them. */
@SuppressWarnings("deprecation") // Lettuce 7.8 has only RedisCredentialsProvider.
class RedisAddressTest {

  private static final String SECRET = "s3cret";

  @ParameterizedTest
  @CsvSource({
    "redis://localhost,               localhost, 6379, false",
    "'  redis://localhost:7000 \r\n', localhost, 7000, false",
    "REDIS://localhost:7000,          localhost, 7000, false",
    "Rediss://cache.example.com,      cache.example.com, 6379, true",
    "redis://my_redis,                my_redis, 6379, false",
    "redis://my_redis:7000/2,         my_redis, 7000, false",
    "redis://[::1]:7000,              [::1], 7000, false",
  })
  void serverUri_withBlanksOrUpperCaseScheme_isAccepted(
      String uri, String host, int port, boolean tls) {
    RedisURI parsed = RedisAddress.parse(uri);

    assertThat(parsed.getHost()).isEqualTo(host);
    assertThat(parsed.getPort()).isEqualTo(port);
    assertThat(parsed.isSsl()).isEqualTo(tls);
  }

  @ParameterizedTest
  @CsvSource({
    "redis://:s3cret@localhost,        , s3cret",
    "redis://app:s3cret@localhost:7000, app, s3cret",
    "redis://app:s3@cret@localhost:7000, app, s3@cret",
    "redis://app:s3%40cret@localhost,  app, s3@cret",
    "redis://app:s3%25cret@my_redis:7000, app, s3%cret",
  })
  void password_ofServerUri_endsAtLastAtSign(String uri, String user, String password) {
    RedisCredentials credentials =
        RedisAddress.parse(uri).getCredentialsProvider().resolveCredentials().block();

    assertThat(credentials.getUsername()).isEqualTo(user);
    assertThat(credentials.getPassword()).isEqualTo(password.toCharArray());
  }

  @Test
  void sentinelUri_inUpperCaseWithBlanks_isAccepted() {
    RedisURI parsed = RedisAddress.parse(" REDIS-SENTINEL://s3cret@a:26379,b#main ");

    assertThat(parsed.getSentinelMasterId()).isEqualTo("main");
    assertThat(parsed.getSentinels()).extracting(RedisURI::getHost).containsExactly("a", "b");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "``                                   | there is no scheme",
        "localhost:6379                       | there is no scheme",
        "user:s3cret@host                     | there is no scheme",
        "host:6380,password=s3cret,ssl=True   | write rediss://:password@host:port",
        "http://:s3cret@localhost             | its scheme is another one",
        "redis-socket:///tmp/redis.sock       | its scheme is another one",
        "redis://                             | there is no host",
        "redis://:s3cret@                     | there is no host",
        "redis://:s3cret@:6379                | there is no host",
        "redis://:s3cret:host                 | a password must be followed by '@'",
        "redis://::1                          | must stand in brackets",
        "redis://a,redis://b                  | it lists several servers",
        "redis://a:6379/0, REDISS://b:6379/0  | it lists several servers",
        "redis://:s3cret@a,redis://:s3cret@b  | it lists several servers",
        "redis://:s3cret@a:6379,b:6379        | it lists several servers",
        "redis://a:6379 redis://b:6379        | it lists several servers",
        "redis://a;redis://b                  | it lists several servers",
        "\"redis://:s3cret@host\"               | quotes or brackets are part of the value",
        "[redis://a, redis://b]               | quotes or brackets are part of the value",
        "${REDIS_URI}                         | a variable, such as ${NAME}, that was not replaced",
        "$(REDIS_URI)                         | a variable, such as ${NAME}, that was not replaced",
        "redis://:s3cret@host:${PORT}         | a variable, such as ${NAME}, that was not replaced",
        "redis://:${s3cret}@host              | a variable, such as ${NAME}, that was not replaced",
        "redis://a,b,c                        | it lists several servers",
        "redis://[::1]:1,[::2]:2/0            | it lists several servers",
        "rediss://a,password=s3cret,ssl=True  | write rediss://:password@host:port",
        "redis://s3cret:host                  | the port must be a number from 1 to 65535",
        "redis://:s3cret@host:port            | the port must be a number from 1 to 65535",
        "redis://:s3cret@host:99999           | the port must be a number from 1 to 65535",
        "redis://:s3cret@host:0               | the port must be a number from 1 to 65535",
        "redis://:s3cret%@host                | '%' in the password must be written as %25",
        "redis://:s3%cret@host                | '%' in the password must be written as %25",
        "redis://app:s3/cret@host             | '/', '?' or '#' in the password",
        "redis://app:s3#cret@host             | '/', '?' or '#' in the password",
        "redis://:s3 cret@host                | a blank as %20",
        "redis://:s3cret@ho st                | a blank as %20",
        "redis://:s3cret@host/locks           | must be /database, a number",
        "redis-sentinel://s3cret@host:26379   | the name of the master is missing",
      })
  void uri_invalid_isRejectedWithReason_withoutRevealingPassword(String uri, String reason) {
    assertThatThrownBy(() -> RedisAddress.parse(uri))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("uri must be redis://host, rediss://host or redis-sentinel://")
        .hasMessageContaining(reason)
        .hasMessageNotContainingAny(SECRET, "cret@")
        .hasNoCause();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "redis://s3cret#@host",
        "redis://app:P@s3cret#1@host",
        "redis://app:s3cret?x=1@host",
        "redis://s3cret#&name=1@host",
        "redis://:s3cret/1@host",
        "redis://app:2024#s3cret@host",
        "redis-sentinel://s3cret?1@host#main",
        "redis-sentinel://s3cret#1@host:26379#main",
        "redis-sentinel://s3cret#1@host?sentinelMasterId=main"
      })
  void password_withASeparator_isRejectedWithItsEncoding(String uri) {
    assertThatThrownBy(() -> RedisAddress.parse(uri))
        .hasMessageContaining("%2F, %3F or %23")
        .hasMessageNotContaining(SECRET)
        .hasNoCause();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "redis://host?clientName=app@pod",
        "redis://:s3cret@host:7000/2?timeout=5s&CLIENTNAME=app@pod",
        "redis://host?owner=ops@example.com",
        "redis://host?x=a@b",
        "redis://host/2?db=2&App.id=a@b",
        "redis://host?tags[0]=a@b",
        "redis://127.0.0.1:7000?a@b",
        "redis://cache.example.com#a@b",
        "redis://:s3cret@cache.internal/0#a@b",
        "redis://host#a@",
        "redis-sentinel://a:5000#main@eu:1",
        "redis-sentinel://a,b#team/main@eu,us",
        "redis://host:6379#ops@example.com",
        "redis://:s3cret@host:7000#ops@example.com",
        "redis-sentinel://s3cret@a,b#main@eu",
        "redis-sentinel://a?sentinelMasterId=main@eu",
        "redis-sentinel://a?clientName=app@pod#main"
      })
  void atSign_afterTheHost_isAccepted(String uri) {
    assertThat(RedisAddress.parse(uri)).isEqualTo(RedisURI.create(uri));
  }

  @Test
  void description_containsOnlyAddresses() {
    assertThat(
            RedisAddress.describe(
                List.of(
                    RedisURI.create("redis://user:s3cret@a:7000/2"),
                    RedisURI.create("rediss://:s3cret@b"))))
        .isEqualTo("redis://a:7000,rediss://b:6379");
    assertThat(
            RedisAddress.describe(
                List.of(RedisURI.create("redis-sentinel://s3cret@a:26379,b:26380#main"))))
        .isEqualTo("redis-sentinel://a:26379,b:26380/main");
  }

  @Test
  void description_hasThePortAsItWasTyped_inAnyLocale() {
    RedisURI uri = RedisAddress.parse("redis://localhost:7000");
    DefaultLocale.withOtherDigits(
        () -> assertThat(RedisAddress.describe(uri)).isEqualTo("redis://localhost:7000"));
  }
}
