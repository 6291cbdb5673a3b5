package io.holdfast.lock.spring.fencing.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.spring.DistributedLock;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.PersistenceContext;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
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
import org.springframework.batch.infrastructure.item.data.builder.RepositoryItemReaderBuilder;
import org.springframework.batch.infrastructure.item.database.builder.JpaCursorItemReaderBuilder;
import org.springframework.batch.infrastructure.item.database.builder.JpaPagingItemReaderBuilder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.data.domain.Sort;
import org.springframework.data.jpa.repository.support.SimpleJpaRepository;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.annotation.Transactional;

/**
 * Runs the JPA readers of docs/frameworks.md at READ COMMITTED. The job adds 1 to a wallet, and
 * another holder adds 10 between the job's reader and its locked writer.
 */
class JpaBatchReaderTest {

  private static final String QUERY = "SELECT p FROM payment p ORDER BY p.id";

  @Entity(name = "wallet")
  static class Wallet {
    @Id long id;
    int balance;
  }

  @Entity(name = "payment")
  static class Payment {
    @Id long id;
    @ManyToOne Wallet wallet;
  }

  static class Wallets {
    @PersistenceContext EntityManager entities;

    @Transactional
    @DistributedLock(name = "wallet", key = "#{#id}", allowInTransaction = true)
    public void add(long id, int amount) {
      entities.find(Wallet.class, id).balance += amount;
    }
  }

  static class Database {
    @Bean
    DataSource dataSource() {
      return new EmbeddedDatabaseBuilder()
          .setType(EmbeddedDatabaseType.H2)
          .generateUniqueName(true)
          .build();
    }

    @Bean
    LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource dataSource) {
      var factory = new LocalContainerEntityManagerFactoryBean();
      factory.setDataSource(dataSource);
      factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
      factory.setManagedTypes(
          PersistenceManagedTypes.of(Wallet.class.getName(), Payment.class.getName()));
      factory.setJpaPropertyMap(
          Map.of(
              "hibernate.hbm2ddl.auto", "create", "hibernate.cache.use_second_level_cache", false));
      return factory;
    }

    @Bean
    JpaTransactionManager transactions(EntityManagerFactory factory) {
      return new JpaTransactionManager(factory);
    }
  }

  @Test
  void repositoryReader_losesTheOtherUpdate() {
    assertThat(
            balanceWith(factory ->
                new RepositoryItemReaderBuilder<Payment>()
                    .name("payments")
                    .repository(
                        new SimpleJpaRepository<Payment, Long>(
                            Payment.class,
                            SharedEntityManagerCreator.createSharedEntityManager(factory)))
                    .methodName("findAll")
                    .sort(Sort.by("id"))
                    .build()))
        .isEqualTo(1);
  }

  @Test
  void pagingReader_keepsBothUpdates() {
    assertThat(
            balanceWith(factory ->
                new JpaPagingItemReaderBuilder<Payment>()
                    .name("payments")
                    .entityManagerFactory(factory)
                    .queryString(QUERY)
                    .build()))
        .isEqualTo(11);
  }

  @Test
  void cursorReader_keepsBothUpdates() {
    assertThat(
            balanceWith(factory ->
                new JpaCursorItemReaderBuilder<Payment>()
                    .name("payments")
                    .entityManagerFactory(factory)
                    .queryString(QUERY)
                    .build()))
        .isEqualTo(11);
  }

  private static int balanceWith(Function<EntityManagerFactory, ItemReader<Payment>> reader) {
    AtomicInteger balance = new AtomicInteger();
    Bank.application()
        .withUserConfiguration(Database.class, Wallets.class)
        .run(context -> {
          JdbcTemplate jdbc = new JdbcTemplate(context.getBean(DataSource.class));
          jdbc.update("INSERT INTO wallet (id, balance) VALUES (1, 0)");
          jdbc.update("INSERT INTO payment (id, wallet_id) VALUES (1, 1)");

          run(context, reader.apply(context.getBean(EntityManagerFactory.class)));

          balance.set(jdbc.queryForObject("SELECT balance FROM wallet", Integer.class));
        });
    return balance.get();
  }

  private static void run(ApplicationContext context, ItemReader<Payment> reader) throws Exception {
    Wallets wallets = context.getBean(Wallets.class);
    JobRepository jobs = new ResourcelessJobRepository();
    Step step =
        new StepBuilder("step", jobs)
            .<Payment, Payment>chunk(2)
            .transactionManager(context.getBean(JpaTransactionManager.class))
            .reader(reader)
            .processor(payment -> {
              CompletableFuture.runAsync(() -> wallets.add(1, 10), task -> new Thread(task).start())
                  .join();
              return payment;
            })
            .writer(chunk -> chunk.forEach(payment -> wallets.add(payment.wallet.id, 1)))
            .build();
    JobParameters none = new JobParameters();
    JobExecution execution =
        jobs.createJobExecution(jobs.createJobInstance("job", none), none, new ExecutionContext());
    new JobBuilder("job", jobs).start(step).build().execute(execution);
    assertThat(execution.getAllFailureExceptions()).isEmpty();
    assertThat(execution.getStatus()).isEqualTo(BatchStatus.COMPLETED);
  }
}
