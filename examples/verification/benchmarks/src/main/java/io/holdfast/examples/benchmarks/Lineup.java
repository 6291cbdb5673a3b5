package io.holdfast.examples.benchmarks;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Who does the work of one {@link Feature}: Holdfast through each of its interfaces, the peers that
 * have the feature, and code without a library that makes the round trips which the work needs.
 */
final class Lineup implements AutoCloseable {

  /** The part of a contender in the table. */
  enum Role {
    HOLDFAST,
    PEER,
    /** Counts only if there is no peer. */
    BASELINE
  }

  /** Repeats the work for about the given time, and returns the microseconds for doing it once. */
  @FunctionalInterface
  interface Timing {
    double micros(Duration time) throws Exception;
  }

  /** The median time of some work on one thread, which needs no minimum time. */
  record OneThread(Work work) implements Timing {

    @Override
    public double micros(Duration time) throws Exception {
      return Median.micros(
          time,
          () -> {
            long start = System.nanoTime();
            work.run();
            return System.nanoTime() - start;
          });
    }
  }

  /** Two of Holdfast's interfaces, whose own ratio is reported too. */
  record Comparison(String name, String other) {}

  /** The work, done once. */
  @FunctionalInterface
  interface Work {
    void run() throws Exception;
  }

  /**
   * One contender.
   *
   * @param rival the peer whose API an adapter implements; null to compare with the fastest
   */
  record Entry(Role role, String name, @Nullable String rival, Timing timing) {}

  private final List<Entry> entries = new ArrayList<>();
  private final List<Comparison> comparisons = new ArrayList<>();
  private final Resources resources = new Resources();

  /** Returns the median time of the work on one thread. */
  static Timing median(Work work) {
    return new OneThread(work);
  }

  /** Adds an interface of Holdfast. */
  void ours(String name, Timing timing) {
    entries.add(new Entry(Role.HOLDFAST, name, null, timing));
  }

  void adapter(Contender rival, String name, Timing timing) {
    entries.add(new Entry(Role.HOLDFAST, name, rival.name(), timing));
  }

  void peer(String name, Timing timing) {
    entries.add(new Entry(Role.PEER, name, null, timing));
  }

  void baseline(String name, Timing timing) {
    entries.add(new Entry(Role.BASELINE, name, null, timing));
  }

  /** Returns the resource, which is closed after the measurement. */
  <T extends AutoCloseable> T closing(T resource) {
    return resources.add(resource);
  }

  void compare(String name, String other) {
    comparisons.add(new Comparison(name, other));
  }

  List<Comparison> comparisons() {
    return List.copyOf(comparisons);
  }

  /** Returns the entries that are part of a comparison. */
  List<Entry> compared() {
    List<String> names =
        comparisons.stream().flatMap(pair -> Stream.of(pair.name(), pair.other())).toList();
    return entries.stream().filter(entry -> names.contains(entry.name())).toList();
  }

  List<Entry> entries() {
    return List.copyOf(entries);
  }

  @Override
  public void close() {
    resources.close();
  }
}
