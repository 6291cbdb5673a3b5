package io.holdfast.lock.spring.core.holder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockAdmin;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.redlock.DelayedRestart;
import io.holdfast.lock.redlock.RedLocks;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.server.embedded.InMemoryRedis;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.DefaultClientResources;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/**
 * What every way to hold a lock promises. A new way gets a subclass, which implements {@link #way}.
 */
@Timeout(240) // Less than a way waits for its lock.
abstract class HolderContract {

  static final String NAME = "contract:one";

  /** Longer than a lease time can be, on one Redis and on a quorum. */
  static final Duration LONG_TIME = Duration.ofDays(7);

  /** A way to hold a lock, in one application. */
  @FunctionalInterface
  interface Way {

    /** Runs the work under the lock, for at most {@link #LONG_TIME}. */
    void hold(String name, Runnable work) throws Exception;
  }

  private final InMemoryRedis redis = InMemoryRedis.start();
  private final LockClient rival = LockFixture.connect(redis.uri());
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final Work work = new Work();

  /** Adds the beans that the way needs. */
  ApplicationContextRunner configure(ApplicationContextRunner application) {
    return application;
  }

  /** Returns the way. If it {@link #waits()}, it does so for at least five minutes. */
  abstract Way way(ApplicationContext context);

  /** Returns whether it waits for another holder, instead of skipping the work. */
  boolean waits() {
    return true;
  }

  /** Returns whether it takes the place of a library that accepts any text as a name. */
  boolean acceptsAnyName() {
    return false;
  }

  /** Returns whether the lock lasts for its whole time, instead of being renewed. */
  boolean isTimed() {
    return false;
  }

  /** Returns the application, with the way and its Redis. */
  ApplicationContextRunner application() {
    return configure(LockFixture.bare())
        .withPropertyValues("holdfast.lock.redis.uri=" + redis.uri());
  }

  @AfterEach
  void close() {
    work.finish();
    threads.shutdownNow();
    rival.close();
    redis.close();
  }

  /** Runs until the test ends it. As a JDBC call does, it ignores interrupts. */
  private static final class Work implements Runnable {

    private final CompletableFuture<Void> begun = new CompletableFuture<>();
    private final CompletableFuture<Void> finished = new CompletableFuture<>();

    @Override
    public void run() {
      begun.complete(null);
      finished.join();
    }

    void finish() {
      finished.complete(null);
    }
  }

  /** Starts the work on another thread. The future has its failure, or null. */
  private Future<Throwable> start(Way way, String name) {
    return threads.submit(() -> catchThrowable(() -> way.hold(name, work)));
  }

  private Future<Throwable> startAndAwaitLock(Way way) throws Exception {
    Future<Throwable> holder = start(way, NAME);
    eventually().until(() -> work.begun.isDone() || holder.isDone());
    assertThat(holder.isDone() ? holder.get() : null).isNull();
    assertThat(work.begun).isDone();
    return holder;
  }

  private static ConditionFactory eventually() {
    return await().pollInterval(Duration.ofMillis(20));
  }

  private boolean isFree() throws InterruptedException {
    return isFree(rival);
  }

  private static boolean isFree(LockClient client) throws InterruptedException {
    Optional<Lease> lease = client.lock(NAME).tryAcquire();
    lease.ifPresent(Lease::close);
    return lease.isPresent();
  }

  /** Returns whether the way runs work under its lock now. */
  private boolean locks(Way way) throws Exception {
    List<Boolean> wasHeld = new ArrayList<>();
    way.hold(NAME, () -> wasHeld.add(rival.admin().inspect(NAME).remaining().toMillis() > 0));
    return wasHeld.equals(List.of(true));
  }

  private static LockAdmin admin(ApplicationContext context) {
    return context.getBean(LockClient.class).admin();
  }

  // ---- shutdown

  @Test
  void close_waitsForTheHolder_beforeOtherBeansStop() {
    Hooks hooks = new Hooks();
    application()
        .withBean(Hooks.class, () -> hooks)
        .run(context -> {
          Future<Throwable> holder = startAndAwaitLock(way(context));
          CompletableFuture<Boolean> hadFinished = hooks.onStop(work.finished::isDone);
          Future<?> closed = LockFixture.runUntilItWaits(context::close, threads);
          assertThat(isFree()).isFalse();

          work.finish();

          closed.get();
          assertThat(holder.get()).isNull();
          assertThat(hadFinished).isCompletedWithValue(true);
          assertThat(isFree()).isTrue();
        });
  }

  @Test
  void close_whileTheHolderStillRuns_leavesTheLockToExpire() {
    application()
        .withPropertyValues("holdfast.lock.shutdown.wait-for-holders=10ms")
        .run(context -> {
          Future<Throwable> holder = startAndAwaitLock(way(context));

          context.close();

          assertThat(holder).isNotDone();
          assertThat(isFree()).isFalse();
          redis.advance(LONG_TIME.plusMinutes(1));
          assertThat(isFree()).isTrue();
        });
  }

  /** As a scheduler with {@code await-termination} does, after the connection factory stopped. */
  @Test
  @Tag("slow")
  void close_whileAnotherBeanAwaitsTheHolder_keepsTheLeaseUntilItEnds() {
    Hooks hooks = new Hooks();
    onRedisOfTheApplication(hooks)
        .withPropertyValues("holdfast.lock.shutdown.wait-for-holders=10ms")
        .run(context -> {
          Future<Throwable> holder = startAndAwaitLock(way(context));
          CompletableFuture<Boolean> wasFree =
              hooks.onDestroy(() -> {
                boolean isFree = isFree();
                work.finish();
                assertThat(holder.get()).isNull();
                return isFree;
              });

          context.close();

          assertThat(wasFree).isCompletedWithValue(false);
          assertThat(isFree()).isTrue();
        });
  }

  @Test
  void close_letsBeansLockWhileTheyStopAndAreDestroyed() {
    Hooks hooks = new Hooks();
    onRedisOfTheApplication(hooks)
        .run(context -> {
          Way way = way(context);
          CompletableFuture<Boolean> atStop = hooks.onStop(() -> locks(way));
          CompletableFuture<Boolean> atDestroy = hooks.onDestroy(() -> locks(way));

          context.close();

          assertThat(atStop).isCompletedWithValue(true);
          assertThat(atDestroy).isCompletedWithValue(true);
        });
  }

  /** A scheduler or a web server waits for its threads before any lock client closes. */
  @Test
  void close_endsAWait_withoutTheWork() {
    Hooks hooks = new Hooks();
    application()
        .withBean(Hooks.class, () -> hooks)
        .run(context -> {
          try (Lease elsewhere = rival.lock(NAME).acquire()) {
            Future<Throwable> waiter = start(way(context), NAME);
            eventually()
                .until(() -> waiter.isDone() || !rival.admin().inspect(NAME).waiters().isEmpty());
            CompletableFuture<Throwable> failure = hooks.onStop(waiter::get);

            context.close();

            if (waits()) {
              assertThat(failure.join()).hasStackTraceContaining("shutting down");
            }
            assertThat(work.begun).isNotDone();
            assertThat(elsewhere.isHeld()).isTrue();
          }
          assertThat(isFree()).isTrue();
        });
  }

  @Test
  void restart_keepsTheLockOfARunningHolder_andLocksAgain() {
    application()
        .withPropertyValues("holdfast.lock.shutdown.wait-for-holders=10ms")
        .run(context -> {
          ConfigurableApplicationContext application = context.getSourceApplicationContext();
          Way way = way(context);
          Future<Throwable> holder = startAndAwaitLock(way);

          application.stop();
          application.start();

          assertThat(isFree()).isFalse();
          work.finish();
          holder.get();
          rival.admin().forceRelease(NAME);
          assertThat(locks(way)).isTrue();
        });
  }

  // ---- faults

  @Test
  void lostLease_endsHere_andItsHolderDoesNotFreeTheNextOne() {
    application()
        .run(context -> {
          Way way = way(context);
          Future<Throwable> holder = startAndAwaitLock(way);

          rival.admin().forceRelease(NAME);

          try (Lease next = rival.lock(NAME).acquire()) {
            eventually().until(() -> admin(context).localLeases().isEmpty());
            work.finish();
            holder.get();
            assertThat(rival.admin().inspect(NAME).remaining().toMillis() > 0).isTrue();
            assertThat(next.isHeld()).isTrue();
          }
          assertThat(locks(way)).isTrue();
        });
  }

  @Test
  void redisThatStallsBeyondTheRequestTimeout_onlyDelaysTheWork() {
    application()
        .withPropertyValues("holdfast.lock.redis.request-timeout=1s")
        .run(context -> {
          LockAdmin admin = admin(context);
          redis.stop();
          Future<Throwable> holder = start(way(context), NAME);
          eventually()
              .until(() ->
                  holder.isDone()
                      || admin.localWaiters().stream()
                          .anyMatch(waiters -> waiters.longestWait().toMillis() > 1_200));

          redis.resume();

          eventually().until(() -> work.begun.isDone() || holder.isDone());
          assertThat(work.begun).isDone();
          work.finish();
          assertThat(holder.get()).isNull();
        });
  }

  // ---- deployments, times and names

  @Test
  @Tag("slow")
  void quorum_holdsTheLock_andAShutdownDoesNotFreeIt() {
    try (InMemoryRedis second = InMemoryRedis.start();
        InMemoryRedis third = InMemoryRedis.start()) {
      List<String> nodes = List.of(redis.uri(), second.uri(), third.uri());
      try (LockClient other =
          RedLocks.builder()
              .uris(nodes)
              .delayedRestart(DelayedRestart.NO_NODE)
              .nodeTimeout(Duration.ofSeconds(10))
              .connectTimeout(Duration.ofMinutes(2))
              .connect()) {
        configure(LockFixture.bare())
            .withPropertyValues(
                "holdfast.lock.redlock.nodes=" + String.join(",", nodes),
                "holdfast.lock.redlock.delayed-restart=no-node",
                "holdfast.lock.shutdown.wait-for-holders=10ms")
            .run(context -> {
              Future<Throwable> holder = startAndAwaitLock(way(context));
              assertThat(isFree(other)).isFalse();

              context.close();

              assertThat(holder).isNotDone();
              assertThat(isFree(other)).isFalse();
            });
      }
    }
  }

  @Test
  void longTime_isStoredInRedis_unlessTheLeaseIsRenewed() {
    application()
        .run(context -> {
          Future<Throwable> holder = startAndAwaitLock(way(context));
          Duration expected = isTimed() ? LONG_TIME : LockFixture.LEASE_TIME;

          assertThat(rival.admin().inspect(NAME).remaining())
              .isBetween(expected.minusSeconds(29), expected);

          work.finish();
          assertThat(holder.get()).isNull();
          assertThat(isFree()).isTrue();
        });
  }

  @Test
  void oddName_isLocked_orRefusedWithTheCause() {
    application()
        .run(context -> {
          work.finish();
          for (String name : List.of("x".repeat(600), "a\tb", "}brace", " ")) {
            List<Integer> leases = new ArrayList<>();
            Runnable count = () -> leases.add(admin(context).localLeases().size());

            Throwable failure = catchThrowable(() -> way(context).hold(name, count));

            if (acceptsAnyName() || failure == null) {
              assertThat(failure).isNull();
              assertThat(leases).containsExactly(1);
            } else {
              assertThat(failure).isInstanceOf(IllegalArgumentException.class);
              assertThat(leases).isEmpty();
            }
          }
        });
  }

  // ---- the application

  /** The hooks are created first, so the context would destroy them last. */
  private ApplicationContextRunner onRedisOfTheApplication(Hooks hooks) {
    return configure(LockFixture.bare().withBean(Hooks.class, () -> hooks))
        .withUserConfiguration(ApplicationRedis.class)
        .withPropertyValues("port=" + redis.port());
  }

  /** Declares the connection as Spring Boot does. */
  @Configuration(proxyBeanMethods = false)
  static class ApplicationRedis {

    @Bean(destroyMethod = "shutdown")
    ClientResources resources() {
      return DefaultClientResources.create();
    }

    @Bean
    LettuceConnectionFactory factory(ClientResources resources, @Value("${port}") int port) {
      return new LettuceConnectionFactory(
          new RedisStandaloneConfiguration("127.0.0.1", port),
          LettuceClientConfiguration.builder().clientResources(resources).build());
    }
  }

  /** A bean that does not depend on the lock client, and stops after the connection factory. */
  static final class Hooks implements SmartLifecycle, DisposableBean {

    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private final CompletableFuture<Void> destroyed = new CompletableFuture<>();

    <T> CompletableFuture<T> onStop(Callable<T> action) {
      return stopped.thenApply(none -> call(action));
    }

    <T> CompletableFuture<T> onDestroy(Callable<T> action) {
      return destroyed.thenApply(none -> call(action));
    }

    private static <T> T call(Callable<T> action) {
      try {
        return action.call();
      } catch (Exception e) {
        throw new AssertionError(e);
      }
    }

    @Override
    public void start() {}

    @Override
    public void stop() {
      stopped.complete(null);
    }

    @Override
    public boolean isRunning() {
      return !stopped.isDone();
    }

    @Override
    public int getPhase() {
      return -1;
    }

    @Override
    public void destroy() {
      destroyed.complete(null);
    }
  }
}
