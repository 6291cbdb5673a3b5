package io.holdfast.lock.contract;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.DistributedLatch;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** A latch opens for all waiters once every party has counted down. */
@UndoneByFailover
public abstract class LatchContract extends ContractKit {

  private static final Duration SOON = Duration.ofSeconds(20);

  private DistributedLatch latchOfAnotherClient(int count) {
    return client().latch(name, count);
  }

  @Test
  void latch_withoutCountDown_isClosed() throws Exception {
    DistributedLatch latch = latchOfAnotherClient(2);

    assertThat(latch.remaining()).isEqualTo(2);
    assertThat(latch.await(Duration.ZERO)).isFalse();
    assertThat(latch.await(SHORT_WAIT)).isFalse();
  }

  @Test
  void countDown_byTheLastParty_opensTheLatchForWaitersOfAllClients() throws Exception {
    DistributedLatch mine = latchOfAnotherClient(2);
    DistributedLatch theirs = latchOfAnotherClient(2);
    List<CompletableFuture<Boolean>> waiters = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      waiters.add(mine.awaitAsync(LONG).toCompletableFuture());
      waiters.add(theirs.awaitAsync(LONG).toCompletableFuture());
    }
    assertThat(theirs.countDown("a")).isEqualTo(1);
    assertThat(waiters).noneMatch(CompletableFuture::isDone);

    assertThat(mine.countDown("b")).isZero();

    for (CompletableFuture<Boolean> waiter : waiters) {
      assertThat(waiter.get(20, SECONDS)).isTrue();
    }
  }

  @Test
  void openLatch_staysOpenForLaterWaiters() throws Exception {
    latchOfAnotherClient(1).countDown("only");

    assertThat(latchOfAnotherClient(1).await(Duration.ZERO)).isTrue();
    assertThat(latchOfAnotherClient(1).await(SOON)).isTrue();
    assertThat(latchOfAnotherClient(1).remaining()).isZero();
  }

  @Test
  void countDown_repeatedFromAnotherClient_countsOnce() {
    assertThat(latchOfAnotherClient(2).countDown("a")).isEqualTo(1);
    assertThat(latchOfAnotherClient(2).countDown("a")).isEqualTo(1);
  }

  @Test
  void countDown_onAnOpenLatch_hasNoEffect() {
    DistributedLatch latch = latchOfAnotherClient(1);

    assertThat(latch.countDown("a")).isZero();
    assertThat(latch.countDown("b")).isZero();
  }

  @Test
  void existingLatch_withAnotherCount_throws() {
    latchOfAnotherClient(3).countDown("a");
    DistributedLatch wrong = latchOfAnotherClient(2);

    assertThatThrownBy(() -> wrong.countDown("b"))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining(name)
        .hasMessageContaining("by 3 parties for others and by 2 here");
    assertThatThrownBy(() -> wrong.await(SOON)).isInstanceOf(IllegalStateException.class);
    assertThat(latchOfAnotherClient(3).remaining()).isEqualTo(2);
  }

  @Test
  void latch_withoutCountDownForTheRetentionTime_isDeleted() {
    DistributedLatch latch = client().latch(name, 1, Duration.ofSeconds(1));
    latch.countDown("a");

    await().until(() -> latch.remaining() == 1);
  }

  @Test
  void await_interrupted_throws() throws Exception {
    DistributedLatch latch = latchOfAnotherClient(1);
    AtomicReference<Thread> waiting = new AtomicReference<>();
    Future<Boolean> waiter =
        threads.submit(() -> {
          waiting.set(Thread.currentThread());
          return latch.await(LONG);
        });
    await().until(() -> isParked(waiting.get()));

    waiting.get().interrupt();

    assertThatThrownBy(() -> waiter.get(20, SECONDS))
        .hasCauseInstanceOf(InterruptedException.class);
  }

  @Test
  void close_failsPendingWaits() {
    LockClient client = clientToClose();
    CompletableFuture<Boolean> waiter =
        client.latch(name, 1).awaitAsync(LONG).toCompletableFuture();

    client.close();

    assertThatThrownBy(() -> waiter.get(20, SECONDS))
        .hasCauseInstanceOf(IllegalStateException.class);
    assertThatThrownBy(() -> client.latch(name, 1).remaining())
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void latch_deletedByAnOperator_isClosedAgain() {
    DistributedLatch latch = latchOfAnotherClient(1);
    latch.countDown("a");

    deployment().delete(LockType.LATCH, name);

    assertThat(latch.remaining()).isEqualTo(1);
  }

  @Test
  void invalidArgument_throws() {
    DistributedLatch latch = latchOfAnotherClient(1);

    assertThatThrownBy(() -> latchOfAnotherClient(0))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("count must be 1 or more, was 0");
    assertThatThrownBy(() -> client().latch(name, 1, Duration.ZERO))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("keptFor must be 1 s to ");
    assertThatThrownBy(() -> client().latch(name, 1, Duration.ofDays(366)))
        .hasMessageStartingWith("keptFor must be 1 s to ");
    assertThatThrownBy(() -> latch.countDown("x".repeat(129)))
        .hasMessage("party must be 1..128 characters, was 129");
    assertThatThrownBy(() -> latch.countDown(""))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("party must be 1..128 characters, was 0");
  }
}
