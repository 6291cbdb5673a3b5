package io.holdfast.lock.spring.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.lock.fencing.FencingGuard;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.autoconfigure.LockAnnotationAutoConfiguration;
import io.holdfast.lock.spring.autoconfigure.LockAutoConfiguration;
import io.holdfast.lock.spring.autoconfigure.LockSetupException;
import io.holdfast.server.embedded.InMemoryRedis;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Primary;
import org.springframework.context.annotation.Scope;
import org.springframework.core.PriorityOrdered;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.scheduling.annotation.Async;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;

/** The start of applications with fenced methods. */
@ExtendWith(OutputCaptureExtension.class)
@Tag("ci")
class FencingStartTest {

  /** Has a fenced method. */
  static class Fenced {
    @DistributedLock(name = "fenced", fenced = true)
    public void work() {}
  }

  /** Has fenced methods that return before their work has ended. */
  static class Futures {
    @DistributedLock(name = "elsewhere", fenced = true)
    public CompletableFuture<String> elsewhere() {
      return new CompletableFuture<>();
    }

    @Async
    @DistributedLock(name = "async", fenced = true)
    public CompletableFuture<String> async() {
      return CompletableFuture.completedFuture("done");
    }
  }

  /** Has a locked method that is not fenced. */
  static class Unfenced {
    @DistributedLock("unfenced")
    public void work() {}
  }

  /** Declared by an interface that does not show the annotation. */
  interface Worker {
    void work();
  }

  /** Has a fenced method that its interface does not show. */
  static class HiddenWorker implements Worker {
    @Override
    @DistributedLock(name = "hidden", fenced = true)
    public void work() {}
  }

  static class OwnFencing extends FencingAutoConfiguration {}

  /** Manages something other than a database. */
  static class QueueTransactionManager extends AbstractPlatformTransactionManager {

    private static final long serialVersionUID = 1;

    @Override
    protected Object doGetTransaction() {
      return this;
    }

    @Override
    protected void doBegin(Object transaction, TransactionDefinition definition) {}

    @Override
    protected void doCommit(DefaultTransactionStatus status) {}

    @Override
    protected void doRollback(DefaultTransactionStatus status) {}
  }

  @TempDir private Path directory;

  /** The class path has the logging configuration of lock-api's tests, which shows errors only. */
  @BeforeAll
  static void showWarnings() {
    LoggingSystem.get(FencingStartTest.class.getClassLoader())
        .setLogLevel("io.holdfast.lock.spring", LogLevel.WARN);
  }

  private static ApplicationContextRunner application(Class<?>... beans) {
    ApplicationContextRunner application =
        new ApplicationContextRunner()
            .withPropertyValues(
                "holdfast.lock.embedded=true",
                "holdfast.lock.redis.request-timeout=30s",
                "holdfast.lock.redis.connect-timeout=2m",
                "holdfast.lock.redlock.node-timeout=10s",
                "holdfast.lock.redlock.connect-timeout=2m")
            .withConfiguration(
                AutoConfigurations.of(
                    LockAutoConfiguration.class,
                    LockAnnotationAutoConfiguration.class,
                    FencingAutoConfiguration.class));
    for (Class<?> bean : beans) {
      application = application.withBean(bean);
    }
    return application;
  }

  /** Returns the data source of a database that is not inside this process alone. */
  private JdbcDataSource file() {
    JdbcDataSource database = new JdbcDataSource();
    database.setURL("jdbc:h2:file:" + directory.resolve("books"));
    return database;
  }

  private static void assertRefused(
      AssertableApplicationContext context, String problem, String action) {
    assertThat(context).hasFailed();
    assertThat(context.getStartupFailure())
        .isInstanceOfSatisfying(
            LockSetupException.class,
            refusal -> {
              assertThat(refusal.problem()).contains(problem);
              assertThat(refusal.action()).contains(action);
            });
  }

  static class FencedTransaction {
    @DistributedLock(name = "books", fenced = true)
    @Transactional
    public void work() {}
  }

  static class EarlyArchive {

    @Bean
    static DataSource archive() {
      return new DriverManagerDataSource("jdbc:h2:mem:archive");
    }

    @Bean
    static Early early(@Qualifier("archive") DataSource unused) {
      return new Early();
    }

    @Bean
    @Primary
    DataSource books() {
      return new DriverManagerDataSource("jdbc:h2:mem:early-books;DB_CLOSE_DELAY=-1");
    }

    @Bean
    JdbcTransactionManager transactions(DataSource books) {
      return new JdbcTransactionManager(books);
    }

    /** Is created before all other post-processors. */
    static class Early implements BeanPostProcessor, PriorityOrdered {
      @Override
      public int getOrder() {
        return HIGHEST_PRECEDENCE;
      }
    }
  }

  @Test
  void otherDataSource_thatAPostProcessorCreatesEarly_failsTheStart() {
    application(FencedTransaction.class)
        .withUserConfiguration(EarlyArchive.class)
        .withPropertyValues("holdfast.lock.fencing.initialize-schema=always")
        .run(context ->
            assertRefused(context, "'archive' was created before fencing", "ObjectProvider"));
  }

  @Test
  void missingTable_failsTheStartWithItsStatement() {
    application(Fenced.class)
        .withBean(JdbcDataSource.class, this::file)
        .run(context ->
            assertRefused(
                context, "needs the table", FencingGuard.create().tableDefinition() + ";"));
  }

  @Test
  void missingTable_isCreatedIfWanted() {
    application(Fenced.class)
        .withBean(JdbcDataSource.class, this::file)
        .withPropertyValues(
            "holdfast.lock.fencing.initialize-schema=always", "holdfast.lock.fencing.table=tokens")
        .run(context -> {
          assertThat(context).hasNotFailed();
          try (Connection connection = context.getBean(DataSource.class).getConnection()) {
            FencingGuard.inTable("tokens").requireTable(connection);
          }
        });
  }

  @Test
  void tableThatCannotBeCreated_failsTheStart() {
    application(Fenced.class)
        .withBean(JdbcDataSource.class, this::file)
        .withPropertyValues(
            "holdfast.lock.fencing.initialize-schema=always",
            "holdfast.lock.fencing.table=absent.tokens")
        .run(context -> assertRefused(context, "ABSENT", "CREATE TABLE"));
  }

  @Test
  void noDataSource_isRefused() {
    application(Fenced.class)
        .run(context -> assertRefused(context, "there is no DataSource bean", "fenced = false"));
  }

  @Test
  void transactionManagerWithoutADataSource_isRefused() {
    application(Fenced.class, QueueTransactionManager.class)
        .run(context ->
            assertRefused(
                context, "a QueueTransactionManager, has no DataSource", "transactionManager ="));
  }

  @Test
  void dataSourceThatIsNoBean_isRefused() {
    application(Fenced.class)
        .withBean(PlatformTransactionManager.class, () -> new JdbcTransactionManager(file()))
        .run(context -> assertRefused(context, "would not check its fencing token", "as a bean"));
  }

  @Test
  void methodThatIsKnownTooLate_isRefused() {
    application()
        .withBean(JdbcDataSource.class, this::file)
        .withBean(Worker.class, HiddenWorker::new)
        .run(context -> assertRefused(context, "HiddenWorker.work", "return the class"));
  }

  /** Has a fenced bean that the start does not create. */
  @Configuration(proxyBeanMethods = false)
  static class LazyWorker {
    @Bean
    @Lazy
    Worker worker() {
      return new HiddenWorker();
    }
  }

  /** Has a fenced bean that the start does not know. */
  @Configuration(proxyBeanMethods = false)
  static class PrototypeWorker {
    @Bean
    @Scope("prototype")
    Worker worker() {
      return new HiddenWorker();
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {LazyWorker.class, PrototypeWorker.class})
  void methodThatIsKnownAfterTheStart_failsEachCall(Class<?> worker) {
    application()
        .withUserConfiguration(MainDatabase.class, worker)
        .run(context -> {
          for (int call = 0; call < 2; call++) {
            assertThatThrownBy(context.getBean(Worker.class)::work)
                .isInstanceOf(LockSetupException.class)
                .hasMessageContainingAll("HiddenWorker.work", "return the class");
          }
        });
  }

  @Test
  void methodThatIsKnownAfterTheStart_runsIfAnotherOneWasKnown() {
    application(Fenced.class)
        .withUserConfiguration(MainDatabase.class, LazyWorker.class)
        .run(context ->
            assertThatCode(context.getBean(Worker.class)::work).doesNotThrowAnyException());
  }

  @Test
  void methodThatIsKnownBeforeItsLazyDataSource_getsTheTable() {
    application()
        .withUserConfiguration(LazyWorker.class)
        .withPropertyValues("holdfast.lock.fencing.initialize-schema=always")
        .withBean(JdbcDataSource.class, this::file, definition -> definition.setLazyInit(true))
        .run(context -> context.getBean(Worker.class).work());

    assertThat(new JdbcTemplate(file()).queryForList("SELECT * FROM holdfast_fence")).isEmpty();
  }

  @Test
  void applicationWithoutTheAutoConfiguration_failsToStart() {
    new ApplicationContextRunner()
        .withPropertyValues(
            "holdfast.lock.embedded=true",
            "holdfast.lock.redis.request-timeout=30s",
            "holdfast.lock.redis.connect-timeout=2m")
        .withConfiguration(
            AutoConfigurations.of(
                LockAutoConfiguration.class, LockAnnotationAutoConfiguration.class))
        .withBean(Fenced.class)
        .run(context ->
            assertThat(context)
                .getFailure()
                .hasStackTraceContaining(
                    "Fenced.work: it is fenced, but FencingAutoConfiguration is not"));
  }

  /** Spring reads the nested classes of a configuration only if it is a component. */
  @Test
  void subclassOfTheAutoConfiguration_withoutAnnotations_wrapsTheDataSource() {
    new ApplicationContextRunner()
        .withPropertyValues(
            "holdfast.lock.embedded=true",
            "holdfast.lock.redis.request-timeout=30s",
            "holdfast.lock.redis.connect-timeout=2m",
            "holdfast.lock.fencing.initialize-schema=always")
        .withUserConfiguration(
            LockAutoConfiguration.class, LockAnnotationAutoConfiguration.class, OwnFencing.class)
        .withBean(Fenced.class)
        .withBean(JdbcDataSource.class, this::file)
        .run(
            context -> assertThat(AopUtils.isAopProxy(context.getBean(DataSource.class))).isTrue());
  }

  @Test
  void quorumWithoutTokens_isRefused() {
    try (InMemoryRedis first = InMemoryRedis.start();
        InMemoryRedis second = InMemoryRedis.start();
        InMemoryRedis third = InMemoryRedis.start()) {
      application(Fenced.class)
          .withBean(JdbcDataSource.class, this::file)
          .withPropertyValues(
              "holdfast.lock.embedded=false",
              "holdfast.lock.redlock.fencing=false",
              "holdfast.lock.redlock.nodes="
                  + String.join(",", first.uri(), second.uri(), third.uri()))
          .run(context -> assertRefused(context, "gives no fencing tokens", "redlock.fencing"));
    }
  }

  @Test
  void withoutFencedMethods_theDataSourceHasNoProxy() {
    application(Unfenced.class)
        .withBean(JdbcDataSource.class, this::file)
        .run(context ->
            assertThat(AopUtils.isAopProxy(context.getBean(DataSource.class))).isFalse());
  }

  @Test
  void withFencedMethods_theDataSourceKeepsItsClass() {
    application(Fenced.class)
        .withPropertyValues("holdfast.lock.fencing.initialize-schema=always")
        .withBean(
            HikariDataSource.class,
            () -> {
              HikariDataSource pool = new HikariDataSource();
              pool.setDataSource(file());
              return pool;
            })
        .run(context -> {
          assertThat(context.getBean(HikariDataSource.class).getMaximumPoolSize()).isEqualTo(10);
          assertThat(context.getBean(DataSource.class).isWrapperFor(HikariDataSource.class))
              .isTrue();
        });
  }

  /** An application whose transactions are those of an embedded database. */
  @Configuration(proxyBeanMethods = false)
  static class MainDatabase {
    @Bean
    JdbcDataSource main() {
      JdbcDataSource memory = new JdbcDataSource();
      memory.setURL("jdbc:h2:mem:start");
      return memory;
    }

    @Bean
    @Primary
    JdbcTransactionManager transactions(@Qualifier("main") DataSource main) {
      return new JdbcTransactionManager(main);
    }
  }

  @Test
  void secondDatabaseWithoutTheTable_isReportedWithTheStatement(CapturedOutput output) {
    application(Fenced.class)
        .withUserConfiguration(MainDatabase.class)
        .withBean("reports", JdbcDataSource.class, this::file)
        .run(context -> assertThat(context).hasNotFailed());

    assertThat(output).contains("'reports' has no table", FencingGuard.create().tableDefinition());
  }

  @Test
  void routerThatKnowsNoTenantYet_doesNotFailTheStart(CapturedOutput output) {
    AbstractRoutingDataSource router =
        new AbstractRoutingDataSource() {
          @Override
          protected Object determineCurrentLookupKey() {
            throw new NoSuchElementException("no tenant");
          }
        };
    router.setTargetDataSources(Map.of());

    application(Fenced.class)
        .withBean(DataSource.class, () -> router)
        .run(context -> assertThat(context).hasNotFailed());

    assertThat(output).contains("could not be checked", "no tenant");
  }

  @Test
  void methodThatReturnsAFuture_isReportedUnlessItIsAsync(CapturedOutput output) {
    application(Futures.class)
        .withUserConfiguration(MainDatabase.class)
        .run(context -> assertThat(context).hasNotFailed());

    assertThat(output.getAll())
        .containsOnlyOnce("Futures.elsewhere is fenced, but returns before its work has ended")
        .doesNotContain("Futures.async");
  }

  @Test
  void secondTransactionManagerWithoutADataSource_isReported(CapturedOutput output) {
    application(Fenced.class)
        .withUserConfiguration(MainDatabase.class)
        .withBean("queue", QueueTransactionManager.class)
        .run(context -> assertThat(context).hasNotFailed());

    assertThat(output).contains("Fenced.work is fenced, but only for JDBC", "[queue]");
  }

  @Test
  void templateWhoseDataSourceIsNoBean_isReported(CapturedOutput output) {
    application(Fenced.class)
        .withUserConfiguration(MainDatabase.class)
        .withBean("legacy", JdbcTemplate.class, () -> new JdbcTemplate(file()))
        .run(context -> assertThat(context).hasNotFailed());

    assertThat(output).contains("Fenced.work is fenced, but only for JDBC", "[legacy]");
  }

  @Test
  void tablesOfAllTenants_areCreatedIfWanted() {
    JdbcDataSource tenant = file();
    AbstractRoutingDataSource router =
        new AbstractRoutingDataSource() {
          @Override
          protected Object determineCurrentLookupKey() {
            return "none";
          }
        };
    router.setTargetDataSources(Map.of("one", tenant));
    router.afterPropertiesSet();
    LazyConnectionDataSourceProxy lazy = new LazyConnectionDataSourceProxy(router);

    application(Fenced.class)
        .withPropertyValues("holdfast.lock.fencing.initialize-schema=always")
        .withBean(DataSource.class, () -> lazy)
        .run(context -> assertThat(context).hasNotFailed());

    assertThat(new JdbcTemplate(tenant).queryForList("SELECT * FROM holdfast_fence")).isEmpty();
  }
}
