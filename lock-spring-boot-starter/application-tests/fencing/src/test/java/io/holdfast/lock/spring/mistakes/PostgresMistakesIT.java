package io.holdfast.lock.spring.mistakes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.fencing.PostgresCluster;
import io.holdfast.lock.spring.mistakes.BankApplication.Access;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyIn;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;

/** Runs the contracts on a real PostgreSQL server. */
@DisplayName("[postgresql]")
@Tag("ci")
@EnabledIf(
    value = "io.holdfast.lock.fencing.PostgresCluster#isAvailable",
    disabledReason = "PostgreSQL is not installed")
class PostgresMistakesIT {

  private static PostgresCluster server;
  private static String url;

  @BeforeAll
  static void start() {
    server = PostgresCluster.start();
    url = server.url();
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Nested
  @Tag("slow")
  class WithJdbc extends MistakesContract {
    WithJdbc() {
      super(Access.JDBC);
    }

    @Override
    String url() {
      return url;
    }
  }

  @Nested
  class WithJpa extends MistakesContract {
    WithJpa() {
      super(Access.JPA);
    }

    @Override
    String url() {
      return url;
    }
  }

  @Nested
  class WithMyBatis extends MistakesContract {
    WithMyBatis() {
      super(Access.MYBATIS);
    }

    @Override
    String url() {
      return url;
    }
  }

  @Nested
  @Tag("slow")
  class AcceptedMistakes extends AcceptedMistakesContract {
    @Override
    String url() {
      return url;
    }
  }

  @Nested
  class LoadedEntities extends LoadedEntitiesContract {
    @Override
    String url() {
      return url;
    }
  }

  @Nested
  @Tag("slow")
  class LongTransactions extends LongTransactionContract {
    @Override
    String url() {
      return url;
    }
  }

  @Nested
  class LostUpdates extends LostUpdatesContract {
    @Override
    String url() {
      return url;
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"warn", "fail", "off"})
  void firstCalls_duringACopy_leaveTheCopyAlone(String policy) {
    try (BankApplication app =
        new BankApplication(url, Access.JDBC, "holdfast.lock.mistakes=" + policy)) {
      ConnectionCallback<Long> copy =
          connection -> {
            CopyIn rows =
                connection
                    .unwrap(PGConnection.class)
                    .getCopyAPI()
                    .copyIn("COPY account FROM STDIN");
            app.bank.permitted(() -> {});
            app.bank.fencedRow(1, () -> {});
            byte[] row = "3\t0\n".getBytes(StandardCharsets.UTF_8);
            rows.writeToCopy(row, 0, row.length);
            return rows.endCopy();
          };

      app.bank.inTransaction(app.afterARead(() -> assertThat(app.jdbc.execute(copy)).isOne()));

      assertThat(app.findings()).isEmpty();
    }
  }

  @Test
  void failOnLoss_readOnlyTransactionOfAnotherManager_isNotJudgedByThisDatabase() {
    try (BankApplication app = new BankApplication(url, Access.JDBC)) {
      CountingManager other = new CountingManager();
      app.context.getAutowireCapableBeanFactory().initializeBean(other, "other");
      TransactionTemplate reader = new TransactionTemplate(other);
      reader.setReadOnly(true);
      Runnable work = () -> reader.executeWithoutResult(status -> app.loseLock());

      assertThatThrownBy(() -> app.bank.onlyFailingOnLoss(() -> app.bank.readOnly(work)))
          .isInstanceOf(LeaseLostException.class);

      assertThat(other.commits).isZero();
    }
  }

  /** Stands for a resource without JDBC, such as a message broker. */
  @SuppressWarnings("serial")
  private static final class CountingManager extends AbstractPlatformTransactionManager {
    int commits;

    @Override
    protected Object doGetTransaction() {
      return new Object();
    }

    @Override
    protected void doBegin(Object transaction, TransactionDefinition definition) {}

    @Override
    protected void doCommit(DefaultTransactionStatus status) {
      commits++;
    }

    @Override
    protected void doRollback(DefaultTransactionStatus status) {}
  }
}
