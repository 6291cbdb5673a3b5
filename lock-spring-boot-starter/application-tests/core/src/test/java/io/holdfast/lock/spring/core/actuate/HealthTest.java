package io.holdfast.lock.spring.core.actuate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.actuate.LockHealthAutoConfiguration;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.testing.RespClient;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;

/** The health indicator while Redis replies, but refuses locks. */
@Tag("ci")
class HealthTest extends LockFixture {

  private final List<InMemoryRedis> servers =
      Stream.generate(InMemoryRedis::start).limit(3).toList();

  @AfterEach
  void stopServers() {
    servers.forEach(InMemoryRedis::close);
  }

  private static ApplicationContextRunner monitored(String... properties) {
    return bare()
        .withConfiguration(AutoConfigurations.of(LockHealthAutoConfiguration.class))
        .withPropertyValues(properties);
  }

  private ApplicationContextRunner single() {
    return monitored("holdfast.lock.redis.uri=" + servers.get(0).uri());
  }

  private ApplicationContextRunner quorum() {
    return monitored(
        "holdfast.lock.redlock.nodes="
            + String.join(",", servers.stream().map(InMemoryRedis::uri).toList()),
        "holdfast.lock.redlock.delayed-restart=no-node");
  }

  private String run(int server, String command) {
    try (RespClient client = RespClient.connect(servers.get(server).port())) {
      return client.command(command.split(" "));
    }
  }

  private static String health(ApplicationContext context) {
    return "" + context.getBean("locksHealthIndicator", HealthIndicator.class).health();
  }

  private static void awaitAllVotes(ApplicationContext context) {
    await().until(() -> health(context).contains("voting=3"));
  }

  static Stream<Arguments> refusals() {
    return Stream.of(
        Arguments.of("CONFIG SET maxmemory 1", "OOM", "CONFIG SET maxmemory 0"),
        Arguments.of(
            "CONFIG SET min-replicas-to-write 1",
            "NOREPLICAS",
            "CONFIG SET min-replicas-to-write 0"),
        Arguments.of("ACL SETUSER default -set", "NOPERM", "ACL SETUSER default +set"));
  }

  @ParameterizedTest
  @MethodSource("refusals")
  void health_whileRedisRefusesLocks_isDownWithTheReason(String fault, String reason, String fix) {
    single()
        .run(context -> {
          run(0, fault);
          assertThat(health(context)).startsWith("DOWN").contains(reason);
          run(0, fix);
          assertThat(health(context)).startsWith("UP");
        });
  }

  @ParameterizedTest
  @MethodSource("refusals")
  void quorumHealth_isDown_onlyWhileAMajorityRefusesLocks(String fault, String reason, String fix) {
    quorum()
        .run(context -> {
          awaitAllVotes(context);
          run(0, fault);
          run(1, fault);
          assertThat(health(context)).startsWith("DOWN").contains(reason, "nodes=");
          run(1, fix);
          assertThat(health(context)).startsWith("UP");
        });
  }

  @Test
  void health_duringAMove_showsTheMoveAndNeedsThePreviousSide() {
    single()
        .withPropertyValues(
            "holdfast.lock.previous.key-prefix=holdfast",
            "holdfast.lock.previous.redis.uri=" + servers.get(1).uri(),
            "holdfast.lock.previous.redis.request-timeout=30s")
        .run(context -> {
          assertThat(health(context))
              .startsWith("UP")
              .contains("movingFrom=" + servers.get(1).uri());
          run(1, "CONFIG SET min-replicas-to-write 1");
          assertThat(health(context))
              .startsWith("DOWN")
              .contains("the previous side", "NOREPLICAS");
        });
  }

  /** Wraps the client bean, as an aspect or a decorator does. */
  private static BeanPostProcessor wrapper(MethodInterceptor advice) {
    return new BeanPostProcessor() {
      @Override
      public Object postProcessAfterInitialization(Object bean, String name) {
        if (!(bean instanceof LockClient)) {
          return bean;
        }
        ProxyFactory factory = new ProxyFactory(bean);
        factory.addAdvice(advice);
        return factory.getProxy();
      }
    };
  }

  @Test
  void health_ofAWrappedBean_isDownWithFullMemory() {
    single()
        .withBean(BeanPostProcessor.class, () -> wrapper(MethodInvocation::proceed))
        .run(context -> {
          run(0, "CONFIG SET maxmemory 1");
          assertThat(health(context)).startsWith("DOWN").contains("OOM");
        });
  }

  @Test
  void quorumHealth_ofAWrapperThatHidesTheAdmin_isUp() {
    MethodInterceptor hideAdmin =
        call -> {
          if (call.getMethod().getName().equals("admin")) {
            throw new UnsupportedOperationException();
          }
          return call.proceed();
        };
    quorum()
        .withBean(BeanPostProcessor.class, () -> wrapper(hideAdmin))
        .run(context -> {
          awaitAllVotes(context);
          assertThat(health(context)).startsWith("UP");
        });
  }

  @Test
  void quorumHealth_withAFrozenMinority_isUp() {
    quorum()
        .run(context -> {
          awaitAllVotes(context);
          servers.get(0).stop();
          assertThat(health(context)).startsWith("UP");
          servers.get(0).resume();
        });
  }

  @Test
  void health_ofAUserForSomeLockNames_isUnknown() {
    single()
        .run(context -> {
          run(0, "ACL SETUSER default resetkeys ~holdfast:{order* ~holdfast:fence");
          assertThat(health(context)).startsWith("UNKNOWN");
        });
  }

  @Test
  void quorumHealth_ofAUserForSomeLockNames_isUp() {
    quorum()
        .run(context -> {
          awaitAllVotes(context);
          for (int i = 0; i < servers.size(); i++) {
            run(i, "ACL SETUSER default resetkeys ~holdfast:{order* ~holdfast:fence");
          }
          assertThat(health(context)).startsWith("UP");
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void health_leavesNoKey_andCountsNothing(boolean isQuorum) {
    SimpleMeterRegistry meters = new SimpleMeterRegistry();
    (isQuorum ? quorum() : single())
        .withBean(MeterRegistry.class, () -> meters)
        .run(context -> {
          // Repeated until the warm-up of a quorum, which counts votes, has ended.
          await()
              .untilAsserted(() -> {
                String before = meters.getMetersAsString();
                assertThat(health(context)).startsWith("UP");
                assertThat(meters.getMetersAsString()).isEqualTo(before);
                assertThat(run(0, "KEYS *{*")).isEqualTo("*0\r\n");
              });
        });
  }

  @Test
  void health_withNoOpLocks_isUp() {
    monitored()
        .withConfiguration(
            AutoConfigurations.of(
                ClassUtils.resolveClassName(
                    "io.holdfast.lock.spring.test.NoOpLockAutoConfiguration", null)))
        .run(context -> assertThat(health(context)).startsWith("UP"));
  }

  @Test
  void health_withLocksOff_isMissing() {
    monitored("holdfast.lock.enabled=false")
        .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean("locksHealthIndicator"));
  }
}
