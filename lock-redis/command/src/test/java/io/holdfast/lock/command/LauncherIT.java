package io.holdfast.lock.command;

import static io.holdfast.lock.command.Command.eventually;
import static io.holdfast.lock.command.Folder.AWAIT_TEST;
import static io.holdfast.lock.command.Folder.ENDLESS;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.LockClient;
import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.testing.RealRedis;
import io.holdfast.server.testing.RespClient;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The built command as a process: one test for each fact that needs one. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs /proc, and the script command of util-linux")
@Tag("ci")
class LauncherIT {

  /**
   * Gives the script its own process group. A build that runs in the background also ignores SIGINT
   * and SIGQUIT, which neither Java nor a shell can undo.
   */
  private static final String NEW_GROUP =
      "setpgrp; $SIG{INT} = $SIG{QUIT} = 'DEFAULT'; exec 'bash', 'test.sh'";

  private static final String IDLE = "while [ -e ready ]; do sleep 0.1; done";

  private static InMemoryRedis redis;
  private static LockClient client;

  private Folder folder;
  private Process process;

  @BeforeAll
  static void start() {
    redis = InMemoryRedis.builder().user("cron", "on", ">größe", "~*", "&*", "+@all").start();
    client = Command.connect(redis.uri());
  }

  @AfterAll
  static void stop() {
    client.close();
    redis.close();
  }

  @BeforeEach
  void install(@TempDir Path path) throws IOException {
    folder = new Folder(path);
    try (Stream<Path> files = Files.list(Path.of("target").toAbsolutePath())) {
      Path jar =
          files
              .filter(file -> file.getFileName().toString().matches("lock-redis-command-.*\\.jar"))
              .filter(file -> !file.toString().matches(".*-(sources|javadoc|tests)\\.jar"))
              .findFirst()
              .orElseThrow(() -> new AssertionError("run ./mvnw package first"));
      Files.createSymbolicLink(path.resolve("holdfast"), jar);
    }
  }

  @AfterEach
  void kill() {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly();
  }

  /** Starts a bash script in the folder, without a locale, as cron does. */
  private void start(String script) throws IOException {
    folder.write("test.sh", script);
    ProcessBuilder builder =
        new ProcessBuilder("perl", "-e", NEW_GROUP)
            .directory(folder.path().toFile())
            .redirectOutput(folder.path().resolve("output").toFile())
            .redirectError(folder.path().resolve("errors").toFile());
    builder.environment().clear();
    builder
        .environment()
        .putAll(
            Map.of(
                "PATH", folder.path() + ":" + System.getenv("PATH"),
                "JAVA_HOME", System.getProperty("java.home"),
                "XDG_CACHE_HOME", folder.path().toString(),
                "HOLDFAST_REDIS_URI", redis.uri()));
    process = builder.start();
  }

  private Command.Result await() throws Exception {
    assertThat(process.waitFor(3, TimeUnit.MINUTES)).describedAs("it has ended").isTrue();
    return new Command.Result(process.exitValue(), folder.read("output"), folder.read("errors"));
  }

  private Command.Result run(String script) throws Exception {
    start(script);
    return await();
  }

  /** Starts a script, and waits until it has written to the file. */
  private void startUntil(String file, String script) throws IOException {
    start(script);
    File written = folder.path().resolve(file).toFile();
    eventually().until(() -> written.length() > 0 || !process.isAlive());
  }

  private static void kill(Signal signal, long pid) throws Exception {
    String kill = "kill -s %s -- %s".formatted(signal, pid);
    assertThat(new ProcessBuilder("bash", "-c", kill).start().waitFor()).isZero();
  }

  /** Waits for the {@link GroupWitness}, which starts after the program. */
  private void awaitWitness() {
    eventually()
        .until(() ->
            process
                .descendants()
                .anyMatch(one -> one.info().commandLine().orElse("").contains("read line")));
  }

  private static boolean isHeld(String lockName) {
    return client.admin().inspect(lockName).owner() != null;
  }

  @Test
  void sigterm_toTheGroup_keepsTheLockUntilAnOrphanHasCleanedUpUndisturbed() throws Exception {
    String cleanUp = "trap \"echo again\" TERM; echo > asked; " + AWAIT_TEST + "; echo clean; exit";
    folder.write("worker.sh", "trap '" + cleanUp + "' TERM; " + ENDLESS);
    folder.write(
        "job.sh", "sh -c 'env -i sh worker.sh &'; trap 'exit 0' TERM; echo > ready; " + IDLE);
    startUntil("pid", "exec holdfast run --ttl 5m --grace 1m group -- sh job.sh");
    ProcessHandle worker = folder.awaitProcess();
    folder.await("ready");
    awaitWitness();

    kill(Signal.TERM, -process.pid());
    folder.await("asked");

    assertThat(process.waitFor(1, TimeUnit.SECONDS)).describedAs("it has ended").isFalse();
    assertThat(isHeld("group")).isTrue();
    folder.write("proceed", "");
    assertThat(await().output()).isEqualTo("clean\n");
    assertThat(ProcessTree.isRunning(worker)).isFalse();
    assertThat(isHeld("group")).isFalse();
  }

  /** Returns the manual's crontab line, for this test's installation and with its own lock. */
  private static String crontabLine(String lockName) throws IOException {
    String page = Files.readString(Path.of("../../docs/command.md"));
    String line = page.lines().filter(each -> each.contains("* * * *")).findFirst().orElseThrow();
    return "chmod +x report.sh; unset HOLDFAST_REDIS_URI; PATH=/usr/bin:/bin; exec "
        + line.substring(line.lastIndexOf('*') + 1)
            .replace("/usr/local/bin/", "./")
            .replace("redis://HOST:6379", redis.uri())
            .replace(" report ", " " + lockName + " ");
  }

  private void assertRunsInTheNextPeriod(String lockName) throws Exception {
    folder.write("report.sh", "echo done");
    Command.Result otherHost = run(crontabLine(lockName));
    assertThat(otherHost.status()).isZero();
    assertThat(otherHost.output()).isEmpty();

    redis.advance(Duration.ofMinutes(10));

    assertThat(run(crontabLine(lockName)).output()).isEqualTo("done\n");
  }

  @Test
  @Tag("slow")
  void cronJob_thatHangs_failsAndRunsInTheNextPeriod() throws Exception {
    folder.write("report.sh", ENDLESS);

    assertThat(run(crontabLine("hanging").replace(" 9m ", " 1s ")).status()).isEqualTo(137);

    assertRunsInTheNextPeriod("hanging");
  }

  @Test
  @Tag("slow")
  void cronJob_whoseChildHangsAndIgnoresSigterm_leavesNoProcess() throws Exception {
    folder.write("child.sh", "trap '' TERM; " + ENDLESS);
    folder.write("report.sh", "sh child.sh; echo done");
    startUntil("pid", crontabLine("stubborn"));
    ProcessHandle child = folder.awaitProcess();
    ProcessHandle timeout = child.parent().flatMap(ProcessHandle::parent).orElseThrow();

    try {
      // The timer of timeout(1) sends this signal.
      kill(Signal.ALRM, timeout.pid());
      await();

      assertThat(ProcessTree.isRunning(child)).isFalse();
    } finally {
      child.destroyForcibly();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("slow")
  void cronJob_thatGetsSigterm_endsAndRunsInTheNextPeriod(boolean toTheGroup) throws Exception {
    folder.write("report.sh", ENDLESS);
    startUntil("pid", crontabLine("stopped-" + toTheGroup));
    ProcessHandle report = folder.awaitProcess();
    awaitWitness();

    kill(Signal.TERM, toTheGroup ? -process.pid() : process.pid());
    await();

    assertThat(ProcessTree.isRunning(report)).isFalse();
    assertRunsInTheNextPeriod("stopped-" + toTheGroup);
  }

  @Test
  @Tag("slow")
  void cronJob_whoseHostCrashes_runsInTheNextPeriod() throws Exception {
    folder.write("report.sh", ENDLESS);
    startUntil("pid", crontabLine("crashed").replace(" run ", " run --ttl 5m "));
    List<ProcessHandle> programs = process.descendants().toList();

    process.destroyForcibly().waitFor();
    programs.forEach(ProcessHandle::destroyForcibly);

    assertRunsInTheNextPeriod("crashed");
  }

  /** Without client tracking and before the first renewal, only the release can find the loss. */
  @ParameterizedTest
  @ValueSource(strings = {"", "--min-hold 1h"})
  @Tag("slow")
  void loss_thatOnlyTheReleaseFinds_isPrintedOnce_andKeepsTheStatus(String option)
      throws Exception {
    try (InMemoryRedis server = InMemoryRedis.start();
        RespClient operator = RespClient.connect(server.port())) {
      operator.command("ACL", "SETUSER", "default", "-client|tracking");
      folder.write("job.sh", "echo > ready; " + AWAIT_TEST + "; exit 7");
      startUntil(
          "ready",
          "HOLDFAST_REDIS_URI=%s holdfast run --ttl 1h %s gone -- sh job.sh"
              .formatted(server.uri(), option));

      operator.command("DEL", "holdfast:{gone}");
      folder.write("proceed", "");

      assertThat(await().status()).isEqualTo(7);
      assertThat(folder.read("errors")).containsOnlyOnce("was lost because");
    }
  }

  @Test
  @Tag("slow")
  void signalsThatAJvmUses_arePassedOn() throws Exception {
    // Not a shell, which would unblock SIGQUIT by itself.
    folder.write(
        "job.pl",
        """
        $| = 1; $SIG{$_} = sub { print "$_[0]\\n"; $SIG{$_[0]} = 'IGNORE' } for qw(USR1 USR2 QUIT);
        print "started\\n"; select(undef, undef, undef, 0.1) until -e 'proceed';
        """);
    startUntil("output", "exec holdfast run signals -- perl job.pl");
    folder.await("output");

    for (Signal signal : List.of(Signal.USR1, Signal.USR2, Signal.QUIT)) {
      // Repeated, because the JVM misses a SIGQUIT while it loads a class.
      eventually()
          .pollDelay(Duration.ZERO)
          .pollInterval(Duration.ofMillis(300))
          .until(() -> {
            boolean hasArrived = folder.read("output").contains(signal.name());
            if (!hasArrived) {
              kill(signal, process.pid());
            }
            return hasArrived;
          });
    }
    folder.write("proceed", "");

    assertThat(await()).isEqualTo(new Command.Result(0, "started\nUSR1\nUSR2\nQUIT\n", ""));
  }

  @Test
  @Tag("slow")
  void ctrlC_endsAShellLoopAroundRun() throws Exception {
    // One process, because the command reports those that outlive the program.
    folder.write("job.sh", "echo $$ > pid; exec sleep 300");
    startUntil("pid", "for i in 1; do holdfast run loop -- sh job.sh; echo continued; done");
    folder.awaitProcess();
    awaitWitness();

    kill(Signal.INT, -process.pid());

    assertThat(await()).isEqualTo(new Command.Result(130, "", ""));
    assertThat(isHeld("loop")).isFalse();
  }

  @Test
  @Tag("slow")
  void ctrlC_endsAShellLoopAroundWatch() throws Exception {
    startUntil("lists", "for i in 1; do holdfast watch --json > lists; echo continued; done");
    folder.await("lists");

    kill(Signal.INT, -process.pid());

    assertThat(await()).isEqualTo(new Command.Result(130, "", ""));
  }

  @Test
  @Tag("slow")
  void program_withoutALocale_getsEnvironmentAndArgumentsUnchanged() throws Exception {
    Command.Result result =
        run(
            """
            with() {
              env spring.profiles.active=prüfung a-b=$'1\\n2' IFS=x PWD=/none latin=$'\\xe4' \\
                large=$(printf %0100000d 0) JAVA_TOOL_OPTIONS=-XX:+UseG1GC _JAVA_OPTIONS=-Xnone \\
                REDISCLI_AUTH=größe "$@"
            }
            show='print "$_\\n" for @ARGV, map { "$_=$ENV{$_}" } sort keys %ENV'
            with perl -e "$show" 'größe 日本' '' > expected
            with holdfast --user cron run größe perl -e "$show" 'größe 日本' '' > actual
            diff -a expected actual | grep -a '^[<>]'
            """);

    assertThat(result.errors()).isEmpty();
    assertThat(result.output()).matches("> HOLDFAST_FENCING_TOKEN=\\d+\n> HOLDFAST_LOCK=größe\n");
  }

  @Test
  @Tag("slow")
  void watch_intoAClosedPipe_endsSilently() throws Exception {
    assertThat(run("holdfast watch --json -i 100ms | head -1 > first; echo ${PIPESTATUS[0]}"))
        .isEqualTo(new Command.Result(0, "141\n", ""));
  }

  @Test
  @EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
  void coldProcess_withAllDefaults_runsItsProgramAtTheFirstTry() throws Exception {
    try (RealRedis real = RealRedis.start()) {
      assertThat(run("holdfast -p " + real.port() + " run -w 0 job echo done"))
          .isEqualTo(new Command.Result(0, "done\n", ""));
    }
  }

  @Test
  void jvmThatCannotStart_hasNotTheStatusOfAHeldLock() throws Exception {
    Command.Result result = run("HOLDFAST_JAVA_OPTIONS=-Xmx1k holdfast run job true");

    assertThat(result.status()).isEqualTo(70);
    assertThat(result.output()).isEmpty();
    assertThat(result.errors()).contains("heap", "holdfast: Cannot start");
  }

  @Test
  @Tag("slow")
  void cacheFolder_thatCannotBeWritten_doesNoHarmAtATerminal() throws Exception {
    // Not even root can write there.
    Command.Result result = run("XDG_CACHE_HOME=/proc script -qec 'holdfast --version' </dev/null");

    assertThat(result.status()).isZero();
    assertThat(result.output()).startsWith("holdfast ").hasLineCount(1);
  }

  @Test
  @Tag("slow")
  void damagedArchive_isIgnored_andReplacedAtATerminal() throws Exception {
    Command.Result result =
        run(
            """
            set -e
            at_terminal() { script -qec 'holdfast --version' </dev/null >/dev/null; }
            at_terminal; chmod u+w holdfast.jsa; size=$(wc -c < holdfast.jsa)
            head -c $((size / 2)) /dev/urandom |
              dd of=holdfast.jsa bs=4096 seek=$((size / 16384)) conv=notrunc 2>/dev/null
            holdfast --version
            truncate -s $((size / 2)) holdfast.jsa
            holdfast --version
            at_terminal; [ $(wc -c < holdfast.jsa) -gt $((size / 2)) ]
            """);

    assertThat(result.status()).isZero();
    assertThat(result.output()).hasLineCount(2);
    assertThat(result.errors()).isEmpty();
  }
}
