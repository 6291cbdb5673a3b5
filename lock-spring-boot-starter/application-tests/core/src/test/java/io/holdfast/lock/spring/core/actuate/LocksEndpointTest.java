package io.holdfast.lock.spring.core.actuate;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.LeaderElection.Candidacy;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LossReason;
import io.holdfast.lock.spring.DistributedJob;
import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.actuate.LocksEndpointAutoConfiguration;
import io.holdfast.lock.spring.core.LockFixture;
import io.lettuce.core.RedisClient;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.actuate.audit.AuditEvent;
import org.springframework.boot.actuate.audit.AuditEventRepository;
import org.springframework.boot.actuate.audit.InMemoryAuditEventRepository;
import org.springframework.boot.actuate.audit.listener.AuditListener;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.json.JsonParserFactory;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** The actuator endpoint over HTTP. */
@Tag("ci")
class LocksEndpointTest extends LockFixture {

  /** The auto-configuration that this test replaces. */
  private static final String EXCLUDED =
      "org.springframework.boot.actuate.autoconfigure.audit.AuditAutoConfiguration";

  private static final String EXPOSED = "management.endpoints.web.exposure.include=locks";
  private static final String UNRESTRICTED = "management.endpoint.locks.access=UNRESTRICTED";

  /** The server may be slow on a busy machine. */
  private static ConfigurableApplicationContext readOnly;

  private static ConfigurableApplicationContext unrestricted;

  /**
   * An application with an audit trail. Spring Boot's own audit configuration fails without Spring
   * Security.
   */
  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  @EnableScheduling
  static class Application {

    @Bean
    AuditEventRepository auditEvents() {
      return new InMemoryAuditEventRepository();
    }

    @Bean
    Work work() {
      return new Work();
    }

    @Bean
    AuditListener auditListener(AuditEventRepository repository) {
      return new AuditListener(repository);
    }
  }

  /** Has two locked methods, one of which is a job that runs once. */
  static class Work {

    @DistributedLock("first")
    public void first() {}

    @Scheduled(fixedDelayString = "P1D")
    @DistributedJob("second")
    public void second() {}

    public void unlocked() {
      first();
    }
  }

  @BeforeAll
  static void startApplications() {
    readOnly = start();
    unrestricted = start(UNRESTRICTED);
  }

  @AfterAll
  static void stopApplications() {
    unrestricted.close();
    readOnly.close();
  }

  private static ConfigurableApplicationContext start(String... properties) {
    return new SpringApplicationBuilder(Application.class)
        .web(WebApplicationType.SERVLET)
        .properties(longTimeouts())
        .properties(
            "server.port=0",
            "server.address=127.0.0.1",
            "spring.main.banner-mode=off",
            "spring.application.name=shop",
            "holdfast.lock.key-prefix=holdfast",
            "holdfast.lock.mistakes=warn",
            "spring.autoconfigure.exclude=" + EXCLUDED,
            "holdfast.lock.redis.uri=" + redis().uri(),
            EXPOSED)
        .properties(properties)
        .run();
  }

  /** An HTTP response. */
  private record Response(int status, String body) {

    Map<String, Object> json() {
      return JsonParserFactory.getJsonParser().parseMap(body);
    }

    @SuppressWarnings("unchecked") // JSON has no types.
    List<Map<String, Object>> list(String name) {
      return (List<Map<String, Object>>) json().get(name);
    }

    @SuppressWarnings("unchecked") // JSON has no types.
    Map<String, Object> map(String name) {
      return (Map<String, Object>) json().get(name);
    }
  }

  private static Response call(ConfigurableApplicationContext on, String method, String path)
      throws Exception {
    String port = on.getEnvironment().getRequiredProperty("local.server.port");
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/actuator/locks" + path))
            .method(method, HttpRequest.BodyPublishers.noBody())
            .build();
    HttpResponse<String> response =
        HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    return new Response(response.statusCode(), response.body());
  }

  /** Repeats a check, because a response omits a holder that takes more than 500 ms to reply. */
  private static void assertWithAllReplies(ThrowingRunnable check) {
    Awaitility.await().pollDelay(Duration.ZERO).untilAsserted(check);
  }

  private static Lease hold(ConfigurableApplicationContext in, String name) throws Exception {
    return in.getBean(LockClient.class).lock(name).acquire();
  }

  @Test
  void locks_countsTheAnnotatedMethods() throws Exception {
    assertThat(call(readOnly, "GET", "").json()).containsEntry("lockedMethods", 2);
  }

  @Test
  void locks_listsTheMistakes() throws Exception {
    assertThat(call(readOnly, "GET", "").list("mistakes"))
        .singleElement()
        .satisfies(mistake ->
            assertThat(mistake)
                .containsEntry("id", "self-call:" + Work.class.getName() + ".unlocked")
                .containsKeys("problem", "cure"));
  }

  @Test
  void jobs_showTheLastRunOfAnyInstance() {
    assertWithAllReplies(() -> {
      Map<String, Object> job = call(unrestricted, "GET", "?jobs=true").list("jobs").get(0);
      assertThat(job)
          .containsEntry("name", "second")
          .containsEntry("schedules", List.of("fixedDelay PT24H"))
          .containsKey("lastSuccess");
      Map<?, ?> run = (Map<?, ?>) job.get("lastRun");
      assertThat(run.get("result")).isEqualTo("SUCCEEDED");
      assertThat((String) run.get("instance")).startsWith("shop@");
      assertThat(Instant.parse((String) run.get("startedAt"))).isBefore(Instant.now());
      assertThat(Duration.parse((String) run.get("duration")).isNegative()).isFalse();
    });
  }

  @Test
  void locks_listsTheLeasesOfThisProcess() throws Exception {
    try (Lease lease = hold(readOnly, "endpoint:held")) {
      List<Map<String, Object>> held = call(readOnly, "GET", "").list("held");

      assertThat(held)
          .filteredOn("lock", "endpoint:held")
          .singleElement()
          .satisfies(entry -> {
            assertThat(entry).containsEntry("fencingToken", lease.fencingToken());
            assertThat(entry).containsEntry("state", "HELD");
            assertThat(Duration.parse((String) entry.get("heldFor"))).isPositive();
            assertThat(Duration.parse((String) entry.get("validity"))).isPositive();
          });
    }
  }

  @Test
  void retainedLock_isListed_andReportedAsRetainedInRedis() throws Exception {
    LockOptions retained = LockOptions.builder().retain(Duration.ofMinutes(1)).build();
    String name = "endpoint:retained";
    readOnly.getBean(LockClient.class).lock(name, retained).acquire().release();

    assertThat(call(readOnly, "GET", "").json()).containsEntry("retained", List.of(name));
    assertWithAllReplies(() ->
        assertThat(call(readOnly, "GET", "/" + name).map("inRedis"))
            .containsEntry("retained", true));
  }

  @Test
  void locks_listsTheWaitersOfThisProcess() throws Exception {
    Lease elsewhere = holdElsewhere("endpoint:awaited");
    CompletableFuture<Lease> wanted =
        readOnly
            .getBean(LockClient.class)
            .lock("endpoint:awaited")
            .acquireAsync()
            .toCompletableFuture();

    Awaitility.await()
        .untilAsserted(() ->
            assertThat(call(readOnly, "GET", "").list("waiting"))
                .filteredOn("lock", "endpoint:awaited")
                .singleElement()
                .satisfies(entry -> assertThat(entry).containsEntry("count", 1)));

    elsewhere.close();
    wanted.join().close();
  }

  @Test
  void lock_showsItsStateInRedis() throws Exception {
    Lease lease = hold(readOnly, "endpoint:order/7");
    CompletableFuture<Lease> waiter =
        unrestricted
            .getBean(LockClient.class)
            .lock("endpoint:order/7")
            .acquireAsync()
            .toCompletableFuture();

    Awaitility.await()
        .untilAsserted(() -> {
          Map<String, Object> seen = call(readOnly, "GET", "/endpoint:order/7").map("inRedis");
          assertThat((String) seen.get("owner")).startsWith("shop@");
          assertThat(Duration.parse((String) seen.get("remaining"))).isPositive();
          assertThat(Duration.parse((String) seen.get("heldFor"))).isPositive();
          assertThat(seen).containsEntry("fencingToken", lease.fencingToken());
          assertThat((Long) seen.get("highestFencingToken"))
              .isGreaterThanOrEqualTo(lease.fencingToken());
          assertThat((List<?>) seen.get("waiters")).hasSize(1);
        });

    lease.close();
    waiter.join().close();
  }

  @Test
  void freeLock_hasNoOwner() throws Exception {
    Response response = call(readOnly, "GET", "/endpoint:free");

    assertThat(response.status()).isEqualTo(200);
    assertThat(response.map("inRedis")).containsEntry("owner", null);
  }

  @Test
  void responses_doNotContainTheSecretToken() throws Exception {
    try (Lease lease = hold(readOnly, "endpoint:secret")) {
      String value;
      RedisClient raw = RedisClient.create(redis().uri());
      try {
        value = raw.connect().sync().get("holdfast:{endpoint:secret}");
      } finally {
        raw.shutdown();
      }
      String token = value.substring(0, value.indexOf('@'));

      assertThat(lease.isHeld()).isTrue();
      assertThat(token).hasSizeGreaterThan(20);
      assertThat(call(readOnly, "GET", "").body()).doesNotContain(token);
      assertThat(call(readOnly, "GET", "/endpoint:secret").body()).doesNotContain(token);
    }
  }

  @Test
  void delete_byDefault_isNotAllowed() throws Exception {
    try (Lease lease = hold(readOnly, "endpoint:kept")) {
      assertThat(call(readOnly, "DELETE", "/endpoint:kept").status()).isEqualTo(405);
      assertThat(lease.isHeld()).isTrue();
    }
  }

  @Test
  void delete_releasesTheLockAndNotifiesItsHolder() throws Exception {
    Lease lease = hold(readOnly, "endpoint:stuck");
    CompletableFuture<LossReason> reason = new CompletableFuture<>();
    lease.onLost(lost -> reason.complete(lost.reason()));

    Response response = call(unrestricted, "DELETE", "/endpoint:stuck");

    assertThat(response.status()).isEqualTo(200);
    assertThat(response.json()).containsEntry("outcome", "FREED");
    assertThat((String) response.json().get("owner")).startsWith("shop@");
    assertThat((Long) response.json().get("fencingToken")).isGreaterThan(lease.fencingToken());
    // Redis also notifies the holder that the key has changed, and either message may arrive first.
    assertThat(reason.join()).isIn(LossReason.TAKEN_AWAY, LossReason.GONE);
  }

  @Test
  void delete_withAWaiter_handsTheLockOver() throws Exception {
    try (Lease lease = hold(readOnly, "endpoint:next")) {
      CompletableFuture<Lease> waiter =
          unrestricted
              .getBean(LockClient.class)
              .lock("endpoint:next")
              .acquireAsync()
              .toCompletableFuture();
      Awaitility.await()
          .until(() -> call(readOnly, "GET", "/endpoint:next").body().contains("waited"));

      Response response = call(unrestricted, "DELETE", "/endpoint:next");

      assertThat(response.json()).containsEntry("outcome", "HANDED_OVER");
      try (Lease next = waiter.join()) {
        assertThat(next.fencingToken()).isGreaterThan((Long) response.json().get("fencingToken"));
        assertThat(lease.fencingToken()).isLessThan(next.fencingToken());
      }
    }
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void delete_isLoggedAndAudited(CapturedOutput output) throws Exception {
    try (Lease lease = hold(readOnly, "endpoint:audited")) {
      assertThat(lease.isHeld()).isTrue();
      call(unrestricted, "DELETE", "/endpoint:audited");
    }

    List<AuditEvent> events =
        unrestricted
            .getBean(AuditEventRepository.class)
            .find("anonymous", null, "LOCK_FORCE_RELEASE");
    assertThat(events)
        .filteredOn(event -> event.getData().get("lock").equals("endpoint:audited"))
        .singleElement()
        .satisfies(event ->
            assertThat(event.getData())
                .containsEntry("outcome", "FREED")
                .containsKeys("owner", "fencingToken"));
    assertThat(output).contains("anonymous force-released lock 'endpoint:audited' held by shop@");
  }

  @Test
  void locksOfAll_includeThoseOfOtherProcesses() throws Exception {
    try (Lease elsewhere = holdElsewhere("all:elsewhere");
        Lease here = hold(readOnly, "all:here")) {
      assertWithAllReplies(() -> {
        Response response = call(readOnly, "GET", "?all=true&prefix=all:");

        assertThat(response.list("locks"))
            .extracting("lock")
            .containsExactly("all:elsewhere", "all:here");
        assertThat(response.list("locks").get(1).toString())
            .contains("type=MUTEX", "owner=shop@", "fencingToken=" + here.fencingToken());
        assertThat(response.json())
            .containsEntry("hasMore", false)
            .containsEntry("writable", false)
            .containsKeys("clientsAsked", "clientsAnswered");
      });
      assertThat(elsewhere.isHeld()).isTrue();
    }
  }

  @Test
  void locksOfAll_areFilteredBeforeTheLimit_andNameTheirSource() throws Exception {
    try (Lease first = hold(readOnly, "filter:a");
        Lease second = hold(readOnly, "filter:b")) {
      assertWithAllReplies(() -> {
        Response response = call(readOnly, "GET", "?all=true&prefix=filter:&limit=1&filter=R:B");

        assertThat(response.list("locks")).extracting("lock").containsExactly(second.lockName());
        assertThat(response.json())
            .containsEntry("service", "shop")
            .containsEntry("redis", redis().uri())
            .containsEntry("keyPrefix", "holdfast");
      });
      assertThat(call(readOnly, "GET", "?all&contended&prefix=" + first.lockName()).list("locks"))
          .isEmpty();
    }
  }

  @Test
  @Tag("slow")
  void responsesForThePage_ignoreTheJsonSettingsOfTheApplication() throws Exception {
    try (ConfigurableApplicationContext application =
            start(
                UNRESTRICTED,
                "spring.jackson.property-naming-strategy=UPPER_SNAKE_CASE",
                "spring.jackson.default-property-inclusion=non_empty");
        Lease lease = hold(application, "json:a")) {
      assertWithAllReplies(() ->
          assertThat(call(application, "GET", "?all=true&prefix=json:").body())
              .contains(
                  "\"clientsAsked\":", "\"waiters\":[]", "\"waitsFor\":[]", "\"remaining\":\"PT"));
      assertThat(call(application, "DELETE", "/" + lease.lockName()).json())
          .containsEntry("outcome", "FREED");
    }
  }

  @Test
  @Tag("slow")
  void duringAMove_listsAndReleasesTheLocksOfBothSides() throws Exception {
    try (ConfigurableApplicationContext moving =
            start(
                UNRESTRICTED,
                "holdfast.lock.key-prefix=moved",
                "holdfast.lock.previous.key-prefix=holdfast",
                "holdfast.lock.previous.redis.uri=" + redis().uri(),
                "holdfast.lock.previous.redis.request-timeout=30s",
                "holdfast.lock.previous.redis.connect-timeout=2m");
        Lease old = hold(readOnly, "move:old");
        Lease own = hold(moving, "move:own")) {
      assertWithAllReplies(() ->
          assertThat(call(moving, "GET", "?all=true&prefix=move:").list("locks"))
              .extracting("lock")
              .containsExactly(old.lockName(), own.lockName()));
      assertThat(call(moving, "GET", "?jobs=true").list("jobs").get(0)).containsKey("lastRun");

      for (Lease lease : List.of(old, own)) {
        String path = "/" + lease.lockName();
        assertThat(call(moving, "DELETE", path).json()).containsEntry("outcome", "FREED");
        assertThat(call(moving, "GET", path).map("inRedis")).containsEntry("owner", null);
      }
    }
  }

  @Test
  void locksOfAll_withoutAValue_areReturnedToo() throws Exception {
    assertThat(call(unrestricted, "GET", "?all").json()).containsEntry("writable", true);
  }

  @Test
  void locksOfAll_withAnInvalidLimit_returns400() throws Exception {
    assertThat(call(readOnly, "GET", "?all=true&limit=0").status()).isEqualTo(400);
  }

  @Test
  void page_isHtml() throws Exception {
    assertThat(call(readOnly, "GET", "?html=true").body())
        .startsWith("<!DOCTYPE html>")
        .contains("<title>Locks</title>");
  }

  @Test
  void delete_byNameAndOwner_releasesOnlyWhatThisOwnerHolds() throws Exception {
    String name = "endpoint:a//b;%";
    try (Lease lease = hold(readOnly, name)) {
      String query = "?name=" + URLEncoder.encode(name, StandardCharsets.UTF_8) + "&owner=";
      assertThat(call(unrestricted, "DELETE", query + "somebody").status()).isEqualTo(404);
      assertThat(lease.isHeld()).isTrue();

      String owner = readOnly.getBean(LockClient.class).admin().inspect(name).owner();
      Response response =
          call(unrestricted, "DELETE", query + URLEncoder.encode(owner, StandardCharsets.UTF_8));
      assertThat(response.json()).containsEntry("outcome", "FREED").containsEntry("owner", owner);
    }
  }

  @Test
  void delete_withoutAName_returns400() throws Exception {
    assertThat(call(unrestricted, "DELETE", "").status()).isEqualTo(400);
  }

  @Test
  void delete_ofAFreeLock_returns404() throws Exception {
    assertThat(call(unrestricted, "DELETE", "/endpoint:free").status()).isEqualTo(404);
  }

  @Test
  void delete_ofAnElectionByItsName_freesNothingAndSaysHowToFreeIt() throws Exception {
    String name = "endpoint:poller";
    CompletableFuture<Lease> term = new CompletableFuture<>();
    try (Candidacy leader = rival().election(name).campaign(term::complete)) {
      term.join();

      Response refused = call(unrestricted, "DELETE", "/" + name);

      assertThat(refused.status()).isEqualTo(404);
      assertThat(refused.json()).containsEntry("outcome", "NOT_HELD");
      assertThat(leader.term()).contains(term.join());
      String reason = (String) refused.json().get("reason");
      assertThat(reason).startsWith("An election of that name is held by ");
      assertThat(call(unrestricted, "DELETE", reason.substring(reason.indexOf('?'))).status())
          .isEqualTo(200);
    }
  }

  @Test
  void delete_ofAMutexAsAnotherType_namesTheMutex() throws Exception {
    try (Lease lease = hold(readOnly, "endpoint:typed")) {
      Response refused = call(unrestricted, "DELETE", "?name=endpoint:typed&type=SEMAPHORE");

      assertThat((String) refused.json().get("reason"))
          .startsWith("A mutex")
          .endsWith("type=MUTEX");
      assertThat(lease.isHeld()).isTrue();
    }
  }

  @Test
  void invalidName_returns400() throws Exception {
    assertThat(call(unrestricted, "DELETE", "/" + "x".repeat(513)).status()).isEqualTo(400);
    assertThat(call(unrestricted, "GET", "/" + "x".repeat(513)).status()).isEqualTo(400);
  }

  private static ApplicationContextRunner runner() {
    return application()
        .withConfiguration(AutoConfigurations.of(LocksEndpointAutoConfiguration.class));
  }

  @Test
  void endpoint_ifNotExposed_isMissing() {
    runner()
        .withPropertyValues("management.endpoints.web.exposure.include=health")
        .run(context -> assertThat(context).doesNotHaveBean("locksEndpoint"));
  }

  @Test
  void endpoint_ifExposed_exists() {
    runner()
        .withPropertyValues(EXPOSED)
        .run(context -> assertThat(context).hasBean("locksEndpoint").hasBean("locksWebEndpoint"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "management.endpoints.access.default=UNRESTRICTED",
        "management.endpoint.locks.enabled=true"
      })
  void delete_withAnotherSwitchThanItsOwnAccess_isNotAllowed(String setting) throws Exception {
    try (ConfigurableApplicationContext application = start(setting);
        Lease held = holdElsewhere("endpoint:guarded")) {
      assertThat(call(application, "DELETE", "/" + held.lockName()).status()).isEqualTo(405);
      assertThat(isFree(held.lockName())).isFalse();
    }
  }

  @Test
  void endpoint_overJmxOnly_cannotForceReleases() {
    runner()
        .withPropertyValues(
            "spring.jmx.enabled=true", "management.endpoints.jmx.exposure.include=locks")
        .run(context ->
            assertThat(context).hasBean("locksEndpoint").doesNotHaveBean("locksWebEndpoint"));
  }

  @Test
  void endpoint_withoutTheActuator_isMissing() {
    runner()
        .withClassLoader(new FilteredClassLoader("org.springframework.boot.actuate"))
        .withPropertyValues(EXPOSED)
        .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean("locksEndpoint"));
  }

  @Test
  void endpoint_withoutLocks_isMissing() {
    runner()
        .withPropertyValues(EXPOSED, "holdfast.lock.enabled=false")
        .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean("locksEndpoint"));
  }

  @Test
  @Tag("slow")
  void lock_withoutRedis_showsTheStateOfThisProcess() throws Exception {
    // Each call waits for the request timeout.
    try (ConfigurableApplicationContext application =
        start(UNRESTRICTED, "holdfast.lock.redis.request-timeout=1s")) {
      redis().stop();
      try {
        Response response = call(application, "GET", "/endpoint:away");
        assertThat(response.status()).isEqualTo(200);
        assertThat(response.json()).containsEntry("inRedis", null);
        assertThat((String) response.json().get("unavailable")).contains("endpoint:away");
        assertThat(call(application, "DELETE", "/endpoint:away").status()).isEqualTo(503);
      } finally {
        redis().resume();
      }
    }
  }
}
