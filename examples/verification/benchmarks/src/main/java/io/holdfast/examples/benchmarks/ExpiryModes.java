package io.holdfast.examples.benchmarks;

import io.holdfast.server.embedded.InMemoryRedis;
import io.lettuce.core.RedisClient;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Compares the two ways to remove expired keys that no client reads, by sampling and with a timer
 * for each key ({@code holdfast-expiry}): their cost and the delay of the removal.
 */
final class ExpiryModes implements Case {

  private static final String PERIODIC = "periodic";
  private static final String TIMED = "timed";

  // A key begins with its expiry time, so that the listener can calculate the delay.
  private static final String FILL =
      """
      for i = 1, ARGV[1] do
        local due = string.format('%.0f', ARGV[2] + i * 7919 % ARGV[3])
        redis.call('SET', due .. ':' .. i, 'value', 'PXAT', due)
      end
      """;
  private static final Duration SPREAD = Duration.ofSeconds(4);
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final double SHARE = 0.99;

  private final Series late = new Series("keys that expire: how late they go, p99", "ms");
  private final Series heap = new Series("keys that expire: heap", "B a key");
  private final Series cpu = new Series("keys that expire: CPU to remove them", "us a key");

  @Override
  public String title() {
    return "expiry by samples and on time";
  }

  @Override
  public void run(Lab lab, Report report) throws Exception {
    int keys = lab.effort().keys / 10;
    Rounds.interleave(
        1, // One round: each of its hundred thousand keys is a sample.
        List.of(PERIODIC, TIMED),
        mode -> {
          heap.add(mode, heap(mode, keys));
          expire(mode, keys);
        });
    report.add(late);
    report.add(heap);
    report.add(cpu);
    double millis = late.median(TIMED);
    report.add(
        Row.measured(
            late.title() + ", holdfast-expiry timed",
            Report.figure(millis) + " ms",
            "%s; heap %s; CPU %s".formatted(both(late), both(heap), both(cpu))));
  }

  private static String both(Series series) {
    return "timed %s and periodic %s %s"
        .formatted(
            Report.figure(series.median(TIMED)),
            Report.figure(series.median(PERIODIC)),
            series.unit());
  }

  private static InMemoryRedis start(String mode) {
    return InMemoryRedis.builder()
        .config("holdfast-expiry", mode)
        .config("notify-keyspace-events", "Ex")
        .start();
  }

  private static void fill(RedisClient client, int keys, Duration from) {
    try (StatefulRedisConnection<String, String> connection = client.connect()) {
      connection
          .sync()
          .eval(
              FILL,
              ScriptOutputType.STATUS,
              new String[0],
              Integer.toString(keys),
              Long.toString(System.currentTimeMillis() + from.toMillis()),
              Long.toString(SPREAD.toMillis()));
    }
  }

  private static double heap(String mode, int keys) throws InterruptedException {
    try (InMemoryRedis server = start(mode)) {
      long before = Usage.heapBytes();
      RedisClient client = RedisClient.create(server.uri());
      fill(client, keys, Duration.ofHours(1));
      Shutdown.of(client);
      return (double) (Usage.heapBytes() - before) / keys;
    }
  }

  private void expire(String mode, int keys) throws InterruptedException {
    long[] lateMillis = new long[keys];
    CountDownLatch left = new CountDownLatch(keys);
    try (InMemoryRedis server = start(mode)) {
      RedisClient client = RedisClient.create(server.uri());
      try (StatefulRedisPubSubConnection<String, String> listener = client.connectPubSub()) {
        listener.addListener(
            new RedisPubSubAdapter<>() {
              @Override
              public void message(String channel, String key) {
                long due = Long.parseLong(key.substring(0, key.indexOf(':')));
                lateMillis[(int) left.getCount() - 1] = System.currentTimeMillis() - due;
                left.countDown();
              }
            });
        listener.sync().subscribe("__keyevent@0__:expired");
        fill(client, keys, Duration.ofSeconds(2));
        long cpuBefore = cpuOfServer();
        if (!left.await(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
          throw new BenchmarkException(left.getCount() + " keys have not expired");
        }
        cpu.add(mode, (cpuOfServer() - cpuBefore) / 1e3 / keys);
      } finally {
        Shutdown.of(client);
      }
    }
    late.add(mode, (double) Median.percentile(lateMillis, keys, SHARE));
  }

  /** The CPU time of the only embedded server in this JVM. */
  private static long cpuOfServer() {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    for (ThreadInfo thread : threads.getThreadInfo(threads.getAllThreadIds())) {
      if (thread != null && thread.getThreadName().startsWith("holdfast-server-")) {
        return threads.getThreadCpuTime(thread.getThreadId());
      }
    }
    throw new BenchmarkException("the server's thread was not found");
  }
}
