package io.holdfast.examples.launch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs {@code examples/run} in a project without Maven, with only the shell's tools on the PATH.
 */
@Tag("ci")
@EnabledOnOs({OS.LINUX, OS.MAC})
class RunScriptIT {

  private static final Path SCRIPT = Path.of("..", "run");

  @TempDir private Path project;
  @TempDir private Path programs;

  @BeforeEach
  void installTools() throws IOException {
    for (String tool : List.of("basename", "dirname", "grep", "head", "mkdir", "sed", "touch")) {
      Files.createSymbolicLink(programs.resolve(tool), find(tool));
    }
  }

  private static Path find(String program) {
    return Stream.of(System.getenv("PATH").split(File.pathSeparator))
        .map(folder -> Path.of(folder, program))
        .filter(Files::isExecutable)
        .findFirst()
        .orElseThrow();
  }

  private void install(String program) throws IOException {
    Files.createSymbolicLink(programs.resolve(program), find("true"));
  }

  private String run(String example, String... arguments) throws Exception {
    Path examples = project.resolve("examples");
    Path sources =
        examples.resolve(
            example + "/src/main/java/io/holdfast/examples/" + example.replace("-", ""));
    Files.createFile(Files.createDirectories(sources).resolve("Main.java"));
    return outputOf(Files.copy(SCRIPT, examples.resolve("run")), example, arguments);
  }

  private String outputOf(Path script, String first, String... others) throws Exception {
    List<String> command =
        new ArrayList<>(List.of(find("bash").toString(), script.toString(), first));
    command.addAll(List.of(others));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("PATH", programs.toString());
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    process.waitFor();
    return output;
  }

  @ParameterizedTest
  @ValueSource(strings = {"jobs-lab", "lost-updates"})
  void lab_withoutRedis_namesItAndDoesNotBuild(String lab) throws Exception {
    assertThat(run(lab)).contains(lab + " needs redis-server").doesNotContain("Building");
  }

  @Test
  void jobsLab_withoutFaketime_namesIt() throws Exception {
    install("redis-server");

    assertThat(run("jobs-lab")).contains("jobs-lab needs faketime").doesNotContain("Building");
  }

  @Test
  void missedRuns_withoutFaketime_areBuilt() throws Exception {
    install("redis-server");

    assertThat(run("jobs-lab", "--missed-runs")).startsWith("Building jobs-lab");
  }

  @Test
  void help_withoutAnyProgram_isBuilt() throws Exception {
    assertThat(run("jobs-lab", "--help")).startsWith("Building jobs-lab");
  }

  @ParameterizedTest
  @ValueSource(strings = {"failover-lab", "benchmarks"})
  void exampleWithAPartThatNeedsNoRedis_warnsAndIsBuilt(String example) throws Exception {
    assertThat(run(example)).containsSubsequence("needs redis-server", "Building " + example);
  }

  @Test
  void list_hasThePersistenceLabAmongTheOwnChecks() throws Exception {
    assertThat(outputOf(SCRIPT, "--help")).containsSubsequence("own checks", "persistence-lab");
  }
}
