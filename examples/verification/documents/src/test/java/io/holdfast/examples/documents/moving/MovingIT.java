package io.holdfast.examples.documents.moving;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.examples.documents.moving.Place.Target;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.engine.locks.JobRecords;
import io.holdfast.lock.spi.JobUpdate;
import io.holdfast.lock.spring.autoconfigure.LockAutoConfiguration;
import io.holdfast.lock.spring.internal.lifecycle.RestartableLockClient;
import io.holdfast.server.testing.RealRedis;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import org.h2.tools.Server;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * Follows docs/moving.md with one process for each instance. With {@code -Dmoving.release=FOLDER},
 * the old instances run the jars of an earlier release: {@code lock-api.jar} and so on.
 */
@Tag("ci")
@DisplayName("Moving the locks [real]")
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@EnabledOnOs(OS.LINUX) // Its processes share the monotonic clock.
@Timeout(value = 30, unit = MINUTES)
class MovingIT {

  private static final String LEASE_TIME = "holdfast.lock.lease-time=5s";

  /**
   * Stands for the manual's minute. It outlasts a lease and the periodic copy of a job's record.
   */
  private static final int WAIT_SECONDS = 12;

  private final Place previous = Place.oneRedis();
  private final List<Instance> instances = new ArrayList<>();
  private Place current = previous;
  private Server database;
  private String daily;
  @TempDir private Path folder;

  @BeforeEach
  void startDatabase() throws SQLException {
    database = Server.createTcpServer("-tcpPort", "0", "-ifNotExists").start();
    jdbc().execute("CREATE TABLE counter (total BIGINT, calls BIGINT) AS VALUES (0, 0)");
    jdbc().execute("CREATE TABLE holdfast_fence (resource VARCHAR(512) PRIMARY KEY, token BIGINT)");
  }

  private String databaseUrl() {
    return "jdbc:h2:tcp://127.0.0.1:%s/mem:shop%1$s;DB_CLOSE_DELAY=-1"
        .formatted(database.getPort());
  }

  private JdbcTemplate jdbc() {
    return new JdbcTemplate(new DriverManagerDataSource(databaseUrl(), "sa", ""));
  }

  @AfterEach
  void stopAll() throws InterruptedException {
    for (Instance instance : instances) {
      instance.kill();
    }
    database.stop();
    current.close();
    previous.close();
  }

  @Test
  void moveToAQuorum_breaksNoPromise() throws Exception {
    Instance old = startOld(Target.QUORUM);

    Instance moving = replace(old, current.movingFrom(previous));
    Instance last = replace(moving, current.alone());

    assertNoBrokenPromise(last);
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void moveAndRollback_withACrashAndOutages_breakNoPromise(Target target) throws Exception {
    Instance old = startOld(target);

    Instance crashing = replace(old, current.movingFrom(previous));
    Instance moving = start(current.movingFrom(previous));
    crashing.kill();
    freeze(previous, moving);
    freeze(current, moving);
    moving.awaitMore(WAIT_SECONDS, "ran tick");
    Instance moved = replace(moving, current.alone());

    Instance movingBack = replace(moved, current.movingFrom(previous));
    movingBack.awaitMore(WAIT_SECONDS, "ran tick");
    Instance last = replace(movingBack, previous.alone());

    assertNoBrokenPromise(last);
    assertThat(moving.log()).contains("Locks are moving");
  }

  @Tag("slow")
  @Test
  void deploymentWithoutPrevious_breaksThePromises() throws Exception {
    Instance old = startOld(Target.QUORUM);

    replace(old, current.alone());

    assertThat(violations()).anyMatch(violation -> violation.startsWith("second holder"));
    assertThat(events("ran daily")).hasSize(2);
  }

  /** Both places know yesterday's run of the daily job, so an instance makes up today's run. */
  private Instance startOld(Target target) throws IOException {
    current = previous.start(target);
    ZonedDateTime due = now(previous).minusHours(1).truncatedTo(ChronoUnit.MINUTES);
    daily = "0 %s %s * * *".formatted(due.getMinute(), due.getHour());
    long yesterday = due.minusDays(1).toInstant().toEpochMilli();
    String record =
        "run\ttimer\t1\tcron %s\tearlier\t%2$s\t%2$s\t%2$s\t%2$s\tSUCCEEDED\t\ncovered\t%2$s\t%2$s"
            .formatted(daily, yesterday);
    for (Place place : List.of(previous, current)) {
      send(place, new JobUpdate("", record, Duration.ofDays(1)));
    }
    Instance old = start(previous.alone());
    old.awaitMore(1, Hold.PREFIX + "leader");
    return old;
  }

  private static ZonedDateTime now(Place place) {
    return Instant.ofEpochMilli(send(place, null)).atZone(ZoneOffset.UTC);
  }

  /** Sends a request for the record of the daily job, and returns the server's time. */
  private static long send(Place place, JobUpdate update) {
    long[] serverMillis = new long[1];
    new ApplicationContextRunner()
        .withConfiguration(
            AutoConfigurations.of(SslAutoConfiguration.class, LockAutoConfiguration.class))
        .withPropertyValues(place.alone().toArray(String[]::new))
        .withPropertyValues(
            "holdfast.lock.redis.request-timeout=10s",
            "holdfast.lock.redlock.node-timeout=10s",
            "holdfast.lock.redlock.delayed-restart=no-node")
        .run(
            context ->
                serverMillis[0] =
                    JobRecords.of(RestartableLockClient.unwrap(context.getBean(LockClient.class)))
                        .orElseThrow()
                        .send("daily", update, (first, second, now) -> second)
                        .toCompletableFuture()
                        .join()
                        .serverMillis());
    return serverMillis[0];
  }

  private Instance start(List<String> settings) throws IOException {
    List<String> properties = new ArrayList<>(settings);
    properties.addAll(List.of(LEASE_TIME, "holdfast.lock.wait-time=2s"));
    properties.addAll(List.of("shop.database=" + databaseUrl(), "shop.daily=" + daily));
    Path output = folder.resolve("instance-" + instances.size());
    Instance instance = Instance.start(output, properties, settings.equals(previous.alone()));
    instances.add(instance);
    instance.awaitWork();
    return instance;
  }

  /** A step of a rolling deployment: both instances work side by side before one is stopped. */
  private Instance replace(Instance running, List<String> settings) throws Exception {
    Instance next = start(settings);
    running.awaitWork();
    next.awaitWork();
    running.stop();
    next.awaitMore(1, Hold.PREFIX + "leader");
    return next;
  }

  private static void freeze(Place place, Instance moving) {
    place.servers().forEach(RealRedis::stop);
    try {
      moving.awaitMore(2, "unavailable");
    } finally {
      place.servers().forEach(RealRedis::resume);
    }
    moving.awaitWork();
  }

  private List<String> events(String beginning) {
    return instances.stream().flatMap(instance -> instance.events(beginning).stream()).toList();
  }

  private List<String> violations() {
    return Hold.violations(events(Hold.PREFIX).stream().map(Hold::parse).toList());
  }

  private void assertNoBrokenPromise(Instance last) throws InterruptedException {
    last.awaitMore(2, "ran tick");
    last.stop();
    System.out.printf(
        "%s holds, %s increments and %s runs in %s processes%n",
        events(Hold.PREFIX).size(),
        events("counted").size(),
        events("ran").size(),
        instances.size());

    assertThat(violations()).isEmpty();
    assertThat(events("ran daily")).hasSize(1);
    assertThat(events("ran tick")).doesNotHaveDuplicates();
    assertThat(jdbc().queryForObject("SELECT calls - total FROM counter", Long.class))
        .as("lost updates")
        .isZero();
    assertThat(instances).noneMatch(instance -> instance.log().contains(Place.PASSWORD));
  }
}
