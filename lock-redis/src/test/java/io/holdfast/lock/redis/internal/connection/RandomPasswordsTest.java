package io.holdfast.lock.redis.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.RedisURI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Passwords of all printable characters, in each form of URI. Later messages and DNS lookups use
 * only the parsed address, so they reveal nothing if that address is right.
 */
@SuppressWarnings("deprecation") // Lettuce 7.8 has only RedisCredentialsProvider.
class RandomPasswordsTest {

  private static final long SEED = 1;
  private static final int PASSWORDS = 1_000;
  private static final String SEPARATORS = "@:/?#,&=%";

  /** These cannot be told from a host with a query, as in {@code redis://host?name=a@b}. */
  private static final String WITH_OPTION = "[^#]*\\?([^#]*[&;])?[^#?&;=@]+=[^&]*";

  static Stream<String> forms() {
    return Stream.of(
            "redis://%s@host",
            "rediss://%s@my_host:7000/2",
            "redis+tls://%s@[::1]:7000",
            "redis+ssl://%s@10.0.0.1?clientName=app@pod",
            "redis-sentinel://%s@a#main",
            "redis-sentinel://%s@a:26379,b:26380/2#main",
            "rediss-sentinel://%s@a,b?sentinelMasterId=main")
        .flatMap(form -> Stream.of("%s", ":%s", "app:%s").map(login -> form.replace("%s", login)));
  }

  private static Stream<String> passwords() {
    SplittableRandom random = new SplittableRandom(SEED);
    return Stream.generate(() -> password(random)).limit(PASSWORDS);
  }

  private static String password(SplittableRandom random) {
    StringBuilder password = new StringBuilder();
    for (int left = random.nextInt(1, 17); left > 0; left--) {
      password.append(
          random.nextInt(5) == 0
              ? SEPARATORS.charAt(random.nextInt(SEPARATORS.length()))
              : (char) random.nextInt(' ', '~' + 1));
    }
    return password.toString();
  }

  private static String address(String form, String password) {
    return RedisAddress.describe(RedisAddress.parse(form.replace("%s", password)));
  }

  private static String addressOrRefusal(String form, String password) {
    try {
      return address(form, password);
    } catch (IllegalArgumentException e) {
      assertThat(e).hasNoCause().hasMessageContaining("%");
      return e.getMessage();
    }
  }

  /** A refusal that another password gets too contains no part of this password. */
  @ParameterizedTest
  @MethodSource("forms")
  void password_asTyped_givesTheRightAddress_orAFixedAdviceToEncodeIt(String form) {
    List<String> harmless =
        Stream.of("x", "x%", "x/", "x y").map(other -> addressOrRefusal(form, other)).toList();

    passwords()
        .filter(password -> !password.matches(WITH_OPTION))
        .forEach(password ->
            assertThat(addressOrRefusal(form, password))
                .describedAs("%s", password)
                .isIn(harmless));
  }

  @ParameterizedTest
  @MethodSource("forms")
  void password_encoded_givesTheRightAddress(String form) {
    String expected = address(form, "x");

    passwords()
        .forEach(password ->
            assertThat(address(form, encode(password)))
                .describedAs("%s", password)
                .isEqualTo(expected));
  }

  /** Without a colon before the password, Lettuce splits the password at its own first colon. */
  static Stream<String> formsWithAColon() {
    return forms().filter(form -> form.contains(":%s"));
  }

  @ParameterizedTest
  @MethodSource("formsWithAColon")
  void password_encoded_isDecoded(String form) {
    for (String password : passwords().toList()) {
      RedisURI uri = RedisAddress.parse(form.replace("%s", encode(password)));

      assertThat(uri.getCredentialsProvider().resolveCredentials().block().getPassword())
          .isEqualTo(password.toCharArray());
    }
  }

  private static String encode(String password) {
    return URLEncoder.encode(password, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
