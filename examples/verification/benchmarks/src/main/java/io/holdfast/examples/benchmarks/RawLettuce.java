package io.holdfast.examples.benchmarks;

import io.lettuce.core.RedisClient;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.SetArgs;
import io.lettuce.core.api.StatefulRedisConnection;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The lower limit of the cost: SET NX PX to acquire and a compare-and-delete script to release,
 * without a lock library. It has no waiting and no watchdog, and its tokens are not random. With a
 * fencing token it acquires by the smallest script that returns one.
 */
final class RawLettuce implements AsyncSubject {

  private static final String FENCE = "benchmark-fence";
  private static final SetArgs ARGS = SetArgs.Builder.nx().px(Duration.ofSeconds(30));
  private static final String FENCED_ACQUIRE =
      """
      if redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) then
        return redis.call('INCR', KEYS[2])
      end
      return 0
      """;
  private static final String RELEASE =
      """
      if redis.call('GET', KEYS[1]) == ARGV[1] then return redis.call('DEL', KEYS[1]) end
      return 0
      """;

  private final RedisClient client;
  private final StatefulRedisConnection<String, String> connection;
  private final String acquire;
  private final String release;
  private final boolean isFenced;
  private final AtomicLong tokens = new AtomicLong();

  private RawLettuce(RedisClient client, boolean isFenced) {
    this.client = client;
    this.isFenced = isFenced;
    this.connection = client.connect();
    this.acquire = connection.sync().scriptLoad(FENCED_ACQUIRE);
    this.release = connection.sync().scriptLoad(RELEASE);
  }

  static RawLettuce open(ServerProcess server) {
    return connect(server.uri());
  }

  static RawLettuce connect(String uri) {
    return new RawLettuce(RedisClient.create(uri), false);
  }

  /** Opens one that takes a fencing token with each lock, from a counter. */
  static RawLettuce fenced(ServerProcess server) {
    return new RawLettuce(RedisClient.create(server.uri()), true);
  }

  @Override
  public Hold acquire(String lock) {
    String token = Long.toString(tokens.incrementAndGet());
    while (!isGrant(request(lock, token).toCompletableFuture().join())) {
      Thread.onSpinWait();
    }
    return () ->
        connection.sync().evalsha(release, ScriptOutputType.INTEGER, new String[] {lock}, token);
  }

  private CompletionStage<?> request(String lock, String token) {
    return isFenced
        ? connection
            .async()
            .evalsha(acquire, ScriptOutputType.INTEGER, new String[] {lock, FENCE}, token, "30000")
        : connection.async().set(lock, token, ARGS);
  }

  private static boolean isGrant(@Nullable Object reply) {
    return reply != null && !reply.equals(0L);
  }

  @Override
  public CompletionStage<?> pair(String lock, long owner) {
    String token = Long.toString(tokens.incrementAndGet());
    return request(lock, token)
        .thenCompose(ok ->
            connection
                .async()
                .evalsha(release, ScriptOutputType.INTEGER, new String[] {lock}, token));
  }

  @Override
  public void close() {
    Shutdown.of(client);
  }
}
