package io.holdfast.examples.documents.wallet;

interface Provider {

  /** Returns false if the payment is declined, and throws if the result is unknown. */
  boolean pay(String idempotencyKey, long account, long amount);
}
