package io.holdfast.lock.spring.core.actuate;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.actuate.LockHealthAutoConfiguration;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.server.embedded.InMemoryRedis;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

/** Metrics, observations and health. */
@Tag("ci")
class OperationsTest extends LockFixture {

  /** Has a locked method. */
  static class Worker {

    @DistributedLock(name = "operate/it", key = "#{#id}")
    public void work(String id) {}
  }

  @Test
  void meterRegistry_countsByTheLocksName() {
    application()
        .withBean(Worker.class)
        .withBean(MeterRegistry.class, SimpleMeterRegistry::new)
        .run(context -> {
          context.getBean(Worker.class).work("7");
          assertThat(
                  context
                      .getBean(MeterRegistry.class)
                      .get("holdfast.lock.acquire")
                      .tag("group", "operate_it")
                      .tag("outcome", "granted")
                      .timer()
                      .count())
              .isEqualTo(1);
        });
  }

  @Test
  void observationRegistry_observesAcquisitions() {
    List<String> names = new CopyOnWriteArrayList<>();
    ObservationRegistry registry = ObservationRegistry.create();
    registry
        .observationConfig()
        .observationHandler(
            new ObservationHandler<>() {
              @Override
              public void onStart(Observation.Context context) {
                names.add(context.getName());
              }

              @Override
              public boolean supportsContext(Observation.Context context) {
                return true;
              }
            });
    application()
        .withBean(Worker.class)
        .withBean(ObservationRegistry.class, () -> registry)
        .run(context -> {
          context.getBean(Worker.class).work("7");
          assertThat(names).contains("holdfast.lock.acquisition");
        });
  }

  private static ApplicationContextRunner quorum(InMemoryRedis b, InMemoryRedis c) {
    return bare()
        .withConfiguration(AutoConfigurations.of(LockHealthAutoConfiguration.class))
        .withPropertyValues(
            "holdfast.lock.redlock.nodes=%s,%s,%s".formatted(redis().uri(), b.uri(), c.uri()),
            "holdfast.lock.redlock.delayed-restart=no-node");
  }

  private static String health(ApplicationContext context) {
    return "" + context.getBean("locksHealthIndicator", HealthIndicator.class).health();
  }

  @Test
  @SuppressWarnings("try") // The test closes masters earlier; closing them twice is harmless.
  void quorumHealth_isUpWithAMajority_andDownWithoutIt() {
    try (InMemoryRedis b = InMemoryRedis.start();
        InMemoryRedis c = InMemoryRedis.start()) {
      quorum(b, c)
          .run(context -> {
            Awaitility.await().until(() -> health(context).contains("voting=3"));
            b.close();
            Awaitility.await().until(() -> health(context).contains("UNREACHABLE"));
            assertThat(health(context)).startsWith("UP");
            c.close();
            Awaitility.await().until(() -> health(context).startsWith("DOWN"));
          });
    }
  }

  @Test
  void quorumHealth_canBeDisabled() {
    try (InMemoryRedis b = InMemoryRedis.start();
        InMemoryRedis c = InMemoryRedis.start()) {
      quorum(b, c)
          .withPropertyValues("management.health.locks.enabled=false")
          .run(context -> assertThat(context).doesNotHaveBean("locksHealthIndicator"));
    }
  }

  @Test
  void quorumHealth_withoutTheActuator_isMissing() {
    try (InMemoryRedis b = InMemoryRedis.start();
        InMemoryRedis c = InMemoryRedis.start()) {
      quorum(b, c)
          .withClassLoader(
              new FilteredClassLoader(
                  "org.springframework.boot.actuate", "org.springframework.boot.health"))
          .run(context ->
              assertThat(context).hasNotFailed().doesNotHaveBean("locksHealthIndicator"));
    }
  }
}
