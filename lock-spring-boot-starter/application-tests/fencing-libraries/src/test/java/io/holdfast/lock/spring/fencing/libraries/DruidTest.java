package io.holdfast.lock.spring.fencing.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alibaba.druid.pool.DruidDataSource;
import com.alibaba.druid.pool.DruidPooledConnection;
import io.holdfast.lock.fencing.StaleFencingTokenException;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Druid's {@code getConnection} returns a class of its own. */
class DruidTest {

  private final ApplicationContextRunner application =
      Bank.application()
          .withBean(
              DruidDataSource.class,
              () -> {
                DruidDataSource pool = new DruidDataSource();
                pool.setUrl("jdbc:h2:mem:druid");
                return pool;
              });

  @Test
  void connectionOfItsOwnType_worksAndReturnsToThePool() {
    application.run(context -> {
      DruidDataSource pool = context.getBean(DruidDataSource.class);

      try (DruidPooledConnection connection = pool.getConnection()) {
        assertThat(connection.getConnectionHolder().getDataSource().getActiveCount()).isOne();
      }

      assertThat(pool.getActiveCount()).isZero();
    });
  }

  @Test
  void olderHolder_withAConnectionOfItsOwnType_commitsNothing() {
    application.run(context -> {
      Bank bank = context.getBean(Bank.class);
      DruidDataSource pool = context.getBean(DruidDataSource.class);
      Runnable older =
          () -> {
            try (DruidPooledConnection connection = pool.getConnection(60_000);
                Statement statement = connection.createStatement()) {
              statement.execute("SELECT balance FROM account");
              bank.overtake();
              statement.execute("UPDATE account SET balance = 110");
            } catch (SQLException e) {
              throw new AssertionError(e);
            }
          };

      assertThatThrownBy(() -> bank.locked(older)).isInstanceOf(StaleFencingTokenException.class);

      assertThat(bank.read()).isEqualTo(101);
    });
  }
}
