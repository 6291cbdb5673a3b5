package io.holdfast.lock.spring.fencing.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.zaxxer.hikari.HikariDataSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.batch.core.BatchStatus;
import org.springframework.batch.core.job.JobExecution;
import org.springframework.batch.core.job.builder.JobBuilder;
import org.springframework.batch.core.job.parameters.JobParameters;
import org.springframework.batch.core.repository.JobRepository;
import org.springframework.batch.core.repository.support.ResourcelessJobRepository;
import org.springframework.batch.core.step.Step;
import org.springframework.batch.core.step.builder.StepBuilder;
import org.springframework.batch.infrastructure.item.ExecutionContext;
import org.springframework.batch.infrastructure.item.ItemReader;
import org.springframework.batch.infrastructure.item.database.ExtendedConnectionDataSourceProxy;
import org.springframework.batch.infrastructure.item.database.JdbcCursorItemReader;
import org.springframework.batch.infrastructure.item.support.ListItemReader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;

class SpringBatchTest {

  @Configuration(proxyBeanMethods = false)
  static class Database {
    @Bean
    HikariDataSource pool() {
      HikariDataSource pool = new HikariDataSource();
      pool.setJdbcUrl("jdbc:h2:mem:batch");
      return pool;
    }

    @Bean
    @Primary
    ExtendedConnectionDataSourceProxy shared(HikariDataSource pool) {
      return new ExtendedConnectionDataSourceProxy(pool);
    }

    @Bean
    JdbcTransactionManager transactions(DataSource shared) {
      return new JdbcTransactionManager(shared);
    }
  }

  private final ApplicationContextRunner application =
      Bank.application().withUserConfiguration(Database.class);

  @Test
  void sharedCursor_outlastsEachChunk() {
    application.run(context -> {
      JdbcCursorItemReader<Integer> reader =
          new JdbcCursorItemReader<>(
              context.getBean(DataSource.class),
              "SELECT * FROM SYSTEM_RANGE(1, 3)",
              (row, index) -> row.getInt(1));
      reader.setUseSharedExtendedConnection(true);
      List<Integer> written = new ArrayList<>();

      run(context.getBean(PlatformTransactionManager.class), reader, written::add);

      assertThat(written).containsExactly(1, 2, 3);
    });
  }

  @Test
  void writer_callsAFencedMethodWithItsOwnTransactionForEachItem() {
    application.run(context -> {
      Bank bank = context.getBean(Bank.class);

      run(
          context.getBean(PlatformTransactionManager.class),
          new ListItemReader<>(List.of(1, 2, 3)),
          item -> {
            bank.read(); // In the transaction of the chunk.
            bank.inOwnTransaction(item, () -> bank.write(bank.read() + item));
            bank.read();
          });

      assertThat(bank.read()).isEqualTo(106);
    });
  }

  /** Runs a job with chunks of two items. */
  private static void run(
      PlatformTransactionManager transactions,
      ItemReader<Integer> reader,
      Consumer<Integer> writer) {
    JobRepository jobs = new ResourcelessJobRepository();
    Step step =
        new StepBuilder("step", jobs)
            .<Integer, Integer>chunk(2)
            .transactionManager(transactions)
            .reader(reader)
            .writer(chunk -> chunk.forEach(writer))
            .build();
    JobParameters none = new JobParameters();
    JobExecution execution =
        jobs.createJobExecution(jobs.createJobInstance("job", none), none, new ExecutionContext());

    assertThatCode(() -> new JobBuilder("job", jobs).start(step).build().execute(execution))
        .doesNotThrowAnyException();

    assertThat(execution.getAllFailureExceptions()).isEmpty();
    assertThat(execution.getStatus()).isEqualTo(BatchStatus.COMPLETED);
  }
}
