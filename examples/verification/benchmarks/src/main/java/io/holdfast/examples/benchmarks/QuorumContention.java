package io.holdfast.examples.benchmarks;

import static io.holdfast.examples.benchmarks.ContendingThreads.LOCK;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Three clients with eight threads each contend for one lock on five masters, and hold it for 5 ms.
 * Commands and CPU time are those of one master, and include the commands in scripts.
 */
final class QuorumContention implements Case {

  private static final int MASTERS = 5;
  private static final int CLIENTS = 3;
  private static final int THREADS = 8;
  private static final int CAPACITY = 16;
  private static final Duration HOLD_TIME = Duration.ofMillis(5);
  private static final int WARM_UP_ROUNDS = 5;

  private static final String QUORUM = Contender.HOLDFAST.name();
  private static final String ONE_REDIS = "one Redis";
  private static final String BOTH_VERSIONS = "both versions in one queue";
  private static final String REDISSON = "Redisson RedLock";

  /** What the threads acquire. */
  enum Kind {
    MUTEX("mutex", 1),
    WRITE_LOCK("write lock", 1),
    /** Readers alone would never wait, so the first thread of each client is a writer. */
    READERS("readers and writers", CLIENTS * THREADS),
    PERMITS(CAPACITY + " permits", CAPACITY);

    private final String title;
    private final int capacity;

    Kind(String title, int capacity) {
      this.title = title;
      this.capacity = capacity;
    }

    /** Returns how much of the capacity the thread takes. */
    private int share(int thread) {
      return this == READERS && thread == 0 ? capacity : 1;
    }

    private Subject.Hold acquire(Subject client, int thread) throws Exception {
      return switch (this) {
        case MUTEX -> client.acquire(LOCK);
        case WRITE_LOCK -> ((KindsSubject) client).write(LOCK);
        case READERS ->
            thread == 0 ? ((KindsSubject) client).write(LOCK) : ((KindsSubject) client).read(LOCK);
        case PERMITS -> ((KindsSubject) client).semaphore(LOCK, capacity).acquire();
      };
    }
  }

  private final Kind kind;
  private final AtomicInteger held = new AtomicInteger();
  private final AtomicInteger overlaps = new AtomicInteger();

  QuorumContention(Kind kind) {
    this.kind = kind;
  }

  @Override
  public String title() {
    return "busy quorum, " + kind.title;
  }

  @Override
  public void run(Lab lab, Report report) throws Exception {
    List<ServerProcess> masters = new ArrayList<>();
    Map<String, ContendingThreads> contenders = new LinkedHashMap<>();
    try {
      while (masters.size() < MASTERS) {
        masters.add(ServerProcess.real());
      }
      String[] uris = masters.stream().map(ServerProcess::uri).toArray(String[]::new);
      contenders.put(QUORUM, threads(() -> HoldfastQuorum.allKinds(uris)));
      contenders.put(ONE_REDIS, threads(() -> Holdfast.open(masters.get(0))));
      OtherVersion other = lab.other();
      if (other != null) {
        contenders.put(OtherVersion.NAME, threads(() -> other.allKinds(uris)));
        AtomicInteger opened = new AtomicInteger();
        contenders.put(
            BOTH_VERSIONS,
            threads(() ->
                opened.getAndIncrement() == 0
                    ? other.allKinds(uris)
                    : HoldfastQuorum.allKinds(uris)));
      }
      if (kind == Kind.MUTEX) {
        contenders.put(REDISSON, threads(() -> RedissonQuorum.open(masters)));
      }
      try (CommandStats master = CommandStats.of(masters.get(0))) {
        measure(lab.effort(), List.copyOf(contenders.entrySet()), master, report);
      }
      masters.forEach(ServerProcess::requireAlive);
    } finally {
      contenders.values().forEach(ContendingThreads::close);
      masters.forEach(ServerProcess::close);
    }
  }

  private ContendingThreads threads(Supplier<Subject> client) {
    return new ContendingThreads(
        Stream.generate(client).limit(CLIENTS).toList(), THREADS, this::acquireAndWork);
  }

  private Subject.Hold acquireAndWork(Subject client, int thread) throws Exception {
    Subject.Hold hold = kind.acquire(client, thread);
    if (held.addAndGet(kind.share(thread)) > kind.capacity) {
      overlaps.incrementAndGet();
    }
    Pause.of(HOLD_TIME);
    held.addAndGet(-kind.share(thread));
    return hold;
  }

  private void measure(
      Effort effort,
      List<Map.Entry<String, ContendingThreads>> contenders,
      CommandStats master,
      Report report)
      throws Exception {
    Series rate = new Series(title() + ": acquisitions a second", "acquisitions/s");
    Series commands = new Series(title() + ": commands on one master", "per acquisition");
    Series scripts = new Series(title() + ": scripts on one master", "per acquisition");
    Series cpu = new Series(title() + ": CPU of one master", "us an acquisition");
    Series fairness = new Series(title() + ": most to least served thread", "to 1");
    Rounds.interleave(
        WARM_UP_ROUNDS, contenders, each -> each.getValue().run(effort.contendedWarmUp));
    Rounds.interleave(
        effort.fewRounds(),
        contenders,
        each -> {
          long commandsBefore = master.commands();
          long scriptsBefore = master.scripts();
          Duration cpuBefore = master.cpu();
          // Long enough for each thread of a mutex to be served several times.
          ContendingThreads.Served served =
              each.getValue().run(effort.contendedSlice.multipliedBy(3));
          double count = (double) Math.max(1, served.acquisitions());
          String name = each.getKey();
          cpu.add(name, master.cpu().minus(cpuBefore).toNanos() / 1e3 / count);
          scripts.add(name, (master.scripts() - scriptsBefore) / count);
          commands.add(name, (master.commands() - commandsBefore) / count);
          rate.add(name, served.perSecond());
          fairness.add(name, served.mostToLeast());
        });
    for (Series series : List.of(rate, commands, scripts, cpu, fairness)) {
      report.add(series);
      report.add(
          Row.measured(
              "%s (%s)".formatted(series.title(), series.unit()),
              Report.figure(series.median(QUORUM)),
              Report.medians(series)));
    }
    for (String other : List.of(ONE_REDIS, OtherVersion.NAME, REDISSON)) {
      if (rate.has(other)) {
        report.add(
            Row.measured(
                "%s: rate against %s".formatted(title(), other),
                Report.times(rate.ratio(QUORUM, other)),
                "CPU of one master " + Report.times(cpu.ratio(QUORUM, other))));
      }
    }
    report.add(
        Row.checked(
            title() + ": holders beyond the capacity",
            Integer.toString(overlaps.get()),
            overlaps.get() == 0,
            ""));
  }
}
