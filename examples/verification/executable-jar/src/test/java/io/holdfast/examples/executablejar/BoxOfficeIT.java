package io.holdfast.examples.executablejar;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.examples.executablejar.BoxOffice.Answer;
import io.holdfast.examples.executablejar.BoxOffice.Card;
import io.holdfast.examples.executablejar.Journal.Event;
import io.holdfast.server.testing.RealRedis;
import io.holdfast.server.testing.RespClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two services sell 100 seats to 300 buyers, who reserve on one instance and pay on the other. One
 * instance is killed in a payment, after half of the buyers. Each test then checks one promise.
 */
@Tag("slow")
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BoxOfficeIT {

  private static final int SEATS = 100;
  private static final int BUYERS = 300;
  private static final int AT_ONCE = 16;
  private static final int CHOICES = 4;
  private static final Duration LEASE_TIME = Duration.ofSeconds(5);

  /** Outlasts the test, so that no expiry hides a reservation that was left behind. */
  private static final Duration TIME_TO_PAY = Duration.ofHours(1);

  private static final Duration TIME_OF_LEAVERS = Duration.ofMillis(300);

  private static final List<Habit> HABITS = List.of(Habit.values());

  private enum Habit {
    PAYS,
    CLICKS_TWICE,
    IS_DECLINED_ONCE,
    LEAVES
  }

  @AutoClose("shutdownNow")
  private final ExecutorService crowd = Executors.newFixedThreadPool(AT_ONCE);

  /** The answers to the payments of each buyer who has got a reservation. */
  private final Map<Buyer, List<Answer>> payments = new ConcurrentHashMap<>();

  private volatile List<String> interruptedRequests = List.of();
  @AutoClose private RealRedis redis;
  @AutoClose private BoxOffices offices;

  @BeforeAll
  @Timeout(value = 10, unit = MINUTES) // Services start, perhaps on a busy machine.
  void sell(@TempDir Path folder) throws IOException {
    redis = RealRedis.start();
    offices =
        new BoxOffices(
            folder,
            "--spring.profiles.active=box-office",
            "--holdfast.lock.redis.uri=" + redis.uri(),
            "--holdfast.lock.lease-time=" + LEASE_TIME);
    offices.doomed.awaitEvent(BoxOffice.OPEN);
    offices.survivor.awaitEvent(BoxOffice.OPEN);
    CompletableFuture<Void> all =
        CompletableFuture.allOf(
            IntStream.range(0, BUYERS)
                .mapToObj(number -> CompletableFuture.runAsync(new Buyer(number)::visit, crowd))
                .toArray(CompletableFuture<?>[]::new));
    await()
        .atMost(Instance.TIMEOUT)
        .pollInterval(Duration.ofMillis(10))
        .until(() -> {
          offices.deliverAnswers();
          return all.isDone();
        });
    all.join();
    System.out.printf(
        "%d seats sold, %d buyers paid, requests at the kill: %s%n",
        soldSeats().size(), payments.size(), interruptedRequests);
  }

  @Test
  void noSeat_isSoldTwice() {
    assertThat(soldSeats()).doesNotHaveDuplicates();
  }

  @Test
  void mostSeats_areSold_andBothInstancesSell() {
    assertThat(soldSeats().stream().distinct()).hasSizeGreaterThan(SEATS * 3 / 4);
    assertThat(offices.journal.events(BoxOffice.SALE))
        .extracting(Event::instance)
        .contains(offices.doomed.name, offices.survivor.name);
  }

  /** Only the leases of the killed instance and the reservations of leavers expire in this time. */
  @Test
  void noSeat_staysHeld() {
    try (RespClient client = redis.client()) {
      assertThat(client.command("KEYS", "holdfast:*")).as("the prefix").contains("holdfast:fence");
      await()
          .atMost(LEASE_TIME.multipliedBy(3))
          .untilAsserted(() -> assertThat(client.command("KEYS", "*")).doesNotContain("seat"));
    }
  }

  @Test
  void buyer_withAReservation_getsTheSeats() {
    assertThat(paymentsOf(Habit.PAYS)).isNotEmpty().containsOnly(List.of(Answer.SOLD));
  }

  @Test
  void doubleClick_sellsExactlyOnce() {
    assertThat(paymentsOf(Habit.CLICKS_TWICE))
        .isNotEmpty()
        .allSatisfy(
            both -> assertThat(both).containsExactlyInAnyOrder(Answer.SOLD, Answer.NOT_RESERVED));
  }

  @Test
  void declinedBuyer_keepsTheSeatsForAnotherCard() {
    assertThat(paymentsOf(Habit.IS_DECLINED_ONCE))
        .isNotEmpty()
        .containsOnly(List.of(Answer.DECLINED, Answer.SOLD));
  }

  @Test
  void noRequest_fails() {
    assertThat(offices.journal.events(BoxOffice.ANSWER))
        .noneMatch(answer -> answer.detail().endsWith(Answer.FAILED.name()));
  }

  private List<String> soldSeats() {
    return offices.journal.events(BoxOffice.SALE).stream()
        .map(sale -> sale.detail().split(" ", -1)[0])
        .toList();
  }

  /** Leaves out the buyers whose reservation the killed instance may have resumed. */
  private Stream<List<Answer>> paymentsOf(Habit habit) {
    return payments.keySet().stream()
        .filter(buyer -> buyer.habit == habit && !buyer.wasInterrupted())
        .map(payments::get);
  }

  private final class Buyer {

    private final int number;
    private final String name;
    private final Random random;
    private final Habit habit;
    private final Instance first;
    private final Instance second;

    Buyer(int number) {
      this.number = number;
      this.name = "buyer-" + number;
      this.random = new Random(number);
      this.habit = HABITS.get(random.nextInt(BUYERS) % HABITS.size());
      this.first = number % 2 == 0 ? offices.doomed : offices.survivor;
      this.second = number % 2 == 0 ? offices.survivor : offices.doomed;
    }

    void visit() {
      if (number == BUYERS / 2) {
        payUntilTheKill();
        return;
      }
      for (int choice = 0; choice < CHOICES; choice++) {
        String seats = chooseSeats();
        if (reserve(seats, habit == Habit.LEAVES ? TIME_OF_LEAVERS : TIME_TO_PAY)) {
          payments.put(this, payByHabit(seats));
          return;
        }
      }
    }

    /** Buyers who come at the same time want the same few seats, alone or in pairs. */
    private String chooseSeats() {
      int seat = Math.floorMod(number * SEATS / BUYERS + random.nextInt(-6, 3), SEATS);
      return "seat:" + seat + (random.nextBoolean() ? ",seat:" + (seat + 1) % SEATS : "");
    }

    private List<Answer> payByHabit(String seats) {
      return switch (habit) {
        case PAYS -> List.of(pay(second, seats, Card.GOOD).join());
        case CLICKS_TWICE -> {
          CompletableFuture<Answer> click = pay(first, seats, Card.GOOD);
          yield List.of(pay(second, seats, Card.GOOD).join(), click.join());
        }
        case IS_DECLINED_ONCE ->
            List.of(pay(second, seats, Card.DECLINED).join(), pay(first, seats, Card.GOOD).join());
        case LEAVES -> List.of();
      };
    }

    /** Lets the doomed instance die with a lease, while the other buyers continue. */
    private void payUntilTheKill() {
      String seat = "seat:" + SEATS * 3 / 4; // No other buyer has wanted it yet.
      assertThat(reserve(seat, TIME_TO_PAY)).isTrue();
      var _ = pay(offices.doomed, seat, Card.HANGING);
      offices.doomed.awaitEvent(BoxOffice.CHARGE_HANGS);
      interruptedRequests = offices.kill();
    }

    private boolean reserve(String seats, Duration time) {
      String request = "reserve %s %s %s".formatted(name, seats, time);
      return offices.send(first, request).join() == Answer.RESERVED;
    }

    private CompletableFuture<Answer> pay(Instance instance, String seats, Card card) {
      return offices.send(instance, "pay %s %s %s".formatted(name, seats, card));
    }

    boolean wasInterrupted() {
      return interruptedRequests.stream().anyMatch(text -> text.startsWith("pay " + name + " "));
    }
  }
}
