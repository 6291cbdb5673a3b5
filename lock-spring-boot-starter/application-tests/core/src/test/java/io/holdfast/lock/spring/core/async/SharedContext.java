package io.holdfast.lock.spring.core.async;

import io.holdfast.lock.spring.autoconfigure.LockAnnotationAutoConfiguration;
import io.holdfast.lock.spring.autoconfigure.LockAutoConfiguration;
import io.holdfast.lock.spring.core.LockFixture;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** An application for all tests of a class. Its shutdown waits for no holder. */
@ImportAutoConfiguration({LockAutoConfiguration.class, LockAnnotationAutoConfiguration.class})
final class SharedContext {

  static ConfigurableApplicationContext start(Class<?>... beans) {
    AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    TestPropertyValues.of(LockFixture.longTimeouts())
        .and("holdfast.lock.redis.uri=" + LockFixture.redis().uri())
        .and("holdfast.lock.shutdown.wait-for-holders=0s")
        .applyTo(context);
    context.register(beans);
    context.register(SharedContext.class);
    context.refresh();
    return context;
  }
}
