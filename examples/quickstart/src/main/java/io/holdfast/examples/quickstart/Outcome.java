package io.holdfast.examples.quickstart;

/**
 * The result of a scenario.
 *
 * @param observed what was observed, in short lines
 * @param verdict whether it is what was expected
 */
record Outcome(String observed, Verdict verdict) {

  /** Whether a scenario had the expected result. */
  enum Verdict {
    PASSED("passed"),
    FAILED("FAILED"),
    SKIPPED("skipped");

    private final String word;

    Verdict(String word) {
      this.word = word;
    }

    String text() {
      return word;
    }
  }

  static Outcome of(boolean passed, String observed) {
    return new Outcome(observed, passed ? Verdict.PASSED : Verdict.FAILED);
  }

  static Outcome skipped(String why) {
    return new Outcome(why, Verdict.SKIPPED);
  }
}
