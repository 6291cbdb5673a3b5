package io.holdfast.lock.spring.entities;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;
import static org.mockito.Mockito.withSettings;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.autoconfigure.LockAnnotationAutoConfiguration;
import io.holdfast.lock.spring.autoconfigure.LockAutoConfiguration;
import io.holdfast.lock.spring.autoconfigure.LockSetupException;
import io.holdfast.lock.spring.enhanced.EnhancedModel;
import io.holdfast.lock.spring.entities.Model.Receipt;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.spi.PersistenceProvider;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import javax.sql.DataSource;
import net.bytebuddy.ByteBuddy;
import org.hibernate.Session;
import org.hibernate.engine.spi.SelfDirtinessTracker;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.orm.jpa.EntityManagerFactoryInfo;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.support.OpenEntityManagerInViewInterceptor;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Persistence units that differ from Spring Boot's default. */
@SpringBootTest(
    classes = PersistenceUnitsTest.Application.class,
    webEnvironment = WebEnvironment.NONE)
@DirtiesContext
@Tag("ci")
class PersistenceUnitsTest {

  @Configuration(proxyBeanMethods = false)
  @ImportAutoConfiguration({LockAutoConfiguration.class, LockAnnotationAutoConfiguration.class})
  @EnableTransactionManagement
  @Import(Locked.class)
  static class Application {

    /** Gets the persistence unit of each test. */
    @Bean
    JpaTransactionManager transactions() {
      return new JpaTransactionManager(mock(EntityManagerFactory.class));
    }
  }

  static class Locked {

    @DistributedLock("receipt")
    public void run(Runnable work) {
      work.run();
    }

    @DistributedLock("receipt")
    @Transactional
    public void inTransaction(Object argument, Runnable work) {
      work.run();
    }
  }

  private static final Map<String, String> RETURNS_CONNECTIONS =
      Map.of(
          "hibernate.connection.handling_mode",
          "DELAYED_ACQUISITION_AND_RELEASE_AFTER_TRANSACTION");

  @Autowired private Locked locked;
  @Autowired private JpaTransactionManager transactions;
  private final List<Unit> units = new ArrayList<>();
  private final List<HikariDataSource> pools = new ArrayList<>();

  /** The database that a routing data source chooses. */
  private String route = "first";

  /** A persistence unit with the entity manager of a request. */
  private final class Unit {
    final EntityManagerFactory factory;
    final EntityManager entities;

    Unit(DataSource database, Map<String, String> properties, String... types) {
      LocalContainerEntityManagerFactoryBean jpa = new LocalContainerEntityManagerFactoryBean();
      jpa.setDataSource(database);
      jpa.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
      jpa.setManagedTypes(PersistenceManagedTypes.of(types));
      jpa.setJpaPropertyMap(properties);
      jpa.afterPropertiesSet();
      factory = jpa.getObject();
      entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
      transactions.setEntityManagerFactory(factory);
      units.add(this);
    }

    Receipt receipt() {
      return entities.find(Receipt.class, 1);
    }
  }

  private Unit unit(DataSource database, Map<String, String> properties) {
    return new Unit(database, properties, Receipt.class.getName());
  }

  /** Returns a database with one receipt. */
  private HikariDataSource database(int amount) {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl("jdbc:h2:mem:" + UUID.randomUUID());
    pools.add(pool);
    execute(pool, "CREATE TABLE receipt (id INT PRIMARY KEY, amount INT) AS SELECT 1, " + amount);
    return pool;
  }

  /** Connects at the first statement, to the database that {@link #route} names. */
  private DataSource routing(DataSource first, DataSource second) {
    AbstractRoutingDataSource routing =
        new AbstractRoutingDataSource() {
          @Override
          protected Object determineCurrentLookupKey() {
            return route;
          }
        };
    routing.setTargetDataSources(Map.of("first", first, "second", second));
    routing.afterPropertiesSet();
    return new LazyConnectionDataSourceProxy(routing);
  }

  private static void execute(DataSource database, String sql) {
    new JdbcTemplate(database).execute(sql);
  }

  private static int number(DataSource database, String query) {
    return new JdbcTemplate(database).queryForObject(query, Integer.class);
  }

  private static int amountIn(DataSource database) {
    return number(database, "SELECT amount FROM public.receipt");
  }

  @AfterEach
  void close() {
    units.forEach(unit -> unit.factory.close());
    pools.forEach(HikariDataSource::close);
  }

  private void inRequest(Runnable work) {
    for (Unit unit : units) {
      TransactionSynchronizationManager.bindResource(
          unit.factory, new EntityManagerHolder(unit.factory.createEntityManager()));
    }
    try {
      work.run();
    } finally {
      for (Unit unit : units) {
        Object holder = TransactionSynchronizationManager.unbindResource(unit.factory);
        ((EntityManagerHolder) holder).getEntityManager().close();
      }
    }
  }

  private void inTransaction(Runnable work) {
    new TransactionTemplate(transactions).executeWithoutResult(status -> work.run());
  }

  @Test
  void twoUnits_bothReturnTheStoredRows() {
    Unit other = unit(database(0), Map.of());
    Unit unit = unit(database(0), Map.of());

    inRequest(() -> {
      units.forEach(Unit::receipt);
      pools.forEach(pool -> execute(pool, "UPDATE receipt SET amount = 5"));
      locked.inTransaction(null, () -> unit.receipt().amount += other.receipt().amount);
    });

    assertThat(amountIn(pools.get(1))).isEqualTo(10);
  }

  @Test
  void unitThatReturnsConnections_keepsNoneAfterALookup() {
    HikariDataSource pool = database(0);
    Unit unit = unit(pool, RETURNS_CONNECTIONS);
    Runnable lookup =
        () -> {
          assertThat(unit.receipt().amount).isEqualTo(5);
          assertThat(pool.getHikariPoolMXBean().getActiveConnections()).isZero();
        };

    inRequest(() -> {
      unit.receipt();
      execute(pool, "UPDATE receipt SET amount = 5");
      locked.run(lookup);
    });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shard_thatIsChosenInsideTheTransaction_getsItsOwnRow(boolean isArgument) {
    Unit unit = unit(routing(database(1000), database(0)), RETURNS_CONNECTIONS);

    inRequest(() -> {
      route = "second";
      Receipt early = unit.receipt();
      route = "first";
      locked.inTransaction(
          isArgument ? early : null,
          () -> {
            route = "second";
            unit.receipt().amount++;
          });
    });

    assertThat(pools).extracting(PersistenceUnitsTest::amountIn).containsExactly(1000, 1);
  }

  /** Loads the receipt of a tenant, whose schema each transaction has to choose. */
  private Receipt receiptOfTenant(Unit unit) {
    execute(
        pools.get(0), "CREATE SCHEMA tenant; CREATE TABLE tenant.receipt AS SELECT 1 id, 0 amount");
    choose(unit, "tenant");
    Receipt early = unit.receipt();
    choose(unit, "public");
    return early;
  }

  private static void choose(Unit unit, String schema) {
    unit.entities
        .unwrap(Session.class)
        .doWork(jdbc -> jdbc.setSchema(schema.toUpperCase(Locale.ROOT)));
  }

  @Test
  void schema_thatIsChosenInsideTheTransaction_getsItsOwnRow() {
    DataSource database = database(1000);
    Unit unit = unit(database, Map.of());

    inRequest(() -> {
      receiptOfTenant(unit);
      locked.inTransaction(
          null,
          () -> {
            choose(unit, "tenant");
            unit.receipt().amount++;
          });
    });

    assertThat(number(database, "SELECT amount FROM tenant.receipt")).isOne();
  }

  @Test
  void argument_thatWasReadInAnotherSchemaThanTheMethodChooses_isRefused() {
    Unit unit = unit(database(1000), Map.of());

    inRequest(() -> {
      Receipt early = receiptOfTenant(unit);

      WalletFixture.assertRefused(
          "before the method chose its schema",
          () -> locked.inTransaction(early, () -> choose(unit, "tenant")));
    });
  }

  /** The second database is a replica that has not got the first deposit yet. */
  private Receipt afterOwnDeposit(Unit unit) {
    inTransaction(() -> unit.receipt().amount += 10);
    route = "second";
    return unit.receipt();
  }

  @Test
  void replica_outsideTransactions_losesNoDeposit() {
    Unit unit = unit(routing(database(0), database(0)), RETURNS_CONNECTIONS);

    inRequest(() -> {
      afterOwnDeposit(unit);
      locked.inTransaction(
          null,
          () -> {
            route = "first";
            unit.receipt().amount += 10;
          });
    });

    assertThat(amountIn(pools.get(0))).isEqualTo(20);
  }

  @Test
  void valueThatALookupHasReadFromAReplica_isNotWrittenAfterTheRelease() {
    Unit unit = unit(routing(database(0), database(0)), RETURNS_CONNECTIONS);

    inRequest(() -> {
      Receipt early = afterOwnDeposit(unit);
      locked.run(unit::receipt);
      route = "first";

      WalletFixture.assertRefused(
          "has changed in [amount]", () -> inTransaction(() -> early.amount++));
    });
  }

  @Test
  void lookup_inAReadOnlyTransactionOfAReplica_doesNotPermitTheWrite() {
    Unit unit = unit(routing(database(0), database(0)), RETURNS_CONNECTIONS);
    TransactionTemplate readOnly = new TransactionTemplate(transactions);
    readOnly.setReadOnly(true);

    inRequest(() -> {
      Receipt early = unit.receipt();
      execute(pools.get(0), "UPDATE receipt SET amount = 5");
      Runnable deposit =
          () -> {
            route = "second";
            readOnly.execute(status -> unit.receipt());
            route = "first";
            inTransaction(() -> early.amount++);
          };

      WalletFixture.assertRefused("has changed in [amount]", () -> locked.run(deposit));
    });
  }

  @Test
  void enhancedEntity_withAnImmutableParent_keepsTheParentsValues() throws Exception {
    DataSource database = database(0);
    execute(database, "CREATE TABLE tariff (id INT PRIMARY KEY, price INT) AS SELECT 1, 700");
    execute(
        database,
        "CREATE TABLE ride (id INT PRIMARY KEY, tariff_id INT, price INT) AS SELECT 1, 1, 0");
    execute(database, "INSERT INTO ride VALUES (0, NULL, 0)");
    Unit unit = new Unit(database, Map.of(), EnhancedModel.load());

    inRequest(() -> {
      unit.entities.createQuery("FROM Ride WHERE id = 0").getSingleResult(); // Rides come first.
      EnhancedModel.Billable ride =
          unit.entities
              .createQuery("FROM Ride WHERE id = 1", EnhancedModel.Billable.class)
              .getSingleResult();
      assertThat(ride).isInstanceOf(SelfDirtinessTracker.class);
      assertThat(ride.quote()).isEqualTo(700);
      locked.inTransaction(ride, ride::bill);
      assertThat(number(database, "SELECT price FROM ride WHERE id = 1")).isEqualTo(700);

      execute(database, "UPDATE ride SET price = price + 1");
      locked.inTransaction(ride, ride::bill);
      assertThat(number(database, "SELECT price FROM ride WHERE id = 1")).isEqualTo(1401);
    });
  }

  @Test
  void otherProvider_withOpenInView_failsTheStart() {
    assertStartFails(mock(PersistenceProvider.class), "PersistenceProvider");
  }

  @Test
  void untestedMajorVersionOfHibernate_withOpenInView_failsTheStart() throws Exception {
    ClassLoader future =
        new ClassLoader(getClass().getClassLoader()) {
          {
            definePackage("org.hibernate.future", null, null, null, null, "8.0.0", null, null);
          }

          @Override
          protected Class<?> findClass(String name) {
            byte[] code =
                new ByteBuddy().subclass(PersistenceProvider.class).name(name).make().getBytes();
            return defineClass(name, code, 0, code.length);
          }
        };
    Object provider =
        future.loadClass("org.hibernate.future.Provider").getConstructor().newInstance();

    assertStartFails((PersistenceProvider) provider, "Hibernate 8.0.0");
  }

  private static void assertStartFails(PersistenceProvider provider, String name) {
    EntityManagerFactory factory =
        mock(
            EntityManagerFactory.class,
            withSettings().extraInterfaces(EntityManagerFactoryInfo.class));
    when(((EntityManagerFactoryInfo) factory).getPersistenceProvider()).thenReturn(provider);
    OpenEntityManagerInViewInterceptor interceptor = new OpenEntityManagerInViewInterceptor();
    interceptor.setEntityManagerFactory(factory);

    new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(LockAutoConfiguration.class))
        .withPropertyValues("holdfast.lock.embedded=true")
        .withBean(
            "openEntityManagerInViewInterceptor",
            OpenEntityManagerInViewInterceptor.class,
            () -> interceptor)
        .run(context ->
            assertThat(context)
                .getFailure()
                .isInstanceOf(LockSetupException.class)
                .hasMessageContaining(name)
                .hasMessageEndingWith("Set spring.jpa.open-in-view=false."));
  }

  @Test
  void otherProvider_withTheApplicationsOwnFilter_refusesTheLock() {
    EntityManager other = mock(EntityManager.class);
    when(other.isOpen()).thenReturn(true);
    TransactionSynchronizationManager.bindResource(this, new EntityManagerHolder(other));
    try {
      assertThatIllegalStateException()
          .isThrownBy(() -> locked.run(() -> {}))
          .withMessageContaining("OpenEntityManagerInViewFilter");
    } finally {
      TransactionSynchronizationManager.unbindResource(this);
    }
  }
}
