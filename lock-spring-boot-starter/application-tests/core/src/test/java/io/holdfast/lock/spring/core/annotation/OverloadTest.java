package io.holdfast.lock.spring.core.annotation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.OnFailure;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.server.faults.ServerFault;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

/** A shop on Tomcat that gets three times as many orders as it has threads. */
@Tag("ci")
class OverloadTest extends LockFixture {

  private static final int THREADS = 20;
  private static final int MAX_WAITERS = 12;
  private static final int LONGEST_QUEUE = 11;
  private static final int ORDERS = 3 * THREADS;

  private static final AtomicInteger THREADS_IN_ORDERS = new AtomicInteger();
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private static ConfigurableApplicationContext application;

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  @Import({Stock.class, Shop.class})
  static class Application {}

  static class Stock {

    @DistributedLock(name = "item", key = "#{#p0}", waitTime = "10m")
    public String sell(String item) {
      return "sold";
    }

    @DistributedLock(
        name = "item",
        key = "#{#p0}",
        waitTime = "10m",
        onUnavailable = OnFailure.FALLBACK,
        fallback = "withoutLock")
    public String sellInAnOutageToo(String item) {
      return "sold";
    }

    public String withoutLock(String item) {
      return "fallback";
    }
  }

  @RestController
  static class Shop {

    private final Stock stock;

    Shop(Stock stock) {
      this.stock = stock;
    }

    @GetMapping("/page")
    String page() {
      return "page";
    }

    @GetMapping("/{mode}/{item}")
    String order(@PathVariable("mode") String mode, @PathVariable("item") String item) {
      THREADS_IN_ORDERS.incrementAndGet();
      try {
        return mode.equals("order") ? stock.sell(item) : stock.sellInAnOutageToo(item);
      } catch (LockTimeoutException e) {
        return "busy";
      } catch (LockUnavailableException e) {
        return "unavailable";
      } finally {
        THREADS_IN_ORDERS.decrementAndGet();
      }
    }
  }

  @BeforeAll
  static void start() {
    application =
        new SpringApplicationBuilder(Application.class)
            .properties(longTimeouts())
            .properties(
                "spring.main.banner-mode=off",
                "server.address=127.0.0.1",
                "server.port=0",
                "server.tomcat.threads.max=" + THREADS,
                // It needs more of Spring Security than is here.
                "spring.autoconfigure.exclude=org.springframework.boot.autoconfigure"
                    + ".security.servlet.SecurityAutoConfiguration",
                "holdfast.lock.max-waiters=" + MAX_WAITERS,
                "holdfast.lock.mistakes=fail",
                "holdfast.lock.redis.uri=" + redis().uri())
            .run();
  }

  @AfterAll
  static void stop() {
    application.close();
  }

  private static CompletableFuture<String> get(String path) {
    String port = application.getEnvironment().getProperty("local.server.port");
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path)).build();
    return HTTP.sendAsync(request, BodyHandlers.ofString()).thenApply(HttpResponse::body);
  }

  private static List<CompletableFuture<String>> burst(IntFunction<String> path) {
    return IntStream.range(0, ORDERS).mapToObj(path).map(OverloadTest::get).toList();
  }

  /** Returns when all orders have their answers, except that many, which each block a thread. */
  private static void awaitWaitingThreads(List<CompletableFuture<String>> orders, int threads) {
    await().until(() -> orders.stream().filter(order -> !order.isDone()).count() <= threads);
    assertThat(THREADS_IN_ORDERS).hasValue(threads);
  }

  private static List<String> answers(List<CompletableFuture<String>> orders) {
    return orders.stream().map(CompletableFuture::join).toList();
  }

  /**
   * Sends a burst of orders while Redis is down, and checks the threads that they block. Returns
   * when Redis is back, and both clients are connected.
   */
  private static List<CompletableFuture<String>> burstInAnOutage(IntFunction<String> path) {
    ServerFault crash = new ServerFault.Crash();
    redis().inject(crash);
    try {
      List<CompletableFuture<String>> orders = burst(path);
      awaitWaitingThreads(orders, LONGEST_QUEUE);
      assertThat(get("/page").join()).isEqualTo("page");
      return orders;
    } finally {
      redis().heal(crash);
      await().until(() -> get("/order/probe").join().equals("sold"));
      holdElsewhere("probe").release();
    }
  }

  @Test
  void hotItem_blocksMostPlaces_andNeitherPagesNorOtherItems() {
    Lease held = holdElsewhere("item:hot");
    List<CompletableFuture<String>> orders = burst(i -> "/order/hot");

    awaitWaitingThreads(orders, LONGEST_QUEUE);
    assertThat(get("/page").join()).isEqualTo("page");
    assertThat(get("/order/idle").join()).isEqualTo("sold");

    held.release();
    assertThat(answers(orders))
        .containsOnly("sold", "busy")
        .filteredOn("sold"::equals)
        .hasSize(LONGEST_QUEUE);
  }

  @Test
  void fiveHotItems_blockNoMoreThreadsThanTheLimit() {
    List<Lease> held = IntStream.range(0, 5).mapToObj(i -> holdElsewhere("item:" + i)).toList();
    List<CompletableFuture<String>> orders = burst(i -> "/order/" + i % 5);

    await().until(() -> orders.stream().filter(order -> !order.isDone()).count() <= MAX_WAITERS);
    assertThat(THREADS_IN_ORDERS).hasValueBetween(LONGEST_QUEUE, MAX_WAITERS);
    assertThat(get("/page").join()).isEqualTo("page");

    held.forEach(Lease::release);
    assertThat(answers(orders)).containsOnly("sold", "busy");
  }

  @Test
  void outage_blocksMostPlaces_whoseOrdersOutlastIt() {
    List<CompletableFuture<String>> orders = burstInAnOutage(i -> "/order/outage-" + i);

    assertThat(answers(orders))
        .containsOnly("sold", "unavailable")
        .filteredOn("sold"::equals)
        .hasSize(LONGEST_QUEUE);
  }

  @Test
  void fallbackForOutages_inABurst_doesNotRun() {
    Lease held = holdElsewhere("item:burst");
    List<CompletableFuture<String>> orders = burst(i -> "/fallback/burst");
    awaitWaitingThreads(orders, LONGEST_QUEUE);

    held.release();

    assertThat(answers(orders)).containsOnly("sold", "busy");
  }

  @Test
  void fallbackForOutages_runsInAnOutage_butNotJustAfterIt() {
    List<CompletableFuture<String>> during = burstInAnOutage(i -> "/fallback/after");

    assertThat(answers(burst(i -> "/fallback/after"))).isSubsetOf("sold", "busy");
    assertThat(answers(during)).containsOnly("sold", "fallback");
  }
}
