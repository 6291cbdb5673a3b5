package io.holdfast.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.internal.Durations;
import java.time.Duration;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LockOptionsTest {

  @Test
  void defaults_areARenewedLeaseOf30SecondsAndAWaitOf10() {
    LockOptions defaults = LockOptions.defaults();

    assertThat(defaults.leaseTime()).isEqualTo(Duration.ofSeconds(30));
    assertThat(defaults.waitTime()).isEqualTo(Duration.ofSeconds(10));
    assertThat(defaults.isRenewed()).isTrue();
    assertThat(defaults.isInterruptOnLoss()).isFalse();
    assertThat(defaults.maxHold()).isNull();
  }

  @Test
  void leaseTime_ofAFixedLease_changesTheTimeOnly() {
    LockOptions fixed = LockOptions.builder().fixedLease(Duration.ofSeconds(1)).build();

    LockOptions longer = fixed.toBuilder().leaseTime(Duration.ofSeconds(2)).build();

    assertThat(longer.leaseTime()).isEqualTo(Duration.ofSeconds(2));
    assertThat(longer.isRenewed()).isFalse();
  }

  @Test
  void renewed_ofAFixedLease_turnsRenewalOnAgain() {
    LockOptions fixed = LockOptions.builder().fixedLease(Duration.ofSeconds(1)).build();

    LockOptions renewed = fixed.toBuilder().renewed(true).build();

    assertThat(renewed.leaseTime()).isEqualTo(Duration.ofSeconds(1));
    assertThat(renewed.isRenewed()).isTrue();
  }

  @Test
  void toBuilder_keepsEachOption() {
    LockOptions options =
        LockOptions.builder()
            .fixedLease(Duration.ofMillis(1_500))
            .waitTime(Duration.ZERO)
            .maxHold(Duration.ofHours(1))
            .interruptOnLoss(true)
            .group("orders")
            .build();

    assertThat(options.toBuilder().build()).usingRecursiveComparison().isEqualTo(options);
  }

  @Test
  void withDefaults_inheritsEachOptionThatIsNotSet() {
    LockOptions all = allSet(1, true);

    assertThat(all).hasNoNullFieldsOrProperties();
    assertThat(LockOptions.defaults().withDefaults(all)).usingRecursiveComparison().isEqualTo(all);
  }

  @Test
  void withDefaults_keepsEachOptionThatIsSet() {
    LockOptions own = allSet(1, true);

    assertThat(own.withDefaults(allSet(2, false))).usingRecursiveComparison().isEqualTo(own);
  }

  @Test
  void withDefaults_ifOnlyRenewalIsSet_inheritsTheLeaseTime() {
    LockOptions merged = LockOptions.builder().renewed(false).build().withDefaults(allSet(7, true));

    assertThat(merged.leaseTime()).hasSeconds(7);
    assertThat(merged.isRenewed()).isFalse();
  }

  private static LockOptions allSet(int number, boolean flag) {
    Duration time = Duration.ofSeconds(number);
    return LockOptions.builder()
        .leaseTime(time)
        .renewed(flag)
        .waitTime(time)
        .retryTime(time)
        .maxHold(time)
        .interruptOnLoss(flag)
        .fair(flag)
        .localHandover(number, time)
        .retain(time)
        .group("group" + number)
        .build();
  }

  @ParameterizedTest
  @ValueSource(strings = {"PT0S", "PT-1S", "PT0.009S", "PT24H0.001S", "PT999999999H"})
  void leaseTime_outOfRange_throws(Duration duration) {
    assertRejected(
        b -> b.leaseTime(duration),
        "leaseTime must be 10 ms to 24 h, was " + Durations.exact(duration));
    assertRejected(b -> b.fixedLease(duration), "leaseTime must be 10 ms to 24 h");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "order:42", "two words", "\u00e4"})
  void group_withInvalidCharacters_throws(String group) {
    assertRejected(b -> b.group(group), "group must be 1..64 letters, digits or . _ -, was");
  }

  @ParameterizedTest
  @ValueSource(strings = {"PT-0.001S", "PT8760H0.001S"})
  void waitTime_outOfRange_throws(Duration duration) {
    assertRejected(
        b -> b.waitTime(duration),
        "waitTime must be 0 ms to 365 d, was " + Durations.exact(duration));
  }

  @ParameterizedTest
  @ValueSource(strings = {"PT-1S", "PT0.009S", "PT8760H0.001S"})
  void maxHold_outOfRange_throws(Duration duration) {
    assertRejected(
        b -> b.maxHold(duration),
        "maxHold must be 10 ms to 365 d, was " + Durations.exact(duration));
  }

  private static void assertRejected(Consumer<LockOptions.Builder> setter, String message) {
    assertThatThrownBy(() -> setter.accept(LockOptions.builder()))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith(message);
  }

  @Test
  void localHandover_withACountOfZero_switchesOffThatOfTheDefaults() {
    LockOptions defaults = LockOptions.builder().localHandover(5, Duration.ofSeconds(1)).build();

    LockOptions own = LockOptions.builder().localHandover(0, Duration.ZERO).build();

    assertThat(own.withDefaults(defaults).maxLocalHandovers()).isZero();
  }
}
