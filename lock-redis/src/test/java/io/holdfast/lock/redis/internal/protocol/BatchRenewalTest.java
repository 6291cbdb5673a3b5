package io.holdfast.lock.redis.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.engine.runtime.RenewalReplies;
import io.holdfast.lock.redis.internal.script.RedisKeys;
import io.holdfast.lock.redis.internal.script.ScriptArguments;
import io.holdfast.lock.redis.internal.script.Scripts;
import io.holdfast.lock.redis.internal.script.ServerProfile;
import io.holdfast.lock.redis.testing.ScriptedInbox;
import io.holdfast.lock.redis.testing.ScriptedNode;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.LockKind;
import io.holdfast.lock.spi.Renewal;
import io.holdfast.lock.spi.RenewalReply;
import io.holdfast.lock.spi.Turn;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BatchRenewalTest {

  private final ScriptedNode node = new ScriptedNode(new ArrayList<>());
  private final List<String> changed = new ArrayList<>();
  private Recalls recalls;
  private final BatchRenewal renewal = renewal(new RedisKeys("holdfast"));

  private BatchRenewal renewal(RedisKeys keys) {
    ScriptedInbox inbox = new ScriptedInbox(new ArrayList<>());
    VirtualRuntime time = new VirtualRuntime();
    ScriptArguments arguments =
        new ScriptArguments("app@host 7", inbox, keys, time, Duration.ofSeconds(1));
    arguments.tracked(true);
    recalls = new Recalls(node, keys, time, arguments);
    TrackedLocks trackedLocks = new TrackedLocks(node, keys, recalls, arguments, changed::add);
    ShorteningDeadlines deadlines =
        new ShorteningDeadlines(node, keys, time, Duration.ofSeconds(1));
    return new BatchRenewal(node, keys, arguments, trackedLocks, recalls, deadlines);
  }

  private static Renewal lease(String name) {
    return new Renewal(
        new LeaseKey(name, "t-" + name, Duration.ofSeconds(30), Duration.ZERO),
        Duration.ofSeconds(30));
  }

  private static List<Renewal> leases(String... names) {
    return Stream.of(names).map(BatchRenewalTest::lease).toList();
  }

  @Test
  void renew_runsOneScript_andReturnsOneReplyPerLease() {
    CompletableFuture<List<RenewalReply>> replies =
        renewal.of(leases("a", "b", "c", "d")).toCompletableFuture();

    node.last().reply().complete(List.of(1L, 2L, 3L, 4L));

    assertThat(node.runs).hasSize(1);
    assertThat(node.last().keys())
        .containsExactly("holdfast:{a}", "holdfast:{b}", "holdfast:{c}", "holdfast:{d}");
    assertThat(node.last().args())
        .containsExactly("t-a@app@host 7\nt-b@app@host 7\nt-c@app@host 7\nt-d@app@host 7", "30000");
    assertThat(replies)
        .isCompletedWithValue(
            List.of(
                RenewalReply.RENEWED,
                RenewalReply.NOT_OWNER,
                RenewalReply.GONE,
                RenewalReply.FAILED));
  }

  @Test
  void renew_ofALockWhoseRetentionAnotherClientHasEnded_recallsIt() {
    LeaseKey key = lease("a").key().withTurn(new Turn(OptionalLong.empty(), true, 0, true));
    CompletableFuture<Void> recall = recalls.register(key);
    CompletableFuture<List<RenewalReply>> replies =
        renewal.of(List.of(new Renewal(key, key.leaseTime()))).toCompletableFuture();
    assertThat(node.last().args()).containsExactly("~t-a@app@host 7", "30000");

    node.last().reply().complete(List.of(5L));

    assertThat(replies).isCompletedWithValue(List.of(RenewalReply.RENEWED));
    assertThat(recall).isCompleted();
  }

  @Test
  void renew_allRenewed_expandsSingleReply() {
    CompletableFuture<List<RenewalReply>> replies =
        renewal.of(leases("a", "b", "c")).toCompletableFuture();

    node.last().reply().complete(List.of(1L));

    assertThat(replies)
        .isCompletedWithValue(
            List.of(RenewalReply.RENEWED, RenewalReply.RENEWED, RenewalReply.RENEWED));
  }

  @Test
  void renewedLocks_areTrackedTogether_butNotLostOrSharedOnes() {
    Renewal reader =
        new Renewal(
            new LeaseKey("d", LockKind.READ, "t-d", Duration.ofSeconds(30), Duration.ZERO),
            Duration.ofSeconds(30));

    assertThat(renewal.of(leases("a", "b", "c"))).isNotDone();
    node.last().reply().complete(List.of(1L, 3L, 1L));
    assertThat(renewal.of(List.of(reader))).isNotDone();
    node.last().reply().complete(List.of(1L));

    assertThat(node.tracks)
        .extracting(ScriptedNode.Track::keys)
        .containsExactly(List.of("holdfast:{a}", "holdfast:{c}"));
  }

  /** Nobody may ever write such a key again, so the server would track it for ever. */
  @Test
  void lockDeletedBeforeItWasTracked_isUntracked_andReportedAsChanged() {
    assertThat(renewal.of(leases("a", "b"))).isNotDone();
    node.last().reply().complete(List.of(1L));

    node.tracks.get(0).reply().complete(1L);
    assertThat(node.last().script()).isEqualTo(Scripts.UNTRACK);
    node.last().reply().complete(List.of(0L, 1L));

    assertThat(changed).containsExactly("holdfast:{b}");
  }

  @Test
  void lockDeletedBeforeItWasTracked_isReportedAsChanged_alsoIfItCannotBeUntracked() {
    assertThat(renewal.of(leases("a", "b"))).isNotDone();
    node.last().reply().complete(List.of(1L));
    node.tracks.get(0).reply().complete(1L);

    node.last().reply().completeExceptionally(BackendException.transientFailure("OOM", null));

    assertThat(changed).containsExactly("holdfast:{a}", "holdfast:{b}");
  }

  @Test
  void renew_withDifferentLeaseTimes_sendsTimeOfEachLease() {
    Renewal unchanged = new Renewal(lease("b").key(), Duration.ZERO);

    assertThat(renewal.of(List.of(lease("a"), unchanged))).isNotDone();

    assertThat(node.last().args())
        .containsExactly("t-a@app@host 7", "30000", "t-b@app@host 7", "0");
  }

  @Test
  void renew_inCluster_runsOneScriptPerSlot_thatFailsIndependently() {
    BatchRenewal clustered = renewal(new RedisKeys("holdfast", ServerProfile.CLUSTER));

    // {x} and x are the same hash tag, so they share a slot; y has another one.
    CompletableFuture<List<RenewalReply>> replies =
        clustered.of(leases("x", "y", "x}z")).toCompletableFuture();
    assertThat(node.runs).hasSize(2);
    for (ScriptedNode.Run run : node.runs) {
      if (run.keys().contains("holdfast:{y}")) {
        run.reply().completeExceptionally(BackendException.transientFailure("cut", null));
      } else {
        run.reply().complete(List.of(1L, 3L));
      }
    }

    assertThat(replies)
        .isCompletedWithValue(
            List.of(RenewalReply.RENEWED, RenewalReply.FAILED, RenewalReply.GONE));
    assertThat(RenewalReplies.causeOf(replies.join())).hasMessage("cut");
  }

  /** A mutex and a write lock are renewed by two scripts. */
  @Test
  void renew_withoutAnyReply_failsWithTheCause() {
    Renewal writer =
        new Renewal(
            new LeaseKey("b", LockKind.WRITE, "t-b", Duration.ofSeconds(30), Duration.ZERO),
            Duration.ofSeconds(30));
    BackendException cause = BackendException.permanentFailure("WRONGPASS", null);

    CompletableFuture<List<RenewalReply>> replies =
        renewal.of(List.of(lease("a"), writer)).toCompletableFuture();
    assertThat(node.runs).hasSize(2);
    node.runs.forEach(run -> run.reply().completeExceptionally(cause));

    assertThatThrownBy(replies::join).hasCause(cause);
  }

  /** The proxy sends a script to the shard of its first key, where the other locks are missing. */
  @Test
  void renew_behindAShardingProxy_runsOneScriptPerLock() {
    ServerProfile proxy = new ServerProfile(ServerProfile.KeyRule.FIRST_KEY, true, true);

    assertThat(renewal(new RedisKeys("holdfast", proxy)).of(leases("x", "x}z"))).isNotDone();

    assertThat(node.runs)
        .extracting(ScriptedNode.Run::keys)
        .containsExactlyInAnyOrder(List.of("holdfast:{x}"), List.of("holdfast:{x}z}"));
  }

  @Test
  void shortening_ofALostLock_thatMissesItsDeadline_reportsTheLoss() {
    Renewal shorter =
        new Renewal(lease("a").key(), Duration.ofSeconds(5), Renewal.Shortening.UNLESS_LATE);
    CompletableFuture<List<RenewalReply>> replies =
        renewal.of(List.of(shorter)).toCompletableFuture();

    node.runs.get(0).reply().complete(List.of(3L));
    node.runs.get(1).reply().complete(List.of(5_000_000L)); // The server's clock.
    node.runs.get(2).reply().complete(List.of(4L));

    assertThat(replies).isCompletedWithValue(List.of(RenewalReply.GONE));
  }
}
