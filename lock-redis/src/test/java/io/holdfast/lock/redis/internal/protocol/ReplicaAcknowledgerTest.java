package io.holdfast.lock.redis.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.Guarantee;
import io.holdfast.lock.redis.RedisScript;
import io.holdfast.lock.redis.internal.script.MasterConnections;
import io.holdfast.lock.redis.internal.script.RedisKeys;
import io.holdfast.lock.redis.internal.script.ScriptArguments;
import io.holdfast.lock.redis.internal.script.ScriptExecutor;
import io.holdfast.lock.redis.internal.script.ServerProfile;
import io.holdfast.lock.redis.testing.ScriptedInbox;
import io.holdfast.lock.redis.testing.ScriptedNode;
import io.holdfast.lock.spi.AcquireReply;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Which grants are acknowledged, and how they share calls of WAIT. */
class ReplicaAcknowledgerTest {

  /** A master that has every grant. The test supplies the replies of its replicas. */
  private static final class ScriptedMaster extends ScriptedNode {

    final List<Integer> checkedGrants = new ArrayList<>();
    final List<CompletableFuture<Long>> waits = new ArrayList<>();
    long session = 1;
    long hasGrant = 1;
    CompletableFuture<Void> scriptReply = CompletableFuture.completedFuture(null);

    ScriptedMaster() {
      super(new ArrayList<>());
    }

    @Override
    public String address() {
      return "redis://master";
    }

    @Override
    public long session() {
      return session;
    }

    @Override
    public CompletionStage<List<Long>> run(RedisScript script, String[] keys, String... args) {
      checkedGrants.add(args.length);
      return scriptReply.thenApply(arrived -> Collections.nCopies(args.length, hasGrant));
    }

    @Override
    public CompletionStage<Long> awaitReplicas(int replicas, Duration timeout) {
      waits.add(new CompletableFuture<>());
      return waits.get(waits.size() - 1);
    }
  }

  private static final RedisKeys KEYS = new RedisKeys("holdfast", ServerProfile.CLUSTER);

  private ScriptedMaster master = new ScriptedMaster();
  private final ReplicaAcknowledger replication =
      new ReplicaAcknowledger(
          new MasterConnections() {
            @Override
            public CompletionStage<ScriptExecutor> of(String key) {
              return CompletableFuture.completedStage(master);
            }

            @Override
            public void close() {}
          },
          KEYS,
          new ScriptArguments(
              "owner",
              new ScriptedInbox(new ArrayList<>()),
              KEYS,
              new VirtualRuntime(),
              Duration.ofSeconds(1)),
          new ReplicaAcknowledger.Policy(2, Duration.ofMillis(100)));

  private CompletableFuture<AcquireReply> grant(String lockName) {
    LeaseKey key = new LeaseKey(lockName, "token", Duration.ofSeconds(30), Duration.ZERO);
    return replication.acknowledged(key, new AcquireReply.Granted(7, 1, 3)).toCompletableFuture();
  }

  private static void assertRefused(CompletableFuture<AcquireReply> grant, String why) {
    assertThat(grant)
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .havingCause()
        .isInstanceOf(BackendException.class)
        .matches(refusal -> ((BackendException) refusal).isRetryable())
        .withMessageContaining(why);
  }

  @Test
  void grant_acknowledgedByEnoughReplicas_reportsTheirNumber() {
    CompletableFuture<AcquireReply> grant = grant("a");

    master.waits.get(0).complete(3L);

    assertThat(grant)
        .isCompletedWithValue(new AcquireReply.Granted(7, 1, 3, new Guarantee.Replicas(3)));
  }

  @Test
  void grant_acknowledgedByTooFewReplicas_isRefused() {
    CompletableFuture<AcquireReply> grant = grant("a");

    master.waits.get(0).complete(1L);

    assertRefused(grant, "1 of the 2 replicas");
  }

  @Test
  void grants_arrivingDuringWait_shareTheNextWait() {
    CompletableFuture<AcquireReply> first = grant("a");
    List<CompletableFuture<AcquireReply>> others = List.of(grant("b"), grant("b}c"), grant("d"));

    master.waits.get(0).complete(2L);
    assertThat(first).isCompleted();
    assertThat(others).noneMatch(CompletableFuture::isDone);
    master.waits.get(1).complete(2L);

    assertThat(others).allSatisfy(grant -> assertThat(grant).isCompleted());
    assertThat(master.checkedGrants).containsExactly(1, 2, 1); // One script for each slot.
  }

  @Test
  void grant_thatMasterNoLongerHas_isRefused() {
    master.hasGrant = 0;
    CompletableFuture<AcquireReply> grant = grant("a");

    master.waits.get(0).complete(2L);

    assertRefused(grant, "redis://master no longer has the grant");
  }

  @Test
  void grant_afterLostConnection_isRefused_andTheNextOneIsNot() {
    CompletableFuture<AcquireReply> grant = grant("a");

    master.session++; // The next connection has written nothing, so WAIT counts all replicas.
    master.waits.get(0).complete(2L);
    CompletableFuture<AcquireReply> next = grant("b");
    master.waits.get(1).complete(2L);

    assertRefused(grant, "no longer has the grant");
    assertThat(next).isCompleted();
  }

  @Test
  void failedWait_refusesItsGrants_withoutAffectingOthers() {
    CompletableFuture<AcquireReply> grant = grant("a");
    CompletableFuture<AcquireReply> next = grant("b");

    master.waits.get(0).completeExceptionally(BackendException.transientFailure("no answer", null));
    master.waits.get(1).complete(2L);

    assertRefused(grant, "no answer");
    assertThat(next).isCompleted();
  }

  /** Otherwise the engine would not release the grant. */
  @Test
  void grant_whoseCheckIsRejected_failsAsARequestThatHasRun() {
    master.scriptReply =
        CompletableFuture.failedFuture(
            BackendException.transientFailure("CLUSTERDOWN", null).withoutEffect());

    CompletableFuture<AcquireReply> grant = grant("a");

    assertRefused(grant, "CLUSTERDOWN");
    assertThat(grant.handle((reply, failure) -> failure.getCause()).join())
        .isInstanceOfSatisfying(
            BackendException.class, failure -> assertThat(failure.isWithoutEffect()).isFalse());
  }

  /** A script that the server does not know is sent again, and would then follow the WAIT. */
  @Test
  void wait_isSentOnlyAfterTheReplyToTheWrite() {
    master.scriptReply = new CompletableFuture<>();

    assertThat(grant("a")).isNotDone();
    assertThat(master.waits).isEmpty();

    master.scriptReply.complete(null);
    assertThat(master.waits).hasSize(1);
  }

  @Test
  void grant_afterTheConnectionToItsMasterWasReplaced_usesTheNewOne() {
    assertThat(grant("a")).isNotDone();
    master = new ScriptedMaster();

    assertThat(grant("b")).isNotDone();

    assertThat(master.waits).hasSize(1);
  }
}
