package io.holdfast.examples.frameworks;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.examples.documents.TwoInstancesFixture;
import io.holdfast.examples.documents.TwoInstancesFixture.Work;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.LockAssert;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.jooq.DSLContext;
import org.jooq.SQLDialect;
import org.jooq.impl.DSL;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Bean;

/** Runs jOOQ's own transactions, which Spring does not know. */
@Tag("ci")
@Timeout(value = 10, unit = TimeUnit.MINUTES) // Applications start, perhaps on a busy machine.
class OwnTransactionIT {

  private static TwoInstancesFixture instances;

  static class Accounts {
    @Autowired DSLContext jooq;
    @Autowired Work work;

    @DistributedLock("account")
    public void asAdvised() {
      jooq.transaction(transaction -> {
        transaction.dsl().connection(work::runOn);
        LockAssert.assertHeld();
      });
    }

    @DistributedLock("account")
    public void withoutTheCheck() {
      jooq.transaction(transaction -> transaction.dsl().connection(work::runOn));
    }

    @DistributedLock("account")
    public void inTheCallersTransaction(DSLContext transaction) {
      transaction.connection(work::runOn);
    }
  }

  static class Application {
    @Bean
    DSLContext jooq(DataSource dataSource) {
      return DSL.using(dataSource, SQLDialect.H2);
    }
  }

  @BeforeAll
  static void start() {
    instances = new TwoInstancesFixture(Application.class, Accounts.class);
  }

  @AfterAll
  static void stop() {
    instances.close();
  }

  @Test
  void checkAsTheLastStep_rollsBackAfterANoticedLoss() {
    instances.assertOutcomes(
        instance -> instance.getBean(Accounts.class).asAdvised(),
        """
        event          | exception                | runs | commits
        BUSY           | LockTimeoutException     | 1    | 1
        REDIS_DOWN     | LockUnavailableException | 0    | 0
        LOSS_NOTICED   | LeaseLostException       | 2    | 1
        LOSS_UNNOTICED | none                     | 2    | 2
        THROWS         | IllegalStateException    | 1    | 0
        REPEATED       | none                     | 2    | 2
        STOP           | none                     | 1    | 1
        CRASH          | none                     | 2    | 1
        """);
  }

  @Test
  void withoutTheCheck_commitsAfterANoticedLoss() {
    instances.assertOutcome(
        instance -> instance.getBean(Accounts.class).withoutTheCheck(),
        "LOSS_NOTICED | none | 2 | 2");
  }

  @Test
  void lockInsideTheTransaction_admitsTheNextHolderBeforeTheCommit() {
    instances.reset();
    DSLContext jooq = instances.first().getBean(DSLContext.class);

    jooq.transaction(transaction -> {
      instances.first().getBean(Accounts.class).inTheCallersTransaction(transaction.dsl());
      instances.second().getBean(Accounts.class).asAdvised();

      assertThat(instances.runs()).isEqualTo(2);
      assertThat(instances.commits()).isOne();
    });
  }
}
