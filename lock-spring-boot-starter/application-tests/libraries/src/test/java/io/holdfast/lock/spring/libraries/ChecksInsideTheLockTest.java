package io.holdfast.lock.spring.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.OnFailure;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.server.embedded.InMemoryRedis;
import jakarta.validation.ConstraintViolationException;
import jakarta.validation.constraints.NotBlank;
import jakarta.validation.constraints.Positive;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.validation.autoconfigure.ValidationAutoConfiguration;
import org.springframework.security.access.AccessDeniedException;
import org.springframework.security.access.prepost.PreAuthorize;
import org.springframework.security.authentication.TestingAuthenticationToken;
import org.springframework.security.config.annotation.method.configuration.EnableGlobalMethodSecurity;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.validation.annotation.Validated;

/** {@code @Validated} and {@code @EnableGlobalMethodSecurity} run inside the lock. */
@Tag("ci")
class ChecksInsideTheLockTest extends LockFixture {

  @SuppressWarnings("deprecation")
  @EnableGlobalMethodSecurity(prePostEnabled = true)
  static class Secured {}

  @Validated
  static class Prices {
    @PreAuthorize("#item != 'gold'")
    @DistributedLock(
        name = "price",
        key = "#{#item}",
        waitTime = "0s",
        onUnavailable = OnFailure.FALLBACK,
        fallback = "unchecked")
    public String set(@NotBlank String item, @Positive int cents) {
      return "locked";
    }

    public String unchecked(String item, int cents) {
      return "unlocked";
    }

    @PreAuthorize("#item != 'gold'")
    @DistributedLock(
        name = "prices",
        waitTime = "0s",
        onUnavailable = OnFailure.FALLBACK,
        fallback = "checked")
    public String setChecked(@NotBlank String item, @Positive int cents) {
      return "locked";
    }

    @PreAuthorize("#item != 'gold'")
    public String checked(@NotBlank String item, @Positive int cents) {
      return "unlocked";
    }
  }

  private static ApplicationContextRunner withChecks(InMemoryRedis redis) {
    return bare()
        .withPropertyValues("holdfast.lock.redis.uri=" + redis.uri())
        .withConfiguration(AutoConfigurations.of(ValidationAutoConfiguration.class))
        .withUserConfiguration(Secured.class, Prices.class);
  }

  private static void whileRedisIsUp(Consumer<Prices> test) {
    withChecks(redis()).run(context -> asClerk(test, context.getBean(Prices.class)));
  }

  private static void whileRedisIsDown(Consumer<Prices> test) {
    InMemoryRedis redis = InMemoryRedis.start();
    withChecks(redis)
        .run(context -> {
          redis.close();
          asClerk(test, context.getBean(Prices.class));
        });
  }

  private static void asClerk(Consumer<Prices> test, Prices prices) {
    SecurityContextHolder.getContext()
        .setAuthentication(new TestingAuthenticationToken("user", "", "ROLE_CLERK"));
    try {
      test.accept(prices);
    } finally {
      SecurityContextHolder.clearContext();
    }
  }

  @Test
  void lockedMethod_deniesTheCaller() {
    whileRedisIsUp(prices ->
        assertThatThrownBy(() -> prices.set("gold", 1)).isInstanceOf(AccessDeniedException.class));
  }

  @Test
  void fallback_withoutTheAnnotation_servesADeniedCaller() {
    whileRedisIsDown(prices -> assertThat(prices.set("gold", 1)).isEqualTo("unlocked"));
  }

  @Test
  void fallback_withTheAnnotation_deniesTheCaller() {
    whileRedisIsDown(prices ->
        assertThatThrownBy(() -> prices.setChecked("gold", 1))
            .isInstanceOf(AccessDeniedException.class));
  }

  @Test
  void lockedMethod_rejectsAnInvalidArgument() {
    whileRedisIsUp(prices ->
        assertThatThrownBy(() -> prices.set("tea", -1))
            .isInstanceOf(ConstraintViolationException.class));
  }

  @Test
  void fallback_withoutTheConstraint_acceptsAnInvalidArgument() {
    whileRedisIsDown(prices -> assertThat(prices.set("tea", -1)).isEqualTo("unlocked"));
  }

  @Test
  void fallback_withTheConstraint_rejectsAnInvalidArgument() {
    whileRedisIsDown(prices ->
        assertThatThrownBy(() -> prices.setChecked("tea", -1))
            .isInstanceOf(ConstraintViolationException.class));
  }

  @ParameterizedTest
  @NullSource
  @ValueSource(strings = " ")
  void badKey_failsBeforeValidation(String item) {
    whileRedisIsUp(prices ->
        assertThatThrownBy(() -> prices.set(item, 1))
            .isInstanceOf(IllegalArgumentException.class)
            .hasMessageContaining("lock key"));
  }

  @ParameterizedTest
  @NullSource
  @ValueSource(strings = " ")
  void badArgument_outsideTheKey_failsValidation(String item) {
    whileRedisIsUp(prices ->
        assertThatThrownBy(() -> prices.setChecked(item, 1))
            .isInstanceOf(ConstraintViolationException.class));
  }
}
