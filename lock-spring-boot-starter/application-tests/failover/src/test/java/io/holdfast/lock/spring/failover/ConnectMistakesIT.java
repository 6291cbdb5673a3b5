package io.holdfast.lock.spring.failover;

import static io.holdfast.lock.spring.failover.SecuredRedis.Kind.CLUSTER;
import static io.holdfast.lock.spring.failover.SecuredRedis.Kind.ONE_REDIS;
import static io.holdfast.lock.spring.failover.SecuredRedis.Kind.QUORUM;
import static io.holdfast.lock.spring.failover.SecuredRedis.Kind.SENTINEL;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.spring.autoconfigure.LockSetupException;
import io.holdfast.lock.spring.failover.ConnectAttempt.Style;
import io.holdfast.lock.spring.failover.ConnectAttempt.Trust;
import io.holdfast.lock.spring.failover.SecuredRedis.Kind;
import io.holdfast.server.embedded.TlsCertificate;
import io.holdfast.server.testing.FreePort;
import io.holdfast.server.testing.RealRedis;
import io.holdfast.server.testing.RespClient;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The usual mistakes of a first connection, on each deployment and in each style of settings.
 *
 * <p>The connect timeout is ten minutes unless a row shortens it, and a row has two minutes. So a
 * row fails if the client waits for the timeout.
 */
@DisplayName("[real] A wrong connection")
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@Tag("ci")
@TestMethodOrder(OrderAnnotation.class)
class ConnectMistakesIT {

  private static final String WRONG_PASSWORD = "wr0ng-s3cret";
  private static final String STORE_PASSWORD = "st0re-s3cret";
  private static final String WRONGPASS = "said WRONGPASS: check the user name and password";
  private static final String NOPERM = "said NOPERM: allow the user the commands and keys";
  private static final String STORE = "(?i)trust store|could not load store";

  private static final TlsCertificate CERTIFICATE = TlsCertificate.selfSigned("127.0.0.1");
  private static final TlsCertificate ANOTHER = TlsCertificate.selfSigned("127.0.0.1");
  private static final List<SecuredRedis> DEPLOYMENTS = new ArrayList<>();
  private static final Map<Kind, List<Integer>> PLAIN_PORTS = new ConcurrentHashMap<>();
  private static final Map<Kind, List<Integer>> TLS_PORTS = new ConcurrentHashMap<>();
  private static final Map<Kind, List<Integer>> MUTUAL_TLS_PORTS = new ConcurrentHashMap<>();

  private static Path trustStore;

  /**
   * A row of the table.
   *
   * @param expected a regular expression for a part of the message
   * @param kinds the deployments on which the mistake can be made; none stands for all
   */
  private record Mistake(
      String name, Consumer<ConnectAttempt> change, String expected, List<Kind> kinds) {

    Mistake(String name, Consumer<ConnectAttempt> change, String expected, Kind... kinds) {
      this(name, change, expected, List.of(kinds.length == 0 ? Kind.values() : kinds));
    }
  }

  /** No retry can succeed after these mistakes. */
  private static List<Mistake> permanentMistakes() {
    return List.of(
        new Mistake("wrong password", it -> it.password = WRONG_PASSWORD, WRONGPASS),
        new Mistake("no password", it -> it.password = "", "said NOAUTH: give the client a user"),
        new Mistake("wrong user", it -> it.user = "nobody", WRONGPASS),
        new Mistake("a user without rights", it -> it.user = "guest", NOPERM),
        new Mistake(
            "a user without scripts",
            it -> it.user = "reader",
            NOPERM,
            ONE_REDIS,
            SENTINEL,
            CLUSTER),
        new Mistake(
            "no such database",
            it -> it.database = 99,
            "DB index is out of range",
            ONE_REDIS,
            SENTINEL,
            QUORUM),
        new Mistake(
            "no password for the Sentinels",
            it -> it.sentinelPassword = "",
            "said NOAUTH: Sentinels have their own user name and password",
            SENTINEL),
        new Mistake(
            "wrong name of the master",
            it -> it.masterName = "mymaster",
            "knows no master named 'mymaster'",
            SENTINEL),
        new Mistake(
            "the master's port for a Sentinel",
            it -> it.ports = PLAIN_PORTS.get(ONE_REDIS),
            "is not a Sentinel",
            SENTINEL),
        new Mistake(
            "a Sentinel's port for the master",
            it -> it.ports = PLAIN_PORTS.get(SENTINEL),
            "is a Sentinel; write redis-sentinel://",
            ONE_REDIS),
        new Mistake(
            "a server that is no cluster",
            it -> it.ports = PLAIN_PORTS.get(ONE_REDIS),
            "is not a cluster",
            CLUSTER),
        new Mistake(
            "two of three masters refuse the password",
            it -> it.user = "minority",
            WRONGPASS,
            QUORUM),
        new Mistake(
            "an unknown certificate authority",
            it -> useTls(it, ANOTHER.file(), null),
            "its certificate is not signed by an authority that this client trusts"),
        new Mistake(
            "no client certificate",
            it -> {
              useTls(it, CERTIFICATE.file(), null);
              it.ports = MUTUAL_TLS_PORTS.get(it.kind);
            },
            "it requires a client certificate"),
        new Mistake("no password for the trust store", it -> useTls(it, trustStore, ""), STORE),
        new Mistake(
            "wrong password of the trust store",
            it -> useTls(it, trustStore, WRONG_PASSWORD),
            STORE),
        new Mistake(
            "a PEM file as the trust store",
            it -> useTls(it, CERTIFICATE.file(), STORE_PASSWORD),
            STORE));
  }

  /** These mistakes look like a Redis or a sidecar that is still starting. */
  private static List<Mistake> mistakesThatLookLikeAStart() {
    return List.of(
        new Mistake(
            "wrong port",
            it -> it.ports = it.ports.stream().map(port -> FreePort.next()).toList(),
            "connection refused\\); check that Redis runs there and listens on that port"),
        new Mistake(
            "no TLS for a port with TLS",
            it -> it.ports = TLS_PORTS.get(it.kind),
            "a port with TLS needs rediss://",
            ONE_REDIS,
            CLUSTER,
            QUORUM),
        new Mistake(
            "no TLS for a port with TLS",
            it -> it.ports = TLS_PORTS.get(it.kind),
            "a port with TLS needs rediss-sentinel://",
            SENTINEL),
        new Mistake(
            "TLS for a plain port",
            it -> it.trust = new Trust(CERTIFICATE.file(), null),
            "rediss(-sentinel)?://127.0.0.1.*speaks? TLS"),
        new Mistake(
            "wrong password, and a node that is down",
            it -> {
              it.password = WRONG_PASSWORD;
              it.ports = List.of(FreePort.next(), it.ports.get(0));
            },
            WRONGPASS,
            CLUSTER));
  }

  private static void useTls(ConnectAttempt attempt, Path trusted, String password) {
    attempt.ports = TLS_PORTS.get(attempt.kind);
    attempt.trust = new Trust(trusted, password);
  }

  @BeforeAll
  static void start(@TempDir Path folder) throws Exception {
    // In parallel, because a cluster waits two seconds before it serves.
    ExecutorService executor = Executors.newCachedThreadPool();
    List<Future<?>> started = new ArrayList<>();
    for (Kind kind : Kind.values()) {
      SecuredRedis plain = new SecuredRedis(kind, null);
      SecuredRedis tls = new SecuredRedis(kind, CERTIFICATE);
      SecuredRedis mutualTls = new SecuredRedis(kind, CERTIFICATE).requiringClientCertificates();
      DEPLOYMENTS.addAll(List.of(plain, tls, mutualTls));
      started.add(executor.submit(() -> PLAIN_PORTS.put(kind, startWithUsers(plain))));
      started.add(executor.submit(() -> TLS_PORTS.put(kind, tls.startWithoutReplica())));
      started.add(
          executor.submit(() -> MUTUAL_TLS_PORTS.put(kind, mutualTls.startWithoutReplica())));
    }
    executor.shutdown();
    for (Future<?> deployment : started) {
      deployment.get();
    }
    writeTrustStore(folder);
  }

  private static List<Integer> startWithUsers(SecuredRedis redis) {
    List<Integer> ports = redis.startWithoutReplica();
    redis.addUser(/* servers= */ 3, "guest", "+@connection");
    redis.addUser(/* servers= */ 3, "reader", "~* &* +@all -@scripting");
    redis.addUser(/* servers= */ 2, "majority", "~* &* +@all");
    redis.addUser(/* servers= */ 1, "minority", "~* &* +@all");
    return ports;
  }

  private static void writeTrustStore(Path folder) throws Exception {
    trustStore = folder.resolve("trusted.p12");
    try (InputStream pem = Files.newInputStream(CERTIFICATE.file());
        OutputStream file = Files.newOutputStream(trustStore)) {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      store.setCertificateEntry(
          "redis", CertificateFactory.getInstance("X.509").generateCertificate(pem));
      store.store(file, STORE_PASSWORD.toCharArray());
    }
  }

  @AfterAll
  static void stop() {
    DEPLOYMENTS.forEach(SecuredRedis::close);
  }

  /** Runs first, so that the rows with a short timeout find a warm JVM. */
  @TestFactory
  @Order(1)
  List<DynamicTest> start_withWorkingSettings_succeeds() {
    return run(
        List.of(
            new Mistake("none", it -> {}, ""),
            new Mistake("none, with TLS", it -> useTls(it, trustStore, STORE_PASSWORD), ""),
            new Mistake("one of three masters refuses", it -> it.user = "majority", "", QUORUM)),
        /* threads= */ 6,
        (attempt, style, expected) -> attempt.run(style));
  }

  @TestFactory
  List<DynamicTest> start_withAPermanentMistake_namesItBeforeTheTimeout() {
    return run(permanentMistakes(), /* threads= */ 6, ConnectMistakesIT::assertFailure);
  }

  @TestFactory
  List<DynamicTest> start_withAMistakeThatLooksLikeAStart_namesIt() {
    return run(
        mistakesThatLookLikeAStart(),
        /* threads= */ 18,
        (attempt, style, expected) -> {
          attempt.connectTimeout = Duration.ofSeconds(5);
          assertFailure(attempt, style, expected);
        });
  }

  @TestFactory
  List<DynamicTest> start_withoutFailFast_succeedsDespiteAMistake() {
    return run(
        List.of(
            new Mistake("wrong password", it -> it.password = WRONG_PASSWORD, ""),
            new Mistake("unknown authority", it -> useTls(it, ANOTHER.file(), null), "")),
        /* threads= */ 6,
        (attempt, style, expected) -> {
          attempt.failFast = false;
          attempt.run(style);
        });
  }

  /** Spring Boot refuses an SSL bundle that it cannot read, so only the builders get this far. */
  @ParameterizedTest
  @EnumSource
  void builder_withoutFailFast_startsDespiteAnUnreadableTrustStore(Kind kind) {
    ConnectAttempt attempt = new ConnectAttempt(kind, TLS_PORTS.get(kind));
    attempt.trust = new Trust(trustStore, WRONG_PASSWORD);
    attempt.failFast = false;

    assertThatNoException().isThrownBy(() -> attempt.run(Style.BUILDER));
  }

  @Test
  void quorum_whoseMastersHaveTooManyClients_waitsForThem() {
    try (RealRedis first = RealRedis.start();
        RealRedis second = RealRedis.start();
        RespClient onlyOfFirst = first.client();
        RespClient onlyOfSecond = second.client()) {
      onlyOfFirst.command("CONFIG", "SET", "maxclients", "1");
      onlyOfSecond.command("CONFIG", "SET", "maxclients", "1");
      ConnectAttempt attempt =
          new ConnectAttempt(QUORUM, List.of(first.port(), second.port(), FreePort.next()));
      attempt.password = "";
      attempt.connectTimeout = Duration.ofSeconds(1);

      assertFailure(attempt, Style.BUILDER, "fewer than 2 nodes were ready within 1 s");
    }
  }

  private static void assertFailure(ConnectAttempt attempt, Style style, String expected) {
    Throwable failure = catchThrowable(() -> attempt.run(style));

    assertThat(failure).isNotNull();
    assertThat(explanation(failure)).containsPattern(expected);
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      assertThat(cause.toString())
          .doesNotContain(SecuredRedis.PASSWORD, WRONG_PASSWORD, STORE_PASSWORD);
    }
  }

  /** Returns the message that Spring Boot's failure report shows. */
  private static String explanation(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof BackendException || cause instanceof LockSetupException) {
        return cause.getMessage();
      }
    }
    return failure.getMessage();
  }

  private interface Check {
    void run(ConnectAttempt attempt, Style style, String expected);
  }

  /** Starts the checks on their own threads, because most of them only wait. */
  private static List<DynamicTest> run(List<Mistake> mistakes, int threads, Check check) {
    ExecutorService executor = Executors.newFixedThreadPool(threads);
    List<DynamicTest> tests = new ArrayList<>();
    for (Mistake mistake : mistakes) {
      for (Kind kind : mistake.kinds) {
        for (Style style : Style.values()) {
          if (style.supports(kind)) {
            ConnectAttempt attempt = new ConnectAttempt(kind, PLAIN_PORTS.get(kind));
            mistake.change.accept(attempt);
            Future<?> result = executor.submit(() -> check.run(attempt, style, mistake.expected));
            String name = "%s, %s, %s".formatted(mistake.name, kind, style);
            tests.add(dynamicTest(name, () -> await(result, name)));
          }
        }
      }
    }
    executor.shutdown();
    return tests;
  }

  /** Maven's reports only number the rows, so the failure names its row. */
  private static void await(Future<?> result, String name) {
    try {
      Throwable failure = catchThrowable(() -> result.get(2, MINUTES));
      if (failure != null) {
        throw new AssertionError(name + ": " + failure, failure);
      }
    } finally {
      result.cancel(true);
    }
  }
}
