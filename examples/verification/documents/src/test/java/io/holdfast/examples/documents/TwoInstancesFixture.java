package io.holdfast.examples.documents;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.spring.autoconfigure.LockAnnotationAutoConfiguration;
import io.holdfast.lock.spring.autoconfigure.LockAutoConfiguration;
import io.holdfast.lock.spring.fencing.FencingAutoConfiguration;
import io.holdfast.server.embedded.InMemoryRedis;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.awaitility.core.ConditionFactory;
import org.springframework.beans.factory.config.YamlPropertiesFactoryBean;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.PropertiesPropertySource;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Takes a sample through the ways in which a lock can fail. Two instances of an application share a
 * Redis and a database. They have the README's settings, but do not wait for a lock by default.
 *
 * <p>The sample must call the bean {@link Work} where it would do its own work.
 */
final class TwoInstancesFixture implements AutoCloseable {

  /** What happens to the call under test. */
  enum Event {
    /** The other instance is doing the work of the same call. */
    BUSY,
    REDIS_DOWN,
    /** Redis loses the lock during the work, and the other instance makes the same call. */
    LOSS_NOTICED,
    /** As {@link #LOSS_NOTICED}, but the holder does not learn of the loss. */
    LOSS_UNNOTICED,
    /** The work throws an {@code IllegalStateException} once, after its write. */
    THROWS,
    /** The other instance has just completed the same call. */
    REPEATED
  }

  /** Calls a sample on one instance. */
  interface Call {
    void on(ApplicationContext instance) throws Exception;
  }

  /** Reads the database, meets the current event, and inserts a row. */
  final class Work implements Runnable {

    private final JdbcClient jdbc;

    private Work(JdbcClient jdbc) {
      this.jdbc = jdbc;
    }

    @Override
    public void run() {
      runs.incrementAndGet();
      count(jdbc);
      duringWork.getAndSet(() -> {}).run();
      jdbc.sql("INSERT INTO work VALUES (1)").update();
      if (failsOnce.getAndSet(false)) {
        throw new IllegalStateException("The work fails");
      }
    }

    /** Does the work on a connection that Spring does not manage. */
    void runOn(Connection connection) {
      new Work(JdbcClient.create(new SingleConnectionDataSource(connection, true))).run();
    }
  }

  /** A sample can replace the transaction manager with a primary bean. */
  @EnableTransactionManagement(proxyTargetClass = true)
  @ImportAutoConfiguration({
    LockAutoConfiguration.class,
    LockAnnotationAutoConfiguration.class,
    FencingAutoConfiguration.class
  })
  static class Application {

    @Bean
    JdbcClient jdbc(DataSource dataSource) {
      return JdbcClient.create(dataSource);
    }

    @Bean
    JdbcTransactionManager transactionManager(DataSource dataSource) {
      return new JdbcTransactionManager(dataSource);
    }

    @Bean
    TransactionTemplate transactionTemplate(PlatformTransactionManager manager) {
      return new TransactionTemplate(manager);
    }

    @Bean
    MeterRegistry meters() {
      return new SimpleMeterRegistry();
    }
  }

  private static final String ROW = "%-14s | %-26s | %-4s | %s";

  /** Without client tracking, a holder notices a loss only at its next renewal. */
  private final InMemoryRedis redis =
      InMemoryRedis.builder()
          .user("untracked", "on", ">secret", "~*", "&*", "+@all", "-client|tracking")
          .start();

  private final EmbeddedDatabase database =
      new EmbeddedDatabaseBuilder()
          .setType(EmbeddedDatabaseType.H2)
          .generateUniqueName(true)
          .build();
  private final JdbcClient jdbc = JdbcClient.create(database);
  private final AtomicInteger runs = new AtomicInteger();
  private final AtomicReference<Runnable> duringWork = new AtomicReference<>(() -> {});
  private final AtomicBoolean failsOnce = new AtomicBoolean();
  private final AnnotationConfigApplicationContext first;
  private final AnnotationConfigApplicationContext second;

  TwoInstancesFixture(Class<?>... beans) {
    this(List.of(), beans);
  }

  TwoInstancesFixture(List<String> properties, Class<?>... beans) {
    jdbc.sql("SET DEFAULT_LOCK_TIMEOUT 90000").update();
    jdbc.sql("CREATE TABLE work (done INT)").update();
    first = start(redis.uri(), properties, beans);
    second = start(redis.uri().replace("//", "//untracked:secret@"), properties, beans);
  }

  private AnnotationConfigApplicationContext start(
      String uri, List<String> properties, Class<?>... beans) {
    var instance = new AnnotationConfigApplicationContext();
    instance.getEnvironment().getPropertySources().addLast(settingsOfTheReadme());
    TestPropertyValues.of(
            "holdfast.lock.redis.uri=" + uri,
            "holdfast.lock.redis.request-timeout=30s",
            "holdfast.lock.redis.connect-timeout=2m",
            "holdfast.lock.lease-time=1h",
            "holdfast.lock.wait-time=0s",
            "holdfast.lock.mistakes=fail")
        .and(properties)
        .applyTo(instance);
    instance.registerBean(DataSource.class, () -> new DelegatingDataSource(database));
    instance.registerBean(Work.class, () -> new Work(instance.getBean(JdbcClient.class)));
    instance.register(beans);
    instance.register(Application.class);
    instance.refresh();
    return instance;
  }

  private static PropertiesPropertySource settingsOfTheReadme() {
    String text = Document.named("README.md").code("yaml").get(0);
    var yaml = new YamlPropertiesFactoryBean();
    yaml.setResources(new ByteArrayResource(text.getBytes(StandardCharsets.UTF_8)));
    return new PropertiesPropertySource("README", yaml.getObject());
  }

  ApplicationContext first() {
    return first;
  }

  ApplicationContext second() {
    return second;
  }

  InMemoryRedis redis() {
    return redis;
  }

  JdbcClient jdbc() {
    return jdbc;
  }

  /** Returns how often the work has begun, on both instances. */
  int runs() {
    return runs.get();
  }

  /** Returns how often the work has been committed, on both instances. */
  int commits() {
    return count(jdbc);
  }

  /** Runs the action in the middle of the next work, on that work's thread. */
  void duringNextWork(Runnable action) {
    duringWork.set(action);
  }

  /**
   * Asserts the outcome of each event in the table. The exception is that of the call under test,
   * and the numbers include the call of the other instance.
   *
   * <pre>
   * event          | exception                  | runs | commits
   * BUSY           | LockTimeoutException       | 1    | 1
   * REPEATED       | none                       | 2    | 2
   * </pre>
   */
  void assertOutcomes(Call call, String table) {
    List<String> rows = new ArrayList<>();
    rows.add(ROW.formatted("event", "exception", "runs", "commits"));
    for (String row : table.lines().skip(1).toList()) {
      Event event = Event.valueOf(row.split(" ", 2)[0]);
      reset();
      String exception = play(event, call);
      rows.add(ROW.formatted(event, exception, runs(), commits()));
    }
    assertThat(String.join("\n", rows)).isEqualToIgnoringWhitespace(table);
  }

  /** Empties Redis and all tables. */
  void reset() {
    redis.reset();
    jdbc.sql("SELECT table_name FROM information_schema.tables WHERE table_schema = 'PUBLIC'")
        .query(String.class)
        .list()
        .forEach(table -> jdbc.sql("DELETE FROM " + table).update());
    runs.set(0);
    failsOnce.set(false);
    duringWork.set(() -> {});
  }

  private String play(Event event, Call call) {
    return switch (event) {
      case BUSY -> whileBusy(call);
      case REDIS_DOWN -> whileRedisIsDown(call);
      case LOSS_NOTICED -> overtaken(call, first, second);
      case LOSS_UNNOTICED -> overtaken(call, second, first);
      case THROWS -> {
        failsOnce.set(true);
        yield exceptionOf(call, first);
      }
      case REPEATED -> {
        assertThat(exceptionOf(call, second)).isEqualTo("none");
        yield exceptionOf(call, first);
      }
    };
  }

  private String whileBusy(Call call) {
    AtomicReference<String> exception = new AtomicReference<>("not called");
    duringNextWork(() -> exception.set(onNewThread(call, first).join()));
    assertThat(exceptionOf(call, second)).isEqualTo("none");
    return exception.get();
  }

  private String whileRedisIsDown(Call call) {
    redis.close();
    String exception = exceptionOf(call, first);
    redis.restart();
    for (ApplicationContext instance : List.of(first, second)) {
      patiently()
          .ignoreException(LockUnavailableException.class)
          .until(() -> canLock(instance.getBean(LockClient.class)));
    }
    return exception;
  }

  private static boolean canLock(LockClient locks) throws InterruptedException {
    Optional<Lease> lease = locks.lock("probe").tryAcquire();
    lease.ifPresent(Lease::close);
    return lease.isPresent();
  }

  private String overtaken(Call call, ApplicationContext holder, ApplicationContext other) {
    double earlierLosses = losses(holder);
    duringNextWork(
        () -> {
          redis.reset();
          if (holder == first) {
            patiently().until(() -> losses(holder) > earlierLosses);
          }
          onNewThread(call, other).join();
        });
    return exceptionOf(call, holder);
  }

  /** Returns how many losses the instance has noticed. */
  static double losses(ApplicationContext instance) {
    return instance.getBean(MeterRegistry.class).find("holdfast.lock.lost").counters().stream()
        .mapToDouble(Counter::count)
        .sum();
  }

  static ConditionFactory patiently() {
    return await().atMost(Duration.ofSeconds(90)).pollInterval(Duration.ofMillis(10));
  }

  private static int count(JdbcClient jdbc) {
    return jdbc.sql("SELECT COUNT(*) FROM work").query(Integer.class).single();
  }

  private static CompletableFuture<String> onNewThread(Call call, ApplicationContext instance) {
    return CompletableFuture.supplyAsync(
        () -> exceptionOf(call, instance), task -> new Thread(task, "other-call").start());
  }

  private static String exceptionOf(Call call, ApplicationContext instance) {
    try {
      call.on(instance);
      return "none";
    } catch (Exception e) {
      return e.getClass().getSimpleName();
    }
  }

  @Override
  public void close() {
    first.close();
    second.close();
    database.shutdown();
    redis.close();
  }
}
