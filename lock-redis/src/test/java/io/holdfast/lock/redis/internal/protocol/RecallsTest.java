package io.holdfast.lock.redis.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.redis.internal.script.RedisKeys;
import io.holdfast.lock.redis.internal.script.ScriptArguments;
import io.holdfast.lock.redis.internal.script.Scripts;
import io.holdfast.lock.redis.testing.ScriptedInbox;
import io.holdfast.lock.redis.testing.ScriptedNode;
import io.holdfast.lock.spi.AcquireReply;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.LockKind;
import io.holdfast.lock.spi.RenewalReply;
import io.holdfast.lock.spi.Retention;
import io.holdfast.lock.spi.Turn;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which grants a client may retain, and what ends that. */
class RecallsTest {

  private static final long SERVER_TIME = 5_000_000;

  private final VirtualRuntime runtime = new VirtualRuntime();
  private final ScriptedNode node = new ScriptedNode(new ArrayList<>());
  private final RedisKeys keys = new RedisKeys("holdfast");
  private final ScriptArguments arguments =
      new ScriptArguments(
          "app@host 7", new ScriptedInbox(new ArrayList<>()), keys, runtime, Duration.ofSeconds(1));
  private final Recalls recalls = new Recalls(node, keys, runtime, arguments);

  private static LeaseKey request(String token, boolean isRetained) {
    Duration time = Duration.ofSeconds(30);
    Turn turn = new Turn(OptionalLong.empty(), true, 0, isRetained);
    return new LeaseKey("job", LockKind.MUTEX, token, time, time, turn);
  }

  /** Simulates a grant. The server has one key for the lock, and a second one if others wait. */
  private Retention granted(long fencingToken, long keys) {
    CompletableFuture<Void> recall = recalls.register(request("mine", true));
    AcquireReply reply =
        recalls.withRetention(
            new AcquireReply.Granted(fencingToken, 0),
            recall,
            List.of(1L, fencingToken, SERVER_TIME, keys));
    return ((AcquireReply.Granted) reply).retention();
  }

  @Test
  void grant_withoutOtherWaiters_isRetained() {
    arguments.tracked(true);

    assertThat(granted(SERVER_TIME, 1).isEnded()).isFalse();
  }

  @Test
  void grant_withOtherWaiters_isNotRetained() {
    arguments.tracked(true);

    assertThat(granted(SERVER_TIME, 2)).isNull();
  }

  @Test
  void withoutTracking_nothingIsRetained() {
    assertThat(granted(SERVER_TIME, 1)).isNull();
  }

  @Test
  void refusedRequest_registersNoRecall() {
    arguments.tracked(true);
    CompletableFuture<Void> recall = recalls.register(request("mine", true));

    AcquireReply reply = new AcquireReply.Taken(Duration.ZERO);
    assertThat(recalls.withRetention(reply, recall, List.of(0L, 0L, SERVER_TIME))).isEqualTo(reply);

    assertThat(recall).isCompleted();
  }

  @Test
  void lostConnection_endsRetention() {
    arguments.tracked(true);
    Retention retention = granted(SERVER_TIME, 1);

    recalls.recallAll();

    assertThat(retention.isEnded()).isTrue();
  }

  /** Another client got no reply in time, and has ended the retention itself. */
  @Test
  void changeOfLock_endsRetention_ifItsValueIsNoLongerThatOfARetainedOne() {
    arguments.tracked(true);
    Retention retention = granted(SERVER_TIME, 1);

    recalls.onChange("holdfast:{job}");
    assertThat(node.last().args()).containsExactly("~mine@app@host 7", "0");
    node.last().reply().complete(List.of(2L));

    assertThat(retention.isEnded()).isTrue();
  }

  @Test
  void changeOfLockInAnotherDatabase_keepsRetention() {
    arguments.tracked(true);
    Retention retention = granted(SERVER_TIME, 1);

    recalls.onChange("holdfast:{job}");
    node.last().reply().complete(List.of(1L));
    node.tracks.get(0).reply().complete(0L);

    assertThat(retention.isEnded()).isFalse();
  }

  @Test
  void changeOfQueue_endsRetention_ifOthersWait() {
    arguments.tracked(true);
    Retention retention = granted(SERVER_TIME, 1);

    recalls.onChange("holdfast:{job}:queue");
    assertThat(node.tracks.get(0).keys()).containsExactly("holdfast:{job}:queue");
    node.tracks.get(0).reply().complete(1L);

    assertThat(retention.isEnded()).isTrue();
  }

  /** Messages do not name the database. */
  @Test
  void changeOfQueueInAnotherDatabase_keepsRetention() {
    arguments.tracked(true);
    Retention retention = granted(SERVER_TIME, 1);

    recalls.onChange("holdfast:{job}:queue");
    node.tracks.get(0).reply().complete(0L);

    assertThat(retention.isEnded()).isFalse();
  }

  @Test
  void changeThatCannotBeChecked_endsRetention() {
    arguments.tracked(true);
    Retention retention = granted(SERVER_TIME, 1);

    recalls.onChange("holdfast:{job}:queue");
    BackendException cause = BackendException.transientFailure("cut", null);
    node.tracks.get(0).reply().completeExceptionally(cause);

    assertThat(retention.isEnded()).isTrue();
  }

  @Test
  void changeOfLockThatCannotBeChecked_endsRetention() {
    arguments.tracked(true);
    Retention retention = granted(SERVER_TIME, 1);

    recalls.onChange("holdfast:{job}");
    node.last().reply().completeExceptionally(BackendException.transientFailure("cut", null));

    assertThat(retention.isEnded()).isTrue();
  }

  @Test
  void queuesThatAreTrackedTogether_endTheRetentionForWhichOthersWait() {
    arguments.tracked(true);
    Retention retention = granted(SERVER_TIME, 1);

    recalls.trackQueues(List.of("another", "job"));
    node.tracks.get(0).reply().complete(1L);
    node.tracks.stream()
        .filter(track -> track.keys().contains("holdfast:{job}:queue"))
        .forEach(track -> track.reply().complete(1L));

    assertThat(retention.isEnded()).isTrue();
  }

  @Test
  void trackingThatFailsDuringARequest_endsItsRetention() {
    arguments.tracked(true);
    var _ = granted(SERVER_TIME, 1).ended().thenRun(() -> arguments.tracked(false));

    assertThat(recalls.register(request("later", true))).isCompleted();
  }

  /** Its renewal would otherwise mark the lock as retained again. */
  @Test
  void grant_afterALaterRequestOfThisClient_isNotRetainable() {
    arguments.tracked(true);
    granted(SERVER_TIME, 1);

    assertThat(recalls.register(request("later", true))).isNotDone();

    assertThat(recalls.isRetainable(request("mine", true))).isFalse();
  }

  /** The server drops tracked keys without a message when it has too many. */
  @Test
  void renewal_endsRetention_ifOthersWait() {
    arguments.tracked(true);
    Retention retention = granted(SERVER_TIME, 1);

    recalls.onRenewed(List.of(request("mine", true)), List.of(RenewalReply.RENEWED));
    node.tracks.get(0).reply().complete(1L);

    assertThat(retention.isEnded()).isTrue();
  }

  /** Its release may have been sent first, and nobody may ever write the key again. */
  @Test
  void queueTrackedAfterTheEndOfRetention_isUntracked() {
    arguments.tracked(true);
    Retention retention = granted(SERVER_TIME, 1);
    recalls.onChange("holdfast:{job}:queue");

    retention.ended().complete(null);
    node.tracks.get(0).reply().complete(0L);

    assertThat(node.last().script()).isEqualTo(Scripts.UNTRACK);
    assertThat(node.last().keys()).containsExactly("holdfast:{job}:queue");
  }

  @ParameterizedTest
  @ValueSource(strings = {"holdfast:{other}:queue", "holdfast:{job}:rw:queue", "holdfast:fence"})
  void changeOfAnotherKey_keepsRetention(String key) {
    arguments.tracked(true);
    Retention retention = granted(SERVER_TIME, 1);

    recalls.onChange(key);

    assertThat(retention.isEnded()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void waiterOfSameClient_endsRetention(boolean isRetained) {
    arguments.tracked(true);
    Retention retention = granted(SERVER_TIME, 1);

    CompletableFuture<Void> next = recalls.register(request("another", isRetained));

    assertThat(next != null).isEqualTo(isRetained);
    assertThat(retention.isEnded()).isTrue();
  }

  @Test
  void fencingTokens_becomeAvailableOverTime_evenIfCounterIsAheadOfClock() {
    arguments.tracked(true);
    Retention retention = granted(SERVER_TIME + 1_000, 1);

    runtime.pause(Duration.ofMillis(1));
    assertThat(retention.hasToken(1, runtime.nanoTime())).isFalse();
    runtime.pause(Duration.ofMillis(1));

    assertThat(retention.hasToken(990, runtime.nanoTime())).isTrue();
    assertThat(retention.hasToken(991, runtime.nanoTime())).isFalse();
  }
}
