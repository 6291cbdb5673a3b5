package io.holdfast.lock.spring.libraries;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.Lease;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.lock.testkit.ExpectedErrors;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.modulith.events.ApplicationModuleListener;
import org.springframework.modulith.events.IncompleteEventPublications;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ClassUtils;

/**
 * Starts further instances while the first one is processing events. The listener is not
 * idempotent, so each repetition shows.
 */
@Tag("slow")
class SpringModulithIT extends LockFixture {

  private static final int EVENTS = 20;

  @EnableTransactionManagement
  @EnableScheduling
  static class Application {}

  record OrderPlaced(int id) {}

  static class Listener {

    private final Consumer<OrderPlaced> work;

    Listener(Consumer<OrderPlaced> work) {
      this.work = work;
    }

    @ApplicationModuleListener
    @DistributedLock(name = "order", key = "#{#event.id}")
    public void on(OrderPlaced event) {
      work.accept(event);
    }
  }

  /** The time of Spring Modulith. */
  private static final class TestClock extends Clock {

    private volatile Instant now = Instant.parse("2026-01-01T00:00:00Z");

    @Override
    public Instant instant() {
      return now;
    }

    @Override
    public ZoneId getZone() {
      return ZoneOffset.UTC;
    }

    @Override
    public Clock withZone(ZoneId zone) {
      throw new UnsupportedOperationException();
    }
  }

  private final DataSource database =
      new DriverManagerDataSource("jdbc:h2:mem:%s;DB_CLOSE_DELAY=-1".formatted(UUID.randomUUID()));
  private final JdbcTemplate jdbc = new JdbcTemplate(database);
  private final JdbcTransactionManager transactions = new JdbcTransactionManager(database);
  private final TestClock clock = new TestClock();

  private final Queue<CompletableFuture<Void>> deliveries = new ConcurrentLinkedQueue<>();
  private final Queue<Integer> processed = new ConcurrentLinkedQueue<>();
  private final AtomicInteger paused = new AtomicInteger();
  private final CompletableFuture<Void> resume = new CompletableFuture<>();

  private ApplicationContextRunner instance(Consumer<OrderPlaced> work) {
    return instance(
        work,
        task -> deliveries.add(CompletableFuture.runAsync(task, each -> new Thread(each).start())));
  }

  private ApplicationContextRunner instance(Consumer<OrderPlaced> work, Executor threads) {
    return application()
        .withConfiguration(
            AutoConfigurations.of(
                modulith("config.EventPublicationAutoConfiguration"),
                modulith("jackson.JacksonEventSerializationConfiguration"),
                modulith("jdbc.JdbcEventPublicationAutoConfiguration")))
        .withUserConfiguration(Application.class)
        .withBean(DataSource.class, () -> database)
        .withBean(JdbcTemplate.class, () -> jdbc)
        .withBean(JdbcTransactionManager.class, () -> transactions)
        .withBean(Clock.class, () -> clock)
        .withBean("taskExecutor", Executor.class, () -> threads)
        .withBean(Listener.class, () -> new Listener(work));
  }

  /** Some of its auto-configurations are not public. */
  private static Class<?> modulith(String name) {
    return ClassUtils.resolveClassName("org.springframework.modulith.events." + name, null);
  }

  private ApplicationContextRunner pausingInstance() {
    return instance(
            event -> {
              paused.incrementAndGet();
              resume.join();
              processed.add(event.id());
            })
        .withPropertyValues("holdfast.lock.wait-time=0s");
  }

  private ApplicationContextRunner startingInstance() {
    return instance(event -> processed.add(event.id()));
  }

  private void publish(ApplicationContext context, List<Integer> ids) {
    new TransactionTemplate(transactions)
        .executeWithoutResult(
            status -> ids.forEach(id -> context.publishEvent(new OrderPlaced(id))));
  }

  private static List<Integer> ids(int from, int to) {
    return IntStream.range(from, to).boxed().toList();
  }

  private void awaitDeliveries() {
    deliveries.forEach(CompletableFuture::join);
  }

  @Test
  void job_resubmitsOldEventsOnceAndLeavesThoseInProgress() {
    ApplicationContextRunner withJob =
        startingInstance().withBean(FrameworksCode.Resubmission.class);

    pausingInstance()
        .run(first -> {
          List<Lease> busy =
              ids(0, EVENTS).stream().map(id -> holdElsewhere("order:" + id)).toList();
          try (ExpectedErrors timeouts = ExpectedErrors.with("invoking async method")) {
            publish(first, ids(0, EVENTS));
            awaitDeliveries();
            assertThat(timeouts.messages()).hasSize(EVENTS);
          }
          busy.forEach(Lease::close);
          clock.now = clock.instant().plus(Duration.ofMinutes(11));
          publish(first, ids(EVENTS, 2 * EVENTS));
          await().until(() -> paused.get() == EVENTS);

          withJob.run(second ->
              withJob.run(third -> {
                await().until(() -> processed.size() >= EVENTS);
                resume.complete(null);
                awaitDeliveries();
              }));
        });

    assertThat(deliveries).hasSize(3 * EVENTS);
    assertThat(processed).containsExactlyInAnyOrderElementsOf(ids(0, 2 * EVENTS));
    assertThat(jdbc.queryForList("SELECT id FROM event_publication WHERE completion_date IS NULL"))
        .isEmpty();
  }

  @Test
  void resubmittedEventOfAStoppedInstance_isResubmittedAgainOnlyIfItBecomesStale() {
    instance(event -> {}, /* threads= */ neverStarted -> {})
        .run(context -> {
          publish(context, List.of(1));
          clock.now = clock.instant().plus(Duration.ofMinutes(11));
          resubmit(context);
        });

    startingInstance().run(this::resubmit);
    assertThat(processed).isEmpty();

    startingInstance()
        .withPropertyValues("spring.modulith.events.staleness.resubmitted=10m")
        .run(context ->
            await()
                .until(() -> {
                  resubmit(context);
                  return !processed.isEmpty();
                }));
    assertThat(processed).containsExactly(1);
  }

  private void resubmit(ApplicationContext context) {
    new FrameworksCode.Resubmission(context.getBean(IncompleteEventPublications.class))
        .resubmitEvents();
    awaitDeliveries();
  }

  @Test
  void republishOnRestart_repeatsEventsInProgress() {
    pausingInstance()
        .run(first -> {
          publish(first, ids(0, EVENTS));
          await().until(() -> paused.get() == EVENTS);

          startingInstance()
              .withPropertyValues(
                  "spring.modulith.events.republish-outstanding-events-on-restart=true")
              .run(second -> {
                resume.complete(null);
                awaitDeliveries();
              });
        });

    assertThat(processed).hasSize(2 * EVENTS);
  }
}
