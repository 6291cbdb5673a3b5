package io.holdfast.examples.benchmarks;

import io.lettuce.core.LettuceFutures;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.SetArgs;
import io.lettuce.core.api.StatefulRedisConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The lower limit of the cost: one timer renews keys with scripts in batches of a hundred, without
 * any state for each lease.
 */
final class RawLeases implements LeaseHolder {

  private static final int BATCH = 100;
  private static final String TOKEN = "0123456789abcdef012345";
  private static final String RENEW =
      """
      for i = 1, #KEYS do
        if redis.call('GET', KEYS[i]) == ARGV[1] then redis.call('PEXPIRE', KEYS[i], ARGV[2]) end
      end
      return #KEYS
      """;

  private final RedisClient client;
  private final StatefulRedisConnection<String, String> connection;
  private final String digest;
  private final Duration leaseTime;
  private final List<String> keys = new ArrayList<>();
  private @Nullable Future<?> renewal;
  private volatile boolean hasFailed;
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "raw-renewal");
        thread.setDaemon(true);
        return thread;
      });

  private RawLeases(RedisClient client, Duration leaseTime) {
    this.client = client;
    this.connection = client.connect();
    this.digest = connection.sync().scriptLoad(RENEW);
    this.leaseTime = leaseTime;
  }

  static RawLeases open(ServerProcess server, Duration leaseTime) {
    return new RawLeases(RedisClient.create(server.uri()), leaseTime);
  }

  @Override
  public void acquire(int count) {
    SetArgs args = SetArgs.Builder.nx().px(leaseTime);
    List<RedisFuture<String>> sets = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      String key = "benchmark-lease-" + keys.size();
      keys.add(key);
      sets.add(connection.async().set(key, TOKEN, args));
    }
    if (!LettuceFutures.awaitAll(Duration.ofSeconds(30), sets.toArray(RedisFuture[]::new))) {
      throw new BenchmarkException("the server did not set the keys in time");
    }
    long period = leaseTime.toNanos() / 3;
    renewal = timer.scheduleAtFixedRate(this::renew, period, period, TimeUnit.NANOSECONDS);
  }

  private void renew() {
    String millis = Long.toString(leaseTime.toMillis());
    for (int from = 0; from < keys.size(); from += BATCH) {
      String[] some =
          keys.subList(from, Math.min(keys.size(), from + BATCH)).toArray(String[]::new);
      connection
          .async()
          .evalsha(digest, ScriptOutputType.INTEGER, some, TOKEN, millis)
          .exceptionally(failure -> {
            hasFailed = true;
            return null;
          });
    }
  }

  @Override
  public long held() {
    if (hasFailed || (renewal != null && renewal.isDone())) {
      throw new BenchmarkException("a renewal of the hand-written locks has failed");
    }
    return keys.size();
  }

  @Override
  public void close() {
    if (renewal != null) {
      renewal.cancel(false);
    }
    timer.shutdownNow();
    Shutdown.of(client);
  }
}
