package io.holdfast.examples.executablejar;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.context.annotation.Profile;
import org.springframework.stereotype.Component;

/**
 * Sells seats with reservations. It reads requests from its standard input, and answers in the
 * journal. A request is {@code ID reserve BUYER SEATS TIME} or {@code ID pay BUYER SEATS CARD}.
 *
 * <p>Only the lock prevents a second sale, so that a test sees its faults: a payment checks
 * nothing, and the journal accepts any sale. A real service also needs a unique key.
 */
@Component
@Profile("box-office")
final class BoxOffice implements ApplicationRunner {

  // The types of its events.
  static final String OPEN = "open";
  static final String ANSWER = "answer";
  static final String CHARGE_HANGS = "charge hangs";

  /** Its detail is {@code SEAT BUYER}. */
  static final String SALE = "sale";

  enum Card {
    GOOD,
    DECLINED,
    /** The payment provider never answers. */
    HANGING
  }

  enum Answer {
    RESERVED,
    TAKEN,
    SOLD,
    DECLINED,
    NOT_RESERVED,
    FAILED
  }

  private static final Duration TIME_FOR_ANOTHER_CARD = Duration.ofMinutes(10);

  private final LockClient locks;
  private final Journal journal;

  BoxOffice(LockClient locks, Journal journal) {
    this.locks = locks;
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
      List<String> seats = List.of(request[3].split(",", -1));
      answer =
          request[1].equals("reserve")
              ? reserve(request[2], seats, Duration.parse(request[4]))
              : pay(request[2], seats, Card.valueOf(request[4]));
    } finally {
      journal.add(ANSWER, request[0] + " " + answer);
    }
  }

  private Answer reserve(String buyer, List<String> seats, Duration time) {
    DistributedLock lock = lockOf(seats);
    if (!lock.tryReserve(buyer, time)) {
      return Answer.TAKEN;
    }
    if (isAnySold(seats)) {
      lock.tryResume(buyer).ifPresent(Lease::close);
      return Answer.TAKEN;
    }
    return Answer.RESERVED;
  }

  private boolean isAnySold(List<String> seats) {
    return journal.events(SALE).stream()
        .anyMatch(sale -> seats.contains(sale.detail().split(" ", -1)[0]));
  }

  private Answer pay(String buyer, List<String> seats, Card card) {
    Optional<Lease> resumed = lockOf(seats).tryResume(buyer);
    if (resumed.isEmpty()) {
      return Answer.NOT_RESERVED;
    }
    try (Lease lease = resumed.get()) {
      if (!charge(buyer, card)) {
        lease.reserve(buyer, TIME_FOR_ANOTHER_CARD);
        return Answer.DECLINED;
      }
      lease.ensureHeld();
      seats.forEach(seat -> journal.add(SALE, seat + " " + buyer));
      return Answer.SOLD;
    }
  }

  private boolean charge(String buyer, Card card) {
    if (card == Card.HANGING) {
      journal.add(CHARGE_HANGS, buyer);
      new CompletableFuture<Void>().join();
    }
    return card == Card.GOOD;
  }

  private DistributedLock lockOf(List<String> seats) {
    return seats.size() == 1 ? locks.lock(seats.get(0)) : locks.multiLock(seats);
  }
}
