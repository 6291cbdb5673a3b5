package io.holdfast.examples.documents;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.embedded.TlsCertificate;
import io.holdfast.server.junit.Redis;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the samples that name an address or need a process of their own. Each is taken from its
 * page, and gets the addresses of test servers and the timeouts for a busy machine.
 */
@Tag("ci")
@Timeout(value = 10, unit = MINUTES) // Programs are compiled, perhaps on a busy machine.
class SampleProgramsIT {

  static final String QUORUM = sample("docs/redlock.md", "RedLocks.connect");
  static final String TLS = sample("docs/security.md", "SslOptions");
  static final String SHUTDOWN_HOOK = sample("docs/locks.md", "addShutdownHook");

  /** Within it a server replies on a machine that is busy with other tests. */
  private static final Duration BUSY = Duration.ofMinutes(1);

  @SuppressWarnings("InlineFormatString") // The template is too long to stand in its method.
  private static final String PROGRAM =
      """
      import io.holdfast.lock.*;
      import io.holdfast.lock.redis.*;
      import io.holdfast.lock.redlock.*;
      import io.lettuce.core.SslOptions;
      import java.io.File;
      import java.time.Duration;

      class Sample {
        static final Duration BUSY = Duration.parse("%s");

        interface Orders {
          void save(String order, long fencingToken);
        }

        public static void main(String[] args) throws Exception {
          %s
        }
      }
      """;

  @TempDir private Path folder;
  private Process program;

  private static String sample(String page, String text) {
    List<String> samples =
        Document.named(page).code("java").stream().filter(code -> code.contains(text)).toList();
    assertThat(samples).as("the samples of %s with %s", page, text).hasSize(1);
    return samples.get(0);
  }

  @AfterEach
  void stop() throws InterruptedException {
    if (program != null) {
      program.destroyForcibly().waitFor();
    }
  }

  @Test
  void quorum_withThreeMasters_savesWithATokenAndPrintsTheStatus(
      @Redis InMemoryRedis a, @Redis InMemoryRedis b, @Redis InMemoryRedis c) throws Exception {
    List.of(a, b, c).forEach(master -> master.advance(Duration.ofHours(1))); // Ends the quarantine.

    start(
        """
        String order = "42";
        Orders orders = (id, token) -> System.out.println("saved " + id + " with " + token);
        """
            + QUORUM,
        Map.of("redis://a:6379", a.uri(), "redis://b:6379", b.uri(), "redis://c:6379", c.uri()));

    assertThat(output()).containsPattern("saved 42 with [1-9]").containsIgnoringCase("voting");
  }

  @Test
  void tls_withAPrivateAuthority_acquiresALock() throws Exception {
    TlsCertificate certificate = TlsCertificate.selfSigned();
    Files.copy(certificate.file(), folder.resolve("ca.pem"));
    try (InMemoryRedis redis = InMemoryRedis.builder().tls(certificate).start()) {
      start(
          TLS.replace(".connect()", ".requestTimeout(BUSY).connectTimeout(BUSY).connect()")
              + """
              System.out.println("held: " + locks.lock("order:42").acquire().isHeld());
              locks.close();
              """,
          Map.of("rediss://redis.internal:6380", redis.tlsUri()));

      assertThat(output()).contains("held: true");
    }
  }

  @Test
  @DisabledOnOs(OS.WINDOWS) // It has no SIGTERM.
  void shutdownHook_onSigterm_letsTheHolderFinish(@Redis InMemoryRedis redis) throws Exception {
    startHolder(
        redis,
        """
        try {
          locks.lock("order:42", hour.toBuilder().waitTime(BUSY).build())
              .acquireAsync().toCompletableFuture().join();
        } catch (RuntimeException refusedByTheShutdown) {
          lease.close();
        }
        """);

    program.toHandle().destroy();
    program.waitFor();

    assertThat(isFree(redis)).isTrue();
  }

  @Test
  void shutdownHook_onSystemExitOfAHolder_leavesItsLockToExpire(@Redis InMemoryRedis redis)
      throws Exception {
    startHolder(redis, "System.exit(0);");

    program.waitFor();

    assertThat(isFree(redis)).isFalse();
  }

  /** Starts a program with the shutdown hook, and waits until it holds a lock for an hour. */
  private void startHolder(InMemoryRedis redis, String lastStatement) throws IOException {
    start(
        """
        LockClient locks =
            RedisLocks.builder().uri("URI").requestTimeout(BUSY).connectTimeout(BUSY).connect();
        %s
        LockOptions hour = LockOptions.builder().leaseTime(Duration.ofHours(1)).build();
        Lease lease = locks.lock("order:42", hour).acquire();
        System.out.println("held");
        %s
        lease.ensureHeld(); // Until here, the lease must not be garbage-collected.
        """
            .formatted(SHUTDOWN_HOOK, lastStatement),
        Map.of("URI", redis.uri()));
    assertThat(program.inputReader(UTF_8).lines().anyMatch("held"::equals))
        .as("the program holds its lock")
        .isTrue();
  }

  private static boolean isFree(InMemoryRedis redis) throws InterruptedException {
    try (LockClient locks =
        RedisLocks.builder().uri(redis.uri()).requestTimeout(BUSY).connectTimeout(BUSY).connect()) {
      return locks.lock("order:42").tryAcquire().isPresent();
    }
  }

  private void start(String statements, Map<String, String> addresses) throws IOException {
    String code = statements;
    for (Map.Entry<String, String> address : addresses.entrySet()) {
      assertThat(code).contains(address.getKey());
      code = code.replace(address.getKey(), address.getValue());
    }
    Files.writeString(folder.resolve("Sample.java"), PROGRAM.formatted(BUSY, code));
    program = java("Sample.java").directory(folder.toFile()).start();
  }

  /** Prepares a JVM with the class path of the tests. */
  static ProcessBuilder java(String... arguments) {
    ProcessBuilder java =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-cp",
            System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")));
    java.command().addAll(List.of(arguments));
    return java.redirectErrorStream(true);
  }

  /** Returns the output of the program, which must end successfully. */
  private String output() throws IOException, InterruptedException {
    String output = new String(program.getInputStream().readAllBytes(), UTF_8);
    assertThat(program.waitFor()).as(output).isZero();
    return output;
  }
}
