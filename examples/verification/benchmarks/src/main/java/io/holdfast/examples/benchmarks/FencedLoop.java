package io.holdfast.examples.benchmarks;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.examples.launch.Postgres;
import io.holdfast.lock.spring.DistributedLock;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.PersistenceContext;
import java.util.List;
import java.util.Map;
import java.util.function.ObjIntConsumer;
import javax.sql.DataSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

/**
 * How the time of one JPA transaction grows with its fenced calls, and what the checks for mistakes
 * add. Each call changes one entity. The time includes the commit and the release of the locks.
 */
final class FencedLoop implements Case {

  /** One way to run the loop. */
  private record Run(String policy, int calls, Importer importer) {
    String name() {
      return nameOf(policy, calls);
    }
  }

  private static final String WARN = "warn";
  private static final String OFF = "off";

  /** A service with one persistence unit. */
  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  @EnableTransactionManagement
  @Import({Prices.class, Importer.class})
  static class Application {

    @Bean
    DataSource dataSource(@Value("${spring.datasource.url}") String url) {
      HikariDataSource pool = new HikariDataSource();
      pool.setJdbcUrl(url);
      return pool;
    }

    @Bean
    LocalContainerEntityManagerFactoryBean persistenceUnit(DataSource dataSource) {
      LocalContainerEntityManagerFactoryBean unit = new LocalContainerEntityManagerFactoryBean();
      unit.setDataSource(dataSource);
      unit.setManagedTypes(PersistenceManagedTypes.of(Item.class.getName()));
      unit.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
      unit.setJpaPropertyMap(Map.of("hibernate.jdbc.batch_size", 500));
      return unit;
    }

    @Bean
    PlatformTransactionManager transactionManager(EntityManagerFactory unit) {
      return new JpaTransactionManager(unit);
    }
  }

  /** Has no version attribute, so the checks must find out where it was loaded. */
  @Entity(name = "item")
  static class Item {
    @Id int id;
    int price;
  }

  /** The fenced calls of the loop. */
  static class Prices {

    @SuppressWarnings("NullAway.Init") // Spring injects it.
    @PersistenceContext
    private EntityManager entities;

    @Transactional
    @DistributedLock(name = "catalog", fenced = true)
    public void raise(Item item) {
      item.price++;
    }

    @Transactional
    @DistributedLock(name = "item", key = "#{#p0}", fenced = true, allowInTransaction = true)
    public void loadAndRaise(int id) {
      entities.find(Item.class, id).price++;
    }
  }

  /** Begins the transaction. */
  static class Importer {

    private final Prices prices;

    @SuppressWarnings("NullAway.Init") // Spring injects it.
    @PersistenceContext
    private EntityManager entities;

    Importer(Prices prices) {
      this.prices = prices;
    }

    @Transactional
    @DistributedLock(name = "catalog", fenced = true)
    public void withOneLock(int calls) {
      entities
          .createQuery("from item where id < :calls", Item.class)
          .setParameter("calls", calls)
          .getResultList()
          .forEach(prices::raise);
    }

    @Transactional
    public void withALockForEachRow(int calls) {
      for (int id = 0; id < calls; id++) {
        prices.loadAndRaise(id);
      }
    }
  }

  @Override
  public String title() {
    return "many fenced calls in one transaction";
  }

  @Override
  public void run(Lab lab, Report report) throws Exception {
    // Hibernate would otherwise print its startup messages through java.util.logging.
    System.setProperty("org.jboss.logging.provider", "slf4j");
    int few = lab.effort() == Effort.SMOKE ? 10 : 1_000;
    int many = 10 * few;
    try (Postgres database = Postgres.start();
        ConfigurableApplicationContext warn = start(WARN, database, lab);
        ConfigurableApplicationContext off = start(OFF, database, lab)) {
      JdbcTemplate jdbc = new JdbcTemplate(warn.getBean(DataSource.class));
      jdbc.execute("CREATE TABLE item (id INT PRIMARY KEY, price INT)");
      jdbc.update("INSERT INTO item SELECT n, 0 FROM generate_series(0, ?) n", many - 1);
      List<Run> runs =
          List.of(
              new Run(WARN, few, warn.getBean(Importer.class)),
              new Run(OFF, few, off.getBean(Importer.class)),
              new Run(WARN, many, warn.getBean(Importer.class)),
              new Run(OFF, many, off.getBean(Importer.class)));
      int rounds = lab.effort().fewRounds();
      report(measure("one lock", Importer::withOneLock, runs, rounds), few, many, report);
      report(
          measure("a lock for each row", Importer::withALockForEachRow, runs, rounds),
          few,
          many,
          report);
    }
  }

  private static ConfigurableApplicationContext start(String policy, Postgres database, Lab lab) {
    return SpringApplication.run(
        Application.class,
        "--spring.datasource.url=" + database.url(),
        "--holdfast.lock.mistakes=" + policy,
        "--holdfast.lock.redis.uri=" + lab.real().uri(),
        "--holdfast.lock.fencing.initialize-schema=always");
  }

  private static Series measure(
      String locks, ObjIntConsumer<Importer> loop, List<Run> runs, int rounds) throws Exception {
    runs.forEach(warmUp -> loop.accept(warmUp.importer(), warmUp.calls()));
    Series time = new Series("fenced calls in one transaction, with " + locks, "ms");
    Rounds.interleave(
        rounds,
        runs,
        run -> {
          long start = System.nanoTime();
          loop.accept(run.importer(), run.calls());
          time.add(run.name(), (System.nanoTime() - start) / 1e6);
        });
    return time;
  }

  private static void report(Series time, int few, int many, Report report) {
    report.add(time);
    report.add(
        Row.measured(
            "%s: %s calls against %s".formatted(time.title(), many, few),
            Report.times(time.ratio(nameOf(WARN, many), nameOf(WARN, few))),
            Report.medians(time)));
    for (int calls : List.of(few, many)) {
      report.add(
          Row.measured(
              "%s: %s calls, warn against off".formatted(time.title(), calls),
              Report.times(time.ratio(nameOf(WARN, calls), nameOf(OFF, calls))),
              ""));
    }
  }

  private static String nameOf(String policy, int calls) {
    return calls + " with " + policy;
  }
}
