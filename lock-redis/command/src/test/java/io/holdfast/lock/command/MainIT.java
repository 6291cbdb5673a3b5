package io.holdfast.lock.command;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.server.embedded.InMemoryRedis;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What all commands share: help, completion, names as users write them, and the output. */
@Tag("ci")
class MainIT {

  private static InMemoryRedis redis;
  private static LockClient client;

  @BeforeAll
  static void start() {
    redis = InMemoryRedis.start();
    client = Command.connect(redis.uri());
  }

  @AfterAll
  static void stop() {
    client.close();
    redis.close();
  }

  private static Command.Result call(String... arguments) {
    return Command.call(Map.of("HOLDFAST_REDIS_URI", redis.uri()), arguments);
  }

  /** Lists locks until their holder has answered. */
  private static String list(String prefix) {
    return Command.eventually()
        .until(() -> call("ls", prefix).output(), output -> output.contains("shop@node-1:7"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"--help", "-h", "help"})
  void help_listsAllCommandsOptionsAndStatuses(String argument) {
    Command.Result result = call(argument);

    assertThat(result.status()).isZero();
    assertThat(result.output())
        .contains("run NAME -- PROGRAM", "--wait DURATION", "--json", "--cacert FILE", "75")
        .doesNotContain("--pass ");
  }

  @ParameterizedTest
  @ValueSource(strings = {"run --help", "help run"})
  void help_ofACommand_hasOnlyItsOptions(String line) {
    assertThat(call(line.split(" ")).output()).contains("--wait", "--uri").doesNotContain("--json");
  }

  @Test
  void noCommand_showsTheHelp_andFails() {
    assertThat(call()).isEqualTo(new Command.Result(64, call("--help").output(), ""));
  }

  @ParameterizedTest
  @CsvSource({"rel, release", "run --gr, --grace", "show --type sem, semaphore"})
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs bash")
  void completion_completesInBash(String typed, String offered, @TempDir Path folder)
      throws Exception {
    Path script = Files.writeString(folder.resolve("completion"), call("completion").output());
    String complete =
        """
        source "$0"; COMP_WORDS=(holdfast $1); COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
        COMP_LINE="holdfast $1"; _complete_holdfast; echo "${COMPREPLY[@]}"
        """;
    Process bash = new ProcessBuilder("bash", "-c", complete, script.toString(), typed).start();

    assertThat(new String(bash.getInputStream().readAllBytes(), UTF_8)).contains(offered);
  }

  @Test
  void ls_withAStarAtTheEnd_listsThePrefix() throws Exception {
    try (Lease lease = client.lock("order:1").acquire()) {
      assertThat(list("order:*")).contains(lease.lockName());
    }
  }

  @Test
  void ls_withAStarThatNamesHave_listsOnlyThese() throws Exception {
    try (Lease star = client.lock("glob*1").acquire();
        Lease other = client.lock("glob:2").acquire()) {
      assertThat(list("glob*")).contains(star.lockName()).doesNotContain(other.lockName());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"ls *:42", "show job:*", "release job:?"})
  void pattern_thatFindsNothing_isExplained(String line) {
    assertThat(call(line.split(" ")).errors()).contains("is not a pattern");
  }

  @ParameterizedTest
  @CsvSource({
    "watch, Broken pipe, 141, ''",
    "ls, No space left on device, 74, 'holdfast: Cannot write the output: No space left on device'"
  })
  void failedOutput_endsTheCommand(String command, String failure, int status, String message) {
    OutputStream failing =
        new OutputStream() {
          @Override
          public void write(int b) throws IOException {
            throw new IOException(failure);
          }
        };
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    String[] arguments = {"-u", redis.uri(), command, "--json"};

    assertThat(Main.execute(arguments, Map.of(), new Output(failing, errors), action -> {}))
        .isEqualTo(status);
    assertThat(errors.toString(UTF_8).strip()).isEqualTo(message);
  }
}
