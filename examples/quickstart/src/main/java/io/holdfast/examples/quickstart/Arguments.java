package io.holdfast.examples.quickstart;

import io.holdfast.examples.launch.Options;
import io.holdfast.lock.redis.RedisLocks;
import org.jspecify.annotations.Nullable;

/**
 * The command-line arguments. No message repeats a URI because it may contain a password.
 *
 * @param workers the number of processes
 * @param redisUri the Redis to use, or null for an embedded one
 * @param help whether to print only the usage
 */
record Arguments(int workers, @Nullable String redisUri, boolean help) {

  static final String USAGE =
      """
      Usage: examples/run quickstart [--workers N] [--redis URI]

      Several processes share one ledger file, in four scenarios: without a lock, with the lock,
      with a holder that is killed, and with a holder that is paused for too long.

        --workers N   the number of processes, 2 to 64 (default 4)
        --redis URI   use this Redis instead of an embedded server:
                      redis://[user:password@]host[:port][/database], rediss:// for TLS,
                      or redis-sentinel://[password@]host[:port],...#masterName
        --help        show this text

      Exit status: 0 if every scenario passed, 1 if one did not, 2 for invalid arguments or a
      Redis that cannot be used.
      """;

  private static final int DEFAULT_WORKERS = 4;
  private static final int MIN_WORKERS = 2;
  private static final int MAX_WORKERS = 64;

  /**
   * Parses a command line.
   *
   * @throws IllegalArgumentException if it is invalid; the message is for the user
   */
  static Arguments parse(String... args) {
    int[] workers = {DEFAULT_WORKERS};
    @Nullable String[] redisUri = new String[1];
    boolean help =
        new Options()
            .value(
                "--workers",
                value -> workers[0] = Options.number("--workers", value, MIN_WORKERS, MAX_WORKERS))
            .value("--redis", value -> redisUri[0] = redisUri(value))
            .read(args);
    return new Arguments(workers[0], redisUri[0], help);
  }

  private static String redisUri(String value) {
    try {
      RedisLocks.builder().uri(value);
      return value;
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "--redis must be redis://[user:password@]host[:port][/database], or begin with rediss://"
              + " or redis-sentinel://",
          e);
    }
  }
}
