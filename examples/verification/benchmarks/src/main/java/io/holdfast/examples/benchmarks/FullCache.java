package io.holdfast.examples.benchmarks;

import io.lettuce.core.LettuceFutures;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.async.RedisAsyncCommands;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/**
 * A server with memory for a limited number of keys, and a client that loads missing keys into it.
 */
final class FullCache implements AutoCloseable {

  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final int BATCH_SIZE = 50;
  private static final int MAX_TRIES = 12;
  private static final double NEAR = 0.005;
  private static final String VALUE = "v".repeat(1_000);

  private final String kind;
  private final RedisClient client;
  private final StatefulRedisConnection<String, String> connection;
  private long requested;
  private long hits;

  /**
   * Creates an empty cache and deletes all keys of the server.
   *
   * @param policy its {@code maxmemory-policy}
   * @param room the number of keys that fit into its memory
   */
  FullCache(ServerProcess server, String policy, int room) {
    this.kind = server.kind();
    this.client = RedisClient.create(server.uri());
    this.connection = client.connect();
    connection.setAutoFlushCommands(false);
    one(RedisAsyncCommands::flushall); // Other keys would distort the count.
    fit(room);
    configure("maxmemory-policy", policy);
    one(RedisAsyncCommands::flushall);
  }

  /**
   * Finds the {@code maxmemory} for that number of keys, because each server calculates memory
   * differently.
   */
  private void fit(int room) {
    configure("maxmemory-policy", "allkeys-random");
    long limit = 2L * room * VALUE.length();
    for (int i = 0; i < MAX_TRIES; i++) {
      configure("maxmemory", Long.toString(limit));
      for (int key = 0; key < 3 * room; key += BATCH_SIZE) {
        int first = key;
        all(commands -> writes(commands, first));
      }
      long apart = room - held();
      if (Math.abs(apart) <= NEAR * room) {
        return;
      }
      limit += apart * VALUE.length();
    }
    throw new BenchmarkException("found no maxmemory for that number of keys");
  }

  private static List<RedisFuture<String>> writes(
      RedisAsyncCommands<String, String> commands, int first) {
    List<RedisFuture<String>> writes = new ArrayList<>();
    for (int i = 0; i < BATCH_SIZE; i++) {
      writes.add(commands.set("key:" + (first + i), VALUE));
    }
    return writes;
  }

  /** Requests all keys at once, then writes back the missing ones. */
  void request(List<String> keys) {
    Map<String, RedisFuture<String>> answers = new LinkedHashMap<>();
    all(commands -> {
      keys.forEach(key -> answers.put(key, commands.get(key)));
      return List.copyOf(answers.values());
    });
    requested += answers.size();
    all(commands -> {
      List<RedisFuture<String>> writes = new ArrayList<>();
      answers.forEach((key, answer) -> {
        if (answer.toCompletableFuture().join() == null) {
          writes.add(commands.set(key, VALUE));
        }
      });
      hits += answers.size() - writes.size();
      return writes;
    });
  }

  String kind() {
    return kind;
  }

  /** The percentage of requested keys that were found. */
  double hitPercent() {
    return 100.0 * hits / requested;
  }

  /** The number of keys. */
  long held() {
    return one(RedisAsyncCommands::dbsize);
  }

  private void configure(String directive, String value) {
    one(commands -> commands.configSet(directive, value));
  }

  private <T> T one(Function<RedisAsyncCommands<String, String>, RedisFuture<T>> request) {
    RedisFuture<T> answer = request.apply(connection.async());
    connection.flushCommands();
    return answer.toCompletableFuture().join();
  }

  private void all(
      Function<RedisAsyncCommands<String, String>, List<RedisFuture<String>>> requests) {
    List<RedisFuture<String>> answers = requests.apply(connection.async());
    connection.flushCommands();
    try {
      if (!LettuceFutures.awaitAll(TIMEOUT, answers.toArray(RedisFuture[]::new))) {
        throw new BenchmarkException("the %s does not answer".formatted(kind));
      }
    } catch (RedisCommandExecutionException e) {
      throw new BenchmarkException("the %s returned an error: %s".formatted(kind, e.getMessage()));
    }
  }

  /** Deletes all keys and removes the memory limit. */
  @Override
  public void close() {
    try {
      configure("maxmemory", "0");
      configure("maxmemory-policy", "noeviction");
      one(RedisAsyncCommands::flushall);
    } catch (CompletionException e) {
      throw new BenchmarkException(
          "cannot reset the memory limit of the %s: %s".formatted(kind, e));
    } finally {
      Shutdown.of(client);
    }
  }
}
