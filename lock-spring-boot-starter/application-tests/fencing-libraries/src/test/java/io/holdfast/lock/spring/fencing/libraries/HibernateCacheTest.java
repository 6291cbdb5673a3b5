package io.holdfast.lock.spring.fencing.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.fencing.StaleFencingTokenException;
import jakarta.persistence.CacheRetrieveMode;
import jakarta.persistence.CacheStoreMode;
import jakarta.persistence.Cacheable;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Both holders share the cache of one process, as several processes share a distributed one. An
 * update with JDBC stands for an instance that has a cache of its own.
 */
@ExtendWith(OutputCaptureExtension.class)
class HibernateCacheTest {

  /** The row of the bank. */
  @Entity(name = "account")
  @Cacheable
  static class Account {
    @Id int id;
    long balance;
  }

  @Configuration(proxyBeanMethods = false)
  static class Jpa {
    @Bean
    HikariDataSource pool() {
      HikariDataSource pool = new HikariDataSource();
      pool.setJdbcUrl("jdbc:h2:mem:cached");
      pool.setMaximumPoolSize(1);
      return pool;
    }

    @Bean
    LocalContainerEntityManagerFactoryBean jpa(DataSource pool) {
      LocalContainerEntityManagerFactoryBean jpa = new LocalContainerEntityManagerFactoryBean();
      jpa.setDataSource(pool);
      jpa.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
      jpa.setManagedTypes(PersistenceManagedTypes.of(Account.class.getName()));
      jpa.setEntityManagerInitializer(entities -> entities.setProperty("initialized", true));
      jpa.setJpaPropertyMap(
          Map.of(
              "jakarta.persistence.sharedCache.mode", "ENABLE_SELECTIVE",
              "hibernate.cache.region.factory_class", "jcache",
              "hibernate.cache.use_query_cache", "true",
              "hibernate.javax.cache.missing_cache_strategy", "create"));
      return jpa;
    }

    @Bean
    JpaTransactionManager transactions(EntityManagerFactory jpa) {
      return new JpaTransactionManager(jpa);
    }
  }

  private final ApplicationContextRunner application =
      Bank.application().withUserConfiguration(Jpa.class);

  private final ApplicationContextRunner withLocksInTransactions =
      application.withPropertyValues("holdfast.lock.accepted-mistakes=account");

  /** Insists on the cache, which locked code would otherwise read past. */
  private static long cachedBalance(EntityManagerFactory jpa, boolean byQuery) {
    try (EntityManager entities = jpa.createEntityManager()) {
      entities.setProperty("javax.persistence.cache.retrieveMode", CacheRetrieveMode.USE);
      entities.setProperty("javax.persistence.cache.storeMode", CacheStoreMode.USE);
      return balance(entities, byQuery);
    }
  }

  private static long balance(EntityManager entities, boolean byQuery) {
    return byQuery
        ? entities
            .createQuery("SELECT balance FROM account", Long.class)
            .setHint("org.hibernate.cacheable", true)
            .getSingleResult()
        : entities.find(Account.class, 1).balance;
  }

  /** Runs the work with one entity manager, as open-in-view does. */
  private static void inView(EntityManagerFactory jpa, Runnable work) {
    try (EntityManager inView = jpa.createEntityManager()) {
      TransactionSynchronizationManager.bindResource(jpa, new EntityManagerHolder(inView));
      work.run();
    } finally {
      TransactionSynchronizationManager.unbindResource(jpa);
    }
  }

  private static void withSharedManager(
      AssertableApplicationContext context, Consumer<EntityManager> work) {
    EntityManagerFactory jpa = context.getBean(EntityManagerFactory.class);
    try {
      work.accept(SharedEntityManagerCreator.createSharedEntityManager(jpa));
    } finally {
      jpa.unwrap(SessionFactory.class).getCache().evictAllRegions();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void readUnderALock_withAnyEntityManager_returnsTheUpdateOfAnotherInstance(boolean byQuery) {
    application.run(context ->
        withSharedManager(
            context,
            entities -> {
              Bank bank = context.getBean(Bank.class);
              Lock inCode = context.getBean(LockClient.class).reentrantLock("in code");
              List<Consumer<Runnable>> locks =
                  List.of(
                      bank::locked,
                      bank::inTransaction,
                      work -> {
                        inCode.lock();
                        try {
                          work.run();
                        } finally {
                          inCode.unlock();
                        }
                      });
              for (Consumer<Runnable> lock : locks) {
                for (boolean hasView : List.of(false, true)) {
                  long stored = balance(entities, byQuery) + 1000;
                  bank.write(stored);
                  assertThat(balance(entities, byQuery)).as("without a lock").isNotEqualTo(stored);
                  Runnable read =
                      () ->
                          lock.accept(
                              () -> assertThat(balance(entities, byQuery)).isEqualTo(stored));

                  if (hasView) {
                    inView(entities.getEntityManagerFactory(), read);
                  } else {
                    read.run();
                  }
                }
              }
            }));
  }

  @Test
  void readOfTheView_afterAReservation_returnsTheUpdateOfAnotherInstance() {
    application.run(context ->
        withSharedManager(
            context,
            entities -> {
              Bank bank = context.getBean(Bank.class);
              var seat = context.getBean(LockClient.class).lock("seat");
              balance(entities, /* byQuery= */ false);
              bank.write(7);

              inView(
                  entities.getEntityManagerFactory(),
                  () -> {
                    bank.locked(
                        () -> assertThat(seat.tryReserve("ann", Duration.ofMinutes(1))).isTrue());

                    assertThat(balance(entities, /* byQuery= */ false)).isEqualTo(7);
                  });
            }));
  }

  @Test
  void queryUnderALock_refreshesTheQueryCache() {
    application.run(context ->
        withSharedManager(
            context,
            entities -> {
              Bank bank = context.getBean(Bank.class);
              balance(entities, /* byQuery= */ true);
              bank.write(7);

              bank.locked(() -> balance(entities, /* byQuery= */ true));

              assertThat(balance(entities, /* byQuery= */ true)).isEqualTo(7);
            }));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void readOfTheView_afterItsLastLock_usesTheCacheAgain(boolean byQuery) {
    application.run(context ->
        withSharedManager(
            context,
            entities -> {
              Bank bank = context.getBean(Bank.class);
              LockClient locks = context.getBean(LockClient.class);
              balance(entities, byQuery);
              bank.write(7);

              inView(
                  entities.getEntityManagerFactory(),
                  () -> {
                    Lock outer = locks.multiLock(List.of("a", "b")).asLock();
                    outer.lock();
                    try {
                      bank.locked(() -> {});
                      assertThat(entities.getCacheRetrieveMode())
                          .isEqualTo(CacheRetrieveMode.BYPASS);
                    } finally {
                      outer.unlock();
                    }
                    bank.locked(() -> {});

                    assertThat(balance(entities, byQuery)).isEqualTo(100);
                  });
            }));
  }

  @Test
  void initializerOfTheApplication_stillRuns() {
    application.run(context ->
        withSharedManager(
            context,
            entities ->
                context
                    .getBean(Bank.class)
                    .locked(() ->
                        assertThat(entities.getProperties()).containsEntry("initialized", true))));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void olderHolder_afterTheNewerOneHasReadFromTheCache_commitsNothing(
      boolean byQuery, CapturedOutput output) {
    application.run(context -> {
      Bank bank = context.getBean(Bank.class);
      EntityManagerFactory jpa = context.getBean(EntityManagerFactory.class);
      Runnable older =
          () -> {
            long seen = cachedBalance(jpa, byQuery);
            bank.startNewer(() -> cachedBalance(jpa, byQuery)).join();
            bank.write(seen + 10);
          };

      assertThatThrownBy(() -> bank.locked(older)).isInstanceOf(StaleFencingTokenException.class);

      assertThat(bank.read()).isEqualTo(100);
      assertThat(output).doesNotContain("JPA has a second-level");
    });
  }

  @ParameterizedTest
  @CsvSource({"UPDATE account SET balance = 7, 7", "DELETE FROM account,"})
  void entityOfTheView_isComparedWithItsRowInsteadOfTheCache(String change, Long expected) {
    application.run(context -> {
      EntityManagerFactory jpa = context.getBean(EntityManagerFactory.class);
      try (EntityManager inView = jpa.createEntityManager()) {
        TransactionSynchronizationManager.bindResource(jpa, new EntityManagerHolder(inView));
        inView.find(Account.class, 1);
        inView.unwrap(Session.class).doWork(jdbc -> jdbc.createStatement().execute(change));

        context
            .getBean(Bank.class)
            .locked(() -> {
              Account found =
                  SharedEntityManagerCreator.createSharedEntityManager(jpa).find(Account.class, 1);
              assertThat(found == null ? null : found.balance).isEqualTo(expected);
            });
      } finally {
        TransactionSynchronizationManager.unbindResource(jpa);
        jpa.getCache().evictAll();
      }
    });
  }

  @Test
  void claim_usesTheConnectionThatTheThreadHas() {
    withLocksInTransactions.run(context -> {
      Bank bank = context.getBean(Bank.class);
      EntityManagerFactory jpa = context.getBean(EntityManagerFactory.class);
      TransactionTemplate transaction =
          new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
      Runnable add = () -> bank.write(bank.read() + 10);

      transaction.executeWithoutResult(status -> bank.locked(add));
      try (EntityManager inView = jpa.createEntityManager()) {
        TransactionSynchronizationManager.bindResource(jpa, new EntityManagerHolder(inView));
        transaction.executeWithoutResult(status -> bank.read());
        bank.locked(() -> transaction.executeWithoutResult(status -> add.run()));
      } finally {
        TransactionSynchronizationManager.unbindResource(jpa);
      }

      assertThat(bank.read()).isEqualTo(120);
    });
  }

  @Test
  void claim_inATransactionThatHasRead_waitsForAStatementAndIsReported(CapturedOutput output) {
    withLocksInTransactions.run(context -> {
      Bank bank = context.getBean(Bank.class);
      JdbcTemplate jdbc = new JdbcTemplate(context.getBean(DataSource.class));

      new TransactionTemplate(context.getBean(PlatformTransactionManager.class))
          .executeWithoutResult(status -> {
            bank.read();
            bank.inTransaction(() -> {});
          });

      assertThat(jdbc.queryForList("SELECT * FROM holdfast_fence")).isEmpty();
      assertThat(output).contains("cache of JPA before its first statement is not protected");
    });
  }
}
