package io.holdfast.examples.benchmarks;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.redlock.DelayedRestart;
import io.holdfast.lock.redlock.RedLocks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** What an uncontended lock costs during a move, compared with each side alone. */
final class MovingPair implements Case {

  private static final int MASTERS = 3;
  private static final String REDIS = "one Redis";
  private static final String QUORUM = "a quorum";
  private static final String TO_REDIS = "moving to another Redis";
  private static final String TO_QUORUM = "moving to a quorum";

  @Override
  public String title() {
    return "during a move";
  }

  @Override
  public void run(Lab lab, Report report) throws Exception {
    List<ServerProcess> masters = new ArrayList<>();
    Map<String, LockClient> clients = new LinkedHashMap<>();
    try {
      while (masters.size() < MASTERS) {
        masters.add(ServerProcess.real());
      }
      RedisLocks.Builder old = RedisLocks.builder().uri(lab.real().uri()).keyPrefix("old");
      RedisLocks.Builder redis = RedisLocks.builder().uri(masters.get(0).uri()).keyPrefix("one");
      RedLocks.Builder quorum =
          RedLocks.builder()
              .uris(masters.stream().map(ServerProcess::uri).toList())
              .delayedRestart(DelayedRestart.NO_NODE);
      clients.put(REDIS, old.connect());
      clients.put(QUORUM, quorum.connect());
      clients.put(TO_REDIS, redis.previous(old::connect).connect());
      clients.put(TO_QUORUM, quorum.previous(old::connect).connect());
      measure(lab.effort(), clients, report);
    } finally {
      clients.values().forEach(LockClient::close);
      masters.forEach(ServerProcess::close);
    }
  }

  private static void measure(Effort effort, Map<String, LockClient> clients, Report report)
      throws Exception {
    for (LockClient client : clients.values()) {
      pairMicros(client, effort.warmUp);
    }
    Series time = new Series("uncontended pair during a move: p50", "us");
    Rounds.interleave(
        effort.rounds,
        new ArrayList<>(clients.keySet()),
        name ->
            time.add(name, pairMicros(Objects.requireNonNull(clients.get(name)), effort.slice)));
    report.add(time);
    report.add(
        Row.measured(
            "uncontended pair while moving to another Redis: p50 against one Redis",
            Report.times(time.ratio(TO_REDIS, REDIS)),
            Report.medians(time)));
    report.add(
        Row.measured(
            "uncontended pair while moving to a quorum of three: p50 against that quorum",
            Report.times(time.ratio(TO_QUORUM, QUORUM)),
            Report.medians(time)));
  }

  private static double pairMicros(LockClient client, Duration time) throws Exception {
    DistributedLock lock = client.lock("benchmark-move");
    return Median.micros(
        time,
        () -> {
          long start = System.nanoTime();
          lock.withLease(lease -> {});
          return System.nanoTime() - start;
        });
  }
}
