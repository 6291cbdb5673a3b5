package io.holdfast.lock.redis.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LockClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A waiter's repeated request reaches the server after the lock was handed over to that waiter. */
class LatePollTest extends VirtualServerFixture {

  private final List<String[]> sent = new ArrayList<>();
  private final LockClient waiter = connect(sent::add);
  private final LockClient other = connect();
  private String[] poll;

  enum Kind {
    MUTEX,
    WRITE,
    PERMITS
  }

  private static DistributedLock lock(LockClient client, Kind kind) {
    return switch (kind) {
      case MUTEX -> client.lock(NAME);
      case WRITE -> client.readWriteLock(NAME).writeLock();
      case PERMITS -> client.semaphore(NAME, 3).permits(2);
    };
  }

  private Lease handedOver(Kind kind) {
    Lease first = acquire(lock(other, kind));
    CompletionStage<Lease> next = lock(waiter, kind).acquireAsync();
    network.advance(Duration.ofSeconds(2));
    poll = sent.get(1);
    await(first.releaseAsync());
    return await(next);
  }

  private void deleteLock() {
    assertThat(command("DEL", KEY, KEY + ":rw", KEY + ":permits")).isEqualTo(":1\r\n");
  }

  private LeaseState stateAfterNextRenewal(Lease lease) {
    network.advance(Duration.ofSeconds(11));
    return lease.state();
  }

  @ParameterizedTest
  @EnumSource
  void latePoll_afterDeletionAndAnotherClientsTurn_leavesTheLeaseLost(Kind kind) {
    Lease lease = handedOver(kind);
    deleteLock();
    acquireAndRelease(lock(other, kind));

    command(poll);

    assertThat(stateAfterNextRenewal(lease)).isEqualTo(LeaseState.LOST);
  }

  @ParameterizedTest
  @EnumSource
  void latePoll_duringAnotherClientsTurn_leavesTheLeaseLost(Kind kind) {
    Lease lease = handedOver(kind);
    deleteLock();
    Lease between = acquire(lock(other, kind));

    command(poll);
    await(between.releaseAsync());

    assertThat(stateAfterNextRenewal(lease)).isEqualTo(LeaseState.LOST);
  }

  @ParameterizedTest
  @EnumSource
  void latePoll_whileTheKeyExists_endsNoLease(Kind kind) {
    Lease lease = handedOver(kind);

    command(poll);

    assertThat(stateAfterNextRenewal(lease)).isEqualTo(LeaseState.HELD);
  }

  @ParameterizedTest
  @EnumSource
  void waiter_whoseQueueIsLost_getsTheLockRightAfterItsPoll(Kind kind) {
    acquire(lock(other, kind));
    CompletionStage<Lease> next = lock(waiter, kind).acquireAsync();
    network.advance(Duration.ofMillis(1));

    command("FLUSHALL");
    for (int millis = 0; millis < 2_000 && sent.size() == 1; millis++) {
      network.advance(Duration.ofMillis(1));
    }
    network.advance(Duration.ofMillis(1));

    assertThat(next).isCompleted();
  }
}
