package io.holdfast.lock.spring.core.mistakes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.OnFailure;
import io.holdfast.lock.spring.core.LockFixture;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.context.request.async.DeferredResult;
import org.springframework.web.servlet.mvc.method.annotation.SseEmitter;

/** Runs the advice of docs/mistakes.md about threads, each with the mistake that it fixes. */
@Tag("ci")
class AsyncAdviceTest extends LockFixture {

  private static final int WEB_THREADS = 2;

  private static final HttpClient HTTP = HttpClient.newHttpClient();
  private static ConfigurableApplicationContext application;
  private static Service service;

  @EnableAutoConfiguration
  static class Application {}

  @RestController
  static class Service {

    @GetMapping("/deferred")
    @DistributedLock("account")
    public DeferredResult<String> deferred() {
      return new DeferredResult<>(10L, "timeout");
    }

    @GetMapping("/events")
    @DistributedLock("account")
    public SseEmitter events() {
      return new SseEmitter(10L);
    }

    @DistributedLock(name = "account", waitTime = "1s")
    public CompletableFuture<Void> lockedStart(Supplier<CompletableFuture<Void>> start) {
      return start.get();
    }

    @DistributedLock("account")
    public void lockedWork(Runnable work) {
      work.run();
    }

    @GetMapping("/long-wait")
    @DistributedLock(name = "account", waitTime = "1h")
    public void longWait() {}

    @GetMapping("/short-wait")
    @DistributedLock(name = "account", waitTime = "1s", onFailure = OnFailure.SKIP)
    public void shortWait() {}

    @GetMapping("/alive")
    public void alive() {}
  }

  private final ExecutorService pool = Executors.newSingleThreadExecutor();
  private final LockClient locks = application.getBean(LockClient.class);

  @BeforeAll
  static void start() {
    application =
        new SpringApplicationBuilder(Application.class, Service.class)
            .properties(longTimeouts())
            .properties(
                "spring.main.banner-mode=off",
                "server.address=127.0.0.1",
                "server.port=0",
                "server.tomcat.threads.min-spare=1",
                "server.tomcat.threads.max=" + WEB_THREADS,
                "holdfast.lock.mistakes=fail",
                "holdfast.lock.redis.uri=" + redis().uri())
            .run();
    service = application.getBean(Service.class);
  }

  @AfterEach
  void stopPool() {
    await().until(() -> isFree("account"));
    pool.shutdownNow();
  }

  @AfterAll
  static void stop() {
    application.close();
  }

  private static CompletableFuture<?> get(String path) {
    String port = application.getEnvironment().getProperty("local.server.port");
    return HTTP.sendAsync(
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path)).build(),
        BodyHandlers.discarding());
  }

  private int waiters() {
    return locks.admin().localWaiters().stream().mapToInt(lock -> lock.count()).sum();
  }

  @ParameterizedTest
  @ValueSource(strings = {"/deferred", "/events"})
  void request_thatTimesOutBeforeItsResult_releasesTheLock(String path) {
    get(path).join();

    await().until(() -> isFree("account"));
  }

  @ParameterizedTest
  @CsvSource({"false, 1", "true, 2"})
  void retryAfterATimeout_keepsBothUpdatesOnlyIfTheWorkerLocks(boolean workerLocks, int expected) {
    AtomicInteger balance = new AtomicInteger();
    CompletableFuture<Void> hasRead = new CompletableFuture<>();
    CompletableFuture<Void> mayWrite = new CompletableFuture<>();
    Runnable slowDeposit =
        () -> {
          int seen = balance.get();
          hasRead.complete(null);
          mayWrite.join();
          balance.set(seen + 1);
        };
    Supplier<CompletableFuture<Void>> start =
        () ->
            CompletableFuture.runAsync(
                workerLocks ? () -> service.lockedWork(slowDeposit) : slowDeposit, pool);
    Supplier<CompletableFuture<Void>> withTimeout =
        () -> {
          CompletableFuture<Void> work = start.get();
          hasRead.join();
          return work.orTimeout(1, TimeUnit.MILLISECONDS);
        };
    CompletableFuture<Void> first =
        workerLocks ? withTimeout.get() : service.lockedStart(withTimeout);
    assertThatThrownBy(first::join).hasCauseInstanceOf(TimeoutException.class);

    CompletableFuture<Void> retry =
        CompletableFuture.runAsync(() -> service.lockedWork(balance::incrementAndGet));
    await().until(() -> retry.isDone() || (workerLocks && waiters() == 1));
    mayWrite.complete(null);
    retry.thenRunAsync(() -> {}, pool).join();

    assertThat(balance).hasValue(expected);
  }

  @Test
  void busyKey_withALongWait_blocksOtherRequests() {
    CompletableFuture<?> probe;
    try (Lease held = holdElsewhere("account")) {
      List<?> calls = Stream.generate(() -> get("/long-wait")).limit(WEB_THREADS).toList();
      await().until(() -> waiters() == calls.size());
      probe = get("/alive");

      assertThat(probe)
          .failsWithin(Duration.ofSeconds(1))
          .withThrowableOfType(TimeoutException.class);
      assertThat(held.isHeld()).isTrue();
    }
    probe.join();
  }

  @Test
  void busyKey_withAShortWait_leavesThreadsForOtherRequests() {
    try (Lease held = holdElsewhere("account")) {
      var first = get("/short-wait");
      CompletableFuture.allOf(first, get("/short-wait"), get("/alive")).join();

      assertThat(held.isHeld()).isTrue();
    }
  }

  @Test
  void lockedFutures_calledOnThePoolThatDoesTheirWork_timeOut() {
    CompletableFuture<Void> calls = twiceOnThePool(() -> service.lockedStart(this::work));

    assertThatThrownBy(calls::join).hasCauseInstanceOf(LockTimeoutException.class);
  }

  @Test
  void withLeaseAsync_calledOnThePoolThatDoesTheWork_servesBothCalls() {
    CompletableFuture<Void> calls =
        twiceOnThePool(() -> locks.lock("account").withLeaseAsync(lease -> work()));

    assertThat(calls).succeedsWithin(Duration.ofMinutes(1));
  }

  private CompletableFuture<Void> work() {
    return CompletableFuture.runAsync(() -> {}, pool);
  }

  private CompletableFuture<Void> twiceOnThePool(Supplier<CompletionStage<Void>> call) {
    return work().thenComposeAsync(ready -> call.get().runAfterBoth(call.get(), () -> {}), pool);
  }
}
