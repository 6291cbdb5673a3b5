package io.holdfast.lock.spring.fencing.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.lock.fencing.StaleFencingTokenException;
import jakarta.persistence.Cacheable;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import java.util.Map;
import javax.sql.DataSource;
import org.hibernate.Session;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Both holders share the cache of one process, as several processes share a distributed one. */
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

  private static long cachedBalance(EntityManagerFactory jpa, boolean byQuery) {
    try (EntityManager entities = jpa.createEntityManager()) {
      return byQuery
          ? entities
              .createQuery("SELECT balance FROM account", Long.class)
              .setHint("org.hibernate.cacheable", true)
              .getSingleResult()
          : entities.find(Account.class, 1).balance;
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void olderHolder_afterTheNewerOneHasReadFromTheCache_commitsNothing(
      boolean byQuery, CapturedOutput output) {
    application.run(
        context -> {
          Bank bank = context.getBean(Bank.class);
          EntityManagerFactory jpa = context.getBean(EntityManagerFactory.class);
          Runnable older =
              () -> {
                long seen = cachedBalance(jpa, byQuery);
                bank.startNewer(() -> cachedBalance(jpa, byQuery)).join();
                bank.write(seen + 10);
              };

          assertThatThrownBy(() -> bank.locked(older))
              .isInstanceOf(StaleFencingTokenException.class);

          assertThat(bank.read()).isEqualTo(100);
          assertThat(output).containsOnlyOnce("Bank.locked is fenced, but JPA has a second-level");
        });
  }

  @ParameterizedTest
  @CsvSource({"UPDATE account SET balance = 7, 7", "DELETE FROM account,"})
  void entityOfTheView_isComparedWithItsRowInsteadOfTheCache(String change, Long expected) {
    application.run(
        context -> {
          EntityManagerFactory jpa = context.getBean(EntityManagerFactory.class);
          try (EntityManager inView = jpa.createEntityManager()) {
            TransactionSynchronizationManager.bindResource(jpa, new EntityManagerHolder(inView));
            inView.find(Account.class, 1);
            inView.unwrap(Session.class).doWork(jdbc -> jdbc.createStatement().execute(change));

            context.getBean(Bank.class).locked(() -> {});

            Account found = inView.find(Account.class, 1);
            assertThat(found == null ? null : found.balance).isEqualTo(expected);
          } finally {
            TransactionSynchronizationManager.unbindResource(jpa);
            jpa.getCache().evictAll();
          }
        });
  }

  @Test
  void claim_usesTheConnectionThatTheThreadHas() {
    withLocksInTransactions.run(
        context -> {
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
    withLocksInTransactions.run(
        context -> {
          Bank bank = context.getBean(Bank.class);
          JdbcTemplate jdbc = new JdbcTemplate(context.getBean(DataSource.class));

          new TransactionTemplate(context.getBean(PlatformTransactionManager.class))
              .executeWithoutResult(
                  status -> {
                    bank.read();
                    bank.inTransaction(() -> {});
                  });

          assertThat(jdbc.queryForList("SELECT * FROM holdfast_fence")).isEmpty();
          assertThat(output).contains("cache of JPA before its first statement is not protected");
        });
  }
}
