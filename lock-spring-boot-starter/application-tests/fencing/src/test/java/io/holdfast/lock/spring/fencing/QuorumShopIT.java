package io.holdfast.lock.spring.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.redlock.RedLockClient;
import io.holdfast.lock.spring.CurrentJob;
import io.holdfast.lock.spring.DistributedJob;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.LockKind;
import io.holdfast.lock.spring.autoconfigure.LockAnnotationAutoConfiguration;
import io.holdfast.lock.spring.autoconfigure.LockAutoConfiguration;
import io.holdfast.server.testing.RealRedis;
import io.holdfast.server.testing.RespClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

/**
 * Two services use every kind of annotation on five real masters, which are frozen, killed and
 * emptied in turn. {@code -Dshop.minutes=10} runs for longer than the default of one minute.
 */
@DisplayName("[real] A shop on a quorum")
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@Tag("slow")
@Timeout(value = 1, unit = TimeUnit.HOURS)
class QuorumShopIT {

  private static final Duration LENGTH = Duration.ofMinutes(Long.getLong("shop.minutes", 1));
  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final Duration WORK = Duration.ofMillis(100);
  private static final int PERIOD_SECONDS = 5;
  private static final int PERMITS = 2;
  private static final int WRITER = 1_000;

  private final List<RealRedis> masters = Stream.generate(RealRedis::start).limit(5).toList();
  private final DataSource database =
      new DriverManagerDataSource("jdbc:h2:mem:quorum-shop;DB_CLOSE_DELAY=-1");
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Instant> runs = new CopyOnWriteArrayList<>();
  private final Map<String, LongAdder> calls = new ConcurrentSkipListMap<>();
  private final AtomicInteger inCatalog = new AtomicInteger();
  private final AtomicInteger exports = new AtomicInteger();
  private volatile boolean isOver;

  class Shop {
    @Autowired DataSource fenced;

    @Transactional
    @DistributedLock(name = "stock", fenced = true)
    public void purchase() {
      int sold = sold(fenced);
      LockSupport.parkNanos(WORK.toNanos());
      JdbcClient.create(fenced).sql("UPDATE stock SET sold = ?").param(sold + 1).update();
    }

    @DistributedLock(name = "catalog", kind = LockKind.READ)
    public void browse() {
      work(inCatalog, 1, WRITER);
    }

    @DistributedLock(name = "catalog", kind = LockKind.WRITE)
    public void reprice() {
      work(inCatalog, WRITER, WRITER);
    }

    @DistributedLock(name = "export", kind = LockKind.PERMIT, permits = PERMITS)
    public void export() {
      work(exports, 1, PERMITS);
    }

    @Transactional
    @Scheduled(cron = "*/" + PERIOD_SECONDS + " * * * * *", zone = "UTC")
    @DistributedJob(name = "report", fenced = true)
    public void report() {
      runs.add(CurrentJob.scheduledTime().orElseThrow());
    }
  }

  @EnableScheduling
  @EnableTransactionManagement
  static class Application {
    @Bean
    JdbcTransactionManager transactionManager(DataSource database) {
      return new JdbcTransactionManager(database);
    }
  }

  private static int sold(DataSource database) {
    return JdbcClient.create(database).sql("SELECT sold FROM stock").query(Integer.class).single();
  }

  private static void work(AtomicInteger inUse, int share, int limit) {
    assertThat(inUse.addAndGet(share)).isLessThanOrEqualTo(limit);
    LockSupport.parkNanos(WORK.toNanos());
    inUse.addAndGet(-share);
  }

  @AfterEach
  void stop() {
    threads.shutdownNow();
    masters.forEach(RealRedis::close);
  }

  @Test
  void whileMastersFail_noCallFails_noLimitIsExceeded_andEachJobTimeRunsOnce() throws Exception {
    JdbcClient.create(database).sql("CREATE TABLE stock (sold INT) AS SELECT 0").update();
    int faults = 0;
    try (ConfigurableApplicationContext one = start("one");
        ConfigurableApplicationContext two = start("two")) {
      List<Future<?>> customers =
          Stream.of(one, two).flatMap(service -> customers(service.getBean(Shop.class))).toList();
      for (long end = System.nanoTime() + LENGTH.toNanos(); System.nanoTime() - end < 0; faults++) {
        injectFault(faults);
        awaitAllMasters(one);
        awaitAllMasters(two);
      }
      isOver = true;
      for (Future<?> customer : customers) {
        customer.get();
      }
    }

    System.out.printf("%s faults, %s job runs, calls %s%n", faults, runs.size(), calls);
    assertThat(sold(database)).isEqualTo(calls.get("purchase").intValue());
    assertThat(runs)
        .isEqualTo(
            Stream.iterate(runs.get(0), time -> time.plusSeconds(PERIOD_SECONDS))
                .limit(runs.size())
                .toList());
  }

  private Stream<Future<?>> customers(Shop shop) {
    return Stream.of(
        repeat("purchase", shop::purchase),
        repeat("reprice", shop::reprice),
        repeat("browse", shop::browse),
        repeat("browse", shop::browse),
        repeat("export", shop::export),
        repeat("export", shop::export));
  }

  private Future<?> repeat(String name, Runnable call) {
    return threads.submit(() -> {
      while (!isOver) {
        call.run();
        calls.computeIfAbsent(name, any -> new LongAdder()).increment();
      }
    });
  }

  /** Freezes a master, or restarts it from a snapshot or empty. The job runs once meanwhile. */
  private void injectFault(int number) throws IOException {
    RealRedis master = masters.get(number % masters.size());
    if (number % 3 == 0) {
      master.stop();
      awaitRun();
      master.resume();
      return;
    }
    try (RespClient client = master.client()) {
      client.command("SAVE");
      if (number % 3 == 2) {
        Files.delete(
            Path.of(client.command("CONFIG", "GET", "dir").lines().toList().get(4), "dump.rdb"));
      }
    }
    master.kill();
    awaitRun();
    master.restart();
  }

  private void awaitRun() {
    int before = runs.size();
    await().atMost(PATIENCE).until(() -> runs.size() > before);
  }

  private void awaitAllMasters(ConfigurableApplicationContext service) {
    RedLockClient locks = service.getBean(RedLockClient.class);
    await().atMost(PATIENCE).until(() -> locks.status().voting() == masters.size());
  }

  private ConfigurableApplicationContext start(String owner) {
    AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    TestPropertyValues.of(
            "holdfast.lock.owner=" + owner,
            "holdfast.lock.key-prefix=holdfast",
            "holdfast.lock.redlock.nodes="
                + String.join(",", masters.stream().map(RealRedis::uri).toList()),
            "holdfast.lock.redlock.connect-timeout=2m",
            "holdfast.lock.lease-time=9s",
            "holdfast.lock.wait-time=30s",
            "holdfast.lock.fencing.initialize-schema=always")
        .applyTo(context);
    context.registerBean(DataSource.class, () -> database);
    context.registerBean(Shop.class, () -> new Shop());
    context.register(
        Application.class,
        LockAutoConfiguration.class,
        LockAnnotationAutoConfiguration.class,
        FencingAutoConfiguration.class);
    context.refresh();
    awaitAllMasters(context);
    return context;
  }
}
