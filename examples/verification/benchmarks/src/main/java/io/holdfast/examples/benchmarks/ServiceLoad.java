package io.holdfast.examples.benchmarks;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * The threads of a service, each of which takes its own free lock after random pauses. Loops
 * without pauses would move in a convoy, which no service does.
 */
record ServiceLoad(Site site, int locksPerSecond) implements Case {

  private static final int THREADS = 200;
  private static final int ROUNDS = 5;

  /** Long enough for a 99th percentile. */
  private static final Duration TURN = Duration.ofSeconds(1);

  private static final List<Contender> CONTENDERS =
      List.of(
          Contender.HOLDFAST,
          Contender.RAW,
          Contender.REDISSON,
          Contender.SPRING_SPIN,
          Contender.SHEDLOCK);

  @Override
  public String title() {
    return "service, " + Feature.count(locksPerSecond, "locks a second");
  }

  @Override
  public void run(Lab lab, Report report) throws Exception {
    Series median = new Series(title() + ": median", "us");
    Series slowest = new Series(title() + ": 99th percentile", "us");
    Series rate = new Series(title() + ": reached rate", "locks/s");
    SplittableRandom random = new SplittableRandom(1);
    try (ServerCpu cpu = new ServerCpu(title(), site.server())) {
      for (Contender contender : CONTENDERS) {
        serve(site.subject(contender), lab.effort().warmUp, random);
      }
      Rounds.interleave(
          Math.min(lab.effort().rounds, ROUNDS),
          CONTENDERS,
          contender -> {
            ServerCpu.Run load =
                () -> {
                  long startedAt = System.nanoTime();
                  long[] nanos = serve(site.subject(contender), TURN, random);
                  median.add(contender.name(), Median.percentile(nanos, nanos.length, 0.5) / 1e3);
                  slowest.add(contender.name(), Median.percentile(nanos, nanos.length, 0.99) / 1e3);
                  return ServerCpu.Pairs.since(startedAt, nanos.length);
                };
            rate.add(contender.name(), cpu.measure(contender, load));
          });
      for (Series series : List.of(median, slowest, cpu.microseconds(), rate)) {
        report.add(series);
        String ours = Report.figure(series.median(Contender.HOLDFAST.name()));
        report.add(
            Row.measured(series.title(), ours + " " + series.unit(), Report.medians(series)));
      }
    }
  }

  /** Returns the nanoseconds of each acquisition with its release. */
  private long[] serve(Subject subject, Duration time, SplittableRandom random)
      throws InterruptedException {
    long until = System.nanoTime() + time.toNanos();
    List<Callable<long[]>> threads =
        IntStream.range(0, THREADS)
            .mapToObj(i -> thread(subject, "benchmark-service-" + i, until, random.split()))
            .toList();
    return Workers.run("service", threads).stream().flatMapToLong(Arrays::stream).toArray();
  }

  /** The pauses count from start to start, so a slow library gets as many calls while it can. */
  private Callable<long[]> thread(
      Subject subject, String lock, long until, SplittableRandom random) {
    double meanPauseNanos = 1e9 * THREADS / locksPerSecond;
    return () -> {
      LongStream.Builder times = LongStream.builder();
      long next = System.nanoTime() + (long) (meanPauseNanos * random.nextExponential());
      while (next - until < 0 && System.nanoTime() - until < 0) {
        Pause.of(Duration.ofNanos(next - System.nanoTime()));
        long startedAt = System.nanoTime();
        subject.acquire(lock).release();
        times.add(System.nanoTime() - startedAt);
        next += (long) (meanPauseNanos * random.nextExponential());
      }
      return times.build().toArray();
    };
  }
}
