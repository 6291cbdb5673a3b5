package io.holdfast.lock.spring.mistakes;

import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.autoconfigure.LockAnnotationAutoConfiguration;
import io.holdfast.lock.spring.autoconfigure.LockAutoConfiguration;
import io.holdfast.lock.spring.fencing.FencingAutoConfiguration;
import io.holdfast.lock.spring.internal.checks.Finding;
import io.holdfast.lock.spring.internal.checks.Mistakes;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.Lock;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.annotations.Update;
import org.apache.ibatis.mapping.Environment;
import org.apache.ibatis.session.SqlSessionFactoryBuilder;
import org.jspecify.annotations.Nullable;
import org.mybatis.spring.SqlSessionTemplate;
import org.mybatis.spring.transaction.SpringManagedTransactionFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** An application with two accounts in one database. */
final class BankApplication implements AutoCloseable {

  /** How it reaches its database. */
  enum Access {
    JDBC,
    JPA,
    MYBATIS,
    LAZY_JDBC,
    LAZY_JPA
  }

  /** The statements of MyBatis, which caches a query's result until its session writes. */
  interface Accounts {
    @Select("SELECT balance FROM account WHERE id = #{id}")
    int balance(int id);

    @Update("UPDATE account SET balance = #{balance} WHERE id = 1")
    void store(int balance);
  }

  @Configuration(proxyBeanMethods = false)
  @EnableTransactionManagement
  @ImportAutoConfiguration({
    LockAutoConfiguration.class,
    LockAnnotationAutoConfiguration.class,
    FencingAutoConfiguration.class
  })
  @Import(Bank.class)
  static class Beans {
    @Bean
    PlatformTransactionManager transactions(
        DataSource database, ObjectProvider<EntityManagerFactory> jpa) {
      EntityManagerFactory unit = jpa.getIfAvailable();
      return unit == null ? new JdbcTransactionManager(database) : new JpaTransactionManager(unit);
    }
  }

  final HikariDataSource pool = new HikariDataSource();
  final ConfigurableApplicationContext context;
  final Bank bank;
  final LockClient locks;
  final JdbcTemplate jdbc;
  private final @Nullable Accounts mapper;
  private final @Nullable EntityManager entities;

  BankApplication(String url, Access access, String... properties) {
    pool.setJdbcUrl(url);
    pool.setMinimumIdle(0);
    pool.setAutoCommit(access != Access.LAZY_JPA);
    new JdbcTemplate(pool)
        .execute("CREATE TABLE IF NOT EXISTS account (id INT PRIMARY KEY, balance INT)");
    boolean hasJpa = access == Access.JPA || access == Access.LAZY_JPA;
    ApplicationContextInitializer<GenericApplicationContext> database =
        beans -> {
          DataSource source =
              access == Access.LAZY_JDBC ? new LazyConnectionDataSourceProxy(pool) : pool;
          beans.registerBean(DataSource.class, () -> source);
          if (hasJpa) {
            beans.registerBean(
                LocalContainerEntityManagerFactoryBean.class,
                () -> persistenceUnit(beans.getBean(DataSource.class)));
          }
        };
    context =
        new SpringApplicationBuilder(Beans.class)
            .web(WebApplicationType.NONE)
            .initializers(database)
            .properties("holdfast.lock.fencing.initialize-schema=always")
            .run(Stream.of(properties).map(each -> "--" + each).toArray(String[]::new));
    bank = context.getBean(Bank.class);
    locks = context.getBean(LockClient.class);
    jdbc = new JdbcTemplate(context.getBean(DataSource.class));
    entities =
        hasJpa
            ? SharedEntityManagerCreator.createSharedEntityManager(
                context.getBean(EntityManagerFactory.class))
            : null;
    mapper = access == Access.MYBATIS ? mapperOf(context.getBean(DataSource.class)) : null;
    reset();
  }

  private static Accounts mapperOf(DataSource database) {
    var settings =
        new org.apache.ibatis.session.Configuration(
            new Environment("bank", new SpringManagedTransactionFactory(), database));
    settings.addMapper(Accounts.class);
    return new SqlSessionTemplate(new SqlSessionFactoryBuilder().build(settings))
        .getMapper(Accounts.class);
  }

  private LocalContainerEntityManagerFactoryBean persistenceUnit(DataSource database) {
    LocalContainerEntityManagerFactoryBean unit = new LocalContainerEntityManagerFactoryBean();
    unit.setDataSource(database);
    unit.setManagedTypes(PersistenceManagedTypes.of(Account.class.getName()));
    unit.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
    unit.setJpaPropertyMap(
        Map.of("hibernate.connection.provider_disables_autocommit", !pool.isAutoCommit()));
    return unit;
  }

  void reset() {
    bank.inTransaction(() -> {
      jdbc.update("DELETE FROM account");
      jdbc.update("INSERT INTO account VALUES (1, 0), (2, 0)");
    });
  }

  int balance() {
    return balance(1);
  }

  int balance(int id) {
    if (mapper != null) {
      return mapper.balance(id);
    }
    return entities == null
        ? jdbc.queryForObject("SELECT balance FROM account WHERE id = ?", Integer.class, id)
        : entities.find(Account.class, id).balance;
  }

  void deposit() {
    if (mapper != null) {
      mapper.store(balance() + 1);
    } else if (entities == null) {
      jdbc.update("UPDATE account SET balance = ? WHERE id = 1", balance() + 1);
    } else {
      entities.find(Account.class, 1).balance++;
    }
  }

  /** Creates an account with JPA, which writes the row at the next flush. */
  void open(int id) {
    Account account = new Account();
    account.id = id;
    entities.persist(account);
  }

  /** Returns work that first reads the other account. */
  Runnable afterARead(Runnable work) {
    return () -> {
      balance(2);
      work.run();
    };
  }

  /** Takes the lock away from its holder, and waits until the holder knows that. */
  void loseLock() {
    locks.admin().forceRelease("account");
    await()
        .pollDelay(Duration.ZERO)
        .atMost(Duration.ofMinutes(1))
        .until(() -> locks.admin().localLeases().isEmpty());
  }

  /** Runs the work, and returns the findings that it has added. */
  List<Finding> findingsOf(Runnable work) {
    List<Finding> earlier = findings();
    work.run();
    return findings().stream().filter(each -> !earlier.contains(each)).toList();
  }

  List<Finding> findings() {
    return context.getBean(Mistakes.class).findings();
  }

  static void under(Lock lock, Runnable work) {
    lock.lock();
    try {
      work.run();
    } finally {
      lock.unlock();
    }
  }

  /** Locks until the transaction has completed, which is the usual repair of an early unlock. */
  @SuppressWarnings("LockNotBeforeTry") // The callback unlocks.
  static void untilCompletion(Lock lock, Runnable work) {
    lock.lock();
    TransactionSynchronizationManager.registerSynchronization(
        new TransactionSynchronization() {
          @Override
          public void afterCompletion(int status) {
            lock.unlock();
          }
        });
    work.run();
  }

  static void afterCommit(Runnable work) {
    TransactionSynchronizationManager.registerSynchronization(
        new TransactionSynchronization() {
          @Override
          public void afterCommit() {
            work.run();
          }
        });
  }

  @Override
  public void close() {
    context.close();
    pool.close();
  }
}
