package io.holdfast.examples.documents;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockTimeoutException;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.server.embedded.InMemoryRedis;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.io.DefaultResourceLoader;

/** Runs the classes and the configuration from the README, on a test server. */
@Timeout(value = 10, unit = MINUTES) // Applications start, perhaps on a busy machine.
class ReadmeIT {

  /** Within it a server replies on a machine that is busy with other tests. */
  private static final Duration BUSY = Duration.ofMinutes(1);

  private static final Document README = Document.named("README.md");
  private static final Pattern CLASS = Pattern.compile("public class (\\w+)");
  private static final Pattern VERSION =
      Pattern.compile(
          "(?:<artifactId>lock-[\\w-]+</artifactId>\\s+<version>|io\\.holdfast:[\\w-]+:|<holdfast\\.version>)(\\d[\\w.-]+)");
  private static final Pattern BOOT =
      Pattern.compile(
          "(?:<boot\\.version>|starter-parent</artifactId>\\s+<version>|\\.boot\"\\) version"
              + " \")([\\w.-]+)");

  private static final String CLASS_PATH =
      System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));

  @TempDir private Path folder;

  @SpringBootConfiguration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  static class Application {}

  @Test
  void plainJava_acquiresALock() throws Exception {
    try (InMemoryRedis redis = InMemoryRedis.start()) {
      compile(redis);
      Process program =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-XX:TieredStopAtLevel=1",
                  "-XX:+UseSerialGC",
                  "-cp",
                  folder + File.pathSeparator + CLASS_PATH,
                  "Shop")
              .redirectErrorStream(true)
              .start();
      String output = new String(program.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertThat(output).contains("Shipping with fencing token ");
      assertThat(program.waitFor()).isZero();
    }
  }

  @Test
  @Tag("ci")
  void springService_doesNotRunWhileAnotherHoldsItsLock() throws Exception {
    try (InMemoryRedis redis = InMemoryRedis.start();
        URLClassLoader classes = compile(redis);
        LockClient others =
            RedisLocks.builder()
                .uri(redis.uri())
                .keyPrefix("shop")
                .requestTimeout(BUSY)
                .connectTimeout(BUSY)
                .connect();
        ConfigurableApplicationContext application = start(classes)) {
      Object shipping = application.getBean(classes.loadClass("Shipping"));
      Method ship = shipping.getClass().getMethod("ship", String.class);
      ship.invoke(shipping, "42");
      try (Lease lease = others.lock("order:42").acquire()) {
        ship.invoke(shipping, "43");
        assertThatThrownBy(() -> ship.invoke(shipping, "42"))
            .isInstanceOf(InvocationTargetException.class)
            .hasCauseInstanceOf(LockTimeoutException.class);
        assertThat(lease.isHeld()).isTrue();
      }
    }
  }

  @Test
  void versions_areThoseOfTheBuild() {
    Matcher revision =
        Pattern.compile("<revision>([^<]+)</revision>")
            .matcher(Repository.read(Repository.ROOT.resolve("pom.xml")));
    assertThat(revision.find()).isTrue();
    assertThat(Document.all())
        .allSatisfy(
            document -> assertThat(document.find(VERSION)).allMatch(revision.group(1)::equals));
  }

  /** The build compiles the small service's sources, but does not read its build files. */
  @Test
  void smallService_hasTheVersionsOfTheBuild() {
    Document parent = Document.named("pom.xml");
    String revision = parent.find(Pattern.compile("<revision>([^<]+)")).get(0);
    for (String file : List.of("pom.xml", "build.gradle.kts")) {
      Document build = Document.named("examples/small-service/" + file);
      assertThat(build.find(VERSION)).as(file).containsOnly(revision);
      Pattern boot = file.equals("pom.xml") ? BOOT : Pattern.compile("<boot.gradle.version>(.+)<");
      assertThat(build.find(BOOT)).as(file).hasSize(1).isEqualTo(parent.find(boot));
    }
  }

  private ConfigurableApplicationContext start(ClassLoader classes) throws Exception {
    return new SpringApplicationBuilder(Application.class, classes.loadClass("Shipping"))
        .resourceLoader(new DefaultResourceLoader(classes))
        .web(WebApplicationType.NONE)
        .run(
            "--spring.config.location=" + folder.resolve("application.yml").toUri(),
            "--holdfast.lock.redis.request-timeout=" + BUSY.toSeconds() + "s",
            "--holdfast.lock.redis.connect-timeout=" + BUSY.toSeconds() + "s",
            "--holdfast.lock.wait-time=0s");
  }

  /** Writes the README's files to the directory and changes only how they reach Redis. */
  private URLClassLoader compile(InMemoryRedis redis) throws IOException {
    for (String code : README.code("java")) {
      Matcher name = CLASS.matcher(code);
      boolean isCompact = code.contains("void main(");
      if (!isCompact && !name.find()) {
        continue; // SamplesTest compares it with compiled code.
      }
      Path file = folder.resolve((isCompact ? "Shop" : name.group(1)) + ".java");
      Files.writeString(file, on(redis, code));
      int status =
          ToolProvider.getSystemJavaCompiler()
              .run(
                  null,
                  null,
                  null,
                  "-parameters",
                  "-proc:none",
                  "-cp",
                  CLASS_PATH,
                  file.toString());
      assertThat(status).as(file.toString()).isZero();
    }
    Files.writeString(
        folder.resolve("application.yml"), on(redis, String.join("", README.code("yaml"))));
    return new URLClassLoader(
        List.of(folder.toUri().toURL()).toArray(URL[]::new), ReadmeIT.class.getClassLoader());
  }

  private static String on(InMemoryRedis redis, String text) {
    String timeout = "java.time.Duration.parse(\"%s\")".formatted(BUSY);
    return text.replaceAll(
            "RedisLocks\\.connect\\((\"[^\"]+\")\\)",
            "RedisLocks.builder().uri($1).requestTimeout(%s).connectTimeout(%<s).connect()"
                .formatted(timeout))
        .replace("redis://localhost:6379", redis.uri());
  }
}
