package io.holdfast.lock.command;

import static io.holdfast.lock.command.Command.eventually;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.redlock.RedLocks;
import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.testing.RespClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commands on three masters that a service uses as a quorum. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("ci")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "runs POSIX programs")
class QuorumIT {

  private static final Duration LEASE_TIME = Duration.ofSeconds(20);

  private List<InMemoryRedis> masters;
  private LockClient service;

  @BeforeEach
  void start() {
    masters =
        Stream.generate(
                () -> InMemoryRedis.builder().user("operator", "on", ">pw", "~*", "&*", "+@all"))
            .limit(3)
            .map(InMemoryRedis.Builder::start)
            .toList();
    masters.forEach(master -> master.advance(Duration.ofMinutes(5))); // Past their quarantine.
    service =
        RedLocks.builder()
            .uris(masters.stream().map(InMemoryRedis::uri).toList())
            .owner("shop@node-1:7")
            .nodeTimeout(Duration.ofSeconds(5))
            .connectTimeout(Duration.ofMinutes(1))
            .defaultOptions(LockOptions.builder().leaseTime(LEASE_TIME).build())
            .connect();
    eventually().until(() -> masters.stream().allMatch(QuorumIT::isAnnounced));
  }

  private static boolean isAnnounced(InMemoryRedis master) {
    try (RespClient client = RespClient.connect(master.port())) {
      return client.command("PUBSUB", "CHANNELS").contains("quorum");
    }
  }

  @AfterEach
  void stop() {
    service.close();
    masters.forEach(InMemoryRedis::close);
  }

  /** Returns an environment that names the first masters. */
  private Map<String, String> first(int count) {
    return Map.of(
        "HOLDFAST_REDIS_URI",
        masters.stream().limit(count).map(InMemoryRedis::uri).collect(joining(",")));
  }

  private String owner(String lockName) {
    return service.admin().inspect(lockName).owner();
  }

  @Test
  void lsAndShow_nameTheHolder() throws Exception {
    try (Lease lease = service.lock("order").acquire()) {
      eventually().until(() -> Command.call(first(3), "ls").output().contains("shop@node-1:7"));

      assertThat(Command.call(first(3), "show", lease.lockName()).output())
          .startsWith("order (mutex)\n  held by  shop@node-1:7")
          .containsOnlyOnce("held by");
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 1})
  void release_freesTheLockOnTheQuorum(int given) throws Exception {
    try (Lease lease = service.lock("stuck").acquire()) {
      Command.Result result = Command.call(first(given), "release", lease.lockName());

      assertThat(result.output()).startsWith("Released lock 'stuck', which shop@node-1:7 held.");
      eventually().until(() -> owner("stuck") == null);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 1})
  void run_excludesTheService_withinItsLeaseTime(int given, @TempDir Path path) throws Exception {
    String program = "cd '" + path + "'; exec 2>errors; " + Folder.ENDLESS;
    try (Command command = Command.start(first(given), "run", "backup", "sh", "-c", program)) {
      new Folder(path).awaitProcess();

      assertThat(service.lock("backup").tryAcquire()).isEmpty();
      assertThat(service.admin().inspect("backup").remaining()).isLessThanOrEqualTo(LEASE_TIME);
      assertThat(command.errors()).isEmpty();
    }
    // Sooner than the lease could expire.
    assertThat(service.lock("backup").tryAcquire(LEASE_TIME.dividedBy(2))).isPresent();
  }

  @Test
  @Tag("slow")
  void run_withoutOneMaster_keepsTheLockForMinHold() {
    masters.get(0).stop();

    assertThat(Command.call(first(3), "run", "--min-hold=1h", "-w60", "job", "true").status())
        .isZero();
    assertThat(Command.call(first(3), "run", "--min-hold=1h", "-w1", "job", "true").status())
        .isEqualTo(1);
  }

  @Test
  void run_withALongerLeaseTimeThanTheServices_isRefused() {
    Command.Result result = Command.call(first(3), "run", "--ttl=1m", "job", "true");

    assertThat(result.status()).isEqualTo(64);
    assertThat(result.errors()).contains("--ttl must be at most 20 s");
  }

  @Test
  void release_ofAnotherType_keepsTheMutexOfThatName() throws Exception {
    try (Lease lease = service.lock("pool").acquire()) {
      assertThat(Command.call(first(3), "release", "-t", "semaphore", "pool").status())
          .isEqualTo(CommandException.NOT_AVAILABLE);
      assertThat(Command.call(first(3), "release", "-t", "latch", "pool").status()).isEqualTo(64);
      assertThat(owner(lease.lockName())).isNotNull();
    }
  }

  @Test
  void release_findsASemaphore() throws Exception {
    try (Lease lease = service.semaphore("exports", 2).permit().acquire()) {
      assertThat(Command.call(first(3), "release", lease.lockName()).output())
          .startsWith("Released lock 'exports', which shop@node-1:7 held.");
    }
  }

  @Test
  void twoMasters_areRefused() {
    Command.Result result = Command.call(first(2), "run", "job", "true");

    assertThat(result.status()).isEqualTo(64);
    assertThat(result.errors()).contains("an odd number of at least 3");
  }

  @ParameterizedTest
  @ValueSource(strings = {"run job true", "release job", "ls"})
  void oneMaster_withAPassword_isNotFollowed_andOnlyRead(String line) {
    String port = "--user operator -p " + masters.get(0).port() + " ";
    Command.Result result = Command.call(Map.of("REDISCLI_AUTH", "pw"), (port + line).split(" "));

    assertThat(result.status()).isEqualTo(line.equals("ls") ? 0 : 64);
    assertThat(result.errors())
        .contains("one master of a quorum", "-u redis://127.0.0.1:" + masters.get(2).port());
  }
}
