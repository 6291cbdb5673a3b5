package io.holdfast.lock.spring.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.OnFailure;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.server.embedded.InMemoryRedis;
import java.util.function.Consumer;
import org.aspectj.lang.annotation.Aspect;
import org.aspectj.lang.annotation.Before;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.EnableAspectJAutoProxy;
import org.springframework.security.access.AccessDeniedException;
import org.springframework.security.access.prepost.PreAuthorize;

/** A fallback skips the permission checks that run inside the lock, unless it repeats them. */
@Tag("ci")
class FallbackPermissionTest extends LockFixture {

  @EnableAspectJAutoProxy
  static class Aspects {}

  @Aspect
  static class Unordered {
    @Before("@annotation(org.springframework.security.access.prepost.PreAuthorize)")
    public void deny() {
      throw new AccessDeniedException("denied");
    }
  }

  static class Prices {
    @PreAuthorize("denyAll")
    @DistributedLock(
        name = "prices",
        waitTime = "0s",
        onUnavailable = OnFailure.FALLBACK,
        fallback = "refreshWithoutLock")
    public String refresh() {
      return "locked";
    }

    public String refreshWithoutLock() {
      return "unlocked";
    }
  }

  static class CheckedPrices extends Prices {
    @Override
    @PreAuthorize("denyAll")
    public String refreshWithoutLock() {
      return "unlocked";
    }
  }

  private static void whileRedisIsDown(Class<? extends Prices> bean, Consumer<Prices> test) {
    InMemoryRedis redis = InMemoryRedis.start();
    bare()
        .withPropertyValues("holdfast.lock.redis.uri=" + redis.uri())
        .withUserConfiguration(Aspects.class, Unordered.class, bean)
        .run(context -> {
          redis.close();
          test.accept(context.getBean(bean));
        });
  }

  @Test
  void fallback_withoutTheAnnotation_servesADeniedCaller() {
    whileRedisIsDown(Prices.class, prices -> assertThat(prices.refresh()).isEqualTo("unlocked"));
  }

  @Test
  void fallback_withTheAnnotation_deniesTheCaller() {
    whileRedisIsDown(
        CheckedPrices.class,
        prices -> assertThatThrownBy(prices::refresh).isInstanceOf(AccessDeniedException.class));
  }
}
