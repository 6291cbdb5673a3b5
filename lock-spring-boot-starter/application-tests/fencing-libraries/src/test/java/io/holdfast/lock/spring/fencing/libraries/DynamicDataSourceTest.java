package io.holdfast.lock.spring.fencing.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.baomidou.dynamic.datasource.DynamicRoutingDataSource;
import com.baomidou.dynamic.datasource.annotation.DSTransactional;
import com.baomidou.dynamic.datasource.aop.DynamicDataSourceAnnotationAdvisor;
import com.baomidou.dynamic.datasource.aop.DynamicLocalTransactionInterceptor;
import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.lock.fencing.StaleFencingTokenException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.aop.Advisor;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Role;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.StatementCallback;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** In {@code @DSTransactional}, connections ignore commits and rollbacks. */
@ExtendWith(OutputCaptureExtension.class)
class DynamicDataSourceTest {

  /** Runs work in a transaction of dynamic-datasource. */
  static class Transactions {
    @DSTransactional
    public void run(Runnable work) {
      work.run();
    }
  }

  @Configuration(proxyBeanMethods = false)
  static class Routing {
    @Bean
    DynamicRoutingDataSource database() {
      HikariDataSource pool = new HikariDataSource();
      pool.setJdbcUrl("jdbc:h2:mem:dynamic;LOCK_TIMEOUT=60000");
      return new DynamicRoutingDataSource(List.of(() -> Map.of("master", pool)));
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static Advisor transactionAdvisor() {
      return new DynamicDataSourceAnnotationAdvisor(
          new DynamicLocalTransactionInterceptor(false), DSTransactional.class);
    }
  }

  private final ApplicationContextRunner application =
      Bank.application()
          .withPropertyValues("holdfast.lock.fencing.timeout=1m")
          .withUserConfiguration(Routing.class)
          .withBean(Transactions.class);

  @Test
  void holder_commitsAndIsWarned(CapturedOutput output) {
    application.run(context -> {
      Bank bank = context.getBean(Bank.class);
      Transactions transactions = context.getBean(Transactions.class);

      bank.locked(() -> transactions.run(() -> bank.write(bank.read() + 10)));

      assertThat(bank.read()).isEqualTo(110);
      assertThat(output).contains("Bank.locked is fenced, but uses a connection that ignores");
    });
  }

  @Test
  void olderHolder_isRefusedBeforeItWrites() {
    application.run(context -> {
      Bank bank = context.getBean(Bank.class);
      Transactions transactions = context.getBean(Transactions.class);

      bank.locked(() -> {
        bank.read();
        // The transaction commits, because the refusal does not leave it.
        transactions.run(() ->
            assertThatThrownBy(bank::addTooLate).isInstanceOf(StaleFencingTokenException.class));
      });

      assertThat(bank.read()).isEqualTo(101);
    });
  }

  @Test
  void newerHolder_directlyAfterAWrite_waitsForItsCommit() {
    application.run(context -> {
      Bank bank = context.getBean(Bank.class);
      Transactions transactions = context.getBean(Transactions.class);
      JdbcTemplate jdbc = new JdbcTemplate(context.getBean(DataSource.class));
      AtomicReference<CompletableFuture<?>> newer = new AtomicReference<>();
      StatementCallback<Boolean> writeAndPause =
          statement -> {
            statement.execute("UPDATE account SET balance = 110");
            newer.set(bank.startNewer(() -> bank.write(bank.read() + 1)));
            awaitBlockedSession();
            return true;
          };

      bank.locked(() -> {
        bank.read();
        transactions.run(() -> jdbc.execute(writeAndPause));
      });

      newer.get().join();
      assertThat(bank.read()).isEqualTo(111);
    });
  }

  private static void awaitBlockedSession() {
    JdbcTemplate unfenced = new JdbcTemplate(new DriverManagerDataSource("jdbc:h2:mem:dynamic"));
    String blocked = "SELECT COUNT(blocker_id) FROM information_schema.sessions";
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> unfenced.queryForObject(blocked, Long.class) > 0);
  }
}
