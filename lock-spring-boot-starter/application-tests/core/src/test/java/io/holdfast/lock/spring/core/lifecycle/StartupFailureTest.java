package io.holdfast.lock.spring.core.lifecycle;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.lock.spring.DistributedLock;
import io.holdfast.lock.spring.autoconfigure.LockAnnotationAutoConfiguration;
import io.holdfast.lock.spring.autoconfigure.LockAutoConfiguration;
import io.holdfast.lock.spring.core.LockFixture;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.RedisStaticMasterReplicaConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/** The console output of an application that fails to start because of its locks. */
@Tag("ci")
class StartupFailureTest extends LockFixture {

  @Configuration(proxyBeanMethods = false)
  @ImportAutoConfiguration({LockAutoConfiguration.class, LockAnnotationAutoConfiguration.class})
  static class Application {}

  /** Uses the whole auto-configuration of Spring Boot. */
  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  static class Whole {}

  /** Has a Jedis factory that does not use the properties of Spring Boot. */
  @Configuration(proxyBeanMethods = false)
  static class OwnJedis extends Whole {

    @Bean
    JedisConnectionFactory jedis() {
      return new JedisConnectionFactory(
          new RedisStandaloneConfiguration("127.0.0.1", redis().port()));
    }
  }

  /** Has a factory that lists its servers. */
  @Configuration(proxyBeanMethods = false)
  static class MasterAndReplicas extends Application {

    @Bean
    LettuceConnectionFactory factory() {
      return new LettuceConnectionFactory(
          new RedisStaticMasterReplicaConfiguration("127.0.0.1", redis().port()));
    }
  }

  /** Has an invalid annotation. */
  @Configuration(proxyBeanMethods = false)
  static class Misspelt extends Application {

    /** Refers to a parameter that does not exist. */
    static class Worker {
      @DistributedLock(name = "order", key = "#{#ghost}")
      public void work(String id) {}
    }

    @Bean
    Worker worker() {
      return new Worker();
    }
  }

  /** Returns the output, and keeps it from the console, where it would look like a failed test. */
  private static String failToStart(Class<?> application, String... properties) {
    SpringApplicationBuilder builder =
        new SpringApplicationBuilder(application)
            .web(WebApplicationType.NONE)
            .properties(longTimeouts())
            .properties("spring.main.banner-mode=off")
            .properties(properties);
    PrintStream console = System.out;
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    System.setOut(new PrintStream(output, true, UTF_8));
    try {
      assertThat(catchThrowable(builder::run)).isNotNull();
    } finally {
      System.setOut(console);
    }
    return output.toString(UTF_8);
  }

  @Test
  void noRedis() {
    String output = failToStart(Application.class);
    assertThat(output)
        .contains(
            "APPLICATION FAILED TO START",
            "Description:\n\nNo Redis is configured for distributed locks.",
            "Action:\n\nConfigure the address of Redis: holdfast.lock.redis.uri=redis://host:6379");
  }

  @Test
  void unreachableRedis() {
    String output =
        failToStart(
            Application.class,
            "holdfast.lock.redis.uri=redis://:secret@127.0.0.1:1",
            "holdfast.lock.redis.connect-timeout=200ms");
    assertThat(output)
        .contains(
            "Description:\n\nThe lock client could not connect to Redis:",
            "redis://127.0.0.1:1",
            "Action:\n\nStart Redis, or configure")
        .doesNotContain("secret");
  }

  @Test
  void unreachableRedisOfTheApplication() {
    String output =
        failToStart(
            Whole.class,
            "spring.data.redis.host=127.0.0.1",
            "spring.data.redis.port=1",
            "holdfast.lock.redis.connect-timeout=200ms");
    assertThat(output).contains("no connection to redis://127.0.0.1:1 (connection refused)");
  }

  @Test
  void unknownAcceptedHazard() {
    String output =
        failToStart(
            Application.class,
            "holdfast.lock.redis.uri=" + redis().uri(),
            "holdfast.lock.redis.accepted-hazards=persistence, aof");
    assertThat(output).contains("acceptedHazards must be among eviction, persistence", "was 'aof'");
  }

  @Test
  void unsafeRedis() {
    String output =
        failToStart(
            Application.class,
            "holdfast.lock.redis.uri=" + redis().uri(),
            "holdfast.lock.redis.hazards=fail");
    assertThat(output)
        .contains(
            "Description:\n\nUnsafe Redis configuration at " + redis().uri(),
            "Action:\n\nChange these settings of Redis, or only log them");
  }

  private static String failToMove(String previousUri, String property) {
    return failToStart(
        Application.class,
        "holdfast.lock.redis.uri=" + redis().uri(),
        "holdfast.lock.previous.key-prefix=old",
        "holdfast.lock.previous.redis.uri=" + previousUri,
        "holdfast.lock.previous.redis.request-timeout=30s",
        property);
  }

  @Test
  void unsafePreviousRedis() {
    assertThat(failToMove(redis().uri(), "holdfast.lock.previous.redis.hazards=fail"))
        .contains(
            "Description:\n\nThe previous side of the move",
            "or only log them: holdfast.lock.previous.redis.hazards=warn.");
  }

  @Test
  void previousRedisThatRejectsTheLogin() {
    String uri = redis().uri().replace("://", "://nobody:secret@");

    assertThat(failToMove(uri, "holdfast.lock.previous.redis.connect-timeout=2m"))
        .contains("Action:\n\nStart that Redis, or correct holdfast.lock.previous.*");
  }

  /** Spring Boot's connection details then name a server that was not configured. */
  @Test
  void redisThroughAJedisFactoryWithItsOwnAddress() {
    assertThat(failToStart(OwnJedis.class))
        .contains(
            "Description:\n\n"
                + "The application's Redis connection factory (jedis) does not use Lettuce",
            "Action:\n\n"
                + "Configure a separate connection for locks: holdfast.lock.redis.uri=redis://");
  }

  @Test
  void staticMasterAndReplicas() {
    assertThat(failToStart(MasterAndReplicas.class))
        .contains("Description:\n\nThe application's Redis is configured as a list of a master")
        .doesNotContain("localhost:6379");
  }

  @Test
  void misspeltKey() {
    String output = failToStart(Misspelt.class, "holdfast.lock.redis.uri=" + redis().uri());
    assertThat(output)
        .contains(
            "Description:\n\n@DistributedLock on " + Misspelt.Worker.class.getName() + ".work:",
            "#ghost",
            "Action:\n\nName one of the method's parameters");
  }
}
