package io.holdfast.examples.benchmarks;

import io.lettuce.core.KeyScanCursor;
import io.lettuce.core.RedisClient;
import io.lettuce.core.ScanArgs;
import io.lettuce.core.ScanCursor;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.sync.RedisCommands;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** The round trips that a feature needs, on Lettuce and without a lock library. */
final class BareRedis implements AutoCloseable {

  private static final String TOKEN = "token";
  private static final String ACQUIRE_ALL =
      """
      for _, key in ipairs(KEYS) do
        if redis.call('EXISTS', key) == 1 then return 0 end
      end
      for _, key in ipairs(KEYS) do redis.call('SET', key, ARGV[1], 'PX', 30000) end
      return redis.call('INCR', 'benchmark-fence')
      """;
  private static final String RELEASE_ALL =
      """
      for _, key in ipairs(KEYS) do
        if redis.call('GET', key) == ARGV[1] then redis.call('DEL', key) end
      end
      return 1
      """;
  private static final String READ_ALL =
      """
      local lines = {}
      for i, key in ipairs(KEYS) do
        lines[i] = tostring(redis.pcall('GET', key)) .. ' ' .. redis.call('PTTL', key)
      end
      return lines
      """;

  // The scripts for reservations. Their arguments are the owner and a time in milliseconds.
  static final String RESERVE =
      """
      for _, key in ipairs(KEYS) do
        if (redis.call('GET', key) or ARGV[1]) ~= ARGV[1] then return 0 end
      end
      for _, key in ipairs(KEYS) do redis.call('SET', key, ARGV[1], 'PX', ARGV[2]) end
      return #KEYS
      """;
  static final String EXTEND =
      """
      for _, key in ipairs(KEYS) do
        if redis.call('GET', key) ~= ARGV[1] then return 0 end
      end
      for _, key in ipairs(KEYS) do
        redis.call('PEXPIRE', key, math.max(ARGV[2], redis.call('PTTL', key)))
      end
      return #KEYS
      """;
  static final String CANCEL =
      """
      local freed = 0
      for _, key in ipairs(KEYS) do
        if redis.call('GET', key) == ARGV[1] then freed = freed + redis.call('DEL', key) end
      end
      return freed
      """;
  static final String RESUME =
      """
      for _, key in ipairs(KEYS) do
        if redis.call('GET', key) ~= ARGV[1] then return 0 end
      end
      for _, key in ipairs(KEYS) do redis.call('SET', key, 'token', 'PX', ARGV[2]) end
      redis.call('INCR', 'benchmark-fence')
      return #KEYS
      """;

  /** Returns the time that each of the owner's keys has left, 0 for others, and nil if free. */
  static final String STATUS =
      """
      local states = redis.call('MGET', unpack(KEYS))
      for i, key in ipairs(KEYS) do
        states[i] = states[i] and (states[i] == ARGV[1] and redis.call('PTTL', key) or 0)
      end
      return states
      """;

  private final RedisClient client;
  private final RedisCommands<String, String> redis;
  private final String acquireAll;
  private final String releaseAll;
  private final String readAll;

  BareRedis(String uri) {
    client = RedisClient.create(uri);
    redis = client.connect().sync();
    acquireAll = redis.scriptLoad(ACQUIRE_ALL);
    releaseAll = redis.scriptLoad(RELEASE_ALL);
    readAll = redis.scriptLoad(READ_ALL);
  }

  void roundTrips(int count) {
    for (int i = 0; i < count; i++) {
      redis.ping();
    }
  }

  /** Locks all keys with one script, and returns one fencing token. */
  long acquireAll(String[] keys) {
    long token = redis.<Long>evalsha(acquireAll, ScriptOutputType.INTEGER, keys, TOKEN);
    Feature.require(token > 0, "the script has not got its free keys");
    return token;
  }

  void releaseAll(String[] keys) {
    redis.evalsha(releaseAll, ScriptOutputType.INTEGER, keys, TOKEN);
  }

  /** Returns a call of a script for reservations, which tells whether it had all keys. */
  BooleanSupplier reservations(String script, String[] keys, String owner, Duration time) {
    String digest = redis.scriptLoad(script);
    String millis = Long.toString(time.toMillis());
    return script.equals(STATUS)
        ? () -> !redis.<List<?>>evalsha(digest, ScriptOutputType.MULTI, keys, owner).contains(null)
        : () ->
            redis.<Long>evalsha(digest, ScriptOutputType.INTEGER, keys, owner, millis)
                == keys.length;
  }

  /** Finds the keys that contain the text, and reads their values and expiry times. */
  List<Object> list(String text) {
    List<Object> lines = new ArrayList<>();
    ScanArgs step = ScanArgs.Builder.matches("*" + text + "*").limit(1_000);
    for (ScanCursor cursor = ScanCursor.INITIAL; !cursor.isFinished(); ) {
      KeyScanCursor<String> found = redis.scan(cursor, step);
      String[] keys = found.getKeys().toArray(String[]::new);
      if (keys.length > 0) {
        lines.addAll(redis.<List<Object>>evalsha(readAll, ScriptOutputType.MULTI, keys));
      }
      cursor = found;
    }
    return lines;
  }

  @Override
  public void close() {
    Shutdown.of(client);
  }
}
