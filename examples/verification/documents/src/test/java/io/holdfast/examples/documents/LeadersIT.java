package io.holdfast.examples.documents;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.examples.documents.AdviceIT.Leadership;
import io.holdfast.examples.documents.AdviceIT.Poller;
import io.holdfast.lock.LeaderElection.Candidacy;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockType;
import io.holdfast.lock.fencing.FencingGuard;
import io.holdfast.lock.spring.autoconfigure.LockAutoConfiguration;
import io.holdfast.lock.spring.test.AutoConfigureInMemoryLocks;
import io.holdfast.server.embedded.InMemoryRedis;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabase;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;

/** Follows the advice of docs/leaders.md. */
class LeadersIT {

  private static class Feed {
    final BlockingQueue<BigDecimal> values = new LinkedBlockingQueue<>();

    BigDecimal awaitNext() throws InterruptedException {
      return values.take();
    }
  }

  /** Hangs in its transaction, and ignores the interrupt, until the test lets it write. */
  private static class Rates {
    final CompletableFuture<Void> entered = new CompletableFuture<>();
    final CompletableFuture<Void> mayWrite = new CompletableFuture<>();

    void save(Connection connection, BigDecimal rate) {
      entered.complete(null);
      mayWrite.join();
      Thread.interrupted(); // H2 would close its files.
      JdbcClient.create(new SingleConnectionDataSource(connection, true))
          .sql("INSERT INTO rate VALUES (?)")
          .param(rate)
          .update();
    }
  }

  private static Candidacy storeRates(
      LockClient locks, Feed feed, Rates rates, DataSource dataSource) {
    FencingGuard guard = FencingGuard.create();
    return locks
        .election("rates")
        .lead(term -> {
          while (term.isHeld() && !Thread.currentThread().isInterrupted()) {
            BigDecimal rate = feed.awaitNext();
            guard.inTransaction(dataSource, term, connection -> rates.save(connection, rate));
          }
        });
  }

  /** Takes messages on a thread of its own. */
  private static class Consumer {
    final BlockingQueue<Integer> messages;
    final List<Integer> handled;
    volatile Thread thread;
    volatile boolean isStopping;

    Consumer(BlockingQueue<Integer> messages, List<Integer> handled) {
      this.messages = messages;
      this.handled = handled;
    }

    void start() {
      isStopping = false;
      thread = new Thread(this::consume);
      thread.start();
    }

    /** Removes a message only after handling it, so a second consumer would handle it again. */
    private void consume() {
      while (!isStopping) {
        Integer next = messages.peek();
        LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
        if (next != null) {
          handled.add(next);
          messages.remove(next);
        }
      }
    }

    void stopAndWait() throws InterruptedException {
      isStopping = true;
      thread.join();
    }
  }

  private static Candidacy consume(LockClient locks, Consumer consumer) {
    return locks
        .election("feed")
        .lead(term -> {
          try {
            consumer.start();
            Thread.sleep(Long.MAX_VALUE); // until the interrupt
          } finally {
            consumer.stopAndWait();
          }
        });
  }

  @ParameterizedTest(name = "{0} master(s)")
  @ValueSource(ints = {1, 3})
  void consumerWithABacklog_thatStepsDown_handlesEachMessageOnce(int masters) {
    List<Integer> backlog = IntStream.range(0, 100).boxed().toList();
    BlockingQueue<Integer> messages = new LinkedBlockingQueue<>(backlog);
    List<Integer> handled = new CopyOnWriteArrayList<>();

    onTwoInstances(
        masters,
        (first, second) -> {
          Candidacy leader = consume(first, new Consumer(messages, handled));
          await().until(() -> !handled.isEmpty());
          Candidacy follower = consume(second, new Consumer(messages, handled));
          await().until(() -> !second.admin().localWaiters().isEmpty());

          leader.stepDown();

          await().until(() -> follower.term().isPresent() && messages.isEmpty());
        });

    assertThat(handled).isEqualTo(backlog);
  }

  private static void onTwoInstances(int masters, BiConsumer<LockClient, LockClient> test) {
    List<InMemoryRedis> servers = Stream.generate(InMemoryRedis::start).limit(masters).toList();
    String uris = String.join(",", servers.stream().map(InMemoryRedis::uri).toList());
    ApplicationContextRunner instance =
        new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(LockAutoConfiguration.class))
            .withPropertyValues(
                masters == 1
                    ? new String[] {"holdfast.lock.redis.uri=" + uris}
                    : new String[] {
                      "holdfast.lock.redlock.nodes=" + uris,
                      "holdfast.lock.redlock.delayed-restart=no-node"
                    });
    try {
      instance.run(first ->
          instance.run(second ->
              test.accept(first.getBean(LockClient.class), second.getBean(LockClient.class))));
    } finally {
      servers.forEach(InMemoryRedis::close);
    }
  }

  @ParameterizedTest(name = "{0} master(s)")
  @ValueSource(ints = {1, 3})
  void hangingLeader_thatIsReleasedByForce_cannotWriteAfterTheNextLeader(int masters)
      throws SQLException {
    EmbeddedDatabase database =
        new EmbeddedDatabaseBuilder()
            .setType(EmbeddedDatabaseType.H2)
            .generateUniqueName(true)
            .build();
    JdbcClient jdbc = JdbcClient.create(database);
    jdbc.sql("CREATE TABLE rate (amount INT)").update();
    try (Connection connection = database.getConnection()) {
      FencingGuard.create().createTable(connection);
    }
    Feed oldFeed = new Feed();
    Feed newFeed = new Feed();
    Rates hanging = new Rates();
    Rates healthy = new Rates();
    healthy.mayWrite.complete(null);
    oldFeed.values.add(BigDecimal.ONE);
    newFeed.values.add(BigDecimal.TEN);

    onTwoInstances(
        masters,
        (first, second) -> {
          storeRates(first, oldFeed, hanging, database);
          hanging.entered.join();
          storeRates(second, newFeed, healthy, database);
          await().until(() -> !second.admin().localWaiters().isEmpty());

          second.admin().forceRelease(LockType.ELECTION, "rates", null);
          await().until(() -> !jdbc.sql("SELECT * FROM rate").query().listOfRows().isEmpty());
          hanging.mayWrite.complete(null);
          // The former leader campaigns again when its work has ended.
          await().until(() -> !first.admin().localWaiters().isEmpty());
        });

    assertThat(jdbc.sql("SELECT amount FROM rate").query(Integer.class).list()).containsExactly(10);
    database.shutdown();
  }

  @AutoConfigureInMemoryLocks
  static class InMemory {}

  @SuppressWarnings("ReferenceEquality") // It has to be the same instance.
  @Test
  void testOfALeader_passesForThePollingLoop() {
    new ApplicationContextRunner()
        .withUserConfiguration(InMemory.class, Leadership.class, Poller.class)
        .withPropertyValues(
            "holdfast.lock.embedded=true") // Only a test context reads the annotation's.
        .run(context -> {
          Candidacy candidacy = context.getBean(Candidacy.class);

          Lease first = await().until(candidacy::term, Optional::isPresent).orElseThrow();

          candidacy.stepDown();

          await().until(() -> candidacy.term().filter(term -> term != first).isPresent());
          assertThat(first.isHeld()).isFalse();
        });
  }
}
