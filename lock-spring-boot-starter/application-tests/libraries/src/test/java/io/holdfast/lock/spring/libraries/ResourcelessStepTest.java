package io.holdfast.lock.spring.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.core.Bare;
import io.holdfast.lock.spring.core.LockFixture;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.batch.core.job.JobExecution;
import org.springframework.batch.core.job.builder.JobBuilder;
import org.springframework.batch.core.job.parameters.JobParameters;
import org.springframework.batch.core.repository.JobRepository;
import org.springframework.batch.core.repository.support.ResourcelessJobRepository;
import org.springframework.batch.core.step.builder.StepBuilder;
import org.springframework.batch.infrastructure.item.ExecutionContext;
import org.springframework.batch.infrastructure.item.support.ListItemReader;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A step without a transaction manager creates one that is no bean. */
@Tag("ci")
class ResourcelessStepTest extends LockFixture {

  /** Runs a step that writes one chunk, and returns its failures. */
  private static List<Throwable> failuresOf(Runnable write) throws Exception {
    JobRepository jobs = new ResourcelessJobRepository();
    JobParameters none = new JobParameters();
    JobExecution execution =
        jobs.createJobExecution(jobs.createJobInstance("job", none), none, new ExecutionContext());
    new JobBuilder("job", jobs)
        .start(
            new StepBuilder("step", jobs)
                .<String, String>chunk(1)
                .reader(new ListItemReader<>(List.of("item")))
                .writer(chunk -> write.run())
                .build())
        .build()
        .execute(execution);
    return execution.getAllFailureExceptions();
  }

  @Test
  void step_withoutADatabase_mayLock() {
    application()
        .withBean(Bare.Worker.class)
        .run(context -> {
          List<String> results = new ArrayList<>();
          LockClient locks = context.getBean(LockClient.class);

          assertThat(
                  failuresOf(() -> {
                    results.add(context.getBean(Bare.Worker.class).work("1"));
                    results.add("in code: " + locks.reentrantLock("file").tryLock());
                    locks.reentrantLock("file").unlock();
                  }))
              .isEmpty();

          assertThat(results).containsExactly("locked", "in code: true");
        });
  }

  @Test
  void databaseTransaction_withinSuchAStep_isRefused() {
    TransactionTemplate database =
        new TransactionTemplate(
            new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:")));
    application()
        .withBean(Bare.Worker.class)
        .run(context ->
            assertThat(
                    failuresOf(() ->
                        database.execute(any -> context.getBean(Bare.Worker.class).work("1"))))
                .first(InstanceOfAssertFactories.THROWABLE)
                .hasStackTraceContaining("lock-in-transaction"));
  }
}
