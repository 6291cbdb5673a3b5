package io.holdfast.examples.executablejar;

import io.holdfast.examples.executablejar.Bookings.Payment;
import io.holdfast.examples.executablejar.PaymentProvider.Card;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.context.annotation.Profile;
import org.springframework.stereotype.Component;

/**
 * The controller of the {@link Checkout}. It reads requests from its standard input, and answers in
 * the journal. A request is an ID and one of these:
 *
 * <pre>
 * add BOOKING SEATS TIME   opens the booking for that time, if it is new
 * drop BOOKING SEATS
 * pay BOOKING CARD
 * webhook BOOKING          the provider reports the last payment
 * answer BOOKING           the provider ends a hanging call
 * </pre>
 */
@Component
@Profile("box-office")
final class BoxOffice implements ApplicationRunner {

  // The types of its events.
  static final String OPEN = "open";
  static final String ANSWER = "answer";

  enum Answer {
    DONE,
    TAKEN,
    /** The booking is expired, in a payment or paid. */
    CLOSED,
    SEATS_LOST,
    TIMEOUT,
    /** The provider has nothing to report. */
    NOT_CHARGED,
    FAILED
  }

  private final Checkout checkout;
  private final Bookings bookings;
  private final PaymentProvider provider;
  private final Journal journal;

  BoxOffice(Checkout checkout, Bookings bookings, PaymentProvider provider, Journal journal) {
    this.checkout = checkout;
    this.bookings = bookings;
    this.provider = provider;
    this.journal = journal;
  }

  @Override
  public void run(ApplicationArguments arguments) {
    journal.add(OPEN, "");
    new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
        .lines()
        .forEach(request -> new Thread(() -> serve(request.split(" ", -1)), request).start());
  }

  private void serve(String[] request) {
    Answer answer = Answer.FAILED;
    try {
      answer = answerTo(request);
    } catch (Bookings.Closed _) {
      answer = Answer.CLOSED;
    } catch (Bookings.SeatsLost _) {
      answer = Answer.SEATS_LOST;
    } catch (PaymentProvider.Timeout _) {
      answer = Answer.TIMEOUT;
    } finally {
      journal.add(ANSWER, request[0] + " " + answer);
    }
  }

  private Answer answerTo(String[] request) {
    String id = request[2];
    switch (request[1]) {
      case "add" -> {
        bookings.open(id, Duration.parse(request[4]));
        return checkout.add(id, Set.of(request[3].split(",", -1))) ? Answer.DONE : Answer.TAKEN;
      }
      case "webhook" -> {
        Payment payment = bookings.get(id).lastPayment();
        Optional<Boolean> result = provider.resultOf(payment.id());
        result.ifPresent(isPaid -> checkout.settle(payment, isPaid));
        return result.isPresent() ? Answer.DONE : Answer.NOT_CHARGED;
      }
      case "drop" -> checkout.drop(id, Set.of(request[3].split(",", -1)));
      case "pay" -> pay(id, Card.valueOf(request[3]));
      case "answer" -> provider.answer(bookings.get(id).lastPayment().id());
      default -> throw new IllegalArgumentException("Unknown request: " + request[1]);
    }
    return Answer.DONE;
  }

  private void pay(String id, Card card) {
    Payment payment = checkout.beginPayment(id);
    boolean isPaid = provider.charge(payment.id(), card); // after a timeout, the webhook settles
    checkout.settle(payment, isPaid);
  }
}
