package io.holdfast.lock.spring.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.spring.LockDeclarationException;
import io.holdfast.lock.spring.autoconfigure.LockAnnotationAutoConfiguration;
import io.holdfast.lock.spring.autoconfigure.LockAutoConfiguration;
import io.holdfast.lock.spring.autoconfigure.LockSetupException;
import io.holdfast.lock.spring.internal.fencing.FencedCall;
import io.holdfast.lock.spring.internal.fencing.FencedCalls;
import io.holdfast.server.embedded.InMemoryRedis;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.springframework.aop.support.AopUtils;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Starts a server, and a second client that checks whether locks are free. */
public abstract class LockFixture {

  /** Outlasts every wait of a test, so that an expiry cannot pass for a release. */
  public static final Duration LEASE_TIME = Duration.ofHours(1);

  private static InMemoryRedis redis;
  private static LockClient rival;

  @BeforeAll
  static void startServer() {
    redis = InMemoryRedis.start();
    rival = connect(redis.uri());
  }

  @AfterAll
  static void stopServer() {
    rival.close();
    redis.close();
  }

  /** Properties with which an application outlasts the stalls of a busy machine. */
  public static String[] longTimeouts() {
    return new String[] {
      "holdfast.lock.lease-time=" + LEASE_TIME,
      "holdfast.lock.wait-time=1m",
      "holdfast.lock.shutdown.wait-for-holders=1m",
      "holdfast.lock.redis.request-timeout=30s",
      "holdfast.lock.redis.connect-timeout=2m",
      "holdfast.lock.redlock.node-timeout=10s",
      "holdfast.lock.redlock.connect-timeout=2m"
    };
  }

  /** Connects a client that waits for a server on a busy machine. */
  public static LockClient connect(String uri) {
    return patient(uri).connect();
  }

  /** Connects a client that moves its locks from the default key prefix to another one. */
  public static LockClient connectMoving(String uri) {
    return patient(uri)
        .keyPrefix("moved")
        .previous(patient(uri).keyPrefix("holdfast")::connect)
        .connect();
  }

  private static RedisLocks.Builder patient(String uri) {
    return RedisLocks.builder()
        .uri(uri)
        .requestTimeout(Duration.ofSeconds(30))
        .connectTimeout(Duration.ofMinutes(2));
  }

  public static InMemoryRedis redis() {
    return redis;
  }

  public static LockClient rival() {
    return rival;
  }

  /** Returns an application with locks on the server. */
  public static ApplicationContextRunner application() {
    return bare().withPropertyValues("holdfast.lock.redis.uri=" + redis.uri());
  }

  /** Returns an application without an address of Redis. */
  public static ApplicationContextRunner bare() {
    return withoutKeyPrefix().withPropertyValues("holdfast.lock.key-prefix=holdfast");
  }

  /** Returns an application without an address of Redis and without a key prefix. */
  public static ApplicationContextRunner withoutKeyPrefix() {
    return new ApplicationContextRunner()
        .withPropertyValues(longTimeouts())
        .withConfiguration(
            AutoConfigurations.of(
                LockAutoConfiguration.class, LockAnnotationAutoConfiguration.class));
  }

  /** Stands in for the auto-configuration of fencing, in an application without a database. */
  public static class NoDatabases implements FencedCalls.Databases {
    @Override
    public void verify(FencedCall call) {}
  }

  /** Adds Spring Boot's own configuration of a Redis on this machine. */
  public static ApplicationContextRunner withRedisOfBoot(
      ApplicationContextRunner application, int port) {
    return application
        .withConfiguration(AutoConfigurations.of(DataRedisAutoConfiguration.class))
        .withPropertyValues("spring.data.redis.host=127.0.0.1", "spring.data.redis.port=" + port);
  }

  /** Acquires the lock with another client. */
  public static Lease holdElsewhere(String name) {
    try {
      return rival.lock(name).tryAcquire(Duration.ofMinutes(1)).orElseThrow();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  /** Returns whether another client can acquire the lock now. */
  public static boolean isFree(String name) {
    try {
      Optional<Lease> lease = rival.lock(name).tryAcquire();
      lease.ifPresent(Lease::close);
      return lease.isPresent();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  /** Force-releases a lock that another client holds. */
  public static void forceRelease(String name) {
    rival.admin().forceRelease(name);
  }

  /** Starts a stop or close of a context, and returns when it waits for something. */
  public static CompletableFuture<Void> runUntilItWaits(Runnable shutdown, Executor threads) {
    CompletableFuture<Thread> thread = new CompletableFuture<>();
    CompletableFuture<Void> done =
        CompletableFuture.runAsync(
            () -> {
              thread.complete(Thread.currentThread());
              shutdown.run();
            },
            threads);
    Awaitility.await().until(() -> thread.join().getState() == Thread.State.TIMED_WAITING);
    return done;
  }

  /** Runs the test with the starter's log at the level INFO. */
  public static void logInfo(Runnable test) {
    LoggingSystem logging = LoggingSystem.get(LockFixture.class.getClassLoader());
    String starter = "io.holdfast.lock.spring";
    logging.setLogLevel(starter, LogLevel.INFO);
    try {
      test.run();
    } finally {
      logging.setLogLevel(starter, null);
    }
  }

  /** Asserts that the start failed with the given problem and action. */
  public static void assertRejected(
      AssertableApplicationContext context, String problem, String action) {
    assertThat(context).hasFailed();
    Throwable failure = context.getStartupFailure();
    while (!(failure instanceof LockSetupException) && failure.getCause() != null) {
      failure = failure.getCause();
    }
    assertThat(failure)
        .isInstanceOfAny(LockSetupException.class, LockDeclarationException.class)
        .hasMessageContaining(problem);
    assertThat(
            failure instanceof LockSetupException setup
                ? setup.action()
                : ((LockDeclarationException) failure).action())
        .contains(action);
  }

  /** Returns a proxy that only passes the calls on, as one for tracing does. */
  public static LockClient wrapped(LockClient client) {
    return (LockClient)
        Proxy.newProxyInstance(
            LockClient.class.getClassLoader(),
            new Class<?>[] {LockClient.class},
            (proxy, method, arguments) ->
                AopUtils.invokeJoinpointUsingReflection(client, method, arguments));
  }
}
