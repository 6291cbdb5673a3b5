package io.holdfast.lock.spring.mistakes;

/** Runs the contract on H2. */
class AcceptedMistakesTest extends AcceptedMistakesContract {

  @Override
  String url() {
    return "jdbc:h2:mem:accepted;DB_CLOSE_DELAY=-1";
  }
}
