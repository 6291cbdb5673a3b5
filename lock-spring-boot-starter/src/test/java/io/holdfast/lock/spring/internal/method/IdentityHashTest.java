package io.holdfast.lock.spring.internal.method;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.lang.reflect.Proxy;
import java.nio.CharBuffer;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A key may contain any text of a user, but no result of {@link Object#toString()}. */
class IdentityHashTest {

  private static final String LOG = "got java.lang.Object@1b6d3586 and [B@4554617c";

  static class Article {}

  static class BaseForm {

    final List<Object> notShown = new ArrayList<>();
    private final Object content;

    BaseForm(Object content) {
      this.content = content;
    }

    public Object getContent() {
      return content;
    }
  }

  static class Form extends BaseForm {

    Form(Object content) {
      super(content);
    }

    @Override
    public String toString() {
      return "Form(content=" + getContent() + ")";
    }
  }

  /** A lazy association whose session is closed. */
  static class LazyList extends AbstractList<Object> {

    int loads;

    @Override
    public Object get(int index) {
      throw new IndexOutOfBoundsException(index);
    }

    @Override
    public int size() {
      loads++;
      throw new IllegalStateException("no session");
    }
  }

  static Stream<String> texts() {
    return Stream.of("Pa$$word@123", "long@163.example", "B@163.example", "my$Proxy1@beef", LOG);
  }

  private static Object proxyOf(Object target) {
    return Proxy.newProxyInstance(
        Form.class.getClassLoader(),
        new Class<?>[] {Runnable.class},
        (self, method, arguments) -> method.invoke(target, arguments));
  }

  private static void assertRejected(String template, Object argument) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Keys.of(template, argument))
        .withMessageContaining("no toString() of its own");
  }

  @ParameterizedTest
  @MethodSource("texts")
  void text_asAnArgument_isAKey(String text) {
    assertThat(Keys.of("#{#p0}", text)).isEqualTo(text);
  }

  @ParameterizedTest
  @MethodSource("texts")
  void text_inAnExpression_isAKey(String text) {
    assertThat(Keys.of("#{'by ' + #p0.content}", new Form(text))).isEqualTo("by " + text);
    assertThat(Keys.of("#{#digest('by ' + #p0)}", text))
        .isEqualTo(Keys.of("#{#digest(#p0)}", "by " + text));
  }

  @ParameterizedTest
  @MethodSource("texts")
  void text_anywhereInAForm_hasTheDigestOfTheFormsText(String text) {
    assertThat(
            List.of(
                text,
                CharBuffer.wrap(text),
                List.of(text),
                Map.of(text, 1),
                Map.of(1, text),
                Optional.of(text),
                new Form(text),
                proxyOf(new Form(text))))
        .map(Form::new)
        .allSatisfy(form ->
            assertThat(Keys.of("#{#root.args}", form))
                .isEqualTo(Keys.of("#{#root.args}", form.toString())));
  }

  @ParameterizedTest
  @ValueSource(strings = {"Pa$$word@123", "long@163.example", "my$Proxy@1", "anna.Smith@cafe"})
  void textThatNamesNoClass_inAClosedObject_isAKey(String text) {
    assertThat(Keys.of("#{#p0}", new AtomicReference<>(text))).isEqualTo(text);
  }

  @Test
  void objectWithoutToString_besideAPastedLog_isRejected() {
    Runnable lambda = () -> {};
    for (Object object :
        List.of(
            new Article(),
            new byte[1],
            new String[1],
            lambda,
            proxyOf(new Article()),
            new AtomicReference<>(new Article()))) {
      assertRejected("#{#root.args}", new Form(List.of(LOG, object)));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"#{#p0.toString()}", "#{'no. ' + #p0}", "#{#digest('no. ' + #p0)}"})
  void objectWithoutToString_thatAnExpressionTurnsIntoText_isRejected(String template) {
    assertRejected(template, new Article());
  }

  @Test
  void ownIdentityHash_afterAnotherName_isRejected() {
    assertRejected(
        "#{#p0}",
        new Object() {
          @Override
          public String toString() {
            return "article@" + Integer.toHexString(hashCode());
          }
        });
  }

  /** Returns the names that are passed to the class loader while the keys are evaluated. */
  private static Set<String> loadedFor(String template, Stream<String> texts) {
    Set<String> names = new HashSet<>();
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(
        new ClassLoader(before) {
          @Override
          protected Class<?> findClass(String name) throws ClassNotFoundException {
            names.add(name);
            throw new ClassNotFoundException(name);
          }
        });
    try {
      texts.forEach(text -> Keys.of(template, text));
    } finally {
      thread.setContextClassLoader(before);
    }
    return names;
  }

  @Test
  void quotedText_isNotPassedToTheClassLoader() {
    assertThat(loadedFor("#{#p0}", Stream.of("user@163.com", "java.lang.Nothing@1"))).isEmpty();
  }

  @Test
  void computedAddress_isNotPassedToTheClassLoader() {
    assertThat(loadedFor("#{#p0 + '@163.com'}", Stream.of("anna.smith"))).isEmpty();
  }

  /** A search for each key of a batch would cost the square of the batch's size. */
  @ParameterizedTest
  @ValueSource(strings = {"li.wei@163.com", "anna.smith@cafe.org"})
  void address_causesNoSearchOfTheArguments(String address) {
    List<String> searches = new ArrayList<>();

    assertThat(IdentityHash.isIn(address, address, () -> searches.add(address))).isFalse();
    assertThat(searches).isEmpty();
  }

  @Test
  void namesInLoadedPackages_arePassedToTheClassLoaderUpToALimit() {
    IdentityHash.ClassNames names = new IdentityHash.ClassNames();
    ClassLoader loader = IdentityHashTest.class.getClassLoader();
    assertThat(names.isClass("java.lang.Object", loader)).isTrue();

    for (int i = 1; i < IdentityHash.ClassNames.MAX_NAMES; i++) {
      assertThat(names.isClass("java.lang.Nothing" + i, loader)).isFalse();
    }

    assertThat(names.isClass("java.lang.Object", loader)).as("a known name").isTrue();
    assertThat(names.isClass("java.lang.String", loader)).as("a further name").isFalse();
  }

  @Test
  void search_inACycle_ends() {
    Form form = new Form(new Article());
    form.notShown.add(form);

    assertRejected("#{#p0}", form);
  }

  @Test
  void search_loadsNoLazyAssociation() {
    LazyList association = new LazyList();
    Form form = new Form(new Article());
    form.notShown.add(association);

    assertRejected("#{#p0}", form);
    assertThat(association.loads).isZero();
  }

  @Test
  void search_continuesAfterACollectionThatFails() {
    Form form = new Form(new Form(new Form(LOG)));
    form.notShown.add(Collections.unmodifiableList(new LazyList()));

    assertThat(Keys.of("#{#p0}", form)).contains(LOG);
  }

  @Test
  void textFromElsewhere_isAcceptedInADigest() {
    assertThat(Keys.of("#{#digest('" + LOG + "')}", null))
        .isEqualTo(Keys.of("#{#digest(#p0)}", LOG));
  }
}
