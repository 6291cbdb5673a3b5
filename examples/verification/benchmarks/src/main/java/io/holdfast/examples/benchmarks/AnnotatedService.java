package io.holdfast.examples.benchmarks;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.LockKind;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** A Spring Boot web service with locked methods, and with the endpoint {@code locks}. */
final class AnnotatedService implements AutoCloseable {

  static final String MUTEX = "benchmark-mutex";
  static final String READ_WRITE = "benchmark-rw";
  static final String SEMAPHORE = "benchmark-permits";
  static final String ITEM = "benchmark-item";
  static final int PERMITS = 2_000;

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  @Import(Methods.class)
  static class Application {}

  /** Methods that do nothing under their locks. */
  static class Methods {

    @DistributedLock(name = MUTEX, key = "#{#p0}")
    public void mutex(String key) {}

    @DistributedLock(name = READ_WRITE, kind = LockKind.READ)
    public void read() {}

    @DistributedLock(name = READ_WRITE, kind = LockKind.WRITE)
    public void write() {}

    @DistributedLock(name = SEMAPHORE, kind = LockKind.PERMIT, permits = PERMITS)
    public void permit() {}

    @DistributedLock(name = ITEM, key = "#{#p0}")
    public void all(List<Integer> items) {}
  }

  private final ConfigurableApplicationContext context;
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  AnnotatedService(ServerProcess server) {
    context =
        SpringApplication.run(
            Application.class,
            "--spring.main.web-application-type=servlet",
            "--server.address=127.0.0.1",
            "--server.port=0",
            "--management.endpoints.web.exposure.include=locks",
            "--holdfast.lock.redis.uri=" + server.uri());
  }

  Methods methods() {
    return context.getBean(Methods.class);
  }

  /** Returns the body of a successful response of the actuator. */
  String get(String path) throws IOException, InterruptedException {
    String port = context.getEnvironment().getRequiredProperty("local.server.port");
    URI uri = URI.create("http://127.0.0.1:" + port + "/actuator" + path);
    HttpResponse<String> response =
        http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
    Feature.require(response.statusCode() == 200, path + " has failed");
    return response.body();
  }

  @Override
  public void close() {
    context.close();
  }
}
