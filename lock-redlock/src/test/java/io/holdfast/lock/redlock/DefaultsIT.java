package io.holdfast.lock.redlock;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.engine.EngineFixture;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.testkit.Logback;
import io.holdfast.server.embedded.FaultyRedis;
import io.holdfast.server.faults.LinkFault;
import io.holdfast.server.testing.RealRedis;
import io.holdfast.server.testing.RespClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Clients with their default timeouts on real servers, without a warm-up and without retries. */
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@Timeout(value = 5, unit = MINUTES)
@Tag("ci")
class DefaultsIT {

  private final List<AutoCloseable> opened = new ArrayList<>();
  private final ExecutorService threads = Executors.newCachedThreadPool();

  @TempDir Path folder;

  private <T extends AutoCloseable> T closedLater(T resource) {
    opened.add(0, resource);
    return resource;
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable resource : opened) {
      resource.close();
    }
    threads.shutdownNow();
  }

  private List<RealRedis> servers(int count) {
    return Stream.generate(() -> closedLater(RealRedis.start())).limit(count).toList();
  }

  private List<FaultyRedis> links(int count) {
    return servers(count).stream()
        .map(server -> closedLater(FaultyRedis.inFrontOf("127.0.0.1", server.port())))
        .toList();
  }

  /** The masters have just been started, and no lock was granted before. */
  private RedLockClient quorum(Stream<String> uris) {
    return closedLater(
        RedLocks.builder().uris(uris.toList()).delayedRestart(DelayedRestart.NO_NODE).connect());
  }

  // ---- a cold process

  private String coldApplication(List<RealRedis> servers) throws Exception {
    Path output = folder.resolve("output");
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-cp", System.getProperty("java.class.path")));
    command.add(ColdApplication.class.getName());
    servers.forEach(server -> command.add(server.uri()));
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    opened.add(0, process::destroyForcibly);
    process.waitFor();
    return Files.readString(output);
  }

  @Test
  void coldProcess_onOneRedis_getsItsFirstLock() throws Exception {
    assertThat(coldApplication(servers(1))).contains("release: RELEASED");
  }

  @Test
  void coldProcess_onAQuorum_getsItsFirstLock() throws Exception {
    assertThat(coldApplication(servers(5))).contains("release: RELEASED");
  }

  // ---- connecting

  /**
   * Returns the URI of a proxy for the server.
   *
   * @param isServed decides by its number whether a connection is passed on or closed
   * @param delay how long each connection waits before it is passed on
   */
  private String sidecar(RealRedis server, IntPredicate isServed, Duration delay)
      throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    ServerSocket proxy = closedLater(new ServerSocket(0, 50, loopback));
    Future<?> _ =
        threads.submit(() -> {
          for (int number = 1; true; number++) {
            Socket client = proxy.accept();
            if (isServed.test(number)) {
              Socket redis = new Socket(loopback, server.port());
              CompletableFuture.delayedExecutor(delay.toMillis(), MILLISECONDS, threads)
                  .execute(() -> copy(client, redis));
              threads.execute(() -> copy(redis, client));
            } else {
              client.close();
            }
          }
        });
    return "redis://127.0.0.1:" + proxy.getLocalPort();
  }

  private static void copy(Socket from, Socket to) {
    try (from;
        to) {
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException closed) {
      // The other direction has ended.
    }
  }

  @Test
  void connect_throughASidecarThatClosesConnectionsAtFirst_triesAgain() throws Exception {
    String uri = sidecar(servers(1).get(0), number -> number > 5, Duration.ZERO);

    LockClient locks =
        closedLater(RedisLocks.builder().uri(uri).connectTimeout(Duration.ofMinutes(1)).connect());

    assertThat(locks.lock("job").tryAcquire()).isPresent();
  }

  @Test
  void connect_toMastersWhoseHandshakeTakesLongerThanARequest_succeeds() throws Exception {
    List<String> uris = new ArrayList<>();
    for (RealRedis server : servers(3)) {
      uris.add(sidecar(server, any -> true, Duration.ofMillis(1_500)));
    }

    assertThat(quorum(uris.stream()).lock("job").tryAcquire()).isPresent();
  }

  // ---- slow masters, and many locks

  @Test
  void connect_withANodeTimeoutBelowTheRoundTrips_warnsAndNamesThem() {
    List<FaultyRedis> links = links(3);
    links.forEach(link -> link.inject(new LinkFault.Delay(Duration.ofMillis(200))));
    RedLocks.Builder builder =
        RedLocks.builder()
            .uris(links.stream().map(FaultyRedis::uri).toList())
            .delayedRestart(DelayedRestart.NO_NODE)
            .nodeTimeout(Duration.ofMillis(20));
    Logger logger = Logback.logger(QuorumStartup.class);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.setLevel(Level.WARN);
    logger.addAppender(log);
    opened.add(() -> logger.detachAppender(log));

    closedLater(builder.connect());

    assertThat(log.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .last(STRING)
        .contains("slower than the nodeTimeout of 20 ms", "Remove nodeTimeout")
        .containsPattern(":\\d+ (\\d{3} ms|[\\d.]+ s)");
  }

  @Test
  void renewal_thatTakesLongerThanARequest_keepsTheLease() throws Exception {
    List<FaultyRedis> links = links(3);
    Lease lease = quorum(links.stream().map(FaultyRedis::uri)).lock("job").acquire();

    links.forEach(link -> link.inject(new LinkFault.Delay(Duration.ofMillis(1_500))));

    long endsAt = System.nanoTime() + lease.validity().toNanos();
    Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> System.nanoTime() - endsAt > 0);

    assertThat(lease.isHeld()).isTrue();
  }

  @Test
  void burstOfCalls_isGranted_andCloseReleasesAllOnEachMaster() {
    List<RealRedis> servers = servers(3);
    RedLockClient locks = quorum(servers.stream().map(RealRedis::uri));

    List<CompletableFuture<Lease>> calls =
        IntStream.range(0, 20_000)
            .mapToObj(i -> locks.lock("job" + i).acquireAsync().toCompletableFuture())
            .toList();
    assertThat(calls.stream().map(CompletableFuture::join).filter(Lease::isHeld).count())
        .isEqualTo(calls.size());
    calls.forEach(call -> EngineFixture.acquiredBy(Thread.currentThread(), call.join()));
    locks.close();

    for (RealRedis server : servers) {
      try (RespClient client = server.client()) {
        assertThat(client.command("DBSIZE"))
            .as("keys, with the fencing counter")
            .isEqualTo(":1\r\n");
      }
    }
  }
}
