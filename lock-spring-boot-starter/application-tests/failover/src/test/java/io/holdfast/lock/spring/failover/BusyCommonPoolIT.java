package io.holdfast.lock.spring.failover;

import static io.holdfast.lock.spring.failover.SecuredRedis.PASSWORD;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.failover.SecuredRedis.Kind;
import io.holdfast.lock.testkit.RealTime;
import io.holdfast.server.embedded.TlsCertificate;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Locks work while the application blocks all threads of the common pool. That needs a JVM of its
 * own, because with two processors {@code CompletableFuture} does not use the pool. All rows run in
 * it at the same time. Each has an instance with a URI and one with {@code spring.data.redis.*},
 * except for a quorum, which always has URIs.
 */
@DisplayName("[real] A busy common pool")
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@Tag("ci")
class BusyCommonPoolIT {

  private static final String LOCK = "holdfast.lock.";
  private static final String REDIS = "spring.data.redis.";

  private static List<String> passed;

  record Row(Kind kind, String host, boolean hasTls) {}

  /** In upper case, localhost is looked up like any host name, but needs no name server. */
  static Stream<Row> rows() {
    return Stream.of(Kind.values())
        .flatMap(
            kind -> Stream.of(new Row(kind, "127.0.0.1", false), new Row(kind, "LOCALHOST", true)));
  }

  @BeforeAll
  @Timeout(value = 5, unit = MINUTES)
  static void runAllRows(@TempDir Path folder) throws Exception {
    Path output = folder.resolve("output");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:ActiveProcessorCount=4",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                BusyCommonPoolIT.class.getName())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      process.waitFor(4, MINUTES);
    } finally {
      process.destroy();
    }
    System.out.println(Files.readString(output));
    passed = Files.readAllLines(output).stream().filter(line -> line.startsWith("Passed")).toList();
  }

  @ParameterizedTest
  @MethodSource("rows")
  void leases_areHandedOverAndRenewed_throughAReconnectAndAFailover(Row row) {
    assertThat(passed).contains("Passed: " + row);
  }

  public static void main(String[] args) throws InterruptedException {
    // JUnit does not start this JVM, so AwaitilityDefaults does not apply.
    Awaitility.setDefaultTimeout(Duration.ofMinutes(1));
    TlsCertificate certificate = TlsCertificate.selfSigned("localhost", "127.0.0.1");
    Semaphore blocker = new Semaphore(0);
    int poolSize = ForkJoinPool.getCommonPoolParallelism();
    for (int i = 0; i < poolSize; i++) {
      ForkJoinPool.commonPool().execute(blocker::acquireUninterruptibly);
    }
    await().until(() -> blocker.getQueueLength() == poolSize);
    CompletableFuture<Void> starved = CompletableFuture.runAsync(() -> {});

    List<SecuredRedis> deployments = new ArrayList<>();
    List<Thread> threads = new ArrayList<>();
    for (Row row : rows().toList()) {
      SecuredRedis redis = new SecuredRedis(row.kind, row.hasTls ? certificate : null);
      deployments.add(redis);
      Runnable test =
          () -> {
            run(row, redis, certificate);
            assertThat(starved).isNotDone();
            System.out.println("Passed: " + row);
          };
      threads.add(new Thread(test, row.toString()));
    }
    threads.forEach(Thread::start);
    for (Thread thread : threads) {
      thread.join();
    }
    blocker.release(poolSize);
    deployments.forEach(SecuredRedis::close);
    System.exit(0);
  }

  private static void run(Row row, SecuredRedis redis, TlsCertificate certificate) {
    List<Integer> ports = redis.start();
    try (ConfigurableApplicationContext one = start(withUri(row, ports), certificate);
        ConfigurableApplicationContext other = start(withSpring(row, ports), certificate)) {
      LockClient first = one.getBean(LockClient.class);
      LockClient second = other.getBean(LockClient.class);
      Lease[] leases = {handOver("a", first, second), handOver("b", second, first)};

      redis.dropConnections();
      handOver("after-reconnect", first, second).close();
      redis.failOver();
      handOver("after-failover", second, first).close();

      RealTime.awaitRenewal(leases);
      Stream.of(leases).forEach(Lease::close);
    }
  }

  private static Lease handOver(String name, LockClient from, LockClient to) {
    Lease held = from.lock(name).acquireAsync().toCompletableFuture().join();
    CompletableFuture<Lease> next = to.lock(name).acquireAsync().toCompletableFuture();
    await().during(Duration.ofMillis(200)).until(() -> !next.isDone());
    held.close();
    return next.join();
  }

  private static ConfigurableApplicationContext start(
      Map<String, Object> properties, TlsCertificate certificate) {
    properties.put(
        "spring.ssl.bundle.pem.redis.truststore.certificate", "file:" + certificate.file());
    properties.put(LOCK + "wait-time", "1m");
    return SpringWay.context(properties);
  }

  private static Map<String, Object> withUri(Row row, List<Integer> ports) {
    String scheme = row.hasTls ? "rediss" : "redis";
    String format = row.kind == Kind.SENTINEL ? "%s-sentinel://:%s@%s:%s#main" : "%s://:%s@%s:%s";
    String uris =
        ports.stream()
            .map(port -> format.formatted(scheme, PASSWORD, row.host, port))
            .collect(Collectors.joining(","));
    String prefix = LOCK + (row.kind == Kind.QUORUM ? "redlock." : "redis.");
    Map<String, Object> properties =
        new HashMap<>(
            switch (row.kind) {
              case ONE_REDIS, CLUSTER -> Map.of(prefix + "uri", uris);
              case SENTINEL -> Map.of(prefix + "uri", uris, prefix + "sentinel.password", PASSWORD);
              case QUORUM -> Map.of(prefix + "nodes", uris, prefix + "delayed-restart", "no-node");
            });
    properties.put(prefix + "connect-timeout", "30s");
    if (row.hasTls) {
      properties.put(prefix + "ssl.bundle", "redis");
    }
    return properties;
  }

  private static Map<String, Object> withSpring(Row row, List<Integer> ports) {
    String address = row.host + ":" + ports.get(0);
    Map<String, Object> properties = new HashMap<>();
    switch (row.kind) {
      case ONE_REDIS ->
          properties.putAll(Map.of(REDIS + "host", row.host, REDIS + "port", ports.get(0)));
      case SENTINEL -> {
        properties.put(REDIS + "sentinel.nodes", address);
        properties.put(REDIS + "sentinel.master", "main");
        properties.put(REDIS + "sentinel.password", PASSWORD);
      }
      case CLUSTER -> properties.put(REDIS + "cluster.nodes", address);
      case QUORUM -> {
        return withUri(row, ports);
      }
    }
    properties.put(REDIS + "password", PASSWORD);
    properties.put(LOCK + "redis.connect-timeout", "30s");
    if (row.hasTls) {
      properties.put(REDIS + "ssl.bundle", "redis");
    }
    return properties;
  }
}
