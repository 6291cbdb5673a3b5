package io.holdfast.lock.spring.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.lock.fencing.StaleFencingTokenException;
import io.micrometer.core.instrument.MeterRegistry;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.sql.ResultSet;
import java.sql.Statement;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A holder that has lost its lock commits nothing after the next one has begun. */
@SpringBootTest(
    classes = FencedMethodTest.Application.class,
    properties = "spring.datasource.url=jdbc:h2:mem:books")
@ExtendWith(OutputCaptureExtension.class)
@Tag("ci")
class FencedMethodTest {

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  @Import({Books.class, Ways.Libraries.class})
  static class Application {}

  @Autowired private ApplicationContext application;
  @Autowired private Books books;
  @Autowired private TransactionTemplate template;

  @BeforeEach
  void clear() {
    books.clear();
  }

  @ParameterizedTest
  @EnumSource
  void holder_commits(Ways way) {
    books.inTransaction(() -> way.write(application, "mine"));

    assertThat(books.entries()).containsExactly("mine");
  }

  @ParameterizedTest
  @EnumSource
  void olderHolder_inATransactionalMethod_commitsNothing(Ways way) {
    assertThatThrownBy(() ->
            books.inTransaction(() -> {
              books.overtake();
              way.write(application, "older");
            }))
        .isInstanceOf(StaleFencingTokenException.class);
    assertThat(books.entries()).containsExactly("newer");
  }

  @ParameterizedTest
  @EnumSource
  void olderHolder_withATransactionTemplate_commitsNothing(Ways way) {
    assertThatThrownBy(() ->
            books.locked(() -> {
              books.overtake();
              template.executeWithoutResult(status -> way.write(application, "older"));
            }))
        .isInstanceOf(StaleFencingTokenException.class);
    assertThat(books.entries()).containsExactly("newer");
  }

  @Test
  void olderHolder_withARepository_savesNothingAfterTheNewerOneHasRead() {
    Entries entries = application.getBean(Entries.class);

    assertThatThrownBy(() ->
            books.locked(() -> {
              assertThat(entries.findById("only")).isEmpty();
              books.overtake(() -> assertThat(entries.findById("only")).isEmpty());
              entries.save(Entry.of("only"));
            }))
        .isInstanceOf(StaleFencingTokenException.class);
    assertThat(books.entries()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void olderHolder_thatIsRefusedAtTheCommit_getsTheExceptionItself(Ways way) {
    assertThatThrownBy(() ->
            books.inTransaction(() -> {
              books.entries();
              way.write(application, "older");
              books.overtake();
            }))
        .isInstanceOf(StaleFencingTokenException.class);
    assertThat(books.entries()).containsExactly("newer");
  }

  @Test
  void callerOfAMethodWithItsOwnTransaction_flushesAfterIt(CapturedOutput output) {
    books.inNewTransaction(() -> {
      books.entries();
      Ways.JPA.write(application, "outer");
      books.inOwnTransaction("a", () -> Ways.JPA.write(application, "inner"));
    });

    assertThat(books.entries()).containsExactly("inner", "outer");
    assertThat(output).doesNotContain("is fenced, but");
  }

  @Test
  void olderHolder_whoseCallerFlushesAfterTheMethod_commitsNothing() {
    assertThatThrownBy(() ->
            books.inNewTransaction(() -> {
              books.inTransaction(() -> Ways.JPA.write(application, "older"));
              books.overtake();
            }))
        .hasStackTraceContaining(StaleFencingTokenException.class.getName());
    assertThat(books.entries()).containsExactly("newer");
  }

  @Test
  void lockInATransactionThatHasRead_isCheckedAtTheFlushAfterTheMethod() {
    assertThatThrownBy(() ->
            books.inNewTransaction(() -> {
              books.entries();
              books.inTransaction(() -> Ways.JPA.write(application, "older"));
              books.overtake();
            }))
        .hasStackTraceContaining(StaleFencingTokenException.class.getName());
    assertThat(books.entries()).containsExactly("newer");
  }

  @Test
  void methodThatMayChangeEntitiesBesideItsOwnTransaction_isReported(CapturedOutput output) {
    books.inNewTransaction(() -> books.locked(() -> books.inNewTransaction(books::entries)));

    assertThat(output).contains("Books.locked is fenced, but runs in a JPA transaction of its");
  }

  @Test
  void updateRow_inAutoCommitMode_isReported(CapturedOutput output) {
    books.write("before");
    ConnectionCallback<Boolean> update =
        connection -> {
          try (Statement statement =
                  connection.createStatement(
                      ResultSet.TYPE_FORWARD_ONLY, ResultSet.CONCUR_UPDATABLE);
              ResultSet row = statement.executeQuery("SELECT text FROM entry")) {
            assertThat(row.next()).isTrue();
            row.updateString(1, "after");
            row.updateRow();
            return true;
          }
        };

    books.locked(() -> application.getBean(JdbcTemplate.class).execute(update));

    assertThat(books.entries()).containsExactly("after");
    assertThat(output).contains("or an updatable result set in auto-commit mode");
  }

  /** As with open-in-view, the entity manager keeps its connection after a query. */
  @Test
  void queryOutsideAnyTransaction_inAPoolWithoutAutoCommit_doesNotRefuseTheLock() {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl("jdbc:h2:mem:books");
    pool.setUsername(application.getBean(HikariDataSource.class).getUsername());
    pool.setAutoCommit(false);
    LocalContainerEntityManagerFactoryBean jpa = new LocalContainerEntityManagerFactoryBean();
    jpa.setDataSource(
        (DataSource) application.getAutowireCapableBeanFactory().initializeBean(pool, "manual"));
    jpa.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
    jpa.setManagedTypes(PersistenceManagedTypes.of(Entry.class.getName()));
    jpa.afterPropertiesSet();
    EntityManagerFactory factory = jpa.getObject();
    try (pool;
        factory;
        EntityManager inView = factory.createEntityManager()) {
      TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(inView));
      inView.find(Entry.class, "any");

      books.locked(() ->
          new TransactionTemplate(new JpaTransactionManager(factory))
              .executeWithoutResult(status -> inView.persist(Entry.of("mine"))));
    } finally {
      TransactionSynchronizationManager.unbindResourceIfPossible(factory);
    }

    assertThat(books.entries()).containsExactly("mine");
  }

  @Test
  void poolMetrics_areStillThere() {
    MeterRegistry meters = application.getBean(MeterRegistry.class);

    assertThat(meters.get("jdbc.connections.active").gauge().value()).isZero();
    assertThat(meters.get("jdbc.connections.idle").gauge().value()).isPositive();
  }

  /** Since Spring 7.1, it may have only a stateless session. */
  @Test
  void holderWithoutAnEntityManager_isSkipped() {
    TransactionSynchronizationManager.bindResource(
        this, new EntityManagerHolder((EntityManager) null));
    try {
      books.locked(() -> books.write("mine"));
    } finally {
      TransactionSynchronizationManager.unbindResource(this);
    }

    assertThat(books.entries()).containsExactly("mine");
  }
}
