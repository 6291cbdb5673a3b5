package io.holdfast.examples.benchmarks;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The environment of the cases.
 *
 * @param real a {@code redis-server}
 * @param embedded the embedded server, as a process
 * @param effort how long to measure
 * @param other another version of Holdfast to measure, or null
 */
record Lab(ServerProcess real, ServerProcess embedded, Effort effort, @Nullable OtherVersion other)
    implements AutoCloseable {

  static Lab open(Effort effort, Duration delay, @Nullable OtherVersion other)
      throws InterruptedException {
    ServerProcess real = delay.isZero() ? ServerProcess.real() : ServerProcess.realBehind(delay);
    try {
      return new Lab(real, ServerProcess.embedded(), effort, other);
    } catch (RuntimeException e) {
      real.close();
      throw e;
    }
  }

  /** Returns the contenders of a case, and the other version if there is one. */
  List<Contender> contenders(List<Contender> ofCase) {
    return other == null
        ? ofCase
        : Stream.concat(ofCase.stream(), Stream.of(other.contender())).toList();
  }

  /** Both servers. */
  List<ServerProcess> servers() {
    return List.of(embedded, real);
  }

  @Override
  public void close() {
    try (real) {
      embedded.close();
    }
  }
}
