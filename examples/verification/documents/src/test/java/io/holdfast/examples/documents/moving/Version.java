package io.holdfast.examples.documents.moving;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.LockClient;
import io.holdfast.lock.redis.RedisLocks;
import io.holdfast.lock.redlock.RedLocks;
import io.holdfast.lock.spring.DistributedJob;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.util.FileSystemUtils;

/** The version of Holdfast that an instance runs. */
enum Version {
  /** The jars of {@link #COMMIT}, which are built once from the repository's history. */
  PREVIOUS(Version.COMMIT),

  /** The first version with reservations, which is built in the same way. */
  FIRST_RESERVATIONS("1bd4b96a106812fde0908f479fc99f1df5a4cb0a"),

  CURRENT("");

  /** The previous release. */
  static final String COMMIT = "84feb7ab2193c8c60c982c90983b6ef7bd615eb0";

  private static final List<String> MODULES =
      List.of("lock-api", "lock-redis", "lock-redlock", "lock-spring-boot-starter");

  private static final String CLASS_PATH =
      System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));

  private final String commit;

  Version(String commit) {
    this.commit = commit;
  }

  /** Returns a loader for the classes of the tests, with this version of Holdfast. */
  URLClassLoader newClassLoader() throws IOException {
    List<URL> urls = new ArrayList<>();
    for (String entry : classPath().split(File.pathSeparator, -1)) {
      urls.add(Path.of(entry).toUri().toURL());
    }
    return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
  }

  /** Returns the class path of the tests, with this version of Holdfast. */
  String classPath() throws IOException {
    if (this == CURRENT) {
      return CLASS_PATH;
    }
    List<String> entries = new ArrayList<>(List.of(CLASS_PATH.split(File.pathSeparator)));
    Stream.of(LockClient.class, RedisLocks.class, RedLocks.class, DistributedJob.class)
        .map(type -> URI.create(type.getProtectionDomain().getCodeSource().getLocation() + ""))
        .forEach(own -> entries.removeIf(entry -> Path.of(entry).equals(Path.of(own))));
    buildIfMissing();
    entries.addAll(0, MODULES.stream().map(module -> jarOf(module).toString()).toList());
    return String.join(File.pathSeparator, entries);
  }

  private Path jarOf(String module) {
    return Path.of("target", "release-" + commit, module + ".jar").toAbsolutePath();
  }

  private synchronized void buildIfMissing() throws IOException {
    if (MODULES.stream().map(this::jarOf).allMatch(Files::exists)) {
      return;
    }
    Path sources = Files.createTempDirectory("holdfast-release");
    try {
      Path root = Path.of(run(Path.of("."), "git rev-parse --show-toplevel").strip());
      run(root, "git archive -o %s %s".formatted(sources.resolve("sources.tar"), commit));
      run(sources, "tar -xf sources.tar");
      run(
          sources,
          "./mvnw -q -B package -Drevision=previous -Dmaven.test.skip -Denforcer.skip -Dexec.skip"
              + " -am -pl "
              + String.join(",", MODULES));
      Files.createDirectories(jarOf(MODULES.getFirst()).getParent());
      for (String module : MODULES) {
        Path built = sources.resolve("%1$s/target/%1$s-previous.jar".formatted(module));
        Files.move(built, jarOf(module), StandardCopyOption.REPLACE_EXISTING);
      }
    } finally {
      FileSystemUtils.deleteRecursively(sources);
    }
  }

  private static String run(Path folder, String command) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command.split(" ")).directory(folder.toFile());
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    Process process = builder.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.onExit().join().exitValue())
        .as("%s%n%s%nA shallow clone needs: git fetch --unshallow", command, output)
        .isZero();
    return output;
  }
}
