package io.holdfast.lock.redis.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseEnd;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LossReason;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** How soon a client detects that a lock was deleted, and what that costs. */
class LossDetectionTest extends VirtualServerFixture {

  /** The client tracks a lock from half a second after its grant. */
  private static final Duration UNTIL_TRACKED = Duration.ofSeconds(1);

  static Stream<GrantKind> exclusiveKinds() {
    return Stream.of(GrantKind.values()).filter(kind -> kind.stored().isExclusive());
  }

  @ParameterizedTest
  @MethodSource("exclusiveKinds")
  void deletedKey_isDetectedWithinAMillisecond(GrantKind kind) {
    Lease lease = await(kind.request(connect()).lease());
    CompletionStage<LeaseEnd> ended = lease.ended();
    network.advance(UNTIL_TRACKED);

    command("DEL", kind.key());
    network.advance(Duration.ofMillis(1));

    assertThat(ended).isCompletedWithValue(new LeaseEnd.Lost(LossReason.GONE));
  }

  @Test
  void ownRenewalsAndReleases_triggerNoVerification() {
    LockClient client = connect();
    LockOptions renewedEachSecond = LockOptions.builder().leaseTime(Duration.ofSeconds(3)).build();
    Lease lease = acquire(client.lock("renewed", renewedEachSecond));
    Lease tracked = acquire(client.lock(NAME));
    network.advance(UNTIL_TRACKED);
    resetCounts();

    await(tracked.releaseAsync());
    for (int i = 0; i < 100; i++) {
      acquireAndRelease(client.lock(NAME));
    }
    network.advance(Duration.ofSeconds(10));

    assertThat(scriptsRun()).isEqualTo(1 + 200 + 10);
    assertThat(lease.isHeld()).isTrue();
  }
}
