package io.holdfast.lock.spring.core.key;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.HeldLock;
import io.holdfast.lock.spring.core.LockFixture;
import java.lang.reflect.Proxy;
import java.util.AbstractList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two calls for the same thing have the same lock, or are rejected. */
@Tag("ci")
class LockKeyTest extends LockFixture {

  /** An entity without a {@code toString()}. */
  static class Article {}

  /** Contains the text of its component. */
  record Line(Article article, int count) {}

  /** A projection. */
  interface View {
    String getName();
  }

  record Order(Optional<String> id) {}

  /** Counts its calls. */
  static class Sequence {

    private final AtomicInteger calls = new AtomicInteger();

    public int next() {
      return calls.incrementAndGet();
    }

    public int calls() {
      return calls.get();
    }
  }

  /** Returns the names of the locks that each method holds. */
  static class Shop {

    private static List<String> held() {
      return HeldLock.current().stream().map(HeldLock::name).toList();
    }

    @DistributedLock(name = "stock", key = "#{#shop}/#{#articles}")
    public List<String> sell(String shop, Collection<?> articles) {
      return held();
    }

    @DistributedLock(name = "stock", key = "#{#from}-#{#to}")
    public List<String> move(List<String> from, List<String> to) {
      return held();
    }

    @DistributedLock(name = "item", key = "#{#key}")
    public List<String> take(Object key) {
      return held();
    }

    @DistributedLock(name = "item", key = "#{'no. ' + #key}")
    public List<String> takeText(Object key) {
      return held();
    }

    @DistributedLock(name = "order", key = "#{#order.id.get()}")
    public List<String> ship(Order order) {
      return held();
    }

    @DistributedLock(
        name = "ticket",
        key = {"#{@sequence.next()}", "#{#row}"})
    public List<String> reserve(String row) {
      return held();
    }
  }

  private static void inShop(Consumer<Shop> test) {
    application()
        // An accepted map is still checked like any other value.
        .withPropertyValues(
            "holdfast.lock.accepted-mistakes=map-as-key:" + Shop.class.getName() + ".take")
        .withBean(Shop.class)
        .withBean("sequence", Sequence.class)
        .run(context -> test.accept(context.getBean(Shop.class)));
  }

  private static void assertHeld(Function<Shop, List<String>> call, String... names) {
    inShop(shop -> assertThat(call.apply(shop)).containsExactlyInAnyOrder(names));
  }

  private static void assertRejected(Function<Shop, List<String>> call, String message) {
    inShop(shop ->
        assertThatIllegalArgumentException()
            .isThrownBy(() -> call.apply(shop))
            .withMessageContaining(message));
  }

  @Test
  void listBesideText_locksEachElement() {
    assertHeld(
        shop -> shop.sell("berlin", List.of("tea", "salt")),
        "stock:berlin/tea",
        "stock:berlin/salt");
  }

  @Test
  void twoLists_lockEachCombination() {
    assertHeld(
        shop -> shop.move(List.of("a", "b"), List.of("c", "d")),
        "stock:a-c",
        "stock:a-d",
        "stock:b-c",
        "stock:b-d");
  }

  @Test
  void emptyListBesideText_isRejected() {
    assertRejected(shop -> shop.sell("berlin", List.of()), "there is nothing to lock");
  }

  @Test
  void endlessList_isRejectedBeforeItIsCopied() {
    List<Integer> endless =
        new AbstractList<>() {
          @Override
          public Integer get(int index) {
            assertThat(index).isLessThanOrEqualTo(10_000);
            return index;
          }

          @Override
          public int size() {
            return Integer.MAX_VALUE;
          }
        };

    assertRejected(shop -> shop.take(endless), "has more than 10000 different lock keys");
  }

  @Test
  void twoListsWithTooManyCombinations_areRejected() {
    List<String> many = IntStream.range(0, 10_000).mapToObj(String::valueOf).toList();

    assertRejected(shop -> shop.move(many, many), "has more than 10000 different lock keys");
  }

  @Test
  void longListOfFewKeys_locksThoseKeys() {
    assertHeld(shop -> shop.take(new int[20_000]), "item:0");
  }

  @Test
  void optional_isItsContent() {
    assertHeld(shop -> shop.take(Optional.of("42")), "item:42");
  }

  @Test
  void emptyOptional_isRejected() {
    assertRejected(shop -> shop.take(Optional.empty()), "is null");
  }

  @Test
  void listOfOptionals_locksTheirContents() {
    assertHeld(shop -> shop.take(List.of(Optional.of(1), Optional.of(2))), "item:1", "item:2");
  }

  @Test
  void objectWithoutToString_isRejected() {
    assertRejected(shop -> shop.take(new Article()), "has no toString() of its own");
  }

  @Test
  void objectWithoutToString_inAListBesideText_isRejected() {
    assertRejected(
        shop -> shop.sell("berlin", List.of(new Article())), "has no toString() of its own");
  }

  @Test
  void objectWithoutToString_inARecord_isRejected() {
    assertRejected(shop -> shop.take(new Line(new Article(), 1)), "or contains such an object");
  }

  @Test
  void objectWithoutToString_inAMap_isRejected() {
    assertRejected(shop -> shop.take(Map.of("a", new Article())), "or contains such an object");
  }

  @Test
  void objectWithoutToString_joinedWithText_isRejected() {
    assertRejected(shop -> shop.takeText(new Article()), "or contains such an object");
  }

  @Test
  void arrayInAMap_isRejected() {
    assertRejected(shop -> shop.take(Map.of("content", new byte[1])), "or contains such an object");
  }

  /** A lazy reference or a projection has a {@code toString()} that calls that of its target. */
  @Test
  void proxyOfAnObjectWithoutToString_isRejected() {
    Article target = new Article();
    View proxy =
        (View)
            Proxy.newProxyInstance(
                View.class.getClassLoader(),
                new Class<?>[] {View.class},
                (self, method, arguments) -> method.invoke(target, arguments));

    assertRejected(shop -> shop.take(proxy), "has no toString() of its own");
  }

  @ParameterizedTest
  @ValueSource(strings = {"anna@cafe", "anna.smith@fab.de", "@beef", "a@b"})
  void textWithAnAtSign_isAKey(String text) {
    assertHeld(shop -> shop.take(text), "item:" + text);
  }

  @Test
  void nullOnTheWay_isRejectedWithMethodAndKey() {
    inShop(shop ->
        assertThatIllegalArgumentException()
            .isThrownBy(() -> shop.ship(null))
            .withMessageContaining("#{#order.id.get()}")
            .withMessageContaining("Shop.ship"));
  }

  @Test
  void keyFromABean_isEvaluatedOnce() {
    application()
        .withBean(Shop.class)
        .withBean("sequence", Sequence.class)
        .run(context -> {
          assertThat(context.getBean(Shop.class).reserve("a"))
              .containsExactlyInAnyOrder("ticket:1", "ticket:a");
          assertThat(context.getBean(Sequence.class).calls()).isEqualTo(1);
        });
  }
}
