package io.holdfast.examples.documents;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.examples.documents.bank.Database;
import io.holdfast.lock.spring.DistributedJob;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.HeldLock;
import io.holdfast.server.embedded.InMemoryRedis;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Transactional;

/** Runs the recipe for Spring Framework in a context that Spring Boot has not started. */
@Tag("ci")
class SpringWithoutBootIT {

  static class Orders {

    @DistributedLock(name = "order", key = "#{#id}")
    public List<HeldLock> ship(long id) {
      return HeldLock.current();
    }
  }

  static class Payments {

    private final JdbcTemplate database;

    Payments(DataSource dataSource) {
      this.database = new JdbcTemplate(dataSource);
    }

    /** Returns the number of rows with a fencing token. */
    @Transactional
    @DistributedLock(name = "payment", fenced = true)
    public Integer pay() {
      return database.queryForObject("select count(*) from holdfast_fence", Integer.class);
    }
  }

  @EnableScheduling
  static class Reports {

    private final CompletableFuture<List<HeldLock>> firstRun = new CompletableFuture<>();

    @Scheduled(fixedRate = 1_000)
    @DistributedJob
    public void send() {
      firstRun.complete(HeldLock.current());
    }

    public CompletableFuture<List<HeldLock>> firstRun() {
      return firstRun;
    }
  }

  private final InMemoryRedis redis = InMemoryRedis.start();
  private final AnnotationConfigApplicationContext context =
      new AnnotationConfigApplicationContext();

  @AfterEach
  void close() {
    context.close();
    redis.close();
  }

  private void start(Class<?>... classes) {
    Map<String, Object> properties =
        Map.of(
            "holdfast.lock.key-prefix",
            "holdfast",
            "holdfast.lock.redis.uri",
            redis.uri(),
            "holdfast.lock.redis.request-timeout",
            "10s",
            "holdfast.lock.redis.connect-timeout",
            "1m");
    context
        .getEnvironment()
        .getPropertySources()
        .addFirst(new MapPropertySource("test", properties));
    context.register(classes);
    context.refresh();
  }

  @Test
  void withoutTheRecipe_aMethodRunsUnlocked() {
    start(Orders.class);
    assertThat(context.getBean(Orders.class).ship(42)).isEmpty();
  }

  @Test
  void recipe_locksAMethod() {
    start(LockConfiguration.class, Orders.class);
    assertThat(context.getBean(Orders.class).ship(42))
        .map(HeldLock::name)
        .containsExactly("order:42");
  }

  @Test
  void recipe_fencesATransaction() {
    start(LockConfiguration.class, Database.class, Payments.class);
    assertThat(context.getBean(Payments.class).pay()).isEqualTo(1);
  }

  @Test
  void recipe_locksAJob() {
    start(LockConfiguration.class, Reports.class);
    assertThat(context.getBean(Reports.class).firstRun())
        .succeedsWithin(Duration.ofMinutes(2))
        .satisfies(held -> assertThat(held).hasSize(1));
  }
}
