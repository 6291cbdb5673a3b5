package io.holdfast.lock.spring.mistakes;

import static io.holdfast.lock.spring.mistakes.BankApplication.afterCommit;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.autoconfigure.LockAnnotationAutoConfiguration;
import io.holdfast.lock.spring.autoconfigure.LockAutoConfiguration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** After a commit, only a method that would join that very transaction is refused for it. */
@Tag("ci")
class AfterCommitOfTwoDatabasesTest {

  @EnableTransactionManagement
  @ImportAutoConfiguration({LockAutoConfiguration.class, LockAnnotationAutoConfiguration.class})
  @Import({Accounts.class, Archive.class, Reports.class})
  static class Beans {
    @Bean
    @Primary
    JdbcTransactionManager primary() {
      return new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:"));
    }

    @Bean
    JdbcTransactionManager archive() {
      return new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:"));
    }
  }

  /** Its qualifier names no manager. */
  @Qualifier("bank")
  static class Accounts {
    @Transactional
    public void inTransaction(Runnable work) {
      work.run();
    }

    @Transactional
    @DistributedLock("account")
    public void locked(Runnable work) {
      work.run();
    }
  }

  @Qualifier("archive")
  static class Archive {
    @Transactional
    @DistributedLock("archive")
    public void store(Runnable work) {
      work.run();
    }
  }

  static class Reports {
    @Transactional("${reports.manager:archive}")
    @DistributedLock("reports")
    public void store(Runnable work) {
      work.run();
    }
  }

  private static ConfigurableApplicationContext context;
  private final Accounts bank = context.getBean(Accounts.class);
  private final AtomicInteger runs = new AtomicInteger();

  @BeforeAll
  static void start() {
    context = new SpringApplicationBuilder(Beans.class).web(WebApplicationType.NONE).run();
  }

  @AfterAll
  static void stop() {
    context.close();
  }

  private static Runnable afterACommitOfTheArchive(Runnable work) {
    return () ->
        new TransactionTemplate(context.getBean("archive", JdbcTransactionManager.class))
            .executeWithoutResult(any -> afterCommit(work));
  }

  private void assertJoinsOnlyTheArchive(Runnable call) {
    bank.inTransaction(() -> afterCommit(call));

    assertThat(runs).hasValue(1);
    assertThatIllegalStateException()
        .isThrownBy(afterACommitOfTheArchive(call)::run)
        .withMessageContaining("write-after-commit");
  }

  @Test
  void qualifierOfTheClass_namesTheManager() {
    assertJoinsOnlyTheArchive(() -> context.getBean(Archive.class).store(runs::incrementAndGet));
  }

  @Test
  void placeholder_namesTheManager() {
    assertJoinsOnlyTheArchive(() -> context.getBean(Reports.class).store(runs::incrementAndGet));
  }

  @Test
  void writer_whoseTransactionIsStillOpenUnderItsLock_runs() {
    bank.locked(afterACommitOfTheArchive(() -> bank.locked(runs::incrementAndGet)));

    assertThat(runs).hasValue(1);
  }

  @Test
  void writer_whoseOpenTransactionBeganBeforeItsLock_isRefusedForThat() {
    Runnable call = afterACommitOfTheArchive(() -> bank.locked(runs::incrementAndGet));

    assertThatIllegalStateException()
        .isThrownBy(() -> bank.inTransaction(call))
        .withMessageContaining("lock-in-transaction");
  }
}
