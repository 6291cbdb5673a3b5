package io.holdfast.lock.spring.core.annotation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LocalWaiters;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.OnFailure;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.lock.testkit.MemoryBackend;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** A shop on Tomcat that sets no limit on waiters. */
@Tag("ci")
class WebRequestLimitTest extends LockFixture {

  /** Gives 15 places, of which one queue gets 14. */
  private static final String TWENTY_THREADS = "server.tomcat.threads.max=20";

  private static final int LONGEST_QUEUE = 14;
  private static final Duration OVER_A_SECOND = Duration.ofMillis(1_100);

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final VirtualRuntime time = new VirtualRuntime();
  private ConfigurableApplicationContext application;
  private LockClient locks;

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  @Import({Coupons.class, Shop.class})
  static class Application {}

  static class Coupons {

    @DistributedLock(name = "coupon", waitTime = "10m", onFailure = OnFailure.SKIP)
    public String redeem() {
      return "redeemed";
    }
  }

  @RestController
  static class Shop {

    private final Coupons coupons;

    Shop(Coupons coupons) {
      this.coupons = coupons;
    }

    @GetMapping("/page")
    String page() {
      return "page";
    }

    @GetMapping("/coupon")
    String coupon() {
      try {
        return coupons.redeem();
      } catch (LockTimeoutException e) {
        return "refused";
      }
    }
  }

  @AfterEach
  void stop() {
    threads.shutdownNow();
    application.close();
  }

  private void start(
      ApplicationContextInitializer<GenericApplicationContext> beans, String... properties) {
    application =
        new SpringApplicationBuilder(Application.class)
            .initializers(beans)
            .properties(longTimeouts())
            .properties(
                "spring.main.banner-mode=off",
                "server.address=127.0.0.1",
                "server.port=0",
                "holdfast.lock.shutdown.wait-for-holders=0s",
                // It needs more of Spring Security than is here.
                "spring.autoconfigure.exclude=org.springframework.boot.autoconfigure"
                    + ".security.servlet.SecurityAutoConfiguration")
            .properties(properties)
            .run();
    locks = application.getBean(LockClient.class);
  }

  private void startInVirtualTime(String... properties) {
    MemoryBackend backend = new MemoryBackend(new MemoryBackend.Store(time));
    start(
        context ->
            context.registerBean(
                LockClient.class,
                () -> DefaultLockClient.create(backend, LockOptions.defaults(), time)),
        properties);
  }

  private CompletableFuture<String> get(String path) {
    String port = application.getEnvironment().getProperty("local.server.port");
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path)).build();
    return http.sendAsync(request, BodyHandlers.ofString()).thenApply(HttpResponse::body);
  }

  private int waiters() {
    return locks.admin().localWaiters().stream().mapToInt(LocalWaiters::count).sum();
  }

  /** Starts calls, and returns when each of them waits or has ended. */
  private <T> List<CompletableFuture<T>> enqueue(int count, Supplier<CompletableFuture<T>> call) {
    int before = waiters();
    List<CompletableFuture<T>> calls = Stream.generate(call).limit(count).toList();
    await()
        .until(
            () ->
                waiters() + calls.stream().filter(CompletableFuture::isDone).count()
                    == before + count);
    return calls;
  }

  private Lease holdCoupon() {
    return locks.lock("coupon").acquireAsync().toCompletableFuture().join();
  }

  /** Starts the same number of calls before and after the lock has been stuck for a second. */
  private <T> List<CompletableFuture<T>> callsBesideAStuckHolder(
      int half, Supplier<CompletableFuture<T>> call) {
    Lease stuck = holdCoupon();
    List<CompletableFuture<T>> calls = new ArrayList<>(enqueue(half, call));
    time.advance(OVER_A_SECOND);
    calls.addAll(enqueue(half, call));
    stuck.release();
    return calls;
  }

  /** Returns the answer to one more request for a lock whose queue is full and does not move. */
  private String requestBehindAFullQueue() {
    Lease stuck = holdCoupon();
    List<CompletableFuture<String>> queue = enqueue(LONGEST_QUEUE, () -> get("/coupon"));
    await().pollDelay(OVER_A_SECOND).until(() -> true);

    CompletableFuture<String> late = enqueue(1, () -> get("/coupon")).get(0);

    assertThat(get("/page").join()).isEqualTo("page");
    stuck.release();
    assertThat(queue).map(CompletableFuture::join).containsOnly("redeemed");
    return late.join();
  }

  @Test
  void request_besideAStuckHolder_throwsInsteadOfBeingSkipped() {
    start(context -> {}, TWENTY_THREADS, "holdfast.lock.redis.uri=" + redis().uri());

    assertThat(requestBehindAFullQueue()).isEqualTo("refused");
  }

  @Test
  void request_withoutALimit_waits() {
    start(
        context -> {},
        TWENTY_THREADS,
        "holdfast.lock.redis.uri=" + redis().uri(),
        "holdfast.lock.max-waiters=-1");

    assertThat(requestBehindAFullQueue()).isEqualTo("redeemed");
  }

  @Test
  void ownClient_isLimitedToo() {
    startInVirtualTime(TWENTY_THREADS);

    assertThat(callsBesideAStuckHolder(9, () -> get("/coupon")))
        .map(CompletableFuture::join)
        .filteredOn("redeemed"::equals)
        .hasSize(LONGEST_QUEUE);
  }

  @Test
  void burstOf300Requests_forOneCoupon_isServed() {
    startInVirtualTime();
    Lease first = holdCoupon();
    List<CompletableFuture<String>> burst =
        Stream.generate(() -> get("/coupon")).limit(300).toList();
    await().until(() -> waiters() == 200 || burst.stream().anyMatch(CompletableFuture::isDone));

    first.release();

    assertThat(burst).map(CompletableFuture::join).containsOnly("redeemed");
  }

  @Test
  void thousandThreads_outsideOfRequests_areServed() {
    startInVirtualTime(TWENTY_THREADS);
    Coupons coupons = application.getBean(Coupons.class);

    assertThat(
            callsBesideAStuckHolder(
                500, () -> CompletableFuture.supplyAsync(coupons::redeem, threads)))
        .map(CompletableFuture::join)
        .containsOnly("redeemed");
  }
}
