package io.holdfast.examples.benchmarks;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.spring.DistributedLock;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.AuxCounters;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.data.redis.connection.RedisConnection;
import org.springframework.data.redis.connection.RedisConnectionFactory;

/**
 * Measures the start of a service that uses Redis, in a separate JVM: with the starter's locks,
 * with a lock client that it opens itself, and without locks.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.SingleShotTime)
@OutputTimeUnit(TimeUnit.MILLISECONDS)
public class ServiceStart {

  /**
   * A service that sends a command to Redis before it is ready, as most services do. Its
   * configuration class is proxied, as with {@code @SpringBootApplication}, so the classes for
   * proxies are loaded in all cases.
   */
  @Configuration
  @EnableAutoConfiguration
  static class Service {

    @Bean
    String greeting(RedisConnectionFactory redis) {
      try (RedisConnection connection = redis.getConnection()) {
        return String.valueOf(connection.ping());
      }
    }

    @Bean
    Worker worker() {
      return new Worker();
    }
  }

  /** Opens the client that the starter would open. */
  @Configuration
  static class ServiceWithClient extends Service {

    @Bean
    LockClient lockClient(@Value("${spring.data.redis.port}") int port) {
      return RedisLocks.connect("redis://127.0.0.1:" + port);
    }
  }

  /** Locked if the starter is enabled. */
  static class Worker {

    @DistributedLock(name = "order", key = "#{#id}")
    public void work(String id) {}
  }

  /** The CPU cost of a start, which is more reliable than its duration on a busy machine. */
  @State(Scope.Thread)
  @AuxCounters(AuxCounters.Type.EVENTS)
  public static class Cost {
    /** CPU time of the main thread. */
    public long mainMillis;

    /** CPU time of all threads, including the compiler and the garbage collector. */
    public long allMillis;
  }

  /** The port of Redis. */
  @Param("6379")
  public int port;

  private @Nullable ConfigurableApplicationContext service;

  /** The starter, with a client and a locked method. */
  @Benchmark
  public void starter(Cost cost) {
    start(cost, Service.class, true);
  }

  /** A client without the starter. */
  @Benchmark
  public void ownClient(Cost cost) {
    start(cost, ServiceWithClient.class, false);
  }

  /** No client, with the same class path. */
  @Benchmark
  public void noLocks(Cost cost) {
    start(cost, Service.class, false);
  }

  private void start(Cost cost, Class<?> application, boolean starter) {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadCpuTime();
    Usage all = Usage.now();
    service =
        SpringApplication.run(
            application, "--spring.data.redis.port=" + port, "--holdfast.lock.enabled=" + starter);
    cost.mainMillis = (threads.getCurrentThreadCpuTime() - before) / 1_000_000;
    cost.allMillis = Usage.now().since(all).cpuNanos() / 1_000_000;
  }

  /** Closes the service, which is not part of the measurement. */
  @TearDown
  public void stop() {
    if (service != null) {
      service.close();
    }
  }
}
