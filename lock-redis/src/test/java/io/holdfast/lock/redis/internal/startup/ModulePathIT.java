package io.holdfast.lock.redis.internal.startup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.server.embedded.InMemoryRedis;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.SocketOptions;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application in its own JVM, with Holdfast and its libraries on the module path. */
@Tag("ci")
class ModulePathIT {

  private static final String LIBRARY =
      "(netty|lettuce|reactor-core|reactive|slf4j-api|redis-authx).*\\.jar";

  @TempDir private static Path folder;

  private static String modulePath;

  /** Takes a lock. */
  public static final class Application {

    private Application() {}

    public static void main(String[] uris) throws Exception {
      try (LockClient client =
              RedisLocks.builder()
                  .uri(uris[0])
                  .requestTimeout(Duration.ofSeconds(20))
                  .connectTimeout(Duration.ofSeconds(60))
                  .connect();
          Lease lease = client.lock("job").acquire()) {
        System.out.println("holds " + lease.lockName());
      }
    }
  }

  /** Connects through a Lettuce client of its own, which sets the times of TCP keepalive. */
  public static final class OwnClientApplication {
    private OwnClientApplication() {}

    public static void main(String[] uris) {
      try (RedisClient own = RedisClient.create(uris[0])) {
        var keepAlive = SocketOptions.KeepAliveOptions.builder().enable().count(3).build();
        own.setOptions(
            ClientOptions.builder()
                .socketOptions(SocketOptions.builder().keepAlive(keepAlive).build())
                .build());
        RedisLocks.builder()
            .client(own)
            .requestTimeout(Duration.ofSeconds(20))
            .connectTimeout(Duration.ofSeconds(60))
            .connect()
            .close();
        System.out.println("has connected");
      }
    }
  }

  /**
   * A jar without a descriptor is an automatic module, as the published ones are. Holdfast is added
   * to it at the start, because it may not be packaged yet.
   */
  @BeforeAll
  static void assemble() throws Exception {
    Path jar = folder.resolve("holdfast.jar");
    String application = Application.class.getName().replace('.', '/') + ".class";
    String classes = location(Application.class).toString();
    ToolProvider tool = ToolProvider.findFirst("jar").orElseThrow();
    assertThat(tool.run(System.out, System.err, "-cf", jar.toString(), "-C", classes, application))
        .isZero();
    List<String> modules = new ArrayList<>(List.of(jar.toString()));
    Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
        .filter(entry -> new File(entry).getName().matches(LIBRARY))
        .forEach(modules::add);
    modulePath = String.join(File.pathSeparator, modules);
  }

  private static Path location(Class<?> type) throws Exception {
    return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
  }

  /** Returns the output of the application if it requires these modules. */
  private static String run(List<String> required) throws Exception {
    try (InMemoryRedis redis = InMemoryRedis.start()) {
      return java(
          "--module-path=" + modulePath,
          "--patch-module=holdfast="
              + location(RedisLocks.class)
              + File.pathSeparator
              + location(Lease.class),
          "--add-modules=" + String.join(",", required),
          "--module=holdfast/" + Application.class.getName(),
          redis.uri());
    }
  }

  private static String java(String... arguments) throws Exception {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
    command.addAll(List.of(arguments));
    Process java = new ProcessBuilder(command).redirectErrorStream(true).start();
    return new String(java.getInputStream().readAllBytes(), UTF_8);
  }

  @Test
  void application_withoutTheModules_isToldWhichToRequire() throws Exception {
    assertThat(run(List.of("java.base")))
        .contains("Add to module-info.java: requires org.slf4j; requires io.netty.handler;");
  }

  @Test
  void application_withTheNamedModules_getsItsLock() throws Exception {
    assertThat(run(ModuleCheck.MODULES)).contains("holds job");
  }

  private static String runWithoutJdkNet(Class<?> application) throws Exception {
    try (InMemoryRedis redis = InMemoryRedis.start()) {
      return java(
          "--limit-modules=java.se,jdk.unsupported",
          "--class-path=" + System.getProperty("java.class.path"),
          application.getName(),
          redis.uri());
    }
  }

  /** Neither {@code jdeps} nor the module system finds that Lettuce may use this module. */
  @Test
  void application_inARuntimeWithoutJdkNet_getsItsLock() throws Exception {
    assertThat(runWithoutJdkNet(Application.class)).contains("holds job");
  }

  /** The oldest versions of Lettuce ignore the times, and the others fail. */
  @Test
  void ownClient_inARuntimeWithoutJdkNet_connectsOrIsToldWhichModuleIsMissing() throws Exception {
    assertThat(runWithoutJdkNet(OwnClientApplication.class))
        .containsAnyOf("has connected", "TCP keepalive needs the module jdk.net");
  }
}
