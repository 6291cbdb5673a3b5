package io.holdfast.examples.documents.moving;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.engine.locks.JobRecords;
import io.holdfast.lock.spi.JobUpdate;
import io.holdfast.lock.spring.autoconfigure.LockAutoConfiguration;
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
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * Runs each instance of the {@link ShopFixture} in its own process, and checks what all have done.
 */
abstract class InstancesFixture {

  private static final String LEASE_TIME = "holdfast.lock.lease-time=5s";

  final Place previous = Place.oneRedis();
  private final List<Instance> instances = new ArrayList<>();
  Place current = previous;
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

  /** Both places know yesterday's run of the daily job, so an instance makes up today's run. */
  Instance startOld(Place place) throws IOException {
    ZonedDateTime due = now(previous).minusHours(1).truncatedTo(ChronoUnit.MINUTES);
    daily = "0 %s %s * * *".formatted(due.getMinute(), due.getHour());
    long yesterday = due.minusDays(1).toInstant().toEpochMilli();
    String record =
        "run\ttimer\t1\tcron %s\tearlier\t%2$s\t%2$s\t%2$s\t%2$s\tSUCCEEDED\t\ncovered\t%2$s\t%2$s"
            .formatted(daily, yesterday);
    for (Place each : List.of(previous, current)) {
      send(each, new JobUpdate("", record, Duration.ofDays(1)));
    }
    Instance old = start(place.alone(), Version.PREVIOUS);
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
        .run(context ->
            serverMillis[0] =
                JobRecords.of(context.getBean(LockClient.class))
                    .orElseThrow()
                    .send("daily", update, (first, second, now) -> second)
                    .toCompletableFuture()
                    .join()
                    .serverMillis());
    return serverMillis[0];
  }

  Instance start(List<String> settings) throws IOException {
    return start(settings, Version.CURRENT);
  }

  private Instance start(List<String> settings, Version version) throws IOException {
    List<String> properties = new ArrayList<>(settings);
    properties.addAll(List.of(LEASE_TIME, "holdfast.lock.wait-time=2s"));
    properties.addAll(List.of("shop.database=" + databaseUrl(), "shop.daily=" + daily));
    Path output = folder.resolve("instance-" + instances.size());
    Instance instance = Instance.start(output, properties, version);
    instances.add(instance);
    instance.awaitWork();
    return instance;
  }

  /** A step of a rolling deployment: both instances work side by side before one is stopped. */
  Instance replace(Instance running, List<String> settings) throws Exception {
    return replace(running, settings, Version.CURRENT);
  }

  Instance replace(Instance running, List<String> settings, Version version) throws Exception {
    Instance next = start(settings, version);
    running.awaitWork();
    next.awaitWork();
    running.stop();
    next.awaitMore(1, Hold.PREFIX + "leader");
    return next;
  }

  List<String> events(String beginning) {
    return instances.stream().flatMap(instance -> instance.events(beginning).stream()).toList();
  }

  List<String> violations() {
    return Hold.violations(events(Hold.PREFIX).stream().map(Hold::parse).toList());
  }

  void assertNoBrokenPromise(Instance last) throws InterruptedException {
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
