package io.holdfast.examples.executablejar;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Profile;
import org.springframework.stereotype.Component;

/**
 * Charges cards. The ID of a payment is its idempotency key, so a repeated call gets the first
 * result.
 */
@Component
@Profile("box-office")
final class PaymentProvider {

  enum Card {
    GOOD,
    DECLINED,
    /** The card is charged, and the call fails. */
    TIMING_OUT,
    /** The card is charged, and the call returns only after {@link #answer}. */
    HANGING
  }

  /** The caller does not know whether the card was charged. */
  @SuppressWarnings("serial") // Never serialized.
  static final class Timeout extends RuntimeException {}

  private final Rows charges;
  private final Map<String, CompletableFuture<Void>> answers = new ConcurrentHashMap<>();

  PaymentProvider(@Value("${journal}") String journal) {
    this.charges = new Rows(journal, "charges");
  }

  boolean charge(String paymentId, Card card) {
    boolean isFirst = charges.insert(paymentId, Boolean.toString(card != Card.DECLINED));
    if (isFirst && card == Card.TIMING_OUT) {
      throw new Timeout();
    } else if (isFirst && card == Card.HANGING) {
      answerTo(paymentId).join();
    }
    return resultOf(paymentId).orElseThrow();
  }

  /** Lets a hanging call of this process return. */
  void answer(String paymentId) {
    answerTo(paymentId).complete(null);
  }

  private CompletableFuture<Void> answerTo(String paymentId) {
    return answers.computeIfAbsent(paymentId, _ -> new CompletableFuture<>());
  }

  /** Returns whether the card was charged; empty if the provider has not got this payment. */
  Optional<Boolean> resultOf(String paymentId) {
    return charges.find(paymentId).map(Boolean::valueOf);
  }
}
