package io.holdfast.lock.spring.core.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.redlock.RedLockClient;
import io.holdfast.lock.spring.DistributedJob;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.testing.FreePort;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.LifecycleProcessor;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** An application that starts while its quorum is unavailable. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("ci")
class StartWithoutQuorumTest {

  private static final String WARNING = "will fail on the quorum";

  private final List<Integer> ports = Stream.generate(FreePort::next).limit(3).toList();
  private final List<InMemoryRedis> masters = new CopyOnWriteArrayList<>();

  /** Has every auto-configuration, and therefore every check. */
  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  @EnableScheduling
  static class Application {}

  /** Has a job, and a method whose lease is too long for the quorum. */
  static class Shop {

    @DistributedLock(name = "export", leaseTime = "20h")
    public void export() {}

    @DistributedJob(name = "report")
    @Scheduled(cron = "0 0 3 1 1 *")
    public void report() {}
  }

  @AfterEach
  void stopMasters() {
    masters.forEach(InMemoryRedis::close);
  }

  private void startMasters() {
    ports.forEach(port -> masters.add(InMemoryRedis.builder().port(port).start()));
  }

  private ApplicationContextRunner withoutQuorum(String... properties) {
    String nodes =
        ports.stream().map(port -> "redis://127.0.0.1:" + port).collect(Collectors.joining(","));
    return new ApplicationContextRunner()
        .withUserConfiguration(Application.class)
        .withBean(Shop.class)
        .withPropertyValues(LockFixture.longTimeouts())
        .withPropertyValues(
            "holdfast.lock.key-prefix=holdfast",
            "holdfast.lock.redlock.nodes=" + nodes,
            "holdfast.lock.redlock.delayed-restart=no-node")
        .withPropertyValues(properties);
  }

  /** A training run for a class archive exits at that point. */
  @Test
  @Timeout(value = 3, unit = TimeUnit.MINUTES)
  void checks_beforeTheLifecycleStarts_doNotWaitForTheQuorum(CapturedOutput output) {
    LifecycleProcessor startsMastersFirst =
        new DefaultLifecycleProcessor() {
          @Override
          public void onRefresh() {
            startMasters();
            super.onRefresh();
          }
        };

    withoutQuorum("holdfast.lock.redlock.connect-timeout=10m")
        .withBean("lifecycleProcessor", LifecycleProcessor.class, () -> startsMastersFirst)
        .run(context -> assertThat(context).hasNotFailed());

    assertThat(output.getAll()).containsOnlyOnce(WARNING);
  }

  @Test
  void start_ifTheQuorumAppearsLateButBeforeTheBeansAreCreated_succeeds() {
    withoutQuorum("holdfast.lock.redlock.connect-timeout=300ms")
        .withBean(SlowBean.class)
        .withBean(StartWithoutQuorumTest.class, () -> this)
        .run(context -> assertThat(context).hasNotFailed());
  }

  /** Is created for longer than the masters need to appear. */
  static class SlowBean {

    SlowBean(RedLockClient client, StartWithoutQuorumTest test) {
      assertThat(client.status().isServing()).isFalse(); // Waits for the connect timeout.
      test.startMasters();
      Awaitility.await().until(() -> client.status().voting() == 3);
    }
  }

  /** Spring Boot's aspects use such proxies. */
  @Test
  void client_canBeProxiedByItsClass() {
    startMasters();
    withoutQuorum()
        .run(context -> {
          ProxyFactory proxies = new ProxyFactory(context.getBean(RedLockClient.class));
          proxies.setProxyTargetClass(true);

          assertThat(((RedLockClient) proxies.getProxy()).status().quorum()).isEqualTo(2);
        });
  }

  @Test
  void limits_withoutFailFast_areCheckedWithoutTheQuorum(CapturedOutput output) {
    withoutQuorum("holdfast.lock.fail-fast=false", "holdfast.lock.redlock.connect-timeout=300ms")
        .run(context -> assertThat(context).hasNotFailed());

    assertThat(output.getAll()).contains(WARNING, "cannot connect to Redis yet");
  }

  @Test
  void failedStart_endsTheWaitForTheQuorum() {
    withoutQuorum("holdfast.lock.redlock.connect-timeout=10m")
        .withBean(
            SmartInitializingSingleton.class,
            () ->
                () -> {
                  Awaitility.await().until(StartWithoutQuorumTest::isWaitingForAQuorum);
                  throw new IllegalStateException("a bean fails");
                })
        .run(context -> assertThat(context).getFailure().hasMessage("a bean fails"));

    Awaitility.await().until(() -> !isWaitingForAQuorum());
  }

  private static boolean isWaitingForAQuorum() {
    return Thread.getAllStackTraces().values().stream()
        .flatMap(Stream::of)
        .anyMatch(frame -> frame.getClassName().endsWith(".QuorumStartup"));
  }
}
