package io.holdfast.lock.redis.internal.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.ReleaseReply;
import io.holdfast.lock.spi.RenewalReply;
import io.holdfast.lock.testkit.VirtualRuntime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class RecentReleasesTest {

  private static final LeaseKey KEY =
      new LeaseKey("job", "token", Duration.ofSeconds(30), Duration.ZERO);

  private final VirtualRuntime runtime = new VirtualRuntime();
  private final List<LeaseKey> repeated = new ArrayList<>();
  private final List<Long> delaysMillis = new ArrayList<>();
  private CompletionStage<ReleaseReply> reply =
      CompletableFuture.completedStage(ReleaseReply.RELEASED);
  private final RecentReleases releases =
      new RecentReleases(
          runtime,
          128,
          keys -> {
            repeated.addAll(keys);
            return keys.stream().map(key -> reply).toList();
          },
          renewals -> {
            delaysMillis.add(renewals.get(0).leaseTime().toMillis());
            return reply.thenApply(any -> List.of(RenewalReply.RENEWED));
          });

  private void release() {
    assertThat(releases.begin(KEY, Duration.ZERO).apply(ReleaseReply.RELEASED))
        .isEqualTo(ReleaseReply.RELEASED);
  }

  /** A master that is cut off from its replicas can have confirmed the first repeat. */
  @Test
  void repeat_afterConfirmedRelease_sendsItAfterEachReconnect() {
    release();

    releases.repeat();
    releases.repeat();

    assertThat(repeated).containsExactly(KEY, KEY);
  }

  @Test
  void repeat_forManyReconnectsDuringARepeat_sendsTheReleaseOnceMore() {
    release();
    CompletableFuture<ReleaseReply> slow = new CompletableFuture<>();
    reply = slow;
    for (int master = 0; master < 100; master++) {
      releases.repeat();
    }

    slow.complete(ReleaseReply.RELEASED);

    assertThat(repeated).containsExactly(KEY, KEY);
  }

  @Test
  void repeat_whileAReleaseIsInFlight_waitsForItsReply() {
    UnaryOperator<ReleaseReply> onReply = releases.begin(KEY, Duration.ZERO);
    releases.repeat();
    assertThat(repeated).isEmpty();

    assertThat(onReply.apply(ReleaseReply.RELEASED)).isEqualTo(ReleaseReply.RELEASED);

    assertThat(repeated).containsExactly(KEY);
  }

  @Test
  void repeat_thatFailed_isRetriedAfterNextReconnect() {
    release();
    reply = CompletableFuture.failedStage(BackendException.transientFailure("no reply", null));

    releases.repeat();
    releases.repeat();

    assertThat(repeated).containsExactly(KEY, KEY);
  }

  @Test
  void repeat_whileTheNewMasterCanHaveTheLock_sendsIt() {
    release();
    runtime.pause(Duration.ofSeconds(44));

    releases.repeat();

    assertThat(repeated).containsExactly(KEY);
  }

  @Test
  void repeat_afterReleaseIsTooOld_sendsNothing() {
    release();
    runtime.pause(Duration.ofSeconds(46));

    releases.repeat();

    assertThat(repeated).isEmpty();
  }

  @Test
  void repeat_ofADelayedReleaseThatFails_keepsTheEndOfTheDelay() {
    UnaryOperator<RenewalReply> onReply = releases.begin(KEY, Duration.ofSeconds(10));
    assertThat(onReply.apply(RenewalReply.RENEWED)).isEqualTo(RenewalReply.RENEWED);
    reply = CompletableFuture.failedStage(BackendException.transientFailure("no reply", null));

    for (int i = 0; i < 3; i++) {
      runtime.pause(Duration.ofSeconds(4));
      releases.repeat();
    }

    assertThat(delaysMillis).containsExactly(6_001L, 2_001L);
    assertThat(repeated).containsExactly(KEY);
  }

  @Test
  void repeat_ofMoreReleasesThanABatchHolds_sendsAll() {
    for (int i = 0; i < 300; i++) {
      release();
    }

    releases.repeat();

    assertThat(repeated).hasSize(300);
  }
}
