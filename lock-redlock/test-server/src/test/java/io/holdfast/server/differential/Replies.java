package io.holdfast.server.differential;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.function.Supplier;

/** Compares the results of a sequence that runs in real time. */
final class Replies {

  /** In a longer time keys expire and their TTL changes, so a difference may be by chance. */
  private static final Duration STALL = Duration.ofMillis(300);

  private static final int MAX_RUNS = 5;

  private Replies() {}

  /** Asserts that both runs have the same result. Repeats them while a pause may be the cause. */
  static <T> void assertSame(String description, Supplier<T> actualRun, Supplier<T> expectedRun) {
    T actual;
    T expected;
    boolean hasStalled;
    int runs = 0;
    do {
      long start = System.nanoTime();
      actual = actualRun.get();
      expected = expectedRun.get();
      hasStalled = System.nanoTime() - start > STALL.toNanos();
    } while (!actual.equals(expected) && hasStalled && ++runs < MAX_RUNS);
    assertThat(actual).describedAs("%s", description).isEqualTo(expected);
  }
}
