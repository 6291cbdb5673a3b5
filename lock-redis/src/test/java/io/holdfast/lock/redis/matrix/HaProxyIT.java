package io.holdfast.lock.redis.matrix;

import static io.holdfast.lock.redis.matrix.Operator.awaitReply;
import static io.holdfast.lock.redis.matrix.Operator.replicate;
import static io.holdfast.lock.redis.matrix.Operator.run;
import static io.holdfast.lock.redis.testing.ReplicatedServers.inTime;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.redis.testing.ServerFixture;
import io.holdfast.server.testing.FreePort;
import io.holdfast.server.testing.RealRedis;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** A planned failover behind an HAProxy that finds the master by its role. */
@DisplayName("[real] HAProxy")
@EnabledIf("isAvailable")
@Tag("slow")
class HaProxyIT extends MatrixFixture {

  /** The usual check, which the old master passes until Sentinel makes it a replica. */
  private static final String BY_ROLE_ONLY =
      """
      listen redis
        bind :6379
        mode tcp
        timeout connect 4s
        timeout client 60s
        timeout server 60s
        option tcp-check
        tcp-check send info\\ replication\\r\\n
        tcp-check expect string role:master
        default-server check inter 1s
        server a redis-0:6379
        server b redis-1:6379
        server c redis-2:6379
      """;

  private final SentinelSetup setup = new SentinelSetup();
  @TempDir private Path dir;
  private Process proxy;

  static boolean isAvailable() throws InterruptedException {
    try {
      return RealRedis.isAvailable() && new ProcessBuilder("haproxy", "-v").start().waitFor() == 0;
    } catch (IOException notInstalled) {
      return false;
    }
  }

  @AfterEach
  void stop() {
    setup.close();
    proxy.destroyForcibly().onExit().join();
  }

  /** The modules that run this test are at different depths. */
  private static Path maintenancePage() {
    return Stream.iterate(Path.of("").toAbsolutePath(), Objects::nonNull, Path::getParent)
        .map(folder -> folder.resolve("docs/maintenance.md"))
        .filter(Files::exists)
        .findFirst()
        .orElseThrow();
  }

  /** Starts the proxy, and waits until it leads to the master only. */
  private Settings.Builder behindProxy(String template) throws IOException {
    String address = "127.0.0.1:" + FreePort.next();
    String config = "global\n  maxconn 100\n" + template.replace("bind :6379", "bind " + address);
    for (int i = 0; i < 3; i++) {
      config = config.replace("redis-" + i + ":6379", "127.0.0.1:" + setup.servers.get(i).port());
    }
    assertThat(config).doesNotContainPattern(":6379\\b");
    Path file = Files.writeString(dir.resolve("haproxy.cfg"), config);
    Path log = dir.resolve("log");
    proxy =
        new ProcessBuilder("haproxy", "-db", "-f", file.toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    inTime()
        .untilAsserted(
            () -> assertThat(log).content().contains("redis/b is DOWN", "redis/c is DOWN"));
    return settings().uri("redis://" + address);
  }

  @Test
  void documentedConfigurationAndFailover_disturbNothing() throws Exception {
    try (Workload service = new Workload(behindProxy(documented()))) {
      run(setup.master(), "CLIENT PAUSE 30000 WRITE");
      setup.failOver();

      service.assertUndisturbed();
    }
  }

  @Test
  void lockReleasedAtTheOldMaster_isFreeWhenTheProxyLeadsToTheNewOne() throws Exception {
    try (LockClient client =
        behindProxy(BY_ROLE_ONLY)
            .requestTimeout(Duration.ofSeconds(10))
            .defaultOptions(ServerFixture.HELD_FOR_AN_HOUR)
            .connect()) {
      RealRedis old = setup.master();
      Lease lease = client.lock("job").acquire();
      setup.servers.forEach(one -> awaitReply(one, "EXISTS holdfast:{job}", ":1"));
      setup.failOver();
      RealRedis next = setup.master();
      setup.sentinel.stop(); // It takes 10 to 20 seconds to demote the old master; here the most.
      assertThat(lease.release()).isEqualTo(ReleaseResult.RELEASED);
      inTime()
          .during(Duration.ofSeconds(20))
          .until(() -> run(next, "EXISTS holdfast:{job}").startsWith(":1"));

      replicate(old, next);

      assertThat(client.lock("job").acquire().isHeld()).isTrue();
    }
  }

  @Test
  void documentedConfiguration_afterACrash_leadsToTheNewMaster() throws Exception {
    LockClient client =
        behindProxy(documented()).defaultOptions(ServerFixture.HELD_FOR_AN_HOUR).connect();
    run(setup.sentinel, "SENTINEL SET main down-after-milliseconds 5000");

    setup.master().kill();

    try (client) {
      assertThat(client.lock("job").acquire().isHeld()).isTrue();
    }
  }

  private static String documented() throws IOException {
    String page = Files.readString(maintenancePage());
    int start = page.indexOf("listen redis");
    return page.substring(start, page.indexOf("```", start));
  }
}
