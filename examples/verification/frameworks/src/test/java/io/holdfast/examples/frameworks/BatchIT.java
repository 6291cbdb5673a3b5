package io.holdfast.examples.frameworks;

import static io.holdfast.examples.documents.TwoInstancesFixture.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.examples.documents.TwoInstancesFixture;
import io.holdfast.examples.documents.TwoInstancesFixture.Work;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.LockAssert;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.batch.core.BatchStatus;
import org.springframework.batch.core.configuration.annotation.EnableBatchProcessing;
import org.springframework.batch.core.configuration.annotation.EnableJdbcJobRepository;
import org.springframework.batch.core.job.Job;
import org.springframework.batch.core.job.JobExecution;
import org.springframework.batch.core.job.builder.JobBuilder;
import org.springframework.batch.core.job.parameters.JobParametersBuilder;
import org.springframework.batch.core.launch.JobOperator;
import org.springframework.batch.core.repository.JobRepository;
import org.springframework.batch.core.step.builder.StepBuilder;
import org.springframework.batch.infrastructure.item.Chunk;
import org.springframework.batch.infrastructure.item.ItemWriter;
import org.springframework.batch.infrastructure.item.support.AbstractItemCountingItemStreamItemReader;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.ApplicationContext;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.datasource.init.ScriptUtils;
import org.springframework.transaction.PlatformTransactionManager;

/** Runs a job with a locked writer, and restarts the job if it has failed. */
@Tag("ci")
@Timeout(value = 10, unit = TimeUnit.MINUTES) // Applications start, perhaps on a busy machine.
class BatchIT {

  private static final AtomicLong RUNS = new AtomicLong();

  private static TwoInstancesFixture instances;

  /** Reports a job that can be restarted. */
  static final class FailedJob extends Exception {
    private static final long serialVersionUID = 1;
  }

  record Payment(long account) {}

  static class Writer {
    @Autowired Work work;

    @DistributedLock(
        name = "account",
        key = "#{#chunk.items.![account]}",
        allowInTransaction = true)
    public void write(Chunk<? extends Payment> chunk) {
      chunk.forEach(payment -> work.run());
    }

    @DistributedLock(
        name = "wallet",
        key = "#{#chunk.items.![account]}",
        fenced = true,
        allowInTransaction = true)
    public void writeFenced(Chunk<? extends Payment> chunk) {
      chunk.forEach(payment -> work.run());
    }
  }

  /** Saves its position, as the readers of files and databases do. */
  static class Reader extends AbstractItemCountingItemStreamItemReader<Payment> {

    Reader(int items) {
      setName("payments");
      setMaxItemCount(items);
    }

    @Override
    protected Payment doRead() {
      return new Payment(42);
    }

    @Override
    protected void doOpen() {}

    @Override
    protected void doClose() {}
  }

  /** The fixture would empty the tables of the default schema. */
  @EnableBatchProcessing
  @EnableJdbcJobRepository(tablePrefix = "jobs.BATCH_")
  static class Application {}

  @EnableBatchProcessing
  static class DefaultRepository {}

  private int items = 1;
  private boolean hasTransactionManager = true;
  private String failedRun = "";

  @BeforeAll
  static void start() throws SQLException {
    instances = new TwoInstancesFixture(Application.class, Writer.class);
    instances.jdbc().sql("CREATE SCHEMA jobs").update();
    try (Connection connection = instances.first().getBean(DataSource.class).getConnection()) {
      connection.setSchema("JOBS");
      ScriptUtils.executeSqlScript(
          connection, new ClassPathResource("org/springframework/batch/core/schema-h2.sql"));
    }
  }

  @AfterAll
  static void stop() {
    instances.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "BUSY         | FailedJob | 1 | 1",
        "REDIS_DOWN   | FailedJob | 0 | 0",
        "LOSS_NOTICED | FailedJob | 2 | 1",
        "THROWS       | FailedJob | 1 | 0",
        "STOP         | none      | 1 | 1"
      })
  void failedJob_writesItsItemAtTheRestart(String outcome) throws Exception {
    instances.assertOutcome(instance -> run(instance, writer(instance)::write), outcome);
    int commits = instances.commits();

    run(instances.first(), writer(instances.first())::write, failedRun);

    assertThat(instances.commits()).isEqualTo(commits + 1);
  }

  @Test
  void crashedJob_writesItsItemAfterItsRecovery() throws Exception {
    instances.assertOutcome(
        instance -> run(instance, writer(instance)::write), "CRASH | none | 2 | 1");
    ApplicationContext instance = instances.first();
    JobExecution crashed =
        instance
            .getBean(JobRepository.class)
            .findRunningJobExecutions("payments")
            .iterator()
            .next();

    instance.getBean(JobOperator.class).recover(crashed);
    run(instance, writer(instance)::write, crashed.getJobParameters().getString("run"));

    assertThat(instances.commits()).isEqualTo(2);
  }

  @Test
  void fencedJob_whoseCommitIsRejected_writesItsItemAtTheRestart() throws Exception {
    instances.assertOutcome(
        instance -> run(instance, writer(instance)::writeFenced),
        "LOSS_UNNOTICED | FailedJob | 2 | 1");

    run(instances.first(), writer(instances.first())::writeFenced, failedRun);

    assertThat(instances.commits()).isEqualTo(2);
  }

  @Test
  void job_thatLosesItsLeaseAfterTheWriter_writesItsItemAtTheRestart() throws Exception {
    instances.reset();
    Writer writer = writer(instances.first());
    ItemWriter<Payment> losing =
        chunk -> {
          writer.write(chunk);
          instances.redis().reset();
          patiently().pollInSameThread().until(BatchIT::isLost);
        };
    assertThatThrownBy(() -> run(instances.first(), losing)).isInstanceOf(FailedJob.class);
    assertThat(instances.commits()).isZero();

    run(instances.first(), writer::write, failedRun);

    assertThat(instances.commits()).isOne();
  }

  @Test
  void restart_withTheRepositoryInADatabase_repeatsNoChunk() throws Exception {
    assertThat(commitsOfTwoChunksWithARestart(instances)).isEqualTo(2);
  }

  @Test
  void restart_withTheDefaultRepository_repeatsTheCommittedChunk() throws Exception {
    try (var inMemory = new TwoInstancesFixture(DefaultRepository.class, Writer.class)) {
      assertThat(commitsOfTwoChunksWithARestart(inMemory)).isEqualTo(3);
    }
  }

  @Test
  void step_withoutTheTransactionManager_commitsAChunkThatFails() {
    hasTransactionManager = false;

    instances.assertOutcome(
        instance -> run(instance, writer(instance)::write), "LOSS_NOTICED | FailedJob | 2 | 2");
  }

  /** The lock is busy for the second chunk, until the restart. */
  private int commitsOfTwoChunksWithARestart(TwoInstancesFixture fixture) throws Exception {
    fixture.reset();
    items = 2;
    Writer writer = writer(fixture.first());
    LockClient otherInstance = fixture.second().getBean(LockClient.class);
    List<Lease> held = new ArrayList<>();
    ItemWriter<Payment> secondIsBusy =
        chunk -> {
          if (fixture.commits() == 1) {
            held.add(otherInstance.lock("account:42").acquireAsync().toCompletableFuture().join());
          }
          writer.write(chunk);
        };
    assertThatThrownBy(() -> run(fixture.first(), secondIsBusy)).isInstanceOf(FailedJob.class);
    held.get(0).release();

    run(fixture.first(), writer::write, failedRun);

    return fixture.commits();
  }

  private static boolean isLost() {
    try {
      LockAssert.assertHeld("account:42");
      return false;
    } catch (LeaseLostException e) {
      return true;
    }
  }

  private static Writer writer(ApplicationContext instance) {
    return instance.getBean(Writer.class);
  }

  private void run(ApplicationContext instance, ItemWriter<Payment> writer) throws Exception {
    run(instance, writer, "run-" + RUNS.incrementAndGet());
  }

  /** Starts the run with that name, or restarts it. */
  private void run(ApplicationContext instance, ItemWriter<Payment> writer, String name)
      throws Exception {
    JobRepository jobs = instance.getBean(JobRepository.class);
    var step =
        new StepBuilder("book", jobs)
            .<Payment, Payment>chunk(1)
            .reader(new Reader(items))
            .writer(writer);
    if (hasTransactionManager) {
      step.transactionManager(instance.getBean(PlatformTransactionManager.class));
    }
    Job job = new JobBuilder("payments", jobs).start(step.build()).build();
    JobExecution execution =
        instance
            .getBean(JobOperator.class)
            .start(job, new JobParametersBuilder().addString("run", name).toJobParameters());
    if (execution.getStatus() != BatchStatus.COMPLETED) {
      failedRun = name;
      throw new FailedJob();
    }
  }
}
