package io.holdfast.lock.spring.core.async;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.LockAssert;
import io.holdfast.lock.spring.core.LockFixture;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;
import java.util.concurrent.ForkJoinPool;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.context.request.async.DeferredResult;
import org.springframework.web.context.request.async.WebAsyncTask;
import org.springframework.web.servlet.function.RouterFunction;
import org.springframework.web.servlet.function.RouterFunctions;
import org.springframework.web.servlet.function.ServerRequest;
import org.springframework.web.servlet.function.ServerResponse;
import org.springframework.web.servlet.mvc.method.annotation.ResponseBodyEmitter;
import org.springframework.web.servlet.mvc.method.annotation.SseEmitter;
import org.springframework.web.servlet.mvc.method.annotation.StreamingResponseBody;

/**
 * Controller methods whose work goes on when they have returned: the lock is held until its end.
 */
@Tag("ci")
class WebRequestTest extends LockFixture {

  private static ConfigurableApplicationContext application;

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  static class Application {

    @Bean
    Exports exports() {
      return new Exports();
    }

    @Bean
    Endpoint endpoint() {
      return new Endpoint();
    }

    @Bean
    RouterFunction<ServerResponse> routes(Endpoint endpoint) {
      return RouterFunctions.route()
          .GET("/function", endpoint::complete)
          .GET("/function-sse", endpoint::events)
          .build();
    }
  }

  /** Returns whether the lock was held while the result was computed. */
  private static String state() {
    return isFree("export") ? "free" : "held";
  }

  private static void write(OutputStream out) throws IOException {
    LockAssert.assertHeld("export");
    out.write(state().getBytes(StandardCharsets.UTF_8));
  }

  /** Has a method for each type whose work Spring MVC completes. */
  @RestController
  static class Exports {

    @GetMapping("/stream")
    @DistributedLock("export")
    public StreamingResponseBody stream() {
      return WebRequestTest::write;
    }

    @GetMapping("/entity")
    @DistributedLock("export")
    public ResponseEntity<StreamingResponseBody> entity() {
      return ResponseEntity.ok(WebRequestTest::write);
    }

    @GetMapping("/callable")
    @DistributedLock("export")
    public Callable<String> callable() {
      return () -> {
        LockAssert.assertHeld("export");
        return state();
      };
    }

    @GetMapping("/task")
    @DistributedLock("export")
    public WebAsyncTask<String> task() {
      return new WebAsyncTask<>(20_000, WebRequestTest::state);
    }

    @GetMapping("/deferred")
    @DistributedLock("export")
    public DeferredResult<String> deferred() {
      DeferredResult<String> result = new DeferredResult<>();
      ForkJoinPool.commonPool().execute(() -> result.setResult(state()));
      return result;
    }

    @GetMapping("/emitter")
    @DistributedLock("export")
    public ResponseBodyEmitter emitter() {
      return sending(new ResponseBodyEmitter());
    }

    @GetMapping("/sse")
    @DistributedLock("export")
    public SseEmitter sse() {
      return sending(new SseEmitter());
    }

    @GetMapping("/failed")
    @DistributedLock("export")
    public Callable<String> failed() {
      return () -> {
        throw new IllegalStateException("disk is full");
      };
    }

    @GetMapping("/timeout")
    @DistributedLock("export")
    public DeferredResult<String> timeout() {
      return new DeferredResult<>(10L, "timeout");
    }

    private static <E extends ResponseBodyEmitter> E sending(E emitter) {
      ForkJoinPool.commonPool()
          .execute(() -> {
            try {
              emitter.send(state());
              emitter.complete();
            } catch (IOException e) {
              emitter.completeWithError(e);
            }
          });
      return emitter;
    }
  }

  /** Has functional endpoints. */
  static class Endpoint {

    @DistributedLock("export")
    public ServerResponse complete(ServerRequest request) {
      return ServerResponse.ok().body(state());
    }

    @DistributedLock("export")
    public ServerResponse events(ServerRequest request) {
      return ServerResponse.sse(events ->
          ForkJoinPool.commonPool()
              .execute(() -> {
                try {
                  events.send(state());
                  events.complete();
                } catch (IOException e) {
                  events.error(e);
                }
              }));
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
                // Tomcat logs the exceptions that the handlers throw on purpose.
                "logging.level.org.apache.catalina.core.ContainerBase=off",
                // It needs more of Spring Security than is here.
                "spring.autoconfigure.exclude=org.springframework.boot.autoconfigure"
                    + ".security.servlet.SecurityAutoConfiguration",
                "holdfast.lock.redis.uri=" + redis().uri())
            .run();
  }

  @AfterAll
  static void stop() {
    application.close();
  }

  private static String get(String path) {
    String port = application.getEnvironment().getProperty("local.server.port");
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path)).build();
    return HttpClient.newHttpClient().sendAsync(request, BodyHandlers.ofString()).join().body();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/stream",
        "/entity",
        "/callable",
        "/task",
        "/deferred",
        "/emitter",
        "/sse",
        "/function",
        "/function-sse"
      })
  void lock_isHeldWhileTheRequestIsProcessed(String path) {
    assertThat(get(path)).contains("held");
    Awaitility.await().until(() -> isFree("export"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"/failed", "/timeout"})
  void lock_isReleasedAfterAFailedRequest(String path) {
    get(path);
    Awaitility.await().until(() -> isFree("export"));
  }

  @Test
  void callOutsideOfARequest_fails() {
    assertThatThrownBy(() -> application.getBean(Exports.class).callable())
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("outside of a request of Spring MVC");
    assertThat(isFree("export")).isTrue();
  }
}
