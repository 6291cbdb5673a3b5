package io.holdfast.examples.benchmarks;

import io.lettuce.core.KeyScanCursor;
import io.lettuce.core.RedisClient;
import io.lettuce.core.ScanArgs;
import io.lettuce.core.ScanCursor;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.api.sync.RedisCommands;
import java.util.ArrayList;
import java.util.List;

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
