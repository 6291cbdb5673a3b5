package io.holdfast.examples.benchmarks;

import io.holdfast.examples.launch.Postgres;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.redis.RedisLocks;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.springframework.context.ConfigurableApplicationContext;

/** One Redis, and the clients that the features share. Each is started at its first use. */
final class Site implements AutoCloseable {

  private final String name;
  private final Duration delay;
  private final Map<String, AutoCloseable> started = new HashMap<>();
  private final Resources resources = new Resources();

  /** Creates the site of a server whose replies take that much longer. */
  Site(String name, Duration delay) {
    this.name = name;
    this.delay = delay;
  }

  String name() {
    return name;
  }

  boolean isLoopback() {
    return delay.isZero();
  }

  private <T extends AutoCloseable> T once(String key, Class<T> type, Callable<T> start)
      throws Exception {
    if (!started.containsKey(key)) {
      started.put(key, resources.add(start.call()));
    }
    return type.cast(Objects.requireNonNull(started.get(key)));
  }

  ServerProcess server() throws Exception {
    return once(
        "server",
        ServerProcess.class,
        () -> isLoopback() ? ServerProcess.real() : ServerProcess.realBehind(delay));
  }

  Subject subject(Contender contender) throws Exception {
    return once(contender.name(), Subject.class, () -> contender.open(server()));
  }

  LockClient locks() throws Exception {
    return ((Holdfast) subject(Contender.HOLDFAST)).locks();
  }

  /** Returns the client that holds the locks which others find held. */
  LockClient holder() throws Exception {
    return once("holder", LockClient.class, () -> RedisLocks.connect(server().uri()));
  }

  Redisson redisson() throws Exception {
    return (Redisson) subject(Contender.REDISSON);
  }

  BareRedis bare() throws Exception {
    return once("bare", BareRedis.class, () -> new BareRedis(server().uri()));
  }

  AnnotatedService service() throws Exception {
    return once("service", AnnotatedService.class, () -> new AnnotatedService(server()));
  }

  /** Returns a service with a PostgreSQL, which is always on loopback. */
  ConfigurableApplicationContext fencedService() throws Exception {
    // Otherwise the time of the disk would hide that of the library.
    Postgres database = once("database", Postgres.class, () -> Postgres.start("--fsync=off"));
    return once(
        "fenced", ConfigurableApplicationContext.class, () -> FencedCall.start(database, server()));
  }

  @Override
  public void close() {
    resources.close();
  }
}
