package io.holdfast.lock.spring.mistakes;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.spring.mistakes.BankApplication.Access;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Permitted calls in applications that open a connection only for a statement. */
@Tag("ci")
class LazyConnectionTest {

  private static final String URL = "jdbc:h2:mem:lazy;DB_CLOSE_DELAY=-1";

  @ParameterizedTest
  @EnumSource(names = {"LAZY_JDBC", "LAZY_JPA"})
  void call_beforeAStatement_opensNoConnection(Access access) {
    try (BankApplication app = new BankApplication(URL, access)) {
      Runnable count =
          () -> assertThat(app.pool.getHikariPoolMXBean().getActiveConnections()).isZero();

      app.bank.inTransaction(() -> app.bank.permitted(count));

      assertThat(app.findings()).isEmpty();
    }
  }
}
