package io.holdfast.lock.spring.core.key;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.HeldLock;
import io.holdfast.lock.spring.core.LockFixture;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Keys that are made of the method and all its arguments, and their digest. */
@Tag("ci")
class CallKeyTest extends LockFixture {

  static class Article {}

  record Form(Object content) {}

  private static String held() {
    return HeldLock.current().stream().map(HeldLock::name).collect(Collectors.joining(" and "));
  }

  static class Shop {

    @DistributedLock(
        name = "call",
        key =
            "#{#root.targetClass.simpleName}.#{#root.methodName}/#{#root.method.parameterCount}/#{#root.args[1]}")
    public String sell(String methodName, String args) {
      return held();
    }

    @DistributedLock(name = "all", key = "#{#root.args}")
    public String all(Object one, Object other) {
      return held();
    }

    @DistributedLock(name = "all", key = "#{#root.args}")
    public String none() {
      return held();
    }

    @DistributedLock(name = "sum", key = "#{#digest('article ' + #article.toString())}")
    public void concatenated(Article article) {}

    @DistributedLock(name = "text", key = "#{#shop}:#{#digest(#digest)}")
    public String digest(String shop, Object digest) {
      return held();
    }
  }

  /** Has a property with the name of one of the call. */
  static class Payments {

    public String getMethod() {
      return "card";
    }

    @DistributedLock(name = "pay", key = "#{#root.method}")
    public String pay() {
      return held();
    }
  }

  private static void inShop(Consumer<Shop> test) {
    application().withBean(Shop.class).run(context -> test.accept(context.getBean(Shop.class)));
  }

  @Test
  void root_describesTheCall_whateverTheParametersAreCalled() {
    inShop(shop -> assertThat(shop.sell("a", "b")).isEqualTo("call:Shop.sell/2/b"));
  }

  @Test
  void propertyOfTheBean_comesFirst() {
    application()
        .withBean(Payments.class)
        .run(context -> assertThat(context.getBean(Payments.class).pay()).isEqualTo("pay:card"));
  }

  @Test
  void differentArguments_haveOneLockEach_andDifferentOnes() {
    inShop(shop ->
        assertThat(
                List.of(
                    shop.none(),
                    shop.all("ab", "c"),
                    shop.all("a", "bc"),
                    shop.all("bc", "a"),
                    shop.all("a", null),
                    shop.all("a", "null"),
                    shop.all("a", ""),
                    shop.all("a", List.of()),
                    shop.all("a", List.of("b", "c")),
                    shop.all("a", List.of("b, c")),
                    shop.all("a", new byte[] {1}),
                    shop.all("a", new byte[] {2}),
                    shop.all("a", Map.of("b", "c")),
                    shop.all("a", Map.of("c", "b"))))
            .doesNotHaveDuplicates()
            .allMatch(name -> name.matches("all:[0-9a-f]{64}")));
  }

  @Test
  void differentRecords_withTheSameText_haveDifferentLocks() {
    inShop(shop ->
        assertThat(
                Stream.of(List.of("a, b"), List.of("a", "b"), List.of(), List.of(""), null, "null")
                    .map(content -> shop.all("a", new Form(content))))
            .doesNotHaveDuplicates());
  }

  @Test
  void textThatQuotesAnIdentityHash_isAcceptedInADigest() {
    String log = "got java.lang.Object@1b6d3586 and [B@1b6d3586";

    inShop(shop ->
        assertThat(List.of(shop.all(log, new Form(log)), shop.digest("berlin", log)))
            .allMatch(name -> name.matches(".*:[0-9a-f]{64}")));
  }

  @Test
  void digest_ofAConcatenatedObjectWithoutToString_isRejected() {
    inShop(shop ->
        assertThatIllegalArgumentException()
            .isThrownBy(() -> shop.concatenated(new Article()))
            .withMessageContaining("no toString() of its own"));
  }

  @Test
  void equalArguments_haveTheSameLock_inAnyOrderOfASetOrMap() {
    Map<String, int[]> ascending = new LinkedHashMap<>();
    ascending.put("a", new int[] {1});
    ascending.put("b", new int[] {2});
    Map<String, int[]> descending = new LinkedHashMap<>();
    descending.put("b", new int[] {2});
    descending.put("a", new int[] {1});

    inShop(shop ->
        assertThat(shop.all(ascending, new LinkedHashSet<>(List.of("x", "y"))))
            .isEqualTo(shop.all(descending, new LinkedHashSet<>(List.of("y", "x")))));
  }

  /** Instances with different versions must agree on it. */
  @Test
  void digest_neverChanges() {
    inShop(shop ->
        assertThat(shop.digest("berlin", Arrays.asList("tea", null)))
            .isEqualTo(
                "text:berlin:a9da710f59d5c90348092087342baf9834180e580bd59919d07cdfdb99b6011d"));
  }

  @Test
  void digest_acceptsTextThatNoLockNameCouldHold() {
    String text = "anna@example.org\n" + "x".repeat(1_000_000) + "[".repeat(1_000_000);

    inShop(shop -> assertThat(shop.digest("berlin", text)).matches("text:berlin:[0-9a-f]{64}"));
  }

  @Test
  void digest_ofAMissingValue_isRejected() {
    inShop(shop -> {
      for (Object missing : Arrays.asList(null, " ", Optional.empty())) {
        assertThatIllegalArgumentException()
            .isThrownBy(() -> shop.digest("berlin", missing))
            .withMessageContaining("would share one lock");
      }
    });
  }

  @Test
  void argumentWithoutToString_isRejectedWithItsClass() {
    inShop(shop ->
        assertThatIllegalArgumentException()
            .isThrownBy(() -> shop.all("a", new Form(List.of(new Article()))))
            .withMessageContaining("$Article that has no toString() of its own"));
  }
}
