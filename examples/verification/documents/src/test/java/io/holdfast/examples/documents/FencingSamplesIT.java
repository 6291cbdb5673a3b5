package io.holdfast.examples.documents;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.examples.documents.TwoInstancesFixture.Call;
import io.holdfast.examples.documents.TwoInstancesFixture.Work;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.fencing.FencingGuard;
import io.holdfast.lock.fencing.StaleFencingTokenException;
import io.holdfast.lock.spring.DistributedLock;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.data.jpa.repository.support.SimpleJpaRepository;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.annotation.Transactional;

/** Takes the samples of docs/fencing.md through the ways in which a lock can fail. */
@Tag("ci")
@Timeout(value = 10, unit = TimeUnit.MINUTES) // Applications start, perhaps on a busy machine.
class FencingSamplesIT {

  /** An entity cannot inject the bean. */
  private static final ThreadLocal<Work> WORK = new ThreadLocal<>();

  private static TwoInstancesFixture instances;

  @Entity(name = "concert")
  static class Concert {
    @Id long id;
    int sold;

    void sell(int seats) {
      WORK.get().run();
      sold += seats;
    }
  }

  static class Tickets {
    @Autowired SimpleJpaRepository<Concert, Long> concerts;

    @Transactional
    @DistributedLock(name = "concert", key = "#{#id}", fenced = true)
    public void buy(long id, int seats) {
      Concert concert = concerts.findById(id).orElseThrow();
      concert.sell(seats);
    }

    @Transactional
    @DistributedLock(name = "unfenced-concert", key = "#{#id}")
    public void buyWithoutFencing(long id, int seats) {
      concerts.findById(id).orElseThrow().sell(seats);
    }

    @DistributedLock(name = "concert", key = "#{#id}", fenced = true)
    public void buyWithoutTransaction(long id, int seats) {
      concerts.findById(id).orElseThrow().sell(seats);
    }
  }

  static class Jpa {
    @Bean
    LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource dataSource) {
      var factory = new LocalContainerEntityManagerFactoryBean();
      factory.setDataSource(dataSource);
      factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
      factory.setManagedTypes(PersistenceManagedTypes.of(Concert.class.getName()));
      return factory;
    }

    @Bean
    @Primary
    JpaTransactionManager jpaTransactions(EntityManagerFactory factory) {
      return new JpaTransactionManager(factory);
    }

    @Bean
    SimpleJpaRepository<Concert, Long> concerts(EntityManagerFactory factory) {
      return new SimpleJpaRepository<>(
          Concert.class, SharedEntityManagerCreator.createSharedEntityManager(factory));
    }
  }

  record Wallets(Work work) {
    void close(Connection connection, long id) {
      work.runOn(connection);
    }
  }

  record InCode(LockClient locks, DataSource dataSource, Wallets wallets) {
    void close() throws InterruptedException, SQLException {
      FencingGuard guard = FencingGuard.create();
      try (Lease lease = locks.lock("wallet:42").acquire()) {
        guard.inTransaction(dataSource, lease, connection -> wallets.close(connection, 42));
      }
    }
  }

  @BeforeAll
  static void start() {
    instances = new TwoInstancesFixture(Jpa.class, Tickets.class, Wallets.class, InCode.class);
    instances.jdbc().sql("CREATE TABLE concert (id BIGINT PRIMARY KEY, sold INT)").update();
  }

  @AfterAll
  static void stop() {
    instances.close();
  }

  private static Call atAConcert(Consumer<Tickets> purchase) {
    return instance -> {
      instances
          .jdbc()
          .sql("INSERT INTO concert SELECT 1, 0 WHERE NOT EXISTS (SELECT * FROM concert)")
          .update();
      WORK.set(instance.getBean(Work.class));
      purchase.accept(instance.getBean(Tickets.class));
    };
  }

  private static int seatsSold() {
    return instances.jdbc().sql("SELECT sold FROM concert").query(Integer.class).single();
  }

  @Test
  void fencedPurchase_neverCommitsBesideAnotherHolder() {
    instances.assertOutcomes(
        atAConcert(tickets -> tickets.buy(1, 1)),
        """
        event          | exception                  | runs | commits
        BUSY           | LockTimeoutException       | 1    | 1
        REDIS_DOWN     | LockUnavailableException   | 0    | 0
        THROWS         | IllegalStateException      | 1    | 0
        REPEATED       | none                       | 2    | 2
        LOSS_NOTICED   | LeaseLostException         | 2    | 1
        STOP           | none                       | 1    | 1
        CRASH          | none                       | 2    | 1
        LOSS_UNNOTICED | StaleFencingTokenException | 2    | 1
        """);

    assertThat(seatsSold()).isOne();
  }

  @Test
  void unfencedPurchase_afterAnUnnoticedLoss_sellsOneSeatTwice() {
    instances.assertOutcomes(
        atAConcert(tickets -> tickets.buyWithoutFencing(1, 1)),
        """
        event          | exception | runs | commits
        LOSS_UNNOTICED | none      | 2    | 2
        """);

    assertThat(seatsSold()).isOne();
  }

  @Test
  void fencedPurchase_withoutTransactional_storesNothing() throws Exception {
    instances.reset();

    atAConcert(tickets -> tickets.buyWithoutTransaction(1, 1)).on(instances.first());

    assertThat(seatsSold()).isZero();
  }

  @Test
  void statementForTests_rejectsExactlyOneCall() throws Exception {
    String statement =
        Document.named("docs/fencing.md").spans().stream()
            .filter(span -> span.startsWith("UPDATE holdfast_fence"))
            .findFirst()
            .orElseThrow();
    Call purchase = atAConcert(tickets -> tickets.buy(1, 1));
    instances.reset();
    purchase.on(instances.first());

    instances.first().getBean(InCode.class).close(); // Another lock has a row too.

    assertThat(instances.jdbc().sql(statement).update()).isOne();

    assertThatThrownBy(() -> purchase.on(instances.first()))
        .isInstanceOf(StaleFencingTokenException.class);
    purchase.on(instances.first());
    assertThat(seatsSold()).isEqualTo(2);
  }

  @Test
  void guardInCode_neverCommitsBesideAnotherHolder() {
    instances.assertOutcomes(
        instance -> instance.getBean(InCode.class).close(),
        """
        event          | exception                  | runs | commits
        BUSY           | LockTimeoutException       | 1    | 1
        REDIS_DOWN     | LockUnavailableException   | 0    | 0
        LOSS_NOTICED   | StaleFencingTokenException | 2    | 1
        LOSS_UNNOTICED | StaleFencingTokenException | 2    | 1
        THROWS         | IllegalStateException      | 1    | 0
        STOP_BY_HOOK   | none                       | 1    | 1
        CRASH          | none                       | 2    | 1
        """);
  }
}
