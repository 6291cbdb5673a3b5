package io.holdfast.lock.spring.fencing.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.lock.spring.DistributedLock;
import jakarta.persistence.Cacheable;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.CacheNamespace;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.mapping.Environment;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.SqlSessionFactory;
import org.apache.ibatis.session.SqlSessionFactoryBuilder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.mybatis.spring.transaction.SpringManagedTransactionFactory;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A fenced holder that is alone writes the same rows to the same databases as an unfenced one. */
@ExtendWith(OutputCaptureExtension.class)
class DatabaseChoiceTest {

  enum Routing {
    NONE,
    AT_BEGIN,
    LAZY_PROXY,
    LAZY_HIBERNATE
  }

  enum Cache {
    NONE,
    JPA,
    MYBATIS
  }

  /** What the caller has opened before the lock. */
  enum Scope {
    NOTHING,
    VIEW,
    VIEW_THAT_HAS_READ,
    TRANSACTION,
    TRANSACTION_THAT_HAS_READ
  }

  /** Which database is down. */
  enum Outage {
    NONE,
    REPORTS,
    DEFAULT_TENANT
  }

  @Entity(name = "purchase")
  @Cacheable
  static class Purchase {
    @Id int id;
  }

  @CacheNamespace
  interface Totals {
    @Select("SELECT COUNT(*) FROM purchase")
    int count();
  }

  static class Shop {
    @DistributedLock(name = "shop")
    public void plain(Runnable work) {
      work.run();
    }

    @DistributedLock(name = "shop", fenced = true)
    public void fenced(Runnable work) {
      work.run();
    }

    @Transactional
    @DistributedLock(name = "shop")
    public void plainInTransaction(Runnable work) {
      work.run();
    }

    @Transactional
    @DistributedLock(name = "shop", fenced = true)
    public void fencedInTransaction(Runnable work) {
      work.run();
    }
  }

  static class Database extends DriverManagerDataSource {
    final JdbcTemplate direct;
    boolean autoCommit = true;
    boolean isDown;
    int requests;

    Database(String name) {
      super("jdbc:h2:mem:choice-" + name + ";DB_CLOSE_DELAY=-1");
      direct = new JdbcTemplate(new DriverManagerDataSource(getUrl()));
      direct.execute("CREATE TABLE IF NOT EXISTS purchase (id INT)");
    }

    @Override
    public Connection getConnection() throws SQLException {
      requests++;
      if (isDown) {
        throw new SQLException("Connection refused", "08001");
      }
      Connection connection = super.getConnection();
      connection.setAutoCommit(autoCommit);
      return connection;
    }
  }

  class Router extends AbstractRoutingDataSource {
    @Override
    protected Object determineCurrentLookupKey() {
      return tenant;
    }
  }

  private record Outcome(
      boolean hasFailed, int rowsOfFirst, int rowsOfSecond, int requestsOfReports) {}

  private final Database first = new Database("first");
  private final Database second = new Database("second");
  private final Database reports = new Database("reports");
  private String tenant;

  static Stream<Arguments> applications() {
    return Stream.of(Routing.values())
        .flatMap(routing -> Stream.of(Cache.values()).map(cache -> Arguments.of(routing, cache)));
  }

  @ParameterizedTest
  @MethodSource("applications")
  @Tag("ci")
  void holderThatIsAlone_usesTheSameDatabasesAsWithoutFencing(
      Routing routing, Cache cache, CapturedOutput output) {
    String twin = "unfenced-writer:" + Shop.class.getName() + ".plain";
    Bank.application()
        .withPropertyValues(
            "holdfast.lock.accepted-mistakes=shop," + twin + "," + twin + "InTransaction")
        .withBean(Shop.class)
        .withInitializer(context -> register((GenericApplicationContext) context, routing, cache))
        .run(context -> {
          Shop shop = context.getBean(Shop.class);
          assertThat(buy(context, Scope.VIEW, shop::plain))
              .isEqualTo(
                  routing == Routing.NONE
                      ? new Outcome(false, 1, 0, 0)
                      : new Outcome(false, 0, 1, 0));
          for (Outage outage : Outage.values()) {
            reports.isDown = outage == Outage.REPORTS;
            first.isDown = outage == Outage.DEFAULT_TENANT;
            for (Scope scope : Scope.values()) {
              assertThat(buy(context, scope, shop::fenced))
                  .as("in %s, outage %s", scope, outage)
                  .isEqualTo(buy(context, scope, shop::plain));
              assertThat(buy(context, scope, shop::fencedInTransaction))
                  .as("transactional in %s, outage %s", scope, outage)
                  .isEqualTo(buy(context, scope, shop::plainInTransaction));
            }
          }
        });
    // Locked code reads past Hibernate's cache, so only that of MyBatis needs a warning.
    assertThat(output.getAll().contains("has a second-level")).isEqualTo(cache == Cache.MYBATIS);
  }

  /** Calls a method that chooses its tenant and saves an entity. */
  private Outcome buy(ApplicationContext context, Scope scope, Consumer<Runnable> method) {
    EntityManagerFactory jpa = context.getBean("shopJpa", EntityManagerFactory.class);
    EntityManager entities = SharedEntityManagerCreator.createSharedEntityManager(jpa);
    TransactionTemplate transaction =
        new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
    Runnable call =
        () -> {
          if (scope == Scope.VIEW_THAT_HAS_READ || scope == Scope.TRANSACTION_THAT_HAS_READ) {
            entities.find(Purchase.class, -1);
          }
          method.accept(() -> {
            tenant = "second";
            transaction.executeWithoutResult(status -> entities.persist(new Purchase()));
          });
        };
    tenant = null;
    reports.requests = 0;
    Throwable failure =
        catchThrowable(() -> {
          switch (scope) {
            case NOTHING -> call.run();
            case VIEW, VIEW_THAT_HAS_READ -> inView(jpa, call);
            case TRANSACTION, TRANSACTION_THAT_HAS_READ ->
                transaction.executeWithoutResult(status -> call.run());
          }
        });
    return new Outcome(
        failure != null,
        first.direct.update("DELETE FROM purchase"),
        second.direct.update("DELETE FROM purchase"),
        reports.requests);
  }

  private static void inView(EntityManagerFactory jpa, Runnable work) {
    try (EntityManager entities = jpa.createEntityManager()) {
      TransactionSynchronizationManager.bindResource(jpa, new EntityManagerHolder(entities));
      work.run();
    } finally {
      TransactionSynchronizationManager.unbindResource(jpa);
    }
  }

  private void register(GenericApplicationContext context, Routing routing, Cache cache) {
    context.registerBean(
        "shopData", DataSource.class, () -> routed(routing), bean -> bean.setPrimary(true));
    context.registerBean("reportsData", DataSource.class, () -> reports);
    for (String name : List.of("shop", "reports")) {
      Supplier<DataSource> database = () -> context.getBean(name + "Data", DataSource.class);
      context.registerBean(
          name + "Jpa",
          LocalContainerEntityManagerFactoryBean.class,
          () -> jpa(database.get(), routing, cache));
      if (cache == Cache.MYBATIS) {
        context.registerBean(
            name + "MyBatis", SqlSessionFactory.class, () -> myBatis(database.get()));
      }
    }
    context.registerBean(
        JpaTransactionManager.class,
        () -> new JpaTransactionManager(context.getBean("shopJpa", EntityManagerFactory.class)));
  }

  private DataSource routed(Routing routing) {
    first.autoCommit = routing != Routing.LAZY_HIBERNATE;
    second.autoCommit = first.autoCommit;
    Router router = new Router();
    router.setTargetDataSources(Map.of("first", first, "second", second));
    router.setDefaultTargetDataSource(first);
    router.afterPropertiesSet();
    return switch (routing) {
      case NONE -> first;
      case AT_BEGIN, LAZY_HIBERNATE -> router;
      case LAZY_PROXY -> new LazyConnectionDataSourceProxy(router);
    };
  }

  private static LocalContainerEntityManagerFactoryBean jpa(
      DataSource database, Routing routing, Cache cache) {
    LocalContainerEntityManagerFactoryBean jpa = new LocalContainerEntityManagerFactoryBean();
    jpa.setDataSource(database);
    jpa.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
    jpa.setManagedTypes(PersistenceManagedTypes.of(Purchase.class.getName()));
    jpa.setJpaPropertyMap(
        Map.of(
            "hibernate.connection.provider_disables_autocommit",
            routing == Routing.LAZY_HIBERNATE,
            "hibernate.cache.use_second_level_cache",
            cache == Cache.JPA,
            "jakarta.persistence.sharedCache.mode",
            "ENABLE_SELECTIVE",
            "hibernate.cache.region.factory_class",
            "jcache",
            "hibernate.javax.cache.missing_cache_strategy",
            "create"));
    return jpa;
  }

  private static SqlSessionFactory myBatis(DataSource database) {
    Configuration settings =
        new Configuration(new Environment("test", new SpringManagedTransactionFactory(), database));
    settings.addMapper(Totals.class);
    return new SqlSessionFactoryBuilder().build(settings);
  }
}
