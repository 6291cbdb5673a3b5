package io.holdfast.examples.orderservice;

import io.holdfast.examples.launch.Options;
import io.holdfast.lock.redis.RedisLocks;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The parsed command line. Error messages do not contain URIs, because they may include a password.
 *
 * @param time how long customers place orders at least
 * @param redisUri the Redis to use, or null for an embedded one
 * @param serve whether to run until interrupted
 * @param locks whether annotated methods acquire their locks
 * @param help whether help was requested
 */
record Arguments(
    Duration time, @Nullable String redisUri, boolean serve, boolean locks, boolean help) {

  static final String USAGE =
      """
      Usage: examples/run order-service [--seconds N] [--redis URI] [--serve] [--without-locks]

      A Spring Boot service in two processes, with one database and one Redis. Customers order
      more of each article than is in stock, and both processes schedule a report every 4 seconds.

        --seconds N      how long customers place orders, 8 to 3600 (default 20); they
                         continue until all is sold out
        --redis URI      use this Redis instead of an embedded server:
                         redis://[user:password@]host[:port][/database], rediss:// for TLS,
                         or redis-sentinel://[password@]host[:port],...#masterName
        --serve          run until Ctrl-C, with few customers and new deliveries of sold-out
                         articles, and a web page at the printed addresses
        --without-locks  disable the locks of annotated methods, to see what goes wrong
        --help           show this text

      Exit status: 0 if each piece was sold once and each report ran once, 1 if not, 2 for invalid
      arguments or a service that cannot be started.
      """;

  private static final int MIN_SECONDS = 8;
  private static final int MAX_SECONDS = 3600;

  /**
   * Parses a command line.
   *
   * @throws IllegalArgumentException if an argument is invalid, with a message for the user
   */
  static Arguments parse(String... args) {
    int[] seconds = {20};
    @Nullable String[] redisUri = new String[1];
    boolean[] flags = new boolean[2];
    boolean help =
        new Options()
            .value(
                "--seconds",
                value -> seconds[0] = Options.number("--seconds", value, MIN_SECONDS, MAX_SECONDS))
            .value("--redis", value -> redisUri[0] = redisUri(value))
            .flag("--serve", () -> flags[0] = true)
            .flag("--without-locks", () -> flags[1] = true)
            .read(args);
    return new Arguments(Duration.ofSeconds(seconds[0]), redisUri[0], flags[0], !flags[1], help);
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
