package io.holdfast.examples.benchmarks;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Acquires and releases a thousand locks at the same time without blocking threads. */
final class KeysInFlight implements Case {

  private static final int KEYS = 1_000;
  private static final long TIMEOUT_SECONDS = 30;

  @Override
  public String title() {
    return "1,000 keys in flight";
  }

  @Override
  public void run(Lab lab, Report report) throws Exception {
    Series found = measure(lab, lab.real(), report);
    String fenced = Contender.RAW_FENCED.name();
    double ours = found.ratio(Contender.HOLDFAST.name(), fenced);
    report.add(
        Row.measured(
            "1,000 keys in flight (async): throughput against " + fenced,
            Report.times(ours),
            Report.ratios(found, fenced)));
    if (lab.effort().measuresEmbedded()) {
      measure(lab, lab.embedded(), report);
    }
  }

  private static Series measure(Lab lab, ServerProcess server, Report report) throws Exception {
    Series found = new Series("1,000 keys in flight on the %s".formatted(server.kind()), "pairs/s");
    ServerCpu cpu = new ServerCpu(found.title(), server);
    Map<Contender, AsyncSubject> subjects = new LinkedHashMap<>();
    try {
      for (Contender contender : lab.contenders(Contender.ASYNC)) {
        AsyncSubject subject = (AsyncSubject) contender.open(server);
        subjects.put(contender, subject);
        pairs(subject, lab.effort().warmUp);
      }
      Rounds.interleave(
          lab.effort().rounds,
          new ArrayList<>(subjects.keySet()),
          contender -> {
            AsyncSubject subject = Objects.requireNonNull(subjects.get(contender));
            found.add(
                contender.name(), cpu.measure(contender, () -> pairs(subject, lab.effort().slice)));
          });
    } finally {
      subjects.values().forEach(Subject::close);
      cpu.close();
    }
    report.add(found);
    if (server == lab.real()) {
      cpu.report(report);
    }
    return found;
  }

  static ServerCpu.Pairs pairs(AsyncSubject subject, Duration time) throws InterruptedException {
    Flight flight = new Flight(subject, System.nanoTime() + time.toNanos());
    long startedAt = System.nanoTime();
    List<String> keys = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      keys.add("benchmark-flight-" + i);
    }
    for (int i = 0; i < KEYS; i++) {
      flight.next(keys.get(i), i);
    }
    if (!flight.completed.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
      throw new IllegalStateException("some locks were not released in time");
    }
    Throwable failure = flight.firstFailure.get();
    if (failure != null) {
      throw new IllegalStateException("an asynchronous call failed: " + failure, failure);
    }
    return ServerCpu.Pairs.since(startedAt, flight.pairs.sum());
  }

  private static final class Flight {

    private final AsyncSubject subject;
    private final long until;
    private final LongAdder pairs = new LongAdder();
    private final CountDownLatch completed = new CountDownLatch(KEYS);
    private final AtomicReference<@Nullable Throwable> firstFailure = new AtomicReference<>();

    Flight(AsyncSubject subject, long until) {
      this.subject = subject;
      this.until = until;
    }

    void next(String key, long owner) {
      subject
          .pair(key, owner)
          .whenComplete((done, failure) -> {
            pairs.increment();
            if (failure != null) {
              firstFailure.compareAndSet(null, failure);
            }
            if (failure != null || System.nanoTime() - until > 0) {
              completed.countDown();
            } else {
              next(key, owner);
            }
          });
    }
  }
}
