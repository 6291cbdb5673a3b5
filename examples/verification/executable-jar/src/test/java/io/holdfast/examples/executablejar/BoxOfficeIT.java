package io.holdfast.examples.executablejar;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.examples.executablejar.Bookings.Booking;
import io.holdfast.examples.executablejar.Bookings.State;
import io.holdfast.examples.executablejar.BoxOffice.Answer;
import io.holdfast.examples.executablejar.Journal.Event;
import io.holdfast.examples.executablejar.PaymentProvider.Card;
import io.holdfast.server.testing.RealRedis;
import io.holdfast.server.testing.RespClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Two services sell 200 seats to 300 buyers with the sample of docs/reservations.md. A buyer
 * chooses on one instance and pays on the other. One instance is killed in a payment, after half of
 * the buyers. Each test then checks one promise.
 */
@Tag("slow")
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BoxOfficeIT {

  private static final int SEATS = 200;
  private static final int BUYERS = 300;
  private static final int AT_ONCE = 16;
  private static final int CHOICES = 4;
  private static final Duration LEASE_TIME = Duration.ofSeconds(5);

  /** Outlasts the test, so that no expiry hides a reservation that was left behind. */
  private static final Duration TIME_TO_PAY = Duration.ofHours(1);

  private static final Duration TIME_OF_LEAVERS = Duration.ofMillis(300);

  private static final List<Habit> HABITS = List.of(Habit.values());

  enum Habit {
    PAYS,
    SWAPS,
    CLICKS_TWICE,
    IS_DECLINED_ONCE,
    HAS_A_TIMEOUT,
    HAS_AN_EARLY_WEBHOOK,
    LEAVES
  }

  @AutoClose("shutdownNow")
  private final ExecutorService crowd = Executors.newFixedThreadPool(AT_ONCE);

  /** The seats that each buyer of the crowd has chosen in the end, unless all were taken. */
  private final Map<Buyer, Set<String>> carts = new ConcurrentHashMap<>();

  private volatile List<String> interruptedRequests = List.of();
  private Bookings bookings;
  private PaymentProvider provider;
  @AutoClose private RealRedis redis;
  @AutoClose private BoxOffices offices;

  @BeforeAll
  @Timeout(value = 10, unit = MINUTES) // Services start, perhaps on a busy machine.
  void sell(@TempDir Path folder) throws IOException {
    bookings = new Bookings(folder.resolve("journal").toString());
    provider = new PaymentProvider(folder.resolve("journal").toString());
    redis = RealRedis.start();
    offices =
        new BoxOffices(
            folder,
            "--spring.profiles.active=box-office",
            "--holdfast.lock.redis.uri=" + redis.uri(),
            "--holdfast.lock.lease-time=" + LEASE_TIME);
    offices.doomed.awaitEvent(BoxOffice.OPEN);
    offices.survivor.awaitEvent(BoxOffice.OPEN);
    serve(Stream.of(this::payWithLateWebhooks));
    serve(IntStream.range(0, BUYERS).mapToObj(number -> new Buyer(number)::visit));
    System.out.printf(
        "%d seats sold, %d buyers had seats, requests at the kill: %s%n",
        soldSeats().size(), carts.size(), interruptedRequests);
  }

  private void serve(Stream<Runnable> visits) {
    CompletableFuture<Void> all =
        CompletableFuture.allOf(
            visits
                .map(visit -> CompletableFuture.runAsync(visit, crowd))
                .toArray(CompletableFuture<?>[]::new));
    await()
        .atMost(Instance.TIMEOUT)
        .pollInterval(Duration.ofMillis(10))
        .until(() -> {
          offices.deliverAnswers();
          return all.isDone();
        });
    all.join();
  }

  /** Two reservations expire after their cards were charged, and a rival takes one of the seats. */
  private void payWithLateWebhooks() {
    Map<String, String> boxes = Map.of("late", "box:1", "too-late", "box:2");
    boxes.forEach((id, box) -> {
      assertThat(ask(offices.doomed, "add", id, box, TIME_TO_PAY)).isEqualTo(Answer.DONE);
      assertThat(ask(offices.doomed, "pay", id, Card.TIMING_OUT)).isEqualTo(Answer.TIMEOUT);
      assertThat(ask(offices.survivor, "add", "rival", box, TIME_TO_PAY)).isEqualTo(Answer.TAKEN);
      try (RespClient client = redis.client()) {
        client.command("PEXPIRE", "holdfast:{" + box + "}", "0");
      }
    });
    ask(offices.survivor, "add", "rival", "box:2", TIME_TO_PAY);
    boxes.keySet().forEach(id -> ask(offices.survivor, "webhook", id));
    ask(offices.doomed, "pay", "rival", Card.GOOD);
  }

  private Answer ask(Instance instance, Object... words) {
    return send(instance, words).join();
  }

  private CompletableFuture<Answer> send(Instance instance, Object... words) {
    return offices.send(instance, String.join(" ", Stream.of(words).map(String::valueOf).toList()));
  }

  @Test
  void noSeat_isSoldTwice() {
    assertThat(soldSeats()).hasSizeGreaterThan(SEATS * 3 / 4).doesNotHaveDuplicates();
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "LEAVES")
  void buyer_withAReservation_getsTheSeats_andIsChargedOnce(Habit habit) {
    assertThat(carts.keySet())
        .filteredOn(buyer -> buyer.habit == habit)
        .isNotEmpty()
        .allSatisfy(buyer -> assertSold(buyer.id, carts.get(buyer)));
  }

  @Test
  void buyer_whoseInstanceIsKilledInThePayment_getsTheSeat() {
    assertThat(interruptedRequests).contains("pay killed HANGING");
    assertSold("killed", Set.of("box:3"));
  }

  @Test
  void lateWebhook_sellsASeatThatIsStillFree() {
    assertSold("late", Set.of("box:1"));
  }

  @Test
  void lateWebhook_refundsASeatThatARivalHasReserved() {
    assertThat(bookings.get("too-late").state()).isEqualTo(State.REFUNDED);
    assertSold("rival", Set.of("box:2"));
  }

  /** Only the reservations of leavers expire in this time. */
  @Test
  void noUnsoldSeat_staysHeld() {
    List<String> unsold = new ArrayList<>();
    IntStream.range(0, SEATS).forEach(seat -> unsold.add("seat:" + seat));
    unsold.removeAll(soldSeats());
    try (RespClient client = redis.client()) {
      assertThat(client.command("KEYS", "*")).contains("holdfast:{" + soldSeats().getFirst() + "}");
      await()
          .atMost(LEASE_TIME.multipliedBy(3))
          .untilAsserted(() -> {
            String keys = client.command("KEYS", "*");
            assertThat(unsold).noneMatch(seat -> keys.contains("{" + seat + "}"));
          });
    }
  }

  @Test
  void noRequest_failsOrFindsItsSeatsLost_andBothInstancesAnswer() {
    List<Event> answers = offices.journal.events(BoxOffice.ANSWER);

    assertThat(answers)
        .extracting(answer -> Answer.valueOf(answer.detail().split(" ", -1)[1]))
        .doesNotContain(Answer.FAILED, Answer.SEATS_LOST);
    assertThat(answers)
        .extracting(Event::instance)
        .contains(offices.doomed.name, offices.survivor.name);
  }

  private void assertSold(String id, Set<String> seats) {
    Booking booking = bookings.get(id);
    assertThat(booking.state()).as(id).isEqualTo(State.SOLD);
    assertThat(booking.seats()).as(id).isEqualTo(seats);
    assertThat(IntStream.rangeClosed(1, booking.attempts()))
        .filteredOn(attempt -> provider.resultOf(id + "#" + attempt).orElse(false))
        .as("the charges of " + id)
        .hasSize(1);
  }

  private List<String> soldSeats() {
    return carts.keySet().stream()
        .map(buyer -> bookings.get(buyer.id))
        .filter(booking -> booking.state() == State.SOLD)
        .flatMap(booking -> booking.seats().stream())
        .toList();
  }

  private final class Buyer {

    private final int number;
    private final String id;
    private final Random random;
    private final Habit habit;
    private final Instance first;
    private final Instance second;

    Buyer(int number) {
      this.number = number;
      this.id = "booking-" + number;
      this.random = new Random(number);
      this.habit = HABITS.get(number % HABITS.size());
      this.first = number % 2 == 0 ? offices.doomed : offices.survivor;
      this.second = number % 2 == 0 ? offices.survivor : offices.doomed;
    }

    void visit() {
      if (number == BUYERS / 2) {
        payUntilTheKill();
      } else {
        addSeats(first)
            .ifPresent(seats -> {
              carts.put(this, habit == Habit.SWAPS ? swap(seats) : seats);
              payByHabit();
            });
      }
    }

    /** Buyers who come at the same time want the same few seats, alone or in pairs. */
    private Optional<Set<String>> addSeats(Instance instance) {
      Duration time = habit == Habit.LEAVES ? TIME_OF_LEAVERS : TIME_TO_PAY;
      for (int choice = 0; choice < CHOICES; choice++) {
        int seat = Math.floorMod(number * SEATS / BUYERS + random.nextInt(-8, 4), SEATS);
        Set<String> seats =
            random.nextBoolean()
                ? Set.of("seat:" + seat)
                : Set.of("seat:" + seat, "seat:" + (seat + 1) % SEATS);
        if (ask(instance, "add", id, String.join(",", seats), time) == Answer.DONE) {
          return Optional.of(seats);
        }
      }
      return Optional.empty();
    }

    /** The new seats may include some of the old ones. */
    private Set<String> swap(Set<String> old) {
      Set<String> seats = addSeats(second).orElse(old);
      List<String> dropped = old.stream().filter(seat -> !seats.contains(seat)).toList();
      if (!dropped.isEmpty()) {
        ask(first, "drop", id, String.join(",", dropped));
      }
      return seats;
    }

    private void payByHabit() {
      switch (habit) {
        case PAYS, SWAPS -> ask(second, "pay", id, Card.GOOD);
        case CLICKS_TWICE -> {
          CompletableFuture<Answer> click = send(first, "pay", id, Card.GOOD);
          ask(second, "pay", id, Card.GOOD);
          click.join();
        }
        case IS_DECLINED_ONCE -> {
          ask(second, "pay", id, Card.DECLINED);
          assertThat(bookings.get(id).state()).isEqualTo(State.OPEN);
          ask(first, "pay", id, Card.GOOD);
        }
        case HAS_A_TIMEOUT -> {
          ask(second, "pay", id, Card.TIMING_OUT);
          ask(first, "webhook", id);
          ask(second, "webhook", id); // Providers repeat their webhooks.
        }
        case HAS_AN_EARLY_WEBHOOK -> {
          CompletableFuture<Answer> click = send(second, "pay", id, Card.HANGING);
          await().atMost(Instance.TIMEOUT).until(() -> ask(first, "webhook", id) == Answer.DONE);
          assertThat(bookings.get(id).state()).isEqualTo(State.SOLD);
          ask(second, "answer", id);
          click.join();
        }
        case LEAVES -> {}
      }
    }

    /** The load balancer repeats the payment on the survivor, while the other buyers continue. */
    private void payUntilTheKill() {
      assertThat(ask(first, "add", "killed", "box:3", TIME_TO_PAY)).isEqualTo(Answer.DONE);
      CompletableFuture<Answer> click = send(offices.doomed, "pay", "killed", Card.HANGING);
      await().atMost(Instance.TIMEOUT).until(() -> provider.resultOf("killed#1").isPresent());
      interruptedRequests = offices.kill();
      click.join();
    }
  }
}
