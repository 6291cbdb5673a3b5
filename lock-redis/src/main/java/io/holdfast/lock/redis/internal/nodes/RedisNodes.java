package io.holdfast.lock.redis.internal.nodes;

import io.holdfast.lock.redis.RedisNode;
import io.holdfast.lock.redis.internal.startup.IndependentServers;
import io.holdfast.lock.redis.internal.startup.LettuceCheck;
import io.holdfast.lock.redis.internal.startup.ModuleCheck;
import io.holdfast.lock.spi.TimeSource;
import io.lettuce.core.RedisCredentialsProvider;
import io.lettuce.core.SslOptions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Connections to several independent servers that share one set of threads. The caller must close
 * this object.
 */
@SuppressWarnings("deprecation") // Lettuce 7.8 has only RedisCredentialsProvider.
public final class RedisNodes implements AutoCloseable {

  private final IndependentServers servers;

  private RedisNodes(IndependentServers servers) {
    this.servers = servers;
  }

  /**
   * Connects to all servers in the background and returns immediately.
   *
   * @param uris {@code redis://[user:password@]host[:port][/database]} or {@code rediss://}
   * @param requestTimeout the timeout of one request
   * @param connectTimeout the timeout of one attempt to connect: DNS, TCP, TLS and authentication
   * @param tls TLS options for {@code rediss://} URIs
   * @param credentials the provider for all nodes; null if the URIs contain the credentials
   * @throws IllegalArgumentException if a URI is invalid or names Sentinels; the message contains
   *     no password
   */
  public static RedisNodes open(
      List<String> uris,
      Duration requestTimeout,
      Duration connectTimeout,
      SslOptions tls,
      @Nullable RedisCredentialsProvider credentials) {
    return new RedisNodes(
        IndependentServers.connecting(uris, requestTimeout, connectTimeout, tls, credentials));
  }

  /**
   * Checks that an application on the module path has the modules that connections need. Call this
   * method before anything uses Lettuce or SLF4J, which would fail with a {@link
   * NoClassDefFoundError}.
   *
   * @throws IllegalStateException if a module is missing; the message names the module to require
   */
  public static void checkModules() {
    ModuleCheck.run();
    LettuceCheck.run();
  }

  /** Returns the nodes, in the order of their URIs. */
  public List<RedisNode> list() {
    return servers.nodes();
  }

  /**
   * Returns timers for waiting for these nodes. Their delays do not count the time in which this
   * process is paused or too busy to read replies. The timers stop when the nodes are closed.
   */
  public TimeSource timeouts() {
    return servers.timeouts();
  }

  /** Returns an executor for the thread that reads the replies. The tasks must not block. */
  public Executor ioThread() {
    return servers.ioThread();
  }

  /** Closes all connections and stops their threads. */
  @Override
  public void close() {
    servers.end().run();
  }
}
