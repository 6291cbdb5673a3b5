package io.holdfast.examples.benchmarks;

import io.lettuce.core.RedisClient;
import io.lettuce.core.api.StatefulRedisConnection;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Counts commands with INFO commandstats, which does not slow down the server. */
final class CommandStats implements AutoCloseable {

  private static final Pattern COMMANDS =
      Pattern.compile("^cmdstat_(?!info:)(\\S+):calls=(\\d+)", Pattern.MULTILINE);
  private static final Pattern SCRIPTS =
      Pattern.compile("^cmdstat_(evalsha|eval):calls=(\\d+)", Pattern.MULTILINE);
  private static final Pattern RENEWALS =
      Pattern.compile("^cmdstat_(pexpire|pexpireat):calls=(\\d+)", Pattern.MULTILINE);

  private static final Pattern CPU_SECONDS =
      Pattern.compile("^used_cpu_(?:sys|user):([\\d.]+)", Pattern.MULTILINE);

  private final RedisClient client;
  private final StatefulRedisConnection<String, String> connection;

  private CommandStats(RedisClient client) {
    this.client = client;
    this.connection = client.connect();
  }

  static CommandStats of(ServerProcess server) {
    return new CommandStats(RedisClient.create(server.uri()));
  }

  /** The number of commands, including those in scripts, but not the INFO that counts them. */
  long commands() {
    return calls(COMMANDS);
  }

  /** The number of scripts that ran. Clients renew leases only with scripts. */
  long scripts() {
    return calls(SCRIPTS);
  }

  /** The number of renewed leases: each one is a PEXPIRE or PEXPIREAT in a script. */
  long renewals() {
    return calls(RENEWALS);
  }

  private long calls(Pattern command) {
    Matcher matcher = command.matcher(connection.sync().info("commandstats"));
    long calls = 0;
    while (matcher.find()) {
      calls += Long.parseLong(matcher.group(2));
    }
    return calls;
  }

  /**
   * The CPU time of the server by its own account, which is exact. The operating system reports
   * that of another process in steps of 10 ms.
   */
  Duration cpu() {
    Matcher matcher = CPU_SECONDS.matcher(connection.sync().info("cpu"));
    double seconds = 0;
    while (matcher.find()) {
      seconds += Double.parseDouble(matcher.group(1));
    }
    return Duration.ofNanos((long) (seconds * 1e9));
  }

  /** The number of keys. */
  long keys() {
    return connection.sync().dbsize();
  }

  /** Deletes all keys. */
  void flush() {
    connection.sync().flushall();
  }

  /** Deletes a key, like an operator would. */
  void delete(String key) {
    connection.sync().del(key);
  }

  @Override
  public void close() {
    Shutdown.of(client);
  }
}
