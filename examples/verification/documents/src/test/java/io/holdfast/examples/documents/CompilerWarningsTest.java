package io.holdfast.examples.documents;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Compiles code of users with Error Prone, which knows the annotations of the lock API. */
@Tag("slow")
@Timeout(value = 10, unit = TimeUnit.MINUTES) // A compiler starts slowly on a busy machine.
class CompilerWarningsTest {

  /** Where the build has copied Error Prone. */
  private static final Path ERROR_PRONE = Path.of("target/error-prone").toAbsolutePath();

  @TempDir private Path folder;

  private String compile(String statement) throws Exception {
    Path source =
        Files.writeString(
            folder.resolve("Shop.java"),
            """
            package shop;
            import io.holdfast.lock.*;
            class Shop {
              void ship(DistributedLock lock) throws Exception {
                %s
              }
            }
            """
                .formatted(statement));
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "javac").toString());
    command.add("-J-XX:TieredStopAtLevel=1");
    // Error Prone uses internal packages of the compiler, here as in our own build.
    for (String option : Files.readAllLines(Repository.ROOT.resolve(".mvn/jvm.config"))) {
      if (option.startsWith("--add")) {
        command.add("-J" + option.strip());
      }
    }
    command.addAll(List.of("-XDcompilePolicy=simple", "--should-stop=ifError=FLOW"));
    command.addAll(List.of("-XDaddTypeAnnotationsToSymbol=true", "-Xplugin:ErrorProne"));
    command.addAll(List.of("-processorpath", jars(ERROR_PRONE)));
    command.addAll(List.of("-classpath", System.getProperty("java.class.path")));
    command.addAll(List.of("-d", folder.toString(), source.toString()));
    Path output = folder.resolve("output.txt");
    Process javac =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    javac.waitFor();
    // The JVM names the options that it has found in a variable such as JAVA_TOOL_OPTIONS.
    return Files.readString(output).replaceAll("(?m)^Picked up .*\\R", "");
  }

  private static String jars(Path directory) throws Exception {
    try (var files = Files.list(directory)) {
      return String.join(File.pathSeparator, files.map(Path::toString).toList());
    }
  }

  @Test
  void droppedLease_isReported() throws Exception {
    assertThat(compile("lock.acquire();")).contains("[CheckReturnValue]");
  }

  @Test
  void ignoredTryAcquire_isReported() throws Exception {
    assertThat(compile("lock.tryAcquire();")).contains("[CheckReturnValue]");
  }

  @Test
  void leaseThatAnExceptionWouldLeaveOpen_isReported() throws Exception {
    assertThat(compile("Lease lease = lock.acquire(); Thread.sleep(1); lease.close();"))
        .contains("[MustBeClosedChecker]");
  }

  @Test
  void leaseThatIsClosed_orMarkedAsReleasedElsewhere_isNotReported() throws Exception {
    assertThat(
            compile(
                """
                try (Lease closed = lock.acquire()) { closed.ensureHeld(); }
                @SuppressWarnings("MustBeClosedChecker") Lease lease = lock.acquire();
                new Thread(lease::close).start();
                """))
        .isEmpty();
  }
}
