package io.holdfast.lock.spring.mistakes;

import org.junit.jupiter.api.Tag;

/** Runs the contract on H2. */
@Tag("ci")
class LongTransactionTest extends LongTransactionContract {

  @Override
  String url() {
    return "jdbc:h2:mem:long;DB_CLOSE_DELAY=-1";
  }
}
