package io.holdfast.examples.checkmodel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the command as a process, whose child process is TLC. */
class ProcessTest {

  private static final Path CONFIGURATION = Path.of("../../../docs/spec/RedLock.cfg");

  private final List<ProcessHandle> started = new ArrayList<>();

  @TempDir private Path folder;

  @AfterEach
  void endProcesses() {
    started.forEach(ProcessHandle::destroyForcibly);
    await().until(() -> started.stream().noneMatch(ProcessTest::isRunning));
  }

  /** A process that has ended is alive until a parent reaps it, but has no command any more. */
  private static boolean isRunning(ProcessHandle process) {
    return process.isAlive() && process.info().command().isPresent();
  }

  /** Without constants, the search takes hours. */
  private Process start(String toolOptions, String... constants) throws IOException {
    Files.createDirectory(folder.resolve("tmp"));
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-cp", System.getProperty("java.class.path"), Main.class.getName()));
    command.add(CONFIGURATION.toAbsolutePath().toString());
    command.addAll(List.of(constants));
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("output").toFile());
    builder.environment().put("JAVA_TOOL_OPTIONS", "-Djava.io.tmpdir=tmp " + toolOptions);
    Process process = builder.start();
    started.add(process.toHandle());
    return process;
  }

  private ProcessHandle tlcOf(Process command) {
    ProcessHandle tlc =
        await().until(() -> command.children().findAny(), Optional::isPresent).orElseThrow();
    started.add(tlc);
    await().until(() -> tlc.info().commandLine().orElse("").contains("RedLock.tla"));
    return tlc;
  }

  private int statusOf(Process command) {
    await().until(() -> !command.isAlive());
    return command.exitValue();
  }

  private String output() throws IOException {
    return Files.readString(folder.resolve("output"));
  }

  @Test
  void toolOptions_withRelativePaths_work() throws IOException {
    Process command = start("-Xlog:gc:file=tmp/gc.log", "MaxTime=0", "MaxRestarts=0");

    int status = statusOf(command);

    assertThat(output()).contains("all invariants hold");
    assertThat(status).isZero();
  }

  @Test
  void tlc_thatIsKilled_isNotBlamedOnTheConstants() throws IOException {
    Process command = start("");

    tlcOf(command).destroyForcibly();

    assertThat(statusOf(command)).isEqualTo(1);
    assertThat(output()).contains("TLC has ended without a result").doesNotContain("constants");
  }

  @Test
  void tlc_withTooLittleMemory_endsAndSaysSo() throws IOException {
    Process command = start("-Xmx6m");

    assertThat(statusOf(command)).isEqualTo(1);
    assertThat(output()).contains("ran out of memory");
  }

  @Test
  void command_thatIsKilled_leavesNoTlcRunning() throws IOException {
    Process command = start("");
    ProcessHandle tlc = tlcOf(command);

    command.destroyForcibly();

    await().until(() -> !isRunning(tlc));
  }
}
