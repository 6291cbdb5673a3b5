package io.holdfast.lock.spring.mistakes;

import org.junit.jupiter.api.Tag;

/** Runs the contract on H2. */
@Tag("ci")
class AcceptedMistakesTest extends AcceptedMistakesContract {

  @Override
  String url() {
    return "jdbc:h2:mem:accepted;DB_CLOSE_DELAY=-1";
  }
}
