package io.holdfast.examples.orderservice;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.server.embedded.InMemoryRedis;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Two processes of the service, with their database and Redis. */
final class Deployment implements AutoCloseable {

  private static final int PROCESSES = 2;

  private final Warehouse warehouse;
  private final @Nullable InMemoryRedis embedded;
  private final String redisUri;
  private final List<ServiceProcess> services = new ArrayList<>();

  private Deployment(Warehouse warehouse, @Nullable InMemoryRedis embedded, String redisUri) {
    this.warehouse = warehouse;
    this.embedded = embedded;
    this.redisUri = redisUri;
  }

  /**
   * Starts everything, and waits until both processes are ready.
   *
   * @param redisUri the Redis, or null for an embedded one
   * @param locks whether annotated methods acquire their locks
   */
  static Deployment open(@Nullable String redisUri, boolean locks) throws InterruptedException {
    if (redisUri != null) {
      check(redisUri);
    }
    Warehouse warehouse = Warehouse.open();
    InMemoryRedis embedded = redisUri == null ? InMemoryRedis.start() : null;
    Deployment deployment =
        new Deployment(
            warehouse, embedded, embedded == null ? String.valueOf(redisUri) : embedded.uri());
    try {
      deployment.start(locks);
      return deployment;
    } catch (Throwable e) {
      deployment.close();
      throw e;
    }
  }

  /** Reports a Redis that cannot be used before two processes have started for nothing. */
  private static void check(String redisUri) {
    try {
      RedisLocks.connect(redisUri).close();
    } catch (BackendException e) {
      throw new DemoException(String.valueOf(e.getMessage()));
    }
  }

  private void start(boolean locks) throws InterruptedException {
    for (int i = 1; i <= PROCESSES; i++) {
      services.add(
          ServiceProcess.start(
              "order-service-" + i,
              List.of(
                  "spring.datasource.url=" + warehouse.jdbcUrl(),
                  "holdfast.lock.redis.uri=" + redisUri,
                  "holdfast.lock.redis.request-timeout=10s", // Three JVMs share one machine.
                  "holdfast.lock.redis.connect-timeout=1m",
                  "holdfast.lock.key-prefix=order-service",
                  "holdfast.lock.annotation.enabled=" + locks)));
    }
    uris();
  }

  /** Returns the addresses of the processes. */
  List<URI> uris() throws InterruptedException {
    List<URI> uris = new ArrayList<>();
    for (ServiceProcess service : services) {
      uris.add(service.uri());
    }
    return uris;
  }

  Warehouse warehouse() {
    return warehouse;
  }

  /** Returns the URI of the Redis for locks, including the password. */
  String redisUri() {
    return redisUri;
  }

  @Override
  public void close() {
    services.forEach(ServiceProcess::close);
    if (embedded != null) {
      embedded.close();
    }
    warehouse.close();
  }
}
