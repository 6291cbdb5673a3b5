package io.holdfast.lock.spring.internal.method;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.util.ClassUtils;

/** The names that mention a parameter, and the attributes that replace them. */
class ParameterInNameTest {

  private static final Pattern ATTRIBUTES = Pattern.compile("name = \"(.*)\", key = \"(.*)\"");

  /** An argument with a property. */
  public record Account(String owner) {}

  interface Shop {
    void ship(int id, int item, Account account);

    void start(String[] args);
  }

  private static final LockedMethod SHIP =
      locked(Shop.class, "ship", int.class, int.class, Account.class);

  /** The JDK is compiled without parameter names. */
  private static final LockedMethod UNNAMED = locked(Consumer.class, "accept", Object.class);

  private static LockedMethod locked(Class<?> type, String name, Class<?>... parameters) {
    Method method = ClassUtils.getMethod(type, name, parameters);
    return new LockedMethod(
        type,
        method,
        (annotation, place, problem, action) -> {
          throw new AssertionError(problem);
        },
        key -> {});
  }

  private static Optional<String> correction(LockedMethod method, String name, String... keys) {
    return ParameterInName.correction(new LockNameResolver.Source(name, List.of(keys)), method);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          ~#id~                                  | lock:4
          ~#p0~                                  | lock:4
          ~#a1~                                  | lock:2
          ~#args[0]~                             | lock:4
          ~#root.args[1]~                        | lock:2
          ~#account.owner~                       | lock:ada
          ~#account.owner().toUpperCase()~       | lock:ADA
          ~#id + ':' + #item~                    | lock:4:2
          ~#id:#item~                            | lock:4:2
          ~#id > 0 ? 'a' + #id : 'b'~            | lock:a4
          T(Math).max(#id, #item)                | lock:4
          'order:' + #id                         | order:4
          "order:"+#id                           | order:4
          'order:' + #id + #item                 | order:42
          'shop:' + 'order_' + #id + ':items'    | shop:order:4:items
          'order:'.concat(#id).concat('/items')  | order:4/items
          order:#id                              | order:4
          order:{id}                             | order:4
          order:{#id}                            | order:4
          order-{0}-{1}                          | order:4-2
          order:{account.owner}                  | order:ada
          order:{2.owner}                        | order:ada
          {shard}:order:{id}                     | {shard}:order:4
          {id}:order                             | lock:4:order
          """)
  void correction_whenFollowed_namesTheLockOfTheArguments(String name, String expected) {
    Matcher advice = ATTRIBUTES.matcher(correction(SHIP, name).orElseThrow());
    assertThat(advice.matches()).isTrue();
    LockNameResolver.Source followed =
        new LockNameResolver.Source(advice.group(1), List.of(advice.group(2)));

    LockNameResolver names =
        new LockNameResolver(List.of(followed), SHIP, new DefaultListableBeanFactory());

    assertThat(names.resolve(this, new Object[] {4, 2, new Account("ada")}))
        .containsExactly(expected);
    assertThat(ParameterInName.correction(followed, SHIP)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "account",
        "account:id",
        "job#1",
        "Shop#account",
        "#general",
        "#identity",
        "{shard}",
        "order:{3}",
        "#p3",
        "order:{}",
        "'order'",
        "c++",
        "#"
      })
  void constant_needsNoCorrection(String name) {
    assertThat(correction(SHIP, name)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "/orders/{id}, #{#id}",
    "{account}, #{#account.owner}",
    "/users/{id}, #{#p0}",
    "/users/{id}, #{#a0}",
    "/users/{id}, #{#root.args[0]}",
    "/users/{0}, #{#id}"
  })
  void label_ofAKeyThatUsesTheParameter_needsNoCorrection(String name, String key) {
    assertThat(correction(SHIP, name, key)).isEmpty();
  }

  @Test
  void label_ofAKeyWithThePositionOfAnotherParameter_isCorrected() {
    assertThat(correction(SHIP, "/users/{id}", "#{#p1}")).isPresent();
  }

  @Test
  void correction_keepsTheDeclaredKeys() {
    assertThat(correction(SHIP, "order:{id}", "#{#item}", "#{#id}"))
        .hasValue("name = \"order\", key = {\"#{#id}:#{#item}\", \"#{#id}\"}");
  }

  @Test
  void parameterCalledArgs_isNotTakenForAllArguments() {
    assertThat(correction(locked(Shop.class, "start", String[].class), "#args[0]"))
        .hasValue("name = \"lock\", key = \"#{#args[0]}\"");
  }

  @ParameterizedTest
  @ValueSource(strings = {"'user:' + #id", "user:#id", "user:{#id}"})
  void withoutParameterNames_correctionAsksForTheCompilerOption(String name) {
    assertThat(correction(UNNAMED, name))
        .hasValue("name = \"user\", key = \"#{#id}\", and compile with -parameters");
  }

  @ParameterizedTest
  @ValueSource(strings = {"account", "job#1", "job#nightly", "{shard}"})
  void withoutParameterNames_constantNeedsNoCorrection(String name) {
    assertThat(correction(UNNAMED, name)).isEmpty();
  }
}
