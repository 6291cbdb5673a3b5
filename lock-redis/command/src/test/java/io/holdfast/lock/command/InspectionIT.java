package io.holdfast.lock.command;

import static io.holdfast.lock.command.Command.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.LeaderElection.Candidacy;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseEnd;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LossReason;
import io.holdfast.server.testing.RealRedis;
import io.holdfast.server.testing.RespClient;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the command shows of the locks of another process on a real server. */
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@Execution(ExecutionMode.CONCURRENT)
@Tag("ci")
class InspectionIT {

  private static RealRedis redis;
  private static LockClient client;

  @BeforeAll
  static void start() {
    redis = RealRedis.start();
    client = Command.connect(redis.uri());
  }

  @AfterAll
  static void stop() {
    client.close();
    redis.close();
  }

  private Command.Result run(String... arguments) {
    return Command.call(Map.of("HOLDFAST_REDIS_URI", redis.uri()), arguments);
  }

  /** Lists locks until their holder has answered: on a busy machine that may take too long. */
  private String list(String... arguments) {
    return eventually()
        .until(
            () -> run(arguments).output(),
            output ->
                output.contains("shop@node-1:7") && !output.matches("(?s).*(NOTE|unresponsive).*"));
  }

  @Test
  void ls_showsHolderAgeAndToken_ofTheLocksWithThePrefix() throws Exception {
    try (Lease lease = client.lock("ls:größe \u202E").acquire();
        Lease other = client.lock("other").acquire()) {
      assertThat(list("ls", "ls:").lines().toList())
          .hasSize(2)
          .last()
          .asString()
          .matches(
              "ls:größe \\\\u202e  mutex  shop@node-1:7  \\d+ m?s  "
                  + lease.fencingToken()
                  + "  0");
      assertThat(other.isHeld()).isTrue();
    }
  }

  @Test
  void ls_asJson_isOneObject() throws Exception {
    try (Lease lease = client.lock("json:\"1").acquire()) {
      assertThat(list("ls", "--json", "json:"))
          .startsWith("{\"locks\":[{\"name\":\"json:\\\"1\",\"type\":\"mutex\",\"holders\":[{")
          .contains("\"owner\":\"shop@node-1:7\",\"heldForMillis\":")
          .contains("\"fencingToken\":" + lease.fencingToken())
          .hasLineCount(1);
    }
  }

  @Test
  void ls_saysWhatKindOfHolderHasNoLease() throws Exception {
    try (RespClient other = RespClient.connect(redis.port())) {
      other.command("SET", "holdfast:{kinds:foreign}", "4f2a");
      other.command("SET", "holdfast:{kinds:killed}", "x".repeat(22) + "@gone:1", "EX", "7000");
    }
    client
        .lock("kinds:kept")
        .acquire()
        .releaseAfter(Duration.ofHours(2))
        .toCompletableFuture()
        .get();

    Callable<String> listed =
        () -> run("ls", "kinds:").output().replaceAll(" +", " ").replaceAll("\\d+ min", "N min");

    eventually()
        .untilAsserted(() ->
            assertThat(listed.call().lines())
                .containsExactly(
                    "LOCK TYPE HELD BY FOR TOKEN WAITING NOTE",
                    "kinds:foreign mutex another kind of client - - 0 set by another program;"
                        + " never expires",
                    "kinds:kept mutex shop@node-1:7 - - 0 kept without a lease, as by minHold"
                        + " or lockAtLeastFor; expires in 1 h N min",
                    "kinds:killed mutex gone:1 - - 0 not connected: killed, or ended within its"
                        + " minimum hold time; expires in 1 h N min"));
  }

  @Test
  void reservation_isShownWithItsTime_andCanBeReleasedByItsListedName() {
    assertThat(client.lock("reserved:7a").tryReserve("ann", Duration.ofHours(2))).isTrue();
    String holder = client.admin().inspect("reserved:7a").owner();

    assertThat(run("ls", "reserved:").output())
        .contains(holder, "reserved, without a process; expires in 1 h");
    assertThat(run("ls", "--json", "reserved:").output())
        .containsIgnoringCase("\"state\":\"reserved\"");
    assertThat(run("show", "reserved:7a").output())
        .contains("reserved, without", "in 1 h", "unless its owner extends it");
    assertThat(run("release", "--owner", holder, "reserved:7a").status()).isZero();
    assertThat(client.lock("reserved:7a").tryResume("ann")).isEmpty();
  }

  @Test
  void ls_withAFrozenHolder_namesIt_andSaysWhatIsMissing() {
    try (RespClient frozen = RespClient.connect(redis.port())) {
      frozen.command("SET", "frozen:{job}", "x".repeat(22) + "@billing:1", "EX", "7000");
      frozen.command("SUBSCRIBE", "frozen:operator");

      Command.Result result = run("ls", "--key-prefix", "frozen");

      assertThat(result.output()).contains("billing:1", "does not answer; expires in 1 h");
      assertThat(result.errors()).contains("of 2 clients did not answer");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"ls", "show", "release"})
  void anotherPrefixThanThatOfTheServices_causesAWarning(String command) {
    assertThat(run(command, "--key-prefix", "typo-" + command, "job").errors())
        .contains("no other client uses this prefix ('typo-" + command + "')");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ls", "show", "release"})
  void keyInsteadOfAName_causesAHint(String command) {
    assertThat(run(command, "holdfast:{job}").errors()).contains("looks like a Redis key");
  }

  @Test
  void ls_withWildcards_quotesThemAsTyped() {
    assertThat(run("ls", "*1*").errors()).contains("'*1*' is not a pattern", "taken literally");
  }

  @Test
  void ls_withAPrefixThatNoLockCanHave_isRefused() {
    Command.Result result = run("ls", "x".repeat(513));

    assertThat(result.status()).isEqualTo(CommandException.usage("").status());
    assertThat(result.errors()).contains("prefix must be 0..512 characters");
  }

  @Test
  void show_findsTheTypeOfTheLock() throws Exception {
    try (Lease permit = client.semaphore("pool", 2).permit().acquire()) {
      eventually()
          .untilAsserted(() ->
              assertThat(run("show", "pool").output())
                  .startsWith("pool (semaphore)\n  held by  shop@node-1:7  for ")
                  .contains("fencing token " + permit.fencingToken()));
    }
  }

  @Test
  void show_ofAFreeLock_saysSo() throws Exception {
    assertThat(run("show", "free")).isEqualTo(new Command.Result(0, "free is free\n", ""));
  }

  @Test
  void release_takesTheLockFromItsHolder() throws Exception {
    Lease lease = client.lock("stuck").acquire();
    CompletableFuture<LossReason> lost = new CompletableFuture<>();
    lease.onLost(loss -> lost.complete(loss.reason()));

    Command.Result result = run("release", "stuck");

    assertThat(result.status()).isZero();
    assertThat(result.output())
        .isEqualTo("Released lock 'stuck', which shop@node-1:7 held. It is free.\n");
    assertThat(lost.join()).isIn(LossReason.TAKEN_AWAY, LossReason.GONE);
    assertThat(lease.isHeld()).isFalse(); // Also keeps the lease from being garbage-collected.
  }

  @Test
  void release_ofAnotherOwner_changesNothing() throws Exception {
    try (Lease lease = client.lock("kept").acquire()) {
      Command.Result result = run("release", "--owner", "billing", "kept");

      assertThat(result.status()).isEqualTo(1);
      assertThat(result.errors()).isEqualTo("holdfast: Lock 'kept' is not held by billing\n");
      assertThat(lease.isHeld()).isTrue();
    }
  }

  @Test
  void release_ofAnElectionAsAMutex_freesNothingAndSaysHowToFreeIt() {
    CompletableFuture<Lease> term = new CompletableFuture<>();
    try (Candidacy leader = client.election("poller").campaign(term::complete)) {
      term.join();

      Command.Result result = run("release", "--type", "mutex", "poller");

      assertThat(result.status()).isEqualTo(1);
      assertThat(result.errors())
          .contains(
              "An election of that name is held by shop@node-1:7. To free it, use --type election");
      assertThat(leader.term()).contains(term.join());
      assertThat(run("release", "--type", "election", "poller").status()).isZero();
    }
  }

  @Test
  void release_ofAnElectionWithoutAType_freesIt() {
    CompletableFuture<Lease> term = new CompletableFuture<>();
    Candidacy leader = client.election("board").campaign(term::complete);
    try (leader) {
      term.join();

      assertThat(run("release", "board").status()).isZero();

      assertThat(term.join().ended().toCompletableFuture().join())
          .isInstanceOf(LeaseEnd.Lost.class);
    }
  }

  @Test
  void release_ofAFreeLock_returnsOne() throws Exception {
    assertThat(run("release", "nothing").status()).isEqualTo(1);
  }
}
