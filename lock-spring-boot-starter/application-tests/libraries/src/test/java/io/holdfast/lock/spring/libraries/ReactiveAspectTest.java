package io.holdfast.lock.spring.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.core.LockFixture;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.aspectj.lang.JoinPoint;
import org.aspectj.lang.ProceedingJoinPoint;
import org.aspectj.lang.annotation.Around;
import org.aspectj.lang.annotation.Aspect;
import org.aspectj.lang.annotation.Before;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.EnableAspectJAutoProxy;
import reactor.core.publisher.Mono;

/**
 * Aspects inside the lock of a reactive method, which run only when its result is subscribed to.
 */
@Tag("ci")
class ReactiveAspectTest extends LockFixture {

  @EnableAspectJAutoProxy
  static class Aspects {}

  @Aspect
  static class Audit {
    final List<String> seen = new CopyOnWriteArrayList<>();

    @Around("@annotation(lock)")
    public Object around(ProceedingJoinPoint call, DistributedLock lock) throws Throwable {
      seen.add(lock.name());
      return call.proceed();
    }

    @Before("@annotation(io.holdfast.lock.spring.DistributedLock)")
    public void before(JoinPoint call) {
      seen.add(call.getSignature().getName());
    }
  }

  static class Orders {
    @DistributedLock(name = "audited")
    public Mono<String> place() {
      return Mono.just("placed");
    }
  }

  @Test
  void aspect_getsItsArgumentsAndItsJoinPoint() {
    application()
        .withUserConfiguration(Aspects.class, Audit.class, Orders.class)
        .run(context -> {
          assertThat(context.getBean(Orders.class).place().block()).isEqualTo("placed");
          assertThat(context.getBean(Audit.class).seen).containsExactly("audited", "place");
        });
  }
}
