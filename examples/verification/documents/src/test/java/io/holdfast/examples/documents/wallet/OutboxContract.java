package io.holdfast.examples.documents.wallet;

import static io.holdfast.examples.documents.TwoInstancesFixture.patiently;
import static io.holdfast.examples.documents.wallet.PaymentsIT.PAID;
import static io.holdfast.examples.documents.wallet.PaymentsIT.RENT;
import static io.holdfast.examples.documents.wallet.PaymentsIT.createTables;
import static io.holdfast.examples.documents.wallet.PaymentsIT.openAccount;
import static io.holdfast.examples.documents.wallet.PaymentsIT.request;
import static io.holdfast.examples.documents.wallet.PaymentsIT.sendPending;
import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.examples.documents.TwoInstancesFixture;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.support.NoOpTaskScheduler;
import org.springframework.transaction.support.TransactionTemplate;

/** Runs the jobs for payments and mails with a backlog and with rows that fail, on one database. */
@Tag("ci")
@Timeout(value = 10, unit = MINUTES) // Applications start, perhaps on a busy machine.
abstract class OutboxContract {

  private static final int ROWS_OF_A_RUN = 20;
  private static final Duration MAX_HOLD = Duration.ofMinutes(10);
  private static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration RETRY_DELAY = Duration.ofMinutes(5);
  private static final Mail RECEIPT = new Mail("receipt", "ann@example.com", "Thank you");

  private DataSource database;
  private JdbcClient jdbc;
  private TwoInstancesFixture instances;

  /** Stands for both the payment provider and the mail server. */
  static class Receiver implements Provider, Mailer {
    final List<String> calls = new CopyOnWriteArrayList<>();
    volatile Consumer<String> onCall = id -> {};

    @Override
    public boolean pay(String id, long account, long amount) {
      receive(id);
      return true;
    }

    @Override
    public void send(Mail mail) {
      receive(mail.id());
    }

    private void receive(String id) {
      calls.add(id);
      onCall.accept(id);
    }
  }

  @EnableScheduling
  @Import({Wallet.class, PaymentJob.class, WalletBalances.class, Mails.class})
  static class Application {
    @Bean
    Receiver receiver() {
      return new Receiver();
    }
  }

  /** Returns an empty database. */
  abstract DataSource newDatabase();

  @BeforeEach
  void createDatabase() {
    database = newDatabase();
    jdbc = JdbcClient.create(database);
    createTables(jdbc);
  }

  @AfterEach
  void stop() {
    instances.close();
  }

  @Test
  void payment_behind21ThatTimeOut_isSentWithoutARunReachingMaxHold() {
    Receiver provider = startWithoutSchedule();
    insertPayments(21);
    pass(Duration.ofMinutes(1));
    openAccount(instances);
    request(instances.first(), RENT);
    provider.onCall =
        id -> {
          if (!id.equals(RENT.id())) {
            pass(CLIENT_TIMEOUT);
            throw new IllegalStateException("The provider does not answer");
          }
        };

    for (int run = 0; run < 22; run++) {
      int earlierCalls = provider.calls.size();
      sendPending(instances.first());
      assertThat(CLIENT_TIMEOUT.multipliedBy(provider.calls.size() - earlierCalls))
          .as("the duration of a run")
          .isLessThan(MAX_HOLD);
    }

    assertThat(paid()).containsExactly(RENT.id());
    assertThat(provider.calls.indexOf(RENT.id())).as("calls before that payment").isEqualTo(21);
  }

  @Test
  void payment_thatAlwaysFails_isTriedOnceInFiveMinutes() {
    Receiver provider = startWithoutSchedule();
    insertPayments(1);
    provider.onCall = OutboxContract::fail;

    sendPending(instances.first());
    pass(RETRY_DELAY.minusMinutes(2));
    sendPending(instances.first());
    assertThat(provider.calls).hasSize(1);

    pass(Duration.ofMinutes(2));
    sendPending(instances.first());
    assertThat(provider.calls).hasSize(2);
  }

  /** The lease lasts an hour, so the other instance continues only if the lock is released. */
  @SuppressWarnings("ReferenceEquality") // It has to be the same instance.
  @Test
  void shutdown_withABacklog_endsAfterOneShortRunAndSendsNothingTwice() {
    instances =
        TwoInstancesFixture.onDatabase(database, Application.class, ThreadPoolTaskScheduler.class);
    var sending = new CompletableFuture<ApplicationContext>();
    var closing = new CompletableFuture<Void>();
    for (ApplicationContext instance : List.of(instances.first(), instances.second())) {
      receiver(instance).onCall =
          id -> {
            sending.complete(instance);
            closing.join();
          };
    }
    insertPayments(2000);
    var stopped = (ConfigurableApplicationContext) sending.join();
    Receiver before = receiver(stopped);
    Receiver after =
        receiver(stopped == instances.first() ? instances.second() : instances.first());
    stopped.addApplicationListener((ContextClosedEvent event) -> closing.complete(null));

    stopped.close();

    assertThat(before.calls).hasSize(ROWS_OF_A_RUN).isSubsetOf(paid());
    patiently().until(() -> after.calls.size() >= ROWS_OF_A_RUN);
    assertThat(List.copyOf(after.calls)).doesNotContainAnyElementsOf(before.calls);
  }

  @Test
  void mail_ofACommittedTransaction_isSentOnce() {
    Receiver server = startWithoutSchedule();

    transaction().executeWithoutResult(status -> mails().sendAfterCommit(RECEIPT));
    mails().sendPending();
    mails().sendPending();

    assertThat(server.calls).containsExactly(RECEIPT.id());
  }

  @Test
  void mail_ofATransactionThatRollsBack_isNotSent() {
    Receiver server = startWithoutSchedule();

    transaction()
        .executeWithoutResult(status -> {
          mails().sendAfterCommit(RECEIPT);
          status.setRollbackOnly();
        });
    mails().sendPending();

    assertThat(server.calls).isEmpty();
  }

  @Test
  void mail_thatFails_isSentAgainAfterFiveMinutes() {
    Receiver server = startWithoutSchedule();
    mails().sendAfterCommit(RECEIPT);
    server.onCall = OutboxContract::fail;

    mails().sendPending();
    mails().sendPending();
    assertThat(server.calls).hasSize(1);

    pass(RETRY_DELAY);
    mails().sendPending();
    assertThat(server.calls).hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"payment", "mail"})
  void alert_countsARowThatHasFailedForAnHour(String table) {
    startWithoutSchedule().onCall = OutboxContract::fail;
    insertPayments(1);
    mails().sendAfterCommit(RECEIPT);
    assertThat(alert(table)).isZero();

    pass(Duration.ofMinutes(61));
    sendPending(instances.first());
    mails().sendPending();

    assertThat(alert(table)).isOne();
  }

  private int alert(String table) {
    String query = PaymentsIT.statementOfThePage("SELECT COUNT(*) FROM " + table);
    return jdbc.sql(query).query(Integer.class).single();
  }

  private Receiver startWithoutSchedule() {
    instances =
        TwoInstancesFixture.onDatabase(database, Application.class, NoOpTaskScheduler.class);
    return receiver(instances.first());
  }

  private static Receiver receiver(ApplicationContext instance) {
    return instance.getBean(Receiver.class);
  }

  private static void fail(String id) {
    throw new IllegalStateException("The receiver fails for " + id);
  }

  private Mails mails() {
    return instances.first().getBean(Mails.class);
  }

  private TransactionTemplate transaction() {
    return instances.first().getBean(TransactionTemplate.class);
  }

  private void insertPayments(int count) {
    String rows =
        IntStream.range(0, count).mapToObj("('row-%d', 42, 1)"::formatted).collect(joining(","));
    jdbc.sql("INSERT INTO payment (id, account, amount) VALUES " + rows).update();
  }

  private List<String> paid() {
    return jdbc.sql(PAID).query(String.class).list();
  }

  /** The database's clock cannot be advanced, so this moves all rows into the past. */
  private void pass(Duration time) {
    for (String table : List.of("payment", "mail")) {
      jdbc.sql(
              "UPDATE %s SET due = due - INTERVAL '%2$d' SECOND, created = created - INTERVAL '%2$d' SECOND"
                  .formatted(table, time.toSeconds()))
          .update();
    }
  }
}
