package io.holdfast.server.engine;

import io.holdfast.server.host.Host;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Connection cache for MIGRATE, because more keys often follow to the same server. Idle connections
 * are closed after some seconds.
 */
public final class RedisClientPool {

  private static final Duration IDLE = Duration.ofSeconds(10); // The interval of Redis.
  private static final Duration ROUND = Duration.ofSeconds(1);

  private record Kept(RedisClient link, long sinceNanos) {}

  private final Host host;
  private final Map<String, Kept> idle = new HashMap<>();
  private boolean watched;

  RedisClientPool(Host host) {
    this.host = host;
  }

  /** Returns a cached connection to the address, or a new one. */
  public RedisClient take(String address, int port, boolean overTls) {
    Kept kept = idle.remove(address + ":" + port);
    return kept != null ? kept.link() : RedisClient.to(host, address, port, overTls, unasked -> {});
  }

  /** Caches a connection that has no pending requests. */
  public void keep(String address, int port, RedisClient link) {
    String name = address + ":" + port;
    Kept former = idle.put(name, new Kept(link, host.nanoTime()));
    if (former != null) {
      former.link().close();
    }
    link.onDisconnect(() -> idle.values().removeIf(kept -> kept.link() == link));
    if (!watched) {
      watched = true;
      host.after(ROUND, this::closeIdle);
    }
  }

  private void closeIdle() {
    long now = host.nanoTime();
    idle.values()
        .removeIf(kept -> {
          boolean isOver = now - kept.sinceNanos() > IDLE.toNanos();
          if (isOver) {
            kept.link().close();
          }
          return isOver;
        });
    watched = !idle.isEmpty();
    if (watched) {
      host.after(ROUND, this::closeIdle);
    }
  }

  /** Returns the number of cached connections. */
  public int size() {
    return idle.size();
  }
}
