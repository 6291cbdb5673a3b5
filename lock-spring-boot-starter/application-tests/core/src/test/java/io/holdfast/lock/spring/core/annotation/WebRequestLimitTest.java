package io.holdfast.lock.spring.core.annotation;

import static io.holdfast.lock.spring.core.LockFixture.wrapped;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LocalWaiters;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.engine.lease.WaitLimit;
import io.holdfast.lock.engine.locks.LockFactory;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.OnFailure;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.lock.testkit.MemoryBackend;
import io.holdfast.lock.testkit.VirtualRuntime;
import jakarta.servlet.Filter;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.coyote.ProtocolHandler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.tomcat.TomcatProtocolHandlerCustomizer;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** A shop on Tomcat that sets no limit on waiters. */
@Tag("ci")
class WebRequestLimitTest extends LockFixture {

  /** Gives 15 places, of which one queue gets 14. */
  private static final String TWENTY_THREADS = "server.tomcat.threads.max=20";

  private static final int LONGEST_QUEUE = 14;
  private static final Duration TEN_SECONDS = Duration.ofSeconds(10);

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private ExecutorService threads = Executors.newCachedThreadPool();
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

    @DistributedLock(
        name = "coupon",
        waitTime = "10s",
        onFailure = OnFailure.FALLBACK,
        fallback = "later")
    public String peek() {
      return "valid";
    }

    public String later() {
      return "later";
    }
  }

  @RestController
  static class Shop {

    private final Coupons coupons;
    private final LockClient locks;

    Shop(Coupons coupons, LockClient locks) {
      this.locks = locks;
      this.coupons = coupons;
    }

    @GetMapping("/page")
    String page() {
      return "page";
    }

    @GetMapping("/peek")
    String peek() {
      return coupons.peek();
    }

    @GetMapping("/try")
    String tryLock(@RequestParam("name") String name) throws InterruptedException {
      Lock lock = locks.lock(name).asLock();
      if (!lock.tryLock(10, TimeUnit.MINUTES)) {
        return "conflict";
      }
      lock.unlock();
      return "bought";
    }

    @GetMapping("/once")
    String once(@RequestParam("name") String name) throws InterruptedException {
      locks.reentrantLock(name).tryLock(0, 1, TimeUnit.HOURS);
      return tryLock("gate");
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
    startInVirtualTime(context -> {}, properties);
  }

  private void startInVirtualTime(
      ApplicationContextInitializer<GenericApplicationContext> beans, String... properties) {
    startInVirtualTime(client -> client, beans, properties);
  }

  private void startInVirtualTime(
      UnaryOperator<LockClient> wrapper,
      ApplicationContextInitializer<GenericApplicationContext> beans,
      String... properties) {
    MemoryBackend backend = new MemoryBackend(new MemoryBackend.Store(time));
    start(
        context -> {
          context.registerBean(
              LockClient.class,
              () -> wrapper.apply(DefaultLockClient.create(backend, LockOptions.defaults(), time)));
          beans.initialize(context);
        },
        properties);
  }

  private CompletableFuture<String> get(String path) {
    String port = application.getEnvironment().getProperty("local.server.port");
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path)).build();
    return http.sendAsync(request, BodyHandlers.ofString()).thenApply(HttpResponse::body);
  }

  private WaitLimit limit() {
    return LockFactory.of(locks).orElseThrow().waitLimit();
  }

  private int waiters() {
    return locks.admin().localWaiters().stream().mapToInt(LocalWaiters::count).sum();
  }

  /** Starts calls, and returns when each of them waits or has ended. */
  private <T> List<CompletableFuture<T>> enqueue(int count, Supplier<CompletableFuture<T>> call) {
    int before = waiters();
    List<CompletableFuture<T>> calls = Stream.generate(call).limit(count).toList();
    await()
        .until(() ->
            waiters() + calls.stream().filter(CompletableFuture::isDone).count() == before + count);
    return calls;
  }

  private Lease holdCoupon() {
    return hold("coupon");
  }

  private Lease hold(String name) {
    return locks.lock(name).acquireAsync().toCompletableFuture().join();
  }

  /** Starts calls before and after the lock has been stuck for ten seconds. */
  private <T> List<CompletableFuture<T>> callsBesideAStuckHolder(
      int before, int after, Supplier<CompletableFuture<T>> call) {
    Lease stuck = holdCoupon();
    List<CompletableFuture<T>> calls = new ArrayList<>(enqueue(before, call));
    time.advance(TEN_SECONDS);
    calls.addAll(enqueue(after, call));
    stuck.release();
    return calls;
  }

  /** Returns the answer to one more request for a lock whose queue is full and does not move. */
  private String requestBehindAFullQueue(String path, Runnable tenSeconds) {
    Lease stuck = holdCoupon();
    List<CompletableFuture<String>> queue = enqueue(LONGEST_QUEUE, () -> get("/coupon"));
    tenSeconds.run();

    CompletableFuture<String> late = enqueue(1, () -> get(path)).get(0);

    assertThat(get("/page").join()).isEqualTo("page");
    stuck.release();
    assertThat(queue).map(CompletableFuture::join).containsOnly("redeemed");
    return late.join();
  }

  private static void awaitTenSeconds() {
    await().pollDelay(TEN_SECONDS).until(() -> true);
  }

  @ParameterizedTest
  @CsvSource({"/coupon, refused", "/peek, later", "/try?name=coupon, conflict"})
  void refusedRequest_endsAsAfterItsWaitTime_exceptForALongAnnotatedWait(String path, String end) {
    startInVirtualTime(TWENTY_THREADS);

    assertThat(requestBehindAFullQueue(path, () -> time.advance(TEN_SECONDS))).isEqualTo(end);
  }

  /** The starter's own client has no virtual time. */
  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"holdfast.lock.enabled=true, refused", "holdfast.lock.max-waiters=-1, redeemed"})
  void clientOfTheStarter_isLimited_unlessThatIsTurnedOff(String property, String answer) {
    start(context -> {}, TWENTY_THREADS, "holdfast.lock.redis.uri=" + redis().uri(), property);

    assertThat(requestBehindAFullQueue("/coupon", WebRequestLimitTest::awaitTenSeconds))
        .isEqualTo(answer);
  }

  @Test
  void import_thatHoldsTheItemOfEachThread_letsPagesPassAfterTenSeconds() {
    startInVirtualTime(TWENTY_THREADS);
    List<Lease> items = IntStream.range(0, 20).mapToObj(i -> hold("item" + i)).toList();
    Iterator<Lease> next = items.iterator();
    List<CompletableFuture<String>> buyers =
        enqueue(20, () -> get("/try?name=" + next.next().lockName()));

    time.advance(TEN_SECONDS);
    await()
        .until(() -> {
          time.advance(Duration.ofMillis(1)); // The last buyer may have set its timer late.
          return limit().taken() <= 15;
        });

    assertThat(get("/page").join()).isEqualTo("page");
    items.forEach(Lease::release);
    assertThat(buyers).map(CompletableFuture::join).filteredOn("conflict"::equals).hasSize(5);
  }

  @Test
  void ownExecutorOfTomcat_decidesTheNumberOfPlaces() {
    threads = Executors.newFixedThreadPool(40);
    startInVirtualTime(context -> useExecutor(context, threads), TWENTY_THREADS);

    assertThat(callsBesideAStuckHolder(27, 3, () -> get("/coupon")))
        .map(CompletableFuture::join)
        .filteredOn("redeemed"::equals)
        .hasSize(27);
  }

  private static void useExecutor(GenericApplicationContext context, Executor executor) {
    TomcatProtocolHandlerCustomizer<ProtocolHandler> customizer =
        handler -> handler.setExecutor(executor);
    context.getBeanFactory().registerSingleton("executor", customizer);
  }

  @Test
  void fixedLeases_thatEarlierRequestsHaveLeft_exemptNoThread() {
    startInVirtualTime("server.tomcat.threads.max=12", "server.tomcat.threads.min-spare=12");
    limit().setMax(9);
    Lease gate = hold("gate");
    Iterator<Integer> ids = IntStream.range(0, 12).iterator();
    List<CompletableFuture<String>> earlier = enqueue(12, () -> get("/once?name=" + ids.next()));
    gate.release();
    assertThat(earlier).map(CompletableFuture::join).containsOnly("bought");
    Lease stuck = holdCoupon();

    List<CompletableFuture<String>> later = enqueue(12, () -> get("/try?name=coupon"));

    stuck.release();
    assertThat(later).map(CompletableFuture::join).filteredOn("bought"::equals).hasSize(8);
  }

  @Test
  void fixedLease_ofAFilter_exemptsItsThreadInTheController() {
    Filter deduplication =
        (request, response, chain) -> {
          if (request.getParameter("id") != null) {
            locks.reentrantLock("id:" + request.getParameter("id")).lock(1, TimeUnit.HOURS);
          }
          chain.doFilter(new HttpServletRequestWrapper((HttpServletRequest) request), response);
        };
    startInVirtualTime(
        context -> context.registerBean(Filter.class, () -> deduplication), TWENTY_THREADS);

    assertThat(requestBehindAFullQueue("/coupon?id=7", () -> time.advance(TEN_SECONDS)))
        .isEqualTo("redeemed");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void ownClient_isLimitedToo(boolean isWrapped) {
    startInVirtualTime(
        client -> isWrapped ? wrapped(client) : client, context -> {}, TWENTY_THREADS);

    assertThat(callsBesideAStuckHolder(LONGEST_QUEUE, 4, () -> get("/coupon")))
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
                500, 500, () -> CompletableFuture.supplyAsync(coupons::redeem, threads)))
        .map(CompletableFuture::join)
        .containsOnly("redeemed");
  }
}
