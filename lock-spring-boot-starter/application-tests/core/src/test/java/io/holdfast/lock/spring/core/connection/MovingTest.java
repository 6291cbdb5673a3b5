package io.holdfast.lock.spring.core.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockList;
import io.holdfast.lock.spring.core.LockFixture;
import io.holdfast.lock.spring.test.AutoConfigureNoOpLocks;
import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.embedded.InMemorySentinel;
import io.holdfast.server.testing.RespClient;
import io.lettuce.core.RedisCredentialsProvider;
import io.lettuce.core.StaticCredentialsProvider;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** The properties of a move. The fixture's server is the previous side. */
@Tag("ci")
@ExtendWith(OutputCaptureExtension.class)
@SuppressWarnings("deprecation") // Lettuce 7.8 has only RedisCredentialsProvider.
class MovingTest extends LockFixture {

  private static final String PREVIOUS = "holdfast.lock.previous.";
  private static final String OLD_PREFIX = PREVIOUS + "key-prefix=holdfast";

  private static List<InMemoryRedis> servers;

  @BeforeAll
  static void startServers() {
    servers = Stream.generate(InMemoryRedis::start).limit(3).toList();
  }

  @AfterAll
  static void stopServers() {
    servers.forEach(InMemoryRedis::close);
  }

  private static String nodes() {
    return String.join(",", servers.stream().map(InMemoryRedis::uri).toList());
  }

  private static String oldUri() {
    return PREVIOUS + "redis.uri=" + redis().uri();
  }

  private static ApplicationContextRunner from(String... previous) {
    return bare()
        .withPropertyValues(
            PREVIOUS + "redis.request-timeout=30s",
            PREVIOUS + "redis.connect-timeout=2m",
            PREVIOUS + "redlock.node-timeout=10s",
            PREVIOUS + "redlock.connect-timeout=2m")
        .withPropertyValues(previous);
  }

  private static ApplicationContextRunner toNewServer(String... previous) {
    return from(previous).withPropertyValues("holdfast.lock.redis.uri=" + servers.get(0).uri());
  }

  private static void assertHeldOnBothSides(AssertableApplicationContext context)
      throws InterruptedException {
    try (LockClient newInstance = connect(servers.get(0).uri());
        Lease lease = context.getBean(LockClient.class).lock("order").acquire()) {
      assertThat(isFree(lease.lockName())).isFalse();
      assertThat(newInstance.admin().inspect(lease.lockName()).owner()).isNotNull();
    }
  }

  @Test
  void toAnotherRedis_locksOnBothSides(CapturedOutput output) {
    toNewServer(OLD_PREFIX, oldUri()).run(MovingTest::assertHeldOnBothSides);

    assertThat(output).doesNotContain("There is no property", "does not use");
  }

  @Test
  void toTheApplicationsRedis_locksOnBothSides() {
    withRedisOfBoot(from(OLD_PREFIX, oldUri()), servers.get(0).port())
        .run(MovingTest::assertHeldOnBothSides);
  }

  @Test
  void toAQuorum_locksOnBothSides() {
    from(OLD_PREFIX, oldUri())
        .withPropertyValues(
            "holdfast.lock.redlock.nodes=" + nodes(),
            "holdfast.lock.redlock.delayed-restart=no-node")
        .run(context -> {
          try (Lease lease = context.getBean(LockClient.class).lock("order").acquire()) {
            assertThat(isFree(lease.lockName())).isFalse();
            assertThat(lease.guarantee().servers()).isGreaterThan(1);
          }
        });
  }

  @Test
  void fromAQuorum_acceptsRetainForTheNewRedis() {
    from(OLD_PREFIX, PREVIOUS + "redlock.nodes=" + nodes())
        .withPropertyValues(
            PREVIOUS + "redlock.delayed-restart=no-node",
            "holdfast.lock.redis.uri=" + redis().uri(),
            "holdfast.lock.retain=1m")
        .run(context -> {
          try (Lease lease = context.getBean(LockClient.class).lock("order").acquire()) {
            assertThat(isFree(lease.lockName())).isFalse();
            assertThat(lease.guarantee().servers()).isGreaterThan(1);
          }
        });
  }

  @Test
  void admin_listsAndReleasesBothHalves() {
    toNewServer(OLD_PREFIX, oldUri())
        .run(context -> {
          LockClient locks = context.getBean(LockClient.class);
          try (Lease old = holdElsewhere("list:old");
              Lease own = locks.lock("list:own").acquire()) {
            assertThat(locks.admin().list("list:", 10).locks())
                .map(LockList.Entry::lockName)
                .containsExactly(old.lockName(), own.lockName());

            locks.admin().forceRelease(own.lockName());

            assertThat(locks.admin().inspect(own.lockName()).owner()).isNull();
          }
        });
  }

  @Test
  void shutdown_releasesThePreviousHalf() {
    toNewServer(OLD_PREFIX, oldUri())
        .run(context -> {
          CompletableFuture<Lease> elected = new CompletableFuture<>();
          context
              .getBean(LockClient.class)
              .election("feed")
              .lead(term -> {
                elected.complete(term);
                new CountDownLatch(1).await();
              });
          await().until(elected::isDone);
          assertThat(rival().election("feed").leader()).isPresent();
        });

    assertThat(rival().election("feed").leader()).isEmpty();
  }

  @Test
  void credentialBeans_eachApplyToTheirSide() {
    try (InMemoryRedis old = InMemoryRedis.builder().config("requirepass", "old").start();
        InMemoryRedis next = InMemoryRedis.builder().config("requirepass", "new").start()) {
      from(OLD_PREFIX, PREVIOUS + "redis.uri=redis://127.0.0.1:" + old.port())
          .withPropertyValues("holdfast.lock.redis.uri=redis://127.0.0.1:" + next.port())
          .withBean("lockRedisCredentials", RedisCredentialsProvider.class, () -> login("new"))
          .withBean(
              "previousLockRedisCredentials", RedisCredentialsProvider.class, () -> login("old"))
          .run(context -> context.getBean(LockClient.class).lock("order").withLease(lease -> {}));
    }
  }

  private static RedisCredentialsProvider login(String password) {
    return new StaticCredentialsProvider(null, password.toCharArray());
  }

  @Test
  void embeddedServer_ignoresThePreviousSide() {
    from(OLD_PREFIX, oldUri(), "holdfast.lock.embedded=true")
        .run(context -> {
          try (Lease lease = context.getBean(LockClient.class).lock("order").acquire()) {
            assertThat(isFree(lease.lockName())).isTrue();
          }
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"key-prefix=shop", "redis.uri=redis://old"})
  void embeddedServer_ignoresAnIncompletePreviousSide(String property) {
    from(PREVIOUS + property, "holdfast.lock.embedded=true").run(MovingTest::assertDoesNotMove);
  }

  @ParameterizedTest
  @ValueSource(strings = {"key-prefix=shop", "redis.uri=redis://old"})
  void noOpLocks_ignoreAnIncompletePreviousSide(String property) {
    new ApplicationContextRunner()
        .withUserConfiguration(NoOpLocks.class)
        .withPropertyValues(PREVIOUS + property)
        .run(MovingTest::assertDoesNotMove);
  }

  @AutoConfigureNoOpLocks
  static class NoOpLocks {}

  private static void assertDoesNotMove(AssertableApplicationContext context)
      throws InterruptedException {
    try (Lease lease = context.getBean(LockClient.class).lock("order").acquire()) {
      assertThat(isFree(lease.lockName())).isTrue();
    }
  }

  // ---- the end of a move

  /** Adds environment variables, which override all other properties. */
  private static ApplicationContextRunner withVariables(
      ApplicationContextRunner application, Map<String, Object> variables) {
    var source = new SystemEnvironmentPropertySource("test-systemEnvironment", variables);
    return application.withInitializer(
        context -> context.getEnvironment().getPropertySources().addFirst(source));
  }

  @Test
  void emptyVariables_endTheMove() {
    withVariables(
            toNewServer(OLD_PREFIX, oldUri(), PREVIOUS + "redis.request-timeout=1s"),
            Map.of("HOLDFAST_LOCK_PREVIOUS_KEYPREFIX", "", "HOLDFAST_LOCK_PREVIOUS_REDIS_URI", ""))
        .run(MovingTest::assertDoesNotMove);
  }

  @ParameterizedTest
  @ValueSource(strings = {"=", ".redis.url=", ".redis.url=${OLD_REDIS:}"})
  void unknownProperty_thatIsEmpty_isAccepted(String rest) {
    toNewServer("holdfast.lock.previous" + rest).run(MovingTest::assertDoesNotMove);
  }

  @Test
  void emptyVariables_endTheMove_alsoBesideAVariableOfTheFormerAddress() {
    String uri = PREVIOUS + "redis.uri=redis://${HOLDFAST_LOCK_PREVIOUS_REDIS_HOST}";

    withVariables(
            toNewServer(OLD_PREFIX, uri),
            Map.of(
                "HOLDFAST_LOCK_PREVIOUS_KEYPREFIX", "",
                "HOLDFAST_LOCK_PREVIOUS_REDIS_URI", "",
                "HOLDFAST_LOCK_PREVIOUS_REDIS_HOST", "old"))
        .run(MovingTest::assertDoesNotMove);
  }

  @Test
  void misspeltAddress_thatAVariableEmpties_isAccepted() {
    withVariables(
            toNewServer(PREVIOUS + "redis.url=redis://old"),
            Map.of("HOLDFAST_LOCK_PREVIOUS_REDIS_URL", ""))
        .run(MovingTest::assertDoesNotMove);
  }

  @Test
  void variablesOfAKubernetesService_areAccepted() {
    withVariables(
            toNewServer(),
            Map.of(
                "HOLDFAST_LOCK_PREVIOUS_SERVICE_HOST", "old",
                "HOLDFAST_LOCK_PREVIOUS_PORT", "tcp://old:6379"))
        .run(MovingTest::assertDoesNotMove);
  }

  // ---- refusals

  @ParameterizedTest
  @CsvSource({
    "previous.redis.url, redis://:secret@old",
    "previous.redis.host, old",
    "previous.uri, redis://:secret@old",
    "previous, redis://:secret@old",
    "previous.prefix, shop"
  })
  void misspeltMove_isRefusedWithoutItsValue(String name, String value, CapturedOutput output) {
    toNewServer("holdfast.lock.%s=%s".formatted(name, value))
        .run(context -> assertRefusedFor(context, name));

    assertThat(output).doesNotContain("secret");
  }

  @ParameterizedTest
  @ValueSource(strings = {"previous.redis.url", "previous.redis.host", "previous.uri", "previous"})
  void misspeltVariable_isRefused_alsoAfterAnEarlierMove(String name) {
    String variable = "HOLDFAST_LOCK_" + name.replace('.', '_').toUpperCase(Locale.ROOT);

    withVariables(toNewServer(PREVIOUS + "key-prefix="), Map.of(variable, "redis://old"))
        .run(context -> assertRefusedFor(context, name));
  }

  @Test
  void misspeltMove_toAQuorum_isRefused() {
    from(PREVIOUS + "uri=redis://old", "holdfast.lock.redlock.nodes=" + nodes())
        .run(context -> assertRefusedFor(context, "previous.uri"));
  }

  @Test
  void previousMastersAsAMap_areRefused() {
    toNewServer(PREVIOUS + "redlock.nodes.a=redis://old")
        .run(context ->
            assertRejected(context, PREVIOUS + "redlock.nodes is written as a map", "with commas"));
  }

  private static void assertRefusedFor(AssertableApplicationContext context, String name) {
    assertRejected(
        context,
        "no property holdfast.lock." + name + " ",
        name.endsWith(".url") ? PREVIOUS + "redis.uri" : "docs/options.md");
  }

  @Test
  void missingPrefix_isRefused() {
    toNewServer(oldUri())
        .run(context -> assertRejected(context, PREVIOUS + "key-prefix is missing", "'holdfast'"));
  }

  @Test
  void missingAddress_isRefused() {
    toNewServer(OLD_PREFIX)
        .run(context -> assertRejected(context, "has no address", PREVIOUS + "redis.uri"));
  }

  @Test
  void twoAddresses_areRefused() {
    toNewServer(OLD_PREFIX, oldUri(), PREVIOUS + "redlock.nodes=" + nodes())
        .run(context -> assertRejected(context, "both a Redis and a quorum", "Set one of"));
  }

  @Test
  void samePlace_isRefusedHoweverTheCurrentSideIsNamed() {
    ApplicationContextRunner moving =
        from(OLD_PREFIX, PREVIOUS + "redis.uri=" + servers.get(0).uri());
    for (ApplicationContextRunner same :
        List.of(
            moving.withPropertyValues("holdfast.lock.redis.uri=" + servers.get(0).uri()),
            moving.withPropertyValues("holdfast.lock.redlock.nodes=" + nodes()),
            withRedisOfBoot(moving, servers.get(0).port()))) {
      same.run(context -> assertRejected(context, "with the same key prefix", "moving.md"));
    }
  }

  @Test
  void invalidPreviousUri_namesThePreviousPropertyWithoutThePassword(CapturedOutput output) {
    toNewServer(OLD_PREFIX, PREVIOUS + "redis.uri=rediz://:secret@old")
        .run(context -> assertRejected(context, "The previous side", PREVIOUS + "redis.*"));

    assertThat(output).doesNotContain("secret");
  }

  @ParameterizedTest
  @CsvSource({
    "redis.uri=redis://a;redis://b, previous.redis.cluster-nodes",
    "redlock.nodes=redis://a;redis://b, previous.redis.cluster-nodes",
    "redlock.nodes=redis://a, previous.redlock.nodes. A valid list"
  })
  void invalidPreviousAddress_namesOnlyPreviousProperties(String property, String advice) {
    toNewServer(OLD_PREFIX, PREVIOUS + property)
        .run(context -> assertOnlyPreviousPropertiesAreNamed(context, advice));
  }

  @Test
  void leaseTimeThatThePreviousQuorumRefuses_namesThePreviousLimits() {
    toNewServer(OLD_PREFIX, PREVIOUS + "redlock.nodes=" + nodes())
        .withPropertyValues(PREVIOUS + "redlock.longest-lease-time=1s")
        .run(context ->
            assertOnlyPreviousPropertiesAreNamed(context, "previous.redlock that limits"));
  }

  @Test
  void previousSentinelThatRejectsTheLogin_namesThePreviousPassword() {
    try (InMemorySentinel guarded =
            InMemorySentinel.builder().monitor("main", redis().port(), 1).start();
        RespClient admin = RespClient.connect(guarded.port())) {
      admin.command("ACL", "SETUSER", "default", ">s3cret");
      String uri = "redis-sentinel://127.0.0.1:%s#main".formatted(guarded.port());
      ApplicationContextRunner moving = toNewServer(OLD_PREFIX, PREVIOUS + "redis.uri=" + uri);
      String password = PREVIOUS + "redis.sentinel.password";

      moving
          .withPropertyValues(
              PREVIOUS + "redis.connect-timeout=5s", "holdfast.lock.redis.connect-timeout=5s")
          .run(context -> assertOnlyPreviousPropertiesAreNamed(context, password));
      moving.withPropertyValues(password + "=s3cret").run(MovingTest::assertHeldOnBothSides);
    }
  }

  private static void assertOnlyPreviousPropertiesAreNamed(
      AssertableApplicationContext context, String advice) {
    assertThat(context).hasFailed();
    assertThat(context.getStartupFailure().getCause().getMessage())
        .contains(advice)
        .doesNotContain("holdfast.lock.red", "ConnectionDetails");
  }

  @Test
  void wrongPreviousPassword_namesThatSideWithoutThePassword(CapturedOutput output) {
    toNewServer(OLD_PREFIX, oldUri().replace("://", "://nobody:secret@"))
        .run(context ->
            assertThat(context)
                .getFailure()
                .hasStackTraceContaining("The previous side of the move"));

    assertThat(output).doesNotContain("secret");
  }

  @Test
  void previousRedis_thatStartsLate_isAwaited(CapturedOutput output) {
    InMemoryRedis stopped = InMemoryRedis.start();
    stopped.close();
    CompletableFuture<InMemoryRedis> started =
        CompletableFuture.supplyAsync(() -> {
          await()
              .atMost(Duration.ofMinutes(1))
              .until(() -> output.toString().contains("no connection to " + stopped.uri()));
          return InMemoryRedis.builder().port(stopped.port()).start();
        });

    toNewServer(OLD_PREFIX, PREVIOUS + "redis.uri=" + stopped.uri())
        .run(context -> assertThat(context).hasNotFailed());

    started.join().close();
  }

  // ---- warnings

  @Test
  void hazardOfThePreviousRedis_isSilencedByThePropertyThatItNames(CapturedOutput output) {
    String old = servers.get(1).uri();
    ApplicationContextRunner moving = toNewServer(OLD_PREFIX, PREVIOUS + "redis.uri=" + old);
    String warning = "Unsafe Redis configuration at " + old + ": persistence";
    moving.run(context -> {});
    Matcher advice =
        Pattern.compile(Pattern.quote(warning) + ".* acceptedHazards \\((.+)\\)")
            .matcher(output.toString());
    assertThat(advice.find()).isTrue();

    moving.withPropertyValues(advice.group(1) + "=persistence").run(context -> {});

    assertThat(output).containsOnlyOnce(warning);
  }

  @Test
  void hazardOfTheCurrentRedis_namesTheCurrentProperty(CapturedOutput output) {
    toNewServer(OLD_PREFIX, oldUri(), PREVIOUS + "redis.hazards=off").run(context -> {});

    assertThat(output.toString().lines())
        .filteredOn(line -> line.contains("configuration at " + servers.get(0).uri()))
        .singleElement()
        .asString()
        .endsWith("(holdfast.lock.redis.accepted-hazards).");
  }

  @Test
  void previousSettingsWithoutAMove_areNamed(CapturedOutput output) {
    application().withPropertyValues(PREVIOUS + "redis.ssl.bundle=old").run(context -> {});

    assertThat(output).contains("does not use " + PREVIOUS + "redis.ssl.bundle");
  }

  @Test
  void ownClient_whichDoesNotMove_isNamed(CapturedOutput output) {
    bare()
        .withPropertyValues(OLD_PREFIX, oldUri())
        .withBean(LockClient.class, () -> connect(servers.get(0).uri()))
        .run(context -> {});

    assertThat(output).contains("does not use " + PREVIOUS + "key-prefix");
  }

  @Test
  void wrongPreviousPrefix_isNamed(CapturedOutput output) {
    toNewServer(PREVIOUS + "key-prefix=shpo", oldUri())
        .run(context ->
            await()
                .untilAsserted(
                    () -> assertThat(output).contains("No other client uses", "'shpo'")));
  }
}
