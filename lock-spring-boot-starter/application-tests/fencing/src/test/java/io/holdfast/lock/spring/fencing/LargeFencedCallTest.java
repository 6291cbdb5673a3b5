package io.holdfast.lock.spring.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.holdfast.lock.fencing.StaleFencingTokenException;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.autoconfigure.LockAnnotationAutoConfiguration;
import io.holdfast.lock.spring.autoconfigure.LockAutoConfiguration;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

/** A fenced transaction with 1,000 names costs no more for each name than one with 100. */
@SpringBootTest(
    classes = LargeFencedCallTest.Application.class,
    webEnvironment = SpringBootTest.WebEnvironment.NONE)
@Tag("ci")
class LargeFencedCallTest {

  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final AtomicLong STATEMENTS = new AtomicLong();

  @Configuration(proxyBeanMethods = false)
  @EnableTransactionManagement
  @ImportAutoConfiguration({
    LockAutoConfiguration.class,
    LockAnnotationAutoConfiguration.class,
    FencingAutoConfiguration.class
  })
  @Import(Accounts.class)
  static class Application {

    @Bean
    DataSource database() {
      return new ObservedDataSource(
          new DriverManagerDataSource("jdbc:h2:mem:large;DB_CLOSE_DELAY=-1"),
          STATEMENTS::incrementAndGet);
    }

    @Bean
    PlatformTransactionManager transactions(DataSource database) {
      return new JdbcTransactionManager(database);
    }

    @Bean
    JdbcTemplate jdbc(DataSource database) {
      return new JdbcTemplate(database);
    }
  }

  static class Accounts {

    @Transactional
    @DistributedLock(name = "account", key = "#{#ids}", fenced = true)
    public void locked(List<Integer> ids, Runnable work) {
      work.run();
    }
  }

  @Autowired private Accounts accounts;
  @Autowired private JdbcTemplate jdbc;

  @BeforeEach
  void createTable() {
    jdbc.execute("DROP TABLE IF EXISTS payment; CREATE TABLE payment (account INT)");
  }

  private static List<Integer> ids(int count) {
    return IntStream.range(0, count).boxed().toList();
  }

  private void pay(int id, boolean isNested) {
    if (isNested) {
      accounts.locked(List.of(id), () -> pay(id, false));
    } else {
      jdbc.update("INSERT INTO payment VALUES (?)", id);
    }
  }

  private long perName(LongSupplier counter, int count, boolean isNested) {
    List<Integer> ids = ids(count);
    long before = counter.getAsLong();
    accounts.locked(ids, () -> ids.forEach(id -> pay(id, isNested)));
    return (counter.getAsLong() - before) / count;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void statements_growNoFasterThanTheNames(boolean isNested) {
    perName(STATEMENTS::get, 1000, isNested); // Fills the table of tokens.
    long few = perName(STATEMENTS::get, 100, isNested);

    assertThat(perName(STATEMENTS::get, 1000, isNested)).isLessThanOrEqualTo(few);
    assertThat(jdbc.queryForObject("SELECT count(*) FROM payment", Long.class)).isEqualTo(2100);
  }

  @Test
  void tenThousandNames_shareTheirStatements() {
    long before = STATEMENTS.get();

    accounts.locked(ids(10_000), () -> pay(0, false));

    assertThat(STATEMENTS.get() - before).isLessThan(100);
  }

  /** Unlike a time, the memory that a thread allocates does not depend on the machine's load. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void allocations_growNoFasterThanTheNames(boolean isNested) {
    perName(THREADS::getCurrentThreadAllocatedBytes, 1000, isNested); // Fills the table of tokens.
    long few = perName(THREADS::getCurrentThreadAllocatedBytes, 100, isNested);

    assertThat(perName(THREADS::getCurrentThreadAllocatedBytes, 1000, isNested))
        .isLessThan(few * 3 / 2);
  }

  @Test
  void newerTokenOfOneName_refusesTheWholeTransaction() {
    Runnable overtake =
        () ->
            jdbc.update(
                "UPDATE holdfast_fence SET token = token + 1 WHERE resource = 'account:999'");
    Runnable work =
        () -> {
          pay(0, false);
          CompletableFuture.runAsync(overtake).join();
        };

    assertThatThrownBy(() -> accounts.locked(ids(1000), work))
        .isInstanceOf(StaleFencingTokenException.class);
    assertThat(jdbc.queryForObject("SELECT count(*) FROM payment", Long.class)).isZero();
  }
}
