package io.holdfast.lock.spring.fencing.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LockAdmin;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.LockAssert;
import io.holdfast.lock.spring.autoconfigure.LockAnnotationAutoConfiguration;
import io.holdfast.lock.spring.autoconfigure.LockAutoConfiguration;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

/** Runs the manual's advice about databases, each with the mistake that it fixes. */
@Tag("ci")
class DatabaseAdviceTest {

  @EnableTransactionManagement
  static class Application {}

  static class Service {

    @Transactional
    @DistributedLock("account")
    public void lockThenBegin(Runnable work) {
      work.run();
    }

    @DistributedLock(name = "account", failOnLoss = true)
    public void lock(Runnable work) {
      work.run();
    }

    @Transactional
    public void begin(Runnable work) {
      work.run();
    }

    @Transactional(readOnly = true)
    public long readOnly(LongSupplier query) {
      return query.getAsLong();
    }
  }

  private final HikariDataSource primary = database();

  /** Returns a pool with one connection to a new database, whose account has 100. */
  private static HikariDataSource database() {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl("jdbc:h2:mem:");
    pool.setMaximumPoolSize(1);
    new JdbcTemplate(pool).execute("CREATE TABLE account AS SELECT 1 AS id, 100 AS balance");
    return pool;
  }

  @AfterEach
  void close() {
    primary.close();
  }

  private static long balance(DataSource database) {
    return new JdbcTemplate(database).queryForObject("SELECT balance FROM account", Long.class);
  }

  private static void store(DataSource database, long balance) {
    new JdbcTemplate(database).update("UPDATE account SET balance = ?", balance);
  }

  private static void run(
      DataSource database, BiConsumer<Service, LockAdmin> test, String... properties) {
    new ApplicationContextRunner()
        .withPropertyValues(
            "holdfast.lock.embedded=true",
            "holdfast.lock.wait-time=1m",
            "holdfast.lock.redis.request-timeout=30s",
            "holdfast.lock.redis.connect-timeout=2m")
        .withPropertyValues(properties)
        .withConfiguration(
            AutoConfigurations.of(
                LockAutoConfiguration.class, LockAnnotationAutoConfiguration.class))
        .withBean(JdbcTransactionManager.class, () -> new JdbcTransactionManager(database))
        .withUserConfiguration(Application.class, Service.class)
        .run(context ->
            test.accept(context.getBean(Service.class), context.getBean(LockClient.class).admin()));
  }

  @ParameterizedTest
  @CsvSource({"false, 0", "true, 1"})
  void waiter_leavesTheHolderAConnectionOnlyIfItLocksFirst(boolean locksFirst, int idle) {
    run(
        primary,
        (service, admin) -> {
          Runnable call = () -> service.lockThenBegin(() -> {});
          CompletableFuture<Void> held = new CompletableFuture<>();
          CompletableFuture<Void> waiter =
              held.thenRunAsync(locksFirst ? call : () -> service.begin(call));

          service.lock(() -> {
            held.complete(null);
            await().atMost(Duration.ofMinutes(1)).until(() -> !admin.localWaiters().isEmpty());
            assertThat(primary.getHikariPoolMXBean().getIdleConnections()).isEqualTo(idle);
          });
          waiter.join();
        },
        "holdfast.lock.accepted-mistakes=*");
  }

  @Test
  void lockAndTransaction_areRefusedOnlyIfTheTransactionBeginsFirst() {
    run(
        primary,
        (service, admin) -> {
          Runnable call = () -> service.lockThenBegin(() -> {});

          assertThatThrownBy(() -> service.begin(call)).isInstanceOf(IllegalStateException.class);
          service.lockThenBegin(call);
        });
  }

  @ParameterizedTest
  @CsvSource({"false, 101", "true, 102"})
  void laggingReplica_losesAnUpdateUnlessOneTransactionReadsAndWrites(
      boolean isOneTransaction, long expected) {
    try (HikariDataSource replica = database()) {
      var routing = new LazyConnectionDataSourceProxy(primary);
      routing.setReadOnlyDataSource(replica);
      run(
          routing,
          (service, admin) -> {
            Runnable deposit = () -> store(routing, service.readOnly(() -> balance(routing)) + 1);
            Consumer<Runnable> call = isOneTransaction ? service::lockThenBegin : service::lock;
            call.accept(deposit);
            call.accept(deposit);
          });
    }

    assertThat(balance(primary)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({"ENABLE_SELECTIVE, 102", "NONE, 103"})
  void twoInstances_loseAnUpdateOnlyIfTheyCacheTheEntity(String cacheMode, long expected) {
    try (EntityManagerFactory first = jpa("first", cacheMode);
        EntityManagerFactory second = jpa("second", cacheMode)) {
      run(
          primary,
          (service, admin) -> {
            for (EntityManagerFactory instance : List.of(first, second, first)) {
              service.lock(() ->
                  instance.runInTransaction(
                      entities -> entities.find(HibernateCacheTest.Account.class, 1).balance++));
            }
          });
    }

    assertThat(balance(primary)).isEqualTo(expected);
  }

  private EntityManagerFactory jpa(String instance, String cacheMode) {
    var jpa = new HibernateCacheTest.Jpa().jpa(primary);
    jpa.getJpaPropertyMap().put("hibernate.cache.region_prefix", instance);
    jpa.getJpaPropertyMap().put("jakarta.persistence.sharedCache.mode", cacheMode);
    jpa.afterPropertiesSet();
    return jpa.getNativeEntityManagerFactory();
  }

  @ParameterizedTest
  @CsvSource({"false, 101", "true, 100"})
  void transactionThatSpringDoesNotKnow_rollsBackAfterALossOnlyWithAnAssertion(
      boolean asserts, long expected) {
    try (EntityManagerFactory jpa = jpa("own", "NONE")) {
      run(
          primary,
          (service, admin) -> {
            Consumer<EntityManager> deposit =
                entities -> {
                  entities.find(HibernateCacheTest.Account.class, 1).balance++;
                  admin.forceRelease("account");
                  await().atMost(Duration.ofMinutes(1)).until(() -> admin.localLeases().isEmpty());
                  if (asserts) {
                    LockAssert.assertHeld();
                  }
                };
            assertThatThrownBy(() -> service.lock(() -> jpa.runInTransaction(deposit)))
                .isInstanceOf(LeaseLostException.class);
          });
    }

    assertThat(balance(primary)).isEqualTo(expected);
  }
}
