package io.holdfast.examples.documents;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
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
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.awaitility.core.ConditionFactory;
import org.springframework.beans.factory.DisposableBean;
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
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Takes a sample through the ways in which a lock can fail. Two instances of an application share a
 * Redis and a database. They have the README's settings, but do not wait for a lock by default. The
 * property {@code instance} is {@code first} or {@code second}.
 *
 * <p>The sample must call the bean {@link Work} where it would do its own work, or {@link Effect}
 * for work that no transaction can roll back.
 */
public final class TwoInstancesFixture implements AutoCloseable {

  /** What happens to the call under test. */
  public enum Event {
    /** The other instance is doing the work of the same call, and outlasts any limited retries. */
    BUSY,
    /** The other instance completes the same call as soon as this call waits. */
    BUSY_BRIEFLY,
    /** The outage outlasts any limited retries. */
    REDIS_DOWN,
    /** Redis loses the lock during the work, and the other instance makes the same call. */
    LOSS_NOTICED,
    /** As {@link #LOSS_NOTICED}, but the holder does not learn of the loss. */
    LOSS_UNNOTICED,
    /** The work throws an {@code IllegalStateException} once, after its write. */
    THROWS,
    /** The other instance has just completed the same call. */
    REPEATED,
    /**
     * The application begins to close during the work, and the other instance makes the same call.
     */
    STOP,
    /** As {@link #STOP}, but with {@link LockClient#shutdown}, as in a program without Spring. */
    STOP_BY_HOOK,
    /**
     * The instance dies after the work's write or effect, and reaches neither Redis nor the
     * database again. An hour later by Redis's clock, its lease has expired, and the other instance
     * makes the same call. The outcome has the exception of that call.
     */
    CRASH
  }

  /** Calls a sample on one instance. */
  public interface Call {
    void on(ApplicationContext instance) throws Exception;
  }

  /** Reads the database, meets the current event, and inserts a row. */
  public final class Work implements Runnable {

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
      afterWork.getAndSet(() -> {}).run();
    }

    /** Does the work on a connection that Spring does not manage. */
    public void runOn(Connection connection) {
      new Work(JdbcClient.create(new SingleConnectionDataSource(connection, true))).run();
    }
  }

  /** A payment, a mail or a message, whose receiver ignores a key that it has seen before. */
  public final class Effect {

    private Effect() {}

    /** Takes effect, and meets the current event before the receiver's reply arrives. */
    public void cause(String key) {
      runs.incrementAndGet();
      effects.add(key);
      duringWork.getAndSet(() -> {}).run();
      afterWork.getAndSet(() -> {}).run();
    }
  }

  /** The database sessions of one instance. */
  private static final class Sessions extends DelegatingDataSource {

    private final List<Connection> connections = new ArrayList<>();
    private boolean isCutOff;

    Sessions(DataSource database) {
      super(database);
    }

    @Override
    public synchronized Connection getConnection() throws SQLException {
      if (isCutOff) {
        throw new SQLException("The instance has crashed");
      }
      Connection connection = super.getConnection();
      connections.add(connection);
      return connection;
    }

    /** The database rolls back what is not committed. */
    synchronized void cutOff() {
      isCutOff = true;
      closeAll(connections);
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
    TransactionTemplate transactionTemplate(JdbcTransactionManager manager) {
      return new TransactionTemplate(manager);
    }

    @Bean
    MeterRegistry meters() {
      return new SimpleMeterRegistry();
    }
  }

  private static final String CUT_OFF = "cutOffDatabase";
  private static final String ROW = "%-14s | %-26s | %-4s | %s";
  private static final String HEADER = ROW.formatted("event", "exception", "runs", "commits");

  /** Spring Kafka and Artemis give up after ten attempts. */
  private static final int MOST_ATTEMPTS = 10;

  /** Longer than the lease time. */
  private static final Duration AFTER_A_CRASH = Duration.ofMinutes(61);

  private final List<InMemoryRedis> masters;
  private final DataSource database;
  private final JdbcClient jdbc;
  private final AtomicInteger crashes = new AtomicInteger();
  private final AtomicInteger runs = new AtomicInteger();
  private final AtomicReference<Runnable> duringWork = new AtomicReference<>(() -> {});
  private final AtomicReference<Runnable> afterWork = new AtomicReference<>(() -> {});
  private final Set<String> effects = ConcurrentHashMap.newKeySet();
  private final Supplier<AnnotationConfigApplicationContext> startFirst;
  private final AnnotationConfigApplicationContext second;
  private volatile AnnotationConfigApplicationContext first;

  public TwoInstancesFixture(Class<?>... beans) {
    this(List.of(), beans);
  }

  public TwoInstancesFixture(List<String> properties, Class<?>... beans) {
    this(1, properties, beans);
  }

  /** Several masters form a quorum. */
  public TwoInstancesFixture(int masters, List<String> properties, Class<?>... beans) {
    this(startH2(), masters, properties, beans);
  }

  private TwoInstancesFixture(
      DataSource database, int masters, List<String> properties, Class<?>... beans) {
    this.database = database;
    this.jdbc = JdbcClient.create(database);
    this.masters = Stream.generate(TwoInstancesFixture::startRedis).limit(masters).toList();
    jdbc.sql("CREATE TABLE work (done INT)").update();
    String uris = this.masters.stream().map(InMemoryRedis::uri).collect(Collectors.joining(","));
    startFirst = () -> start("first", uris, properties, beans);
    first = startFirst.get();
    second = start("second", uris.replace("//", "//untracked:secret@"), properties, beans);
  }

  /**
   * Starts instances on three masters. A quorum notices a loss only when it renews, so only the
   * first instance renews soon.
   */
  public static TwoInstancesFixture onAQuorum(Class<?>... beans) {
    List<String> leaseTimes =
        List.of(
            "lease.first=15s", "lease.second=1h", "holdfast.lock.lease-time=${lease.${instance}}");
    return new TwoInstancesFixture(3, leaseTimes, beans);
  }

  /** Starts instances on a new database of any kind. {@link #reset()} works only with H2. */
  public static TwoInstancesFixture onDatabase(DataSource database, Class<?>... beans) {
    return new TwoInstancesFixture(
        database, 1, List.of("holdfast.lock.fencing.initialize-schema=always"), beans);
  }

  /** Starts an H2 database, which ends with the fixture that uses it. */
  public static EmbeddedDatabase startH2() {
    EmbeddedDatabase h2 =
        new EmbeddedDatabaseBuilder()
            .setType(EmbeddedDatabaseType.H2)
            .generateUniqueName(true)
            .build();
    JdbcClient.create(h2).sql("SET DEFAULT_LOCK_TIMEOUT 90000").update();
    return h2;
  }

  /** Without client tracking, a holder notices a loss only at its next renewal. */
  private static InMemoryRedis startRedis() {
    return InMemoryRedis.builder()
        .user("untracked", "on", ">secret", "~*", "&*", "+@all", "-client|tracking")
        .start();
  }

  private List<String> connection(String uris) {
    return masters.size() == 1
        ? List.of(
            "holdfast.lock.redis.uri=" + uris,
            "holdfast.lock.redis.request-timeout=30s",
            "holdfast.lock.redis.connect-timeout=2m")
        : List.of(
            "holdfast.lock.redis.uri=",
            "holdfast.lock.redlock.nodes=" + uris,
            "holdfast.lock.redlock.node-timeout=5s",
            "holdfast.lock.redlock.connect-timeout=2m",
            "holdfast.lock.redlock.longest-lease-time=1h",
            "holdfast.lock.redlock.delayed-restart=no-node");
  }

  private AnnotationConfigApplicationContext start(
      String name, String uris, List<String> properties, Class<?>... beans) {
    var instance = new AnnotationConfigApplicationContext();
    instance.getEnvironment().getPropertySources().addLast(settingsOfTheReadme());
    TestPropertyValues.of(
            "instance=" + name,
            "holdfast.lock.lease-time=1h",
            "holdfast.lock.wait-time=0s",
            "holdfast.lock.shutdown.wait-for-holders=5m")
        .and(connection(uris))
        .and(properties)
        .applyTo(instance);
    var sessions = new Sessions(database);
    instance.registerBean(DataSource.class, () -> new DelegatingDataSource(sessions));
    instance.registerBean(CUT_OFF, Runnable.class, () -> sessions::cutOff);
    instance.registerBean(Effect.class, () -> new Effect());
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

  /** Returns the first instance, which is a new one after each stop or crash. */
  public ApplicationContext first() {
    return first;
  }

  public ApplicationContext second() {
    return second;
  }

  /** Returns the only Redis, or one master of a quorum. */
  public InMemoryRedis redis() {
    return masters.get(0);
  }

  public JdbcClient jdbc() {
    return jdbc;
  }

  /** Returns how often the work has begun, on both instances. */
  public int runs() {
    return runs.get();
  }

  /** Returns how often the work has been committed, on both instances. */
  public int commits() {
    return count(jdbc);
  }

  /** Runs the action in the middle of the next work, on that work's thread. */
  public void duringNextWork(Runnable action) {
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
  public void assertOutcomes(Call call, String table) {
    List<String> rows = new ArrayList<>();
    rows.add(HEADER);
    for (String row : table.lines().skip(1).toList()) {
      Event event = Event.valueOf(row.split(" ", 2)[0]);
      reset();
      String exception = play(event, call);
      rows.add(ROW.formatted(event, exception, runs(), commits()));
    }
    assertThat(String.join("\n", rows)).isEqualToIgnoringWhitespace(table);
  }

  /** Asserts one row of such a table, for a sample whose state {@link #reset()} does not clear. */
  public void assertOutcome(Call call, String row) {
    assertOutcomes(call, HEADER + "\n" + row);
  }

  /** Asserts that the query returns exactly the keys that have taken {@link Effect}. */
  public void assertEffectsAreRecorded(String query) {
    assertThat(jdbc.sql(query).query(String.class).list())
        .as("the effects that the database has recorded")
        .containsExactlyInAnyOrderElementsOf(effects);
  }

  /** Empties Redis and all tables, and forgets the effects. */
  public void reset() {
    masters.forEach(InMemoryRedis::reset);
    jdbc.sql("SELECT table_name FROM information_schema.tables WHERE table_schema = 'PUBLIC'")
        .query(String.class)
        .list()
        .forEach(table -> jdbc.sql("DELETE FROM " + table).update());
    runs.set(0);
    effects.clear();
    afterWork.set(() -> {});
    duringWork.set(() -> {});
  }

  /** Lets the event happen to the call, and returns the simple name of its exception, or "none". */
  public String play(Event event, Call call) {
    return switch (event) {
      case BUSY -> whileBusy(call, same -> outlast(same, first));
      case BUSY_BRIEFLY -> whileBusy(call, this::awaitWaiter);
      case REDIS_DOWN -> whileRedisIsDown(call);
      case LOSS_NOTICED -> overtaken(call, first, second);
      case LOSS_UNNOTICED -> overtaken(call, second, first);
      case THROWS -> {
        afterWork.set(() -> {
          throw new IllegalStateException("The work fails");
        });
        yield exceptionOf(call, first);
      }
      case REPEATED -> {
        assertThat(exceptionOf(call, second)).isEqualTo("none");
        yield exceptionOf(call, first);
      }
      case STOP -> whileStopping(call, locks -> {});
      case STOP_BY_HOOK -> whileStopping(call, locks -> locks.shutdown(Duration.ofMinutes(5)));
      case CRASH -> afterACrash(call);
    };
  }

  private String whileStopping(Call call, Consumer<LockClient> hook) {
    var proceed = new CompletableFuture<Void>();
    CompletableFuture<String> exception = startUntil(duringWork, call, proceed);
    CompletableFuture<Void> closed = beginToClose(hook);
    CompletableFuture<String> other = outlast(call, second);
    proceed.complete(null);
    closed.join();
    first = startFirst.get();
    other.join();
    return exception.join();
  }

  /** A thread cannot be killed, so the instance ends while it can change nothing. */
  private String afterACrash(Call call) {
    var proceed = new CompletableFuture<Void>();
    CompletableFuture<String> crashed = startUntil(afterWork, call, proceed);
    List<AutoCloseable> outages = masters.stream().map(InMemoryRedis::outage).toList();
    first.getBean(CUT_OFF, Runnable.class).run();
    // Runs after the work has ended. The client would otherwise await its releases when it closes.
    DisposableBean expiry =
        () -> {
          masters.forEach(master -> master.advance(AFTER_A_CRASH));
          crashes.incrementAndGet();
          closeAll(outages);
        };
    first.getDefaultListableBeanFactory().registerDisposableBean("expiry", expiry);
    CompletableFuture<Void> closed = beginToClose(locks -> {});
    proceed.completeExceptionally(new IllegalStateException("The instance has crashed"));
    closed.join();
    first = startFirst.get();
    crashed.join(); // A broker delivers the message again.
    return exceptionOf(call, second);
  }

  /** Starts the call on the first instance, and returns when its work waits at that point. */
  private CompletableFuture<String> startUntil(
      AtomicReference<Runnable> point, Call call, CompletableFuture<Void> proceed) {
    var isReached = new AtomicBoolean();
    point.set(() -> {
      isReached.set(true);
      proceed.join();
    });
    CompletableFuture<String> exception = onNewThread(call, first);
    patiently().untilTrue(isReached);
    return exception;
  }

  /** Returns when the first instance has closed, or waits for its work. */
  private CompletableFuture<Void> beginToClose(Consumer<LockClient> hook) {
    var thread = new AtomicReference<Thread>();
    CompletableFuture<Void> closed =
        CompletableFuture.runAsync(
            () -> {
              hook.accept(first.getBean(LockClient.class));
              first.close();
            },
            task -> thread.set(new Thread(task, "shutdown")));
    thread.get().start();
    patiently()
        .until(() -> closed.isDone() || thread.get().getState() == Thread.State.TIMED_WAITING);
    return closed;
  }

  private static void closeAll(List<? extends AutoCloseable> resources) {
    for (AutoCloseable resource : resources) {
      assertThatCode(resource::close).doesNotThrowAnyException();
    }
  }

  private String whileBusy(Call call, Function<Call, CompletableFuture<String>> start) {
    var exception = new AtomicReference<>(CompletableFuture.completedFuture("not called"));
    duringNextWork(() -> exception.set(start.apply(call)));
    assertThat(exceptionOf(call, second)).isEqualTo("none");
    return exception.get().join();
  }

  /** Starts the call, and returns when it has ended or evidently retries without a limit. */
  private static CompletableFuture<String> outlast(Call call, ApplicationContext instance) {
    long limit = failedAcquisitions(instance) + MOST_ATTEMPTS;
    CompletableFuture<String> exception = onNewThread(call, instance);
    patiently().until(() -> exception.isDone() || failedAcquisitions(instance) > limit);
    return exception;
  }

  private static long failedAcquisitions(ApplicationContext instance) {
    return meters(instance).find("holdfast.lock.acquire").timers().stream()
        .filter(timer -> !"granted".equals(timer.getId().getTag("outcome")))
        .mapToLong(Timer::count)
        .sum();
  }

  /** Starts the call, and returns when it has ended or waits for its lock. */
  private CompletableFuture<String> awaitWaiter(Call call) {
    CompletableFuture<String> exception = onNewThread(call, first);
    patiently().until(() -> exception.isDone() || hasWaiter());
    return exception;
  }

  private boolean hasWaiter() {
    return meters(first).find("holdfast.lock.waiting").longTaskTimers().stream()
        .anyMatch(timer -> timer.activeTasks() > 0);
  }

  private String whileRedisIsDown(Call call) {
    masters.forEach(InMemoryRedis::close);
    CompletableFuture<String> running = outlast(call, first);
    masters.forEach(InMemoryRedis::restart);
    // A restart resets the clock, which would make the fencing tokens decrease.
    masters.forEach(master -> master.advance(AFTER_A_CRASH.multipliedBy(crashes.get())));
    String exception = running.join();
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

  @SuppressWarnings("ReferenceEquality") // It has to be the same instance.
  private String overtaken(Call call, ApplicationContext holder, ApplicationContext other) {
    double earlierLosses = losses(holder);
    duringNextWork(() -> {
      masters.forEach(InMemoryRedis::reset);
      if (masters.size() > 1) {
        // A quorum's tokens are slightly ahead of its clocks. A real restart outlasts that.
        masters.forEach(master -> master.advance(Duration.ofSeconds(1)));
      }
      if (holder == first) {
        patiently().until(() -> losses(holder) > earlierLosses);
      }
      onNewThread(call, other).join();
    });
    return exceptionOf(call, holder);
  }

  /** Returns how many losses the instance has noticed. */
  private static double losses(ApplicationContext instance) {
    return meters(instance).find("holdfast.lock.lost").counters().stream()
        .mapToDouble(Counter::count)
        .sum();
  }

  private static MeterRegistry meters(ApplicationContext instance) {
    return instance.getBean(MeterRegistry.class);
  }

  public static ConditionFactory patiently() {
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
    if (database instanceof EmbeddedDatabase embedded) {
      embedded.shutdown();
    }
    masters.forEach(InMemoryRedis::close);
  }
}
