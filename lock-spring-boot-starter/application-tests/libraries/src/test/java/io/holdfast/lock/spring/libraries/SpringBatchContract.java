package io.holdfast.lock.spring.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LockException;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.LockAssert;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.lock.spring.libraries.BatchExample.Accounts;
import io.holdfast.lock.spring.libraries.BatchExample.Payment;
import io.holdfast.lock.spring.libraries.BatchExample.PaymentWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.batch.core.BatchStatus;
import org.springframework.batch.core.job.JobExecution;
import org.springframework.batch.core.job.builder.JobBuilder;
import org.springframework.batch.core.job.parameters.JobParameters;
import org.springframework.batch.core.repository.JobRepository;
import org.springframework.batch.core.repository.support.ResourcelessJobRepository;
import org.springframework.batch.core.step.Step;
import org.springframework.batch.core.step.builder.ChunkOrientedStepBuilder;
import org.springframework.batch.core.step.builder.StepBuilder;
import org.springframework.batch.core.step.tasklet.Tasklet;
import org.springframework.batch.infrastructure.item.Chunk;
import org.springframework.batch.infrastructure.item.ExecutionContext;
import org.springframework.batch.infrastructure.item.ItemReader;
import org.springframework.batch.infrastructure.item.ItemWriter;
import org.springframework.batch.infrastructure.item.database.Order;
import org.springframework.batch.infrastructure.item.database.builder.JdbcPagingItemReaderBuilder;
import org.springframework.batch.infrastructure.repeat.RepeatStatus;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.interceptor.DefaultTransactionAttribute;

/** Runs the traps of Spring Batch and their fixes on a database with REPEATABLE READ. */
abstract class SpringBatchContract extends LockFixture {

  private static final int PAYMENTS = 100;
  private static final int CHUNK_SIZE = 5;

  static class Processor {
    @DistributedLock(name = "account", key = "#{#payment.account}")
    public Payment process(Payment payment) {
      return payment;
    }
  }

  private final DataSource database = new DriverManagerDataSource(url());
  private final JdbcTemplate jdbc = new JdbcTemplate(database);
  private final JdbcTransactionManager transactions = new JdbcTransactionManager(database);

  private final ApplicationContextRunner application =
      application()
          .withBean(Accounts.class, () -> new Accounts(jdbc))
          .withUserConfiguration(PaymentWriter.class, Processor.class);

  abstract String url();

  @BeforeEach
  void createTables() {
    jdbc.execute("DROP TABLE IF EXISTS account, payment");
    jdbc.execute("CREATE TABLE account (id BIGINT PRIMARY KEY, balance INT)");
    jdbc.execute("CREATE TABLE payment (id INT PRIMARY KEY, account BIGINT)");
    jdbc.execute("INSERT INTO account VALUES (0, 0), (1, 0), (2, 0)");
  }

  private void addPayments(int count) {
    for (int id = 0; id < count; id++) {
      jdbc.update("INSERT INTO payment VALUES (?, ?)", id, id % 3);
    }
  }

  private int total() {
    return jdbc.queryForObject("SELECT SUM(balance) FROM account", Integer.class);
  }

  @Test
  void lockedWriter_inConcurrentMultiThreadedSteps_losesNoUpdate() {
    addPayments(PAYMENTS);
    application.run(context -> {
      Function<StepBuilder, Step> step =
          steps ->
              payments(steps, context)
                  .processor(payment -> payment)
                  .taskExecutor(new SimpleAsyncTaskExecutor())
                  .transactionAttribute(BatchExample.readCommitted())
                  .build();

      Stream.generate(() -> onNewThread(() -> run(step)))
          .limit(3)
          .toList()
          .forEach(CompletableFuture::join);
    });

    assertThat(total()).isEqualTo(3 * PAYMENTS);
  }

  @ParameterizedTest
  @CsvSource({"false, 1", "true, 11"})
  void updateBetweenPagingReaderAndWriter_survivesOnlyAtReadCommitted(
      boolean isReadCommitted, int total) {
    addPayments(1);
    application.run(context -> {
      Runnable update =
          () -> context.getBean(PaymentWriter.class).write(Chunk.of(new Payment(0, 10)));
      run(steps ->
          payments(steps, context)
              .processor(payment -> {
                onNewThread(update).join();
                return payment;
              })
              .transactionAttribute(
                  isReadCommitted
                      ? BatchExample.readCommitted()
                      : new DefaultTransactionAttribute())
              .build());
    });

    assertThat(total()).isEqualTo(total);
  }

  @Test
  void emptyChunk_failsTheJobUnlessTheWriterSkipsIt() {
    addPayments(1);
    application.run(context -> {
      PaymentWriter locked = context.getBean(PaymentWriter.class);

      assertThatThrownBy(() ->
              run(steps ->
                  payments(steps, context).processor(payment -> null).writer(locked).build()))
          .hasMessageContaining("Unable to process chunk");
      run(steps -> payments(steps, context).processor(payment -> null).build());
    });
  }

  @Test
  void busyLock_failsTheJob() {
    addPayments(1);
    try (Lease elsewhere = holdElsewhere("account:0")) {
      application
          .withPropertyValues("holdfast.lock.wait-time=0s")
          .run(context ->
              assertThat(execute(steps -> payments(steps, context).build()).getStatus())
                  .isEqualTo(BatchStatus.FAILED));
      elsewhere.ensureHeld();
    }

    assertThat(total()).isZero();
  }

  @Test
  void busyLock_inAStepThatSkipsIt_dropsTheItem() {
    addPayments(1);
    try (Lease elsewhere = holdElsewhere("account:0")) {
      application
          .withPropertyValues("holdfast.lock.wait-time=0s")
          .run(context ->
              run(steps ->
                  payments(steps, context).faultTolerant().skip(LockException.class).build()));
      elsewhere.ensureHeld();
    }

    assertThat(total()).isZero();
  }

  @Test
  void lostLease_rollsTheChunkBackAndFailsTheJob() {
    addPayments(1);
    application
        .withBean(JdbcTransactionManager.class, () -> transactions)
        .run(context -> {
          ItemWriter<Payment> writer =
              chunk -> {
                context.getBean(PaymentWriter.class).write(chunk);
                forceRelease("account:0");
                await().pollInSameThread().until(() -> isLost("account:0"));
              };

          JobExecution job = execute(steps -> payments(steps, context).writer(writer).build());

          assertThat(job.getStatus()).isEqualTo(BatchStatus.FAILED);
        });

    assertThat(total()).isZero();
  }

  private static boolean isLost(String name) {
    return catchThrowable(() -> LockAssert.assertHeld(name)) instanceof LeaseLostException;
  }

  @Test
  void lockedProcessor_ofAMultiThreadedStep_releasesBeforeTheWriter() {
    addPayments(1);
    List<Boolean> isFree = new ArrayList<>();

    application.run(context ->
        run(steps ->
            payments(steps, context)
                .processor(context.getBean(Processor.class)::process)
                .writer(chunk -> isFree.add(isFree("account:0")))
                .taskExecutor(new SimpleAsyncTaskExecutor())
                .build()));

    assertThat(isFree).containsExactly(true);
  }

  @ParameterizedTest
  @CsvSource({"REQUIRED, false", "NOT_SUPPORTED, true"})
  void tasklet_keepsItsLocksOnlyInATransaction(Propagation propagation, boolean isReleased) {
    List<Boolean> isFree = new ArrayList<>();

    application.run(context -> {
      Tasklet tasklet =
          (contribution, chunk) -> {
            context.getBean(PaymentWriter.class).write(Chunk.of(new Payment(0, 10)));
            isFree.add(isFree("account:0"));
            return RepeatStatus.FINISHED;
          };
      run(steps ->
          steps
              .tasklet(tasklet, transactions)
              .transactionAttribute(new DefaultTransactionAttribute(propagation.value()))
              .build());
    });

    assertThat(isFree).containsExactly(isReleased);
    assertThat(total()).isEqualTo(10);
  }

  private ChunkOrientedStepBuilder<Payment, Payment> payments(
      StepBuilder steps, ApplicationContext context) {
    return steps
        .<Payment, Payment>chunk(CHUNK_SIZE)
        .transactionManager(transactions)
        .reader(pagingReader())
        .writer(BatchExample.skippingEmptyChunks(context.getBean(PaymentWriter.class)));
  }

  private ItemReader<Payment> pagingReader() {
    try {
      return new JdbcPagingItemReaderBuilder<Payment>()
          .name("payments")
          .dataSource(database)
          .selectClause("id, account")
          .fromClause("payment")
          .sortKeys(Map.of("id", Order.ASCENDING))
          .pageSize(CHUNK_SIZE)
          .rowMapper((row, index) -> new Payment(row.getLong("account"), 1))
          .build();
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  private static CompletableFuture<Void> onNewThread(Runnable task) {
    return CompletableFuture.runAsync(task, each -> new Thread(each).start());
  }

  private static void run(Function<StepBuilder, Step> step) {
    JobExecution execution = execute(step);
    assertThat(execution.getAllFailureExceptions()).isEmpty();
    assertThat(execution.getStatus()).isEqualTo(BatchStatus.COMPLETED);
  }

  private static JobExecution execute(Function<StepBuilder, Step> step) {
    JobRepository jobs = new ResourcelessJobRepository();
    JobParameters none = new JobParameters();
    JobExecution execution =
        jobs.createJobExecution(jobs.createJobInstance("job", none), none, new ExecutionContext());
    try {
      new JobBuilder("job", jobs)
          .start(step.apply(new StepBuilder("step", jobs)))
          .build()
          .execute(execution);
    } catch (Exception e) {
      throw new AssertionError(e);
    }
    return execution;
  }
}
