package io.holdfast.lock.spring.core.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.spring.core.Bare;
import io.holdfast.lock.spring.core.LockFixture;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Class paths without optional libraries, native images, and restarts by DevTools. */
@Tag("slow")
class OwnClassPathTest extends LockFixture {

  /** Shared by tests that do not check which classes are loaded. */
  private static final OwnClassPath LIBRARIES = starterAlone();

  @AfterAll
  static void closeLibraries() throws IOException {
    LIBRARIES.close();
  }

  /** Returns the class path of an application that depends on the starter only. */
  private static OwnClassPath starterAlone() {
    return OwnClassPath.without(
        "actuator",
        "data-redis",
        "jackson",
        "kotlin",
        "micrometer-core",
        "micrometer-metrics",
        "shedlock",
        "spring-boot-health",
        "spring-boot-test",
        "spring-data",
        "spring-integration",
        "spring-security",
        "spring-test-", // Not lock-spring-tests-core, the jar of these tests.
        "spring-tx",
        "spring-web",
        "test-server",
        "tomcat");
  }

  private static String[] arguments(String property) {
    return new String[] {"--spring.main.banner-mode=off", "--" + property};
  }

  private static String[] onRedis() {
    return arguments("holdfast.lock.redis.uri=" + redis().uri());
  }

  @Test
  void starterAlone_locksMethods_withoutLoadingReactiveLibraries() throws Exception {
    try (OwnClassPath classPath = starterAlone()) {
      assertThat(classPath.call(Bare.class, "work", (Object) onRedis())).isEqualTo("locked");
      assertThat(classPath.loaded("org.springframework.core"))
          .contains("org.springframework.core.ResolvableType")
          .doesNotContain("org.springframework.core.ReactiveAdapterRegistry");
    }
  }

  @Test
  void applicationWithDisabledLocks_loadsNoLockClasses() throws Exception {
    try (OwnClassPath classPath = starterAlone()) {
      classPath.call(Bare.class, "idle", (Object) arguments("holdfast.lock.enabled=false"));

      assertThat(classPath.loaded("org.springframework")).isNotEmpty();
      assertThat(classPath.loaded("io.lettuce")).isEmpty();
      // Only the conditions with their classes, the checks of the settings, and a type they name.
      assertThat(classPath.loaded("io.holdfast.lock"))
          .filteredOn(name -> !name.startsWith(Bare.class.getName()))
          .map(name -> name.substring(name.lastIndexOf('.') + 1))
          .containsExactlyInAnyOrder(
              "LockClient",
              "BootVersionCheck",
              "LockSetupException",
              "LockClientConfiguration",
              "DisabledAnnotationWarning",
              "EarlyConfiguration",
              "ConditionalOnSwitch",
              "OnSwitchCondition",
              "Switch",
              "SwitchCheck",
              "SwitchCheck$Registrar");
    }
  }

  @Test
  void applicationPreparedForANativeImage_locksMethods(@TempDir Path dir) throws Exception {
    Path classes = dir.resolve("classes");
    LIBRARIES.call(Bare.class, "prepare", dir.toString(), onRedis());
    LIBRARIES.compile(dir.resolve("sources"), classes);
    assertThat(hints(classes))
        .contains("\"work\"", "io.holdfast.lock.LockClient", ".lua", "java.lang.Iterable");
    System.setProperty("spring.aot.enabled", "true");
    try (OwnClassPath image = starterAlone().withFirst(classes)) {
      assertThat(image.call(Bare.class, "work", (Object) onRedis())).isEqualTo("locked");
      assertThat(image.loaded(Bare.class.getPackageName()))
          .contains(Bare.class.getName() + "__ApplicationContextInitializer");
    } finally {
      System.clearProperty("spring.aot.enabled");
    }
  }

  /** The source of an application, with a placeholder for the name of its lock. */
  private static final String SHOP =
      """
      package shop;

      import io.holdfast.lock.LockClient;
      import io.holdfast.lock.spring.DistributedLock;
      import org.springframework.boot.SpringApplication;
      import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
      import org.springframework.context.annotation.*;

      @Configuration(proxyBeanMethods = false)
      @EnableAutoConfiguration
      public class Shop {

        public static class Worker {
          @DistributedLock("%s")
          public String held(LockClient locks) {
            return locks.admin().localLeases().get(0).lockName();
          }
        }

        @Bean
        public Worker worker() {
          return new Worker();
        }

        public static String run(String[] arguments) {
          try (var context = SpringApplication.run(Shop.class, arguments)) {
            return context.getBean(Worker.class).held(context.getBean(LockClient.class));
          }
        }
      }
      """;

  /** Like a restart by DevTools: libraries stay loaded, and edited classes are loaded again. */
  @Test
  void applicationRestartedByDevTools_usesTheEditedAnnotation_andLeavesNoThreads(@TempDir Path dir)
      throws Exception {
    for (String lock : List.of("first", "edited")) {
      Path sources = Files.createDirectories(dir.resolve(lock));
      Files.writeString(sources.resolve("Shop.java"), SHOP.formatted(lock));
      LIBRARIES.compile(sources, sources);
      try (OwnClassPath application = LIBRARIES.child(sources)) {
        assertThat(application.call("shop.Shop", "run", (Object) onRedis())).isEqualTo(lock);
        Awaitility.await()
            .until(() ->
                Thread.getAllStackTraces().keySet().stream()
                    .noneMatch(thread -> thread.getContextClassLoader() == application));
      }
    }
  }

  /** The JVM's verifier, which tests may run without, would fail on the class for transactions. */
  @Test
  void starterAlone_locksAMono_withoutLoadingTransactions(@TempDir Path dir) throws Exception {
    String reactive =
        SHOP.formatted("mono")
            .replace("public String held", "public reactor.core.publisher.Mono<String> held")
            .replace("return locks.", "return reactor.core.publisher.Mono.just(locks.")
            .replace("lockName();", "lockName());")
            .replace("LockClient.class));", "LockClient.class)).block();");
    Files.writeString(dir.resolve("Shop.java"), reactive);
    LIBRARIES.compile(dir, dir);
    try (OwnClassPath application = LIBRARIES.child(dir)) {
      assertThat(application.call("shop.Shop", "run", (Object) onRedis())).isEqualTo("mono");
      assertThat(LIBRARIES.loaded("io.holdfast.lock.spring.internal.reactive"))
          .anyMatch(name -> name.endsWith(".ReactiveCall"))
          .noneMatch(name -> name.endsWith(".ReactiveTransactions"));
    }
  }

  /** Returns all metadata for the native image, whatever files this version of Spring writes. */
  private static String hints(Path classes) throws IOException {
    try (Stream<Path> files = Files.walk(classes.resolve("META-INF/native-image"))) {
      return files
          .filter(Files::isRegularFile)
          .map(OwnClassPathTest::text)
          .collect(Collectors.joining());
    }
  }

  private static String text(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
