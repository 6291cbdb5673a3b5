package io.holdfast.examples.documents.wallet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.examples.documents.Document;
import io.holdfast.examples.documents.TwoInstancesFixture;
import io.holdfast.examples.documents.TwoInstancesFixture.Effect;
import io.holdfast.examples.documents.TwoInstancesFixture.Event;
import io.holdfast.examples.documents.TwoInstancesFixture.Work;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.LockAssert;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.support.NoOpTaskScheduler;
import org.springframework.transaction.annotation.Transactional;

/** Takes each step of a payment through each event. The account begins with a balance of 100. */
@Tag("ci")
@Timeout(value = 10, unit = TimeUnit.MINUTES) // Applications start, perhaps on a busy machine.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PaymentsIT {

  static final String PAID = "SELECT id FROM payment WHERE state = 'paid'";
  static final Payment RENT = new Payment("rent", 42, 30);
  private static final Payment DECLINED = new Payment("declined", 42, 30);

  private TwoInstancesFixture instances;

  @EnableScheduling
  @Import({Wallet.class, PaymentJob.class, WalletBalances.class})
  static class Application {
    @Bean
    Provider provider(Effect effect, Work work) {
      return (key, account, amount) -> {
        if (key.equals(DECLINED.id())) {
          work.run();
          return false;
        }
        effect.cause(key);
        return true;
      };
    }
  }

  /** Unsafe: pays as the last step of the locked transaction. */
  static class PayingWallet {
    @Autowired JdbcClient jdbc;
    @Autowired Provider provider;

    @Transactional
    @DistributedLock(name = "wallet", key = "#{#payment.account}", fenced = true)
    public void pay(Payment payment) {
      jdbc.sql("INSERT INTO payment (id, state) VALUES (?, 'paid')").param(payment.id()).update();
      LockAssert.assertHeld();
      provider.pay(payment.id(), payment.account(), payment.amount());
    }
  }

  TwoInstancesFixture startInstances(Class<?>... beans) {
    return new TwoInstancesFixture(beans);
  }

  @BeforeAll
  void start() {
    instances = startInstances(Application.class, NoOpTaskScheduler.class, PayingWallet.class);
    createTables(instances);
  }

  @AfterAll
  void stop() {
    instances.close();
  }

  @BeforeEach
  void reset() {
    instances.reset();
    openAccount(instances);
  }

  @ParameterizedTest
  @EnumSource
  void request_thatItsCallerRetries_isPaidOnce(Event event) {
    instances.play(event, instance -> request(instance, RENT));
    request(instances.second(), RENT);

    assertSettled(70, "paid");
  }

  @ParameterizedTest
  @EnumSource(names = {"BUSY", "LOSS_NOTICED", "LOSS_UNNOTICED", "REPEATED", "STOP", "CRASH"})
  void twoRequests_forTheWholeBalance_payOnlyOne(Event event) {
    instances.play(event, instance -> request(instance, wholeBalance(instance)));

    assertSettled(0, "paid");
  }

  @ParameterizedTest
  @EnumSource
  void job_recordsWhatTheProviderHasPaid(Event event) {
    request(instances.first(), RENT);

    instances.play(event, PaymentsIT::sendPending);

    assertSettled(70, "paid");
  }

  @ParameterizedTest
  @EnumSource
  void job_refundsADeclinedPaymentOnce(Event event) {
    request(instances.first(), DECLINED);

    instances.play(event, PaymentsIT::sendPending);

    assertSettled(100, "declined");
  }

  @Test
  void job_thatHasLostItsLease_leavesTheOtherPaymentsToTheNextHolder() {
    request(instances.first(), RENT);
    request(instances.first(), new Payment("tax", 42, 20));
    int earlierRuns = instances.runs();

    instances.play(Event.LOSS_NOTICED, PaymentsIT::sendPending);

    assertThat(instances.runs() - earlierRuns).as("calls of the provider").isEqualTo(3);
  }

  @Test
  void job_whileTheAccountIsLocked_recordsItsPayment() throws Exception {
    request(instances.first(), RENT);
    LockClient locks = instances.first().getBean(LockClient.class);

    locks.lock("wallet:42").withLease(lease -> assertSettled(70, "paid"));
  }

  @Test
  void job_afterATimeout_continuesWithTheNextPaymentInItsNextRun() {
    request(instances.first(), RENT);
    request(instances.first(), new Payment("tax", 42, 20));

    instances.play(Event.THROWS, PaymentsIT::sendPending);
    sendPending(instances.first());

    assertThat(states(instances)).containsExactlyInAnyOrder("pending", "paid");
  }

  @ParameterizedTest
  @CsvSource({"rent, 31, DuplicateKeyException", "negative, -1, DataIntegrityViolationException"})
  void request_withAUsedIdOrANegativeAmount_isRejected(String id, long amount, String exception) {
    request(instances.first(), RENT);

    assertThatThrownBy(() -> request(instances.first(), new Payment(id, 42, amount)))
        .extracting(e -> e.getClass().getSimpleName())
        .isEqualTo(exception);

    assertSettled(70, "paid");
  }

  @ParameterizedTest
  @EnumSource(names = {"LOSS_NOTICED", "LOSS_UNNOTICED", "THROWS", "CRASH"})
  void paymentInsideTheTransaction_isForgotten(Event event) {
    instances.play(
        event, instance -> instance.getBean(PayingWallet.class).pay(wholeBalance(instance)));

    assertThatThrownBy(() -> instances.assertEffectsAreRecorded(PAID))
        .isInstanceOf(AssertionError.class);
  }

  /** Lets the job run five minutes later, and compares the database with the provider. */
  private void assertSettled(long balance, String state) {
    instances.jdbc().sql("UPDATE payment SET due = due - INTERVAL '5' MINUTE").update();
    sendPending(instances.second());

    instances.assertEffectsAreRecorded(PAID);
    assertThat(states(instances)).containsExactly(state);
    assertThat(instances.second().getBean(WalletBalances.class).read(42)).isEqualTo(balance);
  }

  private static Payment wholeBalance(ApplicationContext instance) {
    return new Payment(instance.getEnvironment().getRequiredProperty("instance"), 42, 100);
  }

  static void request(ApplicationContext instance, Payment payment) {
    instance.getBean(Wallet.class).request(payment);
  }

  static void sendPending(ApplicationContext instance) {
    instance.getBean(PaymentJob.class).sendPending();
  }

  static List<String> states(TwoInstancesFixture fixture) {
    return fixture.jdbc().sql("SELECT state FROM payment").query(String.class).list();
  }

  static void createTables(TwoInstancesFixture fixture) {
    createTables(fixture.jdbc());
  }

  static void createTables(JdbcClient jdbc) {
    for (String block : Document.named("docs/payments.md").code("sql")) {
      for (String statement : block.strip().split(";\n", -1)) {
        jdbc.sql(statement).update();
      }
    }
    jdbc.sql("CREATE TABLE account (id BIGINT PRIMARY KEY, balance BIGINT)").update();
  }

  static String statementOfThePage(String start) {
    return Document.named("docs/payments.md").spans().stream()
        .filter(span -> span.startsWith(start))
        .findFirst()
        .orElseThrow();
  }

  static void openAccount(TwoInstancesFixture fixture) {
    fixture.jdbc().sql("INSERT INTO account VALUES (42, 100)").update();
  }
}
