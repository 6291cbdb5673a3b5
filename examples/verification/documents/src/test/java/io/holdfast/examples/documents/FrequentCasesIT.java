package io.holdfast.examples.documents;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.LockAdmin;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.OnFailure;
import io.holdfast.server.embedded.InMemoryRedis;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** Runs the fallback of docs/recipes.md, and the cleanup between tests of docs/spring.md. */
@Timeout(value = 10, unit = MINUTES) // Applications start, perhaps on a busy machine.
class FrequentCasesIT {

  @EnableAutoConfiguration
  static class Application {}

  static class Prices {

    final AtomicInteger reloads = new AtomicInteger();

    void reload() {
      reloads.incrementAndGet();
    }
  }

  static class Catalog {

    private final Prices prices;

    Catalog(Prices prices) {
      this.prices = prices;
    }

    @DistributedLock(
        name = "prices",
        waitTime = "1s",
        onUnavailable = OnFailure.FALLBACK,
        fallback = "refreshWithoutLock")
    public void refresh() {
      prices.reload();
    }

    public void refreshWithoutLock() {
      prices.reload();
    }

    @DistributedLock(name = "import", waitTime = "0s", minHold = "1h")
    public void importOnce() {
      prices.reload();
    }
  }

  /** The part of a user's test. */
  record Cleanup(LockClient locks) {

    @AfterEach
    void releaseLocks() {
      LockAdmin admin = locks.admin();
      admin
          .list("", 1000)
          .locks()
          .forEach(lock -> admin.forceRelease(lock.type(), lock.lockName(), null));
    }
  }

  @Test
  void fallback_whileRedisIsDown_doesTheWork() {
    ConfigurableApplicationContext application;
    try (InMemoryRedis redis = InMemoryRedis.start()) {
      application = start(redis);
    }
    try (application) {
      application.getBean(Catalog.class).refresh();

      assertThat(application.getBean(Prices.class).reloads).hasValue(1);
    }
  }

  @Test
  void cleanup_endsAMinimumHold() {
    try (InMemoryRedis redis = InMemoryRedis.start();
        ConfigurableApplicationContext application = start(redis)) {
      Catalog catalog = application.getBean(Catalog.class);
      catalog.importOnce();
      assertThatThrownBy(catalog::importOnce).isInstanceOf(LockTimeoutException.class);

      new Cleanup(application.getBean(LockClient.class)).releaseLocks();
      catalog.importOnce();

      assertThat(application.getBean(Prices.class).reloads).hasValue(2);
    }
  }

  private static ConfigurableApplicationContext start(InMemoryRedis redis) {
    return new SpringApplicationBuilder(Application.class, Prices.class, Catalog.class)
        .web(WebApplicationType.NONE)
        .run(
            "--holdfast.lock.redis.uri=" + redis.uri(),
            "--holdfast.lock.mistakes=fail",
            "--holdfast.lock.redis.request-timeout=10s",
            "--holdfast.lock.redis.connect-timeout=1m");
  }
}
