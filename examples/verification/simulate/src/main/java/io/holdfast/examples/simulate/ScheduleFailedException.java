package io.holdfast.examples.simulate;

/** Thrown if a schedule ends with an exception, so that its guarantees were not checked. */
final class ScheduleFailedException extends RuntimeException {

  private static final long serialVersionUID = 1;

  private final long seed;

  ScheduleFailedException(long seed, Throwable cause) {
    super("The schedule of seed " + seed + " failed with an exception", cause);
    this.seed = seed;
  }

  long seed() {
    return seed;
  }
}
