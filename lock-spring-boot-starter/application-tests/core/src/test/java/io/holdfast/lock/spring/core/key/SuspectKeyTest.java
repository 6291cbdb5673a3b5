package io.holdfast.lock.spring.core.key;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.HeldLock;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.lock.spring.coroutines.ValueKeyCalls;
import io.holdfast.lock.spring.coroutines.ValueKeys;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** A boxed value class in a key causes a warning, and a byte array fails the call. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("ci")
class SuspectKeyTest extends LockFixture {

  private static final String WARNING = "of the lock key of";

  /** Each method returns the names of its locks. */
  static class Messages {

    @DistributedLock(name = "message", key = "#{#id}")
    public List<String> plain(Object id) {
      return HeldLock.current().stream().map(HeldLock::name).toList();
    }

    @DistributedLock(name = "message", key = "#{#digest(#id)}")
    public List<String> digest(Object id) {
      return HeldLock.current().stream().map(HeldLock::name).toList();
    }
  }

  /** Runs the test twice in one application. */
  private static <T> void twice(Class<T> bean, Consumer<T> test) {
    application()
        .withBean(bean)
        .withPropertyValues("holdfast.lock.mistakes=fail")
        .run(context -> test.andThen(test).accept(context.getBean(bean)));
  }

  @ParameterizedTest
  @CsvSource({
    "nullable, account:AccountId(value=42)",
    "list, account:AccountId(value=42)",
    "prefixed, account:A42"
  })
  void boxedValueClass_causesOneWarningAndKeepsItsLockName(
      String shape, String lockName, CapturedOutput log) {
    twice(
        ValueKeys.class,
        bean -> assertThat(new ValueKeyCalls(bean).lockName(shape)).isEqualTo(lockName));

    assertThat(log.getAll())
        .containsOnlyOnce(WARNING)
        .contains("value-class-as-key:", "override fun toString() = value.toString()");
  }

  @Test
  void boxedValueClass_inADigest_causesOneWarning(CapturedOutput log) {
    twice(ValueKeys.class, bean -> new ValueKeyCalls(bean).lockName("digest"));

    assertThat(log.getAll()).containsOnlyOnce("value-class-as-key:");
  }

  @ParameterizedTest
  @ValueSource(strings = {"one", "plain", "property", "properties"})
  void valueClass_unboxedOrAsAdvised_locksItsValueWithoutAWarning(
      String shape, CapturedOutput log) {
    twice(
        ValueKeys.class,
        bean -> assertThat(new ValueKeyCalls(bean).lockName(shape)).isEqualTo("account:42"));

    assertThat(log).doesNotContain(WARNING);
  }

  static Stream<Object> arrays() {
    return Stream.of(new byte[] {1, 2}, new char[] {'1', '2'}, Optional.of(new byte[] {1, 2}));
  }

  @ParameterizedTest
  @MethodSource("arrays")
  void array_failsEachCall(Object id) {
    twice(
        Messages.class,
        bean ->
            assertThatThrownBy(() -> bean.plain(id))
                .hasMessageContainingAll("array-as-key:", "#{#digest(#id)}"));
  }

  @Test
  void array_thatIsAccepted_keepsItsLockNames() {
    application()
        .withBean(Messages.class)
        .withPropertyValues(
            "holdfast.lock.mistakes=fail",
            "holdfast.lock.accepted-mistakes=array-as-key:" + Messages.class.getName() + ".plain")
        .run(context ->
            assertThat(context.getBean(Messages.class).plain(new byte[] {1, 2}))
                .containsExactly("message:1", "message:2"));
  }

  @ParameterizedTest
  @MethodSource("arrays")
  void array_inADigest_isOneLockWithoutAWarning(Object id, CapturedOutput log) {
    twice(Messages.class, bean -> assertThat(bean.digest(id)).hasSize(1));

    assertThat(log).doesNotContain(WARNING);
  }

  @Test
  void arrayOfIds_causesNoWarning(CapturedOutput log) {
    twice(Messages.class, bean -> assertThat(bean.plain(new long[] {1, 2})).hasSize(2));

    assertThat(log).doesNotContain(WARNING);
  }

  @Test
  void map_failsEachCall_andItsDigestIgnoresTheOrder() {
    Map<String, Integer> ascending = new TreeMap<>(Map.of("a", 1, "b", 2));
    Map<String, Integer> descending = new TreeMap<>(ascending).descendingMap();

    twice(
        Messages.class,
        bean -> {
          assertThatThrownBy(() -> bean.plain(ascending))
              .hasMessageContainingAll("map-as-key:", "#{#digest(#id)}");
          assertThat(bean.digest(ascending)).isEqualTo(bean.digest(descending));
        });
  }
}
