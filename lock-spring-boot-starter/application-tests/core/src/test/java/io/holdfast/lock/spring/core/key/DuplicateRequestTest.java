package io.holdfast.lock.spring.core.key;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.core.LockFixture;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.bind.annotation.RestControllerAdvice;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;
import org.springframework.web.server.ResponseStatusException;

/** Two instances of a web service that refuse duplicate requests by a digest of their arguments. */
@Tag("ci")
class DuplicateRequestTest extends LockFixture {

  private static final HttpClient HTTP = HttpClient.newHttpClient();

  /** The users whose requests have been processed. Each test has its own. */
  private static final List<String> PROCESSED = new CopyOnWriteArrayList<>();

  private static final List<String> BLOCKED = new CopyOnWriteArrayList<>();

  private static ConfigurableApplicationContext one;
  private static ConfigurableApplicationContext other;

  /** No test outlasts its time. */
  @Retention(RetentionPolicy.RUNTIME)
  @DistributedLock(
      name = "submit",
      key = "#{#digest(@users.current(), #root.targetClass, #root.method, #root.args)}",
      waitTime = "0s",
      minHold = "1h",
      releaseOnException = true)
  @interface NoDuplicates {}

  record Form(String article, List<String> notes) {}

  static class Users {

    public String current() {
      return ((ServletRequestAttributes) RequestContextHolder.currentRequestAttributes())
          .getRequest()
          .getHeader("User");
    }
  }

  @RestController
  static class Orders {

    @PostMapping("/order")
    @NoDuplicates
    public void order(@RequestBody Form form, @RequestParam(required = false) String coupon) {
      process();
    }

    @PostMapping("/return")
    @NoDuplicates
    public void giveBack(@RequestBody Form form, @RequestParam(required = false) String coupon) {
      process();
    }

    private static void process() {
      String user = new Users().current();
      if (BLOCKED.contains(user)) {
        throw new ResponseStatusException(HttpStatus.PAYMENT_REQUIRED);
      }
      PROCESSED.add(user);
    }
  }

  @RestControllerAdvice
  static class Errors {

    @ExceptionHandler
    ProblemDetail duplicate(LockTimeoutException e) {
      return ProblemDetail.forStatus(HttpStatus.CONFLICT);
    }
  }

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  static class Application {

    @Bean
    Users users() {
      return new Users();
    }

    @Bean
    Orders orders() {
      return new Orders();
    }

    @Bean
    Errors errors() {
      return new Errors();
    }
  }

  @BeforeAll
  static void start() {
    one = instance();
    other = instance();
  }

  private static ConfigurableApplicationContext instance() {
    return new SpringApplicationBuilder(Application.class)
        .properties(longTimeouts())
        .properties(
            "spring.main.banner-mode=off",
            "server.address=127.0.0.1",
            "server.port=0",
            // It needs more of Spring Security than is here.
            "spring.autoconfigure.exclude=org.springframework.boot.autoconfigure"
                + ".security.servlet.SecurityAutoConfiguration",
            "holdfast.lock.redis.uri=" + redis().uri())
        .run();
  }

  @AfterAll
  static void stop() {
    one.close();
    other.close();
  }

  private static CompletableFuture<Integer> send(
      ConfigurableApplicationContext instance, String path, String user, String article) {
    String port =
        Objects.requireNonNull(instance.getEnvironment().getProperty("local.server.port"));
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
            .header("User", user)
            .header("Content-Type", "application/json")
            .POST(BodyPublishers.ofString("{\"article\":\"%s\",\"notes\":[]}".formatted(article)))
            .build();
    return HTTP.sendAsync(request, BodyHandlers.discarding()).thenApply(HttpResponse::statusCode);
  }

  private static int order(ConfigurableApplicationContext instance, String user, String article) {
    return send(instance, "/order", user, article).join();
  }

  @Test
  void doubleClick_isRefusedByBothInstances() {
    assertThat(order(one, "ann", "tea")).isEqualTo(200);

    assertThat(order(one, "ann", "tea")).isEqualTo(409);
    assertThat(order(other, "ann", "tea")).isEqualTo(409);
    assertThat(PROCESSED).containsOnlyOnce("ann");
  }

  @Test
  void simultaneousClicks_areProcessedOnce() {
    List<CompletableFuture<Integer>> clicks =
        IntStream.range(0, 8)
            .mapToObj(i -> send(i % 2 == 0 ? one : other, "/order", "bob", "tea"))
            .toList();

    assertThat(clicks).map(CompletableFuture::join).containsOnly(200, 409).containsOnlyOnce(200);
    assertThat(PROCESSED).containsOnlyOnce("bob");
  }

  @Test
  void failedCall_canBeRepeatedAtTheOtherInstance_once() {
    BLOCKED.add("cem");
    assertThat(order(one, "cem", "tea")).isEqualTo(402);
    BLOCKED.remove("cem");

    assertThat(order(other, "cem", "tea")).isEqualTo(200);
    assertThat(order(one, "cem", "tea")).isEqualTo(409);
  }

  @Test
  void twoUsers_withTheSameForm_areBothServed() {
    assertThat(order(one, "dan", "tea")).isEqualTo(200);
    assertThat(order(other, "eve", "tea")).isEqualTo(200);
  }

  @Test
  void anotherFormOrMethod_isNoDuplicate() {
    assertThat(order(one, "fay", "tea")).isEqualTo(200);

    assertThat(order(other, "fay", "salt".repeat(1000))).isEqualTo(200);
    assertThat(send(other, "/order?coupon=free", "fay", "tea").join()).isEqualTo(200);
    assertThat(send(other, "/return", "fay", "tea").join()).isEqualTo(200);
  }
}
