package io.holdfast.lock.spring.entities;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;
import static org.mockito.Mockito.withSettings;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.lock.spring.autoconfigure.LockAutoConfiguration;
import io.holdfast.lock.spring.autoconfigure.LockSetupException;
import io.holdfast.lock.spring.entities.Model.Receipt;
import io.holdfast.lock.spring.internal.jpa.FreshEntities;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.spi.PersistenceProvider;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.EntityManagerFactoryInfo;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.support.OpenEntityManagerInViewInterceptor;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Persistence units that differ from Spring Boot's default. */
@Tag("ci")
class PersistenceUnitsTest {

  private final List<Unit> units = new ArrayList<>();

  /** A database with one receipt, which the entity manager of a request has loaded. */
  private final class Unit {
    final HikariDataSource pool = new HikariDataSource();
    final JdbcTemplate jdbc = new JdbcTemplate(pool);
    final EntityManagerFactory factory;
    final EntityManager inView;
    final Receipt receipt;

    Unit(Map<String, String> properties) {
      pool.setJdbcUrl("jdbc:h2:mem:" + UUID.randomUUID());
      jdbc.execute("CREATE TABLE receipt (id INT PRIMARY KEY, amount INT) AS SELECT 1, 0");
      LocalContainerEntityManagerFactoryBean jpa = new LocalContainerEntityManagerFactoryBean();
      jpa.setDataSource(pool);
      jpa.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
      jpa.setManagedTypes(PersistenceManagedTypes.of(Receipt.class.getName()));
      jpa.setJpaPropertyMap(properties);
      jpa.afterPropertiesSet();
      factory = jpa.getObject();
      inView = factory.createEntityManager();
      units.add(this);
      receipt = inView.find(Receipt.class, 1);
      jdbc.update("UPDATE receipt SET amount = 5");
    }

    void inTransaction(Runnable work) {
      new TransactionTemplate(new JpaTransactionManager(factory))
          .executeWithoutResult(status -> work.run());
    }
  }

  @AfterEach
  void close() {
    for (Unit unit : units) {
      unit.inView.close();
      unit.factory.close();
      unit.pool.close();
    }
  }

  private void inRequest(Runnable work) {
    for (Unit unit : units) {
      TransactionSynchronizationManager.bindResource(
          unit.factory, new EntityManagerHolder(unit.inView));
    }
    try {
      work.run();
    } finally {
      units.forEach(unit -> TransactionSynchronizationManager.unbindResource(unit.factory));
    }
  }

  private static void afterLock() {
    FreshEntities.refresh("receipt");
  }

  private Unit unitThatReturnsConnections() {
    return new Unit(
        Map.of(
            "hibernate.connection.handling_mode",
            "DELAYED_ACQUISITION_AND_RELEASE_AFTER_TRANSACTION"));
  }

  @Test
  void twoUnits_areBothUpdated() {
    List<Receipt> receipts = List.of(new Unit(Map.of()).receipt, new Unit(Map.of()).receipt);

    inRequest(PersistenceUnitsTest::afterLock);

    assertThat(receipts).extracting("amount").containsExactly(5, 5);
  }

  @Test
  void unitInATransaction_isLeftAlone() {
    Unit unit = new Unit(Map.of());

    inRequest(() -> unit.inTransaction(PersistenceUnitsTest::afterLock));

    assertThat(unit.receipt.amount).isZero();
  }

  @Test
  void unitThatReturnsConnections_keepsNone() {
    Unit unit = unitThatReturnsConnections();

    inRequest(PersistenceUnitsTest::afterLock);

    assertThat(unit.receipt.amount).isEqualTo(5);
    assertThat(unit.pool.getHikariPoolMXBean().getActiveConnections()).isZero();
  }

  @Test
  void unitThatReturnsConnections_duringTheTransactionOfAnother_keepsNone() {
    Unit unit = unitThatReturnsConnections();
    Unit other = new Unit(Map.of());

    inRequest(() -> other.inTransaction(PersistenceUnitsTest::afterLock));

    assertThat(unit.receipt.amount).isEqualTo(5);
    assertThat(unit.pool.getHikariPoolMXBean().getActiveConnections()).isZero();
  }

  @Test
  void failedComparison_throwsSpringsExceptionAndEndsItsTransaction() {
    Unit unit = new Unit(Map.of());
    unit.jdbc.execute("DROP TABLE receipt");

    assertThatThrownBy(() -> inRequest(PersistenceUnitsTest::afterLock))
        .isInstanceOf(DataAccessException.class);

    assertThat(unit.inView.getTransaction().isActive()).isFalse();
  }

  @Test
  void otherProvider_withOpenInView_failsTheStart() {
    EntityManagerFactory factory =
        mock(
            EntityManagerFactory.class,
            withSettings().extraInterfaces(EntityManagerFactoryInfo.class));
    when(((EntityManagerFactoryInfo) factory).getPersistenceProvider())
        .thenReturn(mock(PersistenceProvider.class));
    OpenEntityManagerInViewInterceptor interceptor = new OpenEntityManagerInViewInterceptor();
    interceptor.setEntityManagerFactory(factory);

    new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(LockAutoConfiguration.class))
        .withPropertyValues("holdfast.lock.embedded=true")
        .withBean(
            "openEntityManagerInViewInterceptor",
            OpenEntityManagerInViewInterceptor.class,
            () -> interceptor)
        .run(
            context ->
                assertThat(context)
                    .getFailure()
                    .isInstanceOf(LockSetupException.class)
                    .hasMessageEndingWith("Set spring.jpa.open-in-view=false."));
  }

  @Test
  void otherProvider_withTheApplicationsOwnFilter_refusesTheLock() {
    EntityManager other = mock(EntityManager.class);
    when(other.isOpen()).thenReturn(true);
    TransactionSynchronizationManager.bindResource(this, new EntityManagerHolder(other));
    try {
      assertThatIllegalStateException()
          .isThrownBy(PersistenceUnitsTest::afterLock)
          .withMessageContaining("OpenEntityManagerInViewFilter");
    } finally {
      TransactionSynchronizationManager.unbindResource(this);
    }
  }
}
