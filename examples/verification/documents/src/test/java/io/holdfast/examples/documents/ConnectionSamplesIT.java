package io.holdfast.examples.documents;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.spring.autoconfigure.LockAutoConfiguration;
import io.holdfast.lock.spring.autoconfigure.LockProperties;
import io.holdfast.server.embedded.ClusterTopology;
import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.embedded.Topology;
import io.holdfast.server.junit.Redis;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.ByteArrayResource;

/** Starts an application with each block of settings that the manual offers for copying. */
@Tag("ci")
@Timeout(value = 10, unit = MINUTES) // Applications start, perhaps on a busy machine.
class ConnectionSamplesIT {

  private static final String OPTIONS = "docs/options.md";
  private static final String README = Document.named("README.md").code("yaml").get(0);

  private static final String[] PATIENT_SERVER = {
    "holdfast.lock.redis.request-timeout=30s", "holdfast.lock.redis.connect-timeout=2m"
  };

  private static final String[] PATIENT_QUORUM = {"holdfast.lock.redlock.connect-timeout=2m"};

  /** No server counts as failed on a busy machine. */
  private static final Duration DOWN_AFTER = Duration.ofMinutes(1);

  @Test
  void oneRedis_grantsALock(@Redis InMemoryRedis redis) throws IOException {
    String uri = "redis://redis:6379";

    assertGrantsALock(PATIENT_SERVER, sample(OPTIONS, uri).replace(uri, redis.uri()));
  }

  @Test
  void sentinel_grantsALock() throws IOException {
    try (Topology topology = Topology.sentinel(1, DOWN_AFTER)) {
      String yaml = sample(OPTIONS, "redis-sentinel://").replace("mymaster", topology.masterName());
      for (int i = 0; i < 3; i++) {
        String address = "127.0.0.1:" + topology.sentinels().get(i).port();
        yaml = yaml.replace("sentinel-" + (i + 1) + ":26379", address);
      }

      assertGrantsALock(PATIENT_SERVER, yaml);
    }
  }

  @Test
  void cluster_grantsALock() throws IOException {
    try (ClusterTopology cluster = Topology.cluster(3, 0, DOWN_AFTER)) {
      String yaml =
          sample(OPTIONS, "cluster-nodes")
              .replace("redis://node-1:6379", cluster.uris().get(0))
              .replace("redis://node-2:6379", cluster.uris().get(1));

      assertGrantsALock(PATIENT_SERVER, yaml);
    }
  }

  @Test
  void quorum_grantsALock(@Redis InMemoryRedis a, @Redis InMemoryRedis b, @Redis InMemoryRedis c)
      throws IOException {
    assertGrantsALock(PATIENT_QUORUM, onMasters(sample(OPTIONS, "- redis://a:"), a, b, c));
  }

  @Test
  void quorum_inAProfile_replacesTheUriOfTheReadme(
      @Redis InMemoryRedis a, @Redis InMemoryRedis b, @Redis InMemoryRedis c) throws IOException {
    String profile = onMasters(sample("docs/redlock.md", "uri: \"\""), a, b, c);

    assertGrantsALock(PATIENT_QUORUM, profile, README);
  }

  @Test
  void environmentVariables_areBound() {
    Map<String, Object> variables = new HashMap<>();
    for (String line : Document.named(OPTIONS).code("shell").get(0).strip().lines().toList()) {
      variables.put(line.split("=", 2)[0], line.split("=", 2)[1]);
    }
    var environment = new SystemEnvironmentPropertySource("systemEnvironment", variables);

    LockProperties properties =
        new Binder(ConfigurationPropertySources.from(environment))
            .bindOrCreate("holdfast.lock", LockProperties.class);

    assertThat(properties.keyPrefix()).isEqualTo("shop");
    assertThat(properties.redlock().nodes()).hasSize(3);
  }

  private static String sample(String page, String text) {
    List<String> samples =
        Document.named(page).code("yaml").stream().filter(yaml -> yaml.contains(text)).toList();
    assertThat(samples).as("the samples of %s with %s", page, text).hasSize(1);
    return samples.get(0);
  }

  private static String onMasters(String yaml, InMemoryRedis a, InMemoryRedis b, InMemoryRedis c) {
    List.of(a, b, c).forEach(master -> master.advance(Duration.ofHours(1))); // Ends the quarantine.
    return yaml.replace("redis://a:6379", a.uri())
        .replace("redis://b:6379", b.uri())
        .replace("redis://c:6379", c.uri());
  }

  /** Of several files, an earlier file overrides a later file, as a profile does. */
  private static void assertGrantsALock(String[] timeouts, String... files) throws IOException {
    ApplicationContextRunner application =
        new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(LockAutoConfiguration.class))
            .withPropertyValues("holdfast.lock.wait-time=1m")
            .withPropertyValues(timeouts);
    for (int i = 0; i < files.length; i++) {
      var file = new ByteArrayResource(files[i].getBytes(UTF_8));
      PropertySource<?> settings = new YamlPropertySourceLoader().load("file" + i, file).get(0);
      application =
          application.withInitializer(
              context -> context.getEnvironment().getPropertySources().addLast(settings));
    }
    application.run(context -> {
      try (Lease lease = context.getBean(LockClient.class).lock("order:42").acquire()) {
        assertThat(lease.isHeld()).isTrue();
      }
    });
  }
}
