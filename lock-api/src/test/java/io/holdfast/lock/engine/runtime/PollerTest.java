package io.holdfast.lock.engine.runtime;

import static io.holdfast.lock.engine.EngineFixture.NAME;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.lock.DistributedLatch;
import io.holdfast.lock.Leader;
import io.holdfast.lock.LeaderElection.Candidacy;
import io.holdfast.lock.LeaderElection.Observation;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.engine.EngineFixture;
import io.holdfast.lock.testkit.MemoryBackend.Fault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Requests that latches and elections send, with and without notifications, in virtual time. */
class PollerTest {

  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final EngineFixture fixture = new EngineFixture();
  private final DistributedLatch latch = fixture.client.latch(NAME, 1);
  private final DistributedLatch latchOfOtherClient = fixture.other.latch(NAME, 1);

  private CompletableFuture<Boolean> waiter(Duration waitTime) {
    return latch.awaitAsync(waitTime).toCompletableFuture();
  }

  @Test
  void manyWaitersOfOneLatch_shareOneRequest() {
    List<CompletableFuture<Boolean>> waiters = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      waiters.add(waiter(MINUTE));
    }
    assertThat(fixture.backend.requests()).isEqualTo(1);

    latchOfOtherClient.countDown("a");

    assertThat(waiters).allMatch(CompletableFuture::join);
    assertThat(fixture.backend.requests()).isEqualTo(2);
  }

  @Test
  void waiterWhoseNotificationIsLost_findsTheLatchOpenAtTheNextPoll() {
    fixture.backend.notifies(false);
    CompletableFuture<Boolean> waiter = waiter(MINUTE);

    latch.countDown("a");
    assertThat(waiter).isNotDone();
    fixture.runtime.advance(Duration.ofSeconds(2));

    assertThat(waiter).isCompletedWithValue(true);
  }

  @Test
  void waiter_afterItsWaitTime_returnsFalse_andIsRemoved() {
    CompletableFuture<Boolean> waiter = waiter(Duration.ofSeconds(5));

    fixture.runtime.advance(Duration.ofSeconds(5));

    assertThat(waiter).isCompletedWithValue(false);
    long requestsBefore = fixture.backend.requests();
    fixture.runtime.advance(MINUTE);
    assertThat(fixture.backend.requests()).isEqualTo(requestsBefore);
  }

  @Test
  void waiter_thatIsCancelled_isRemoved() {
    CompletableFuture<Boolean> waiter = waiter(MINUTE);

    waiter.cancel(false);

    long requestsBefore = fixture.backend.requests();
    fixture.runtime.advance(MINUTE);
    assertThat(fixture.backend.requests()).isEqualTo(requestsBefore);
  }

  @Test
  void waiter_withoutAReply_isUnavailable() {
    fixture.backend.inject(Fault.FAILS);
    CompletableFuture<Boolean> waiter = waiter(Duration.ofSeconds(5));

    fixture.runtime.advance(Duration.ofSeconds(5));

    assertThatThrownBy(waiter::join)
        .hasCauseInstanceOf(LockUnavailableException.class)
        .hasMessageContaining("refused");
  }

  @Test
  void waiter_afterAPermanentFailure_failsImmediately() {
    fixture.backend.inject(Fault.FAILS_PERMANENTLY);

    CompletableFuture<Boolean> waiter = waiter(MINUTE);

    assertThatThrownBy(waiter::join).hasCauseInstanceOf(LockUnavailableException.class);
  }

  @Test
  void waiter_withoutAWaitTime_isUnavailableWithoutAReply() {
    fixture.backend.inject(Fault.THROWS);

    CompletableFuture<Boolean> waiter = waiter(Duration.ZERO);

    assertThatThrownBy(waiter::join).hasCauseInstanceOf(LockUnavailableException.class);
  }

  @Test
  void waiter_ofAClosedClient_throws() {
    fixture.client.close();

    CompletableFuture<Boolean> waiter = waiter(MINUTE);

    assertThatThrownBy(waiter::join).hasCauseInstanceOf(IllegalStateException.class);
  }

  @Test
  void candidate_whoseRequestsFail_retriesUntilItIsElected() {
    fixture.backend.inject(Fault.FAILS_PERMANENTLY);
    List<Lease> terms = new ArrayList<>();
    Candidacy candidacy = fixture.client.election(NAME).campaign(terms::add);
    fixture.runtime.advance(Duration.ofSeconds(10));
    assertThat(terms).isEmpty();

    fixture.backend.inject(Fault.NONE);
    fixture.runtime.advance(Duration.ofSeconds(2));

    assertThat(terms).hasSize(1);
    assertThat(candidacy.term()).contains(terms.get(0));
  }

  @Test
  void candidate_waitsWithoutALimit() {
    List<Lease> first = new ArrayList<>();
    Candidacy leader = fixture.other.election(NAME).campaign(first::add);
    List<Lease> terms = new ArrayList<>();
    Candidacy waiting = fixture.client.election(NAME).campaign(terms::add);
    fixture.runtime.advance(Duration.ofHours(3));
    assertThat(waiting.term()).isEmpty();

    leader.resign();

    assertThat(terms).hasSize(1);
    waiting.resign();
    assertThat(waiting.term()).isEmpty();
  }

  @Test
  void observer_afterAFailure_continues() {
    List<Optional<Leader>> observed = new ArrayList<>();
    try (Observation observation = fixture.client.election(NAME).observe(observed::add)) {
      assertThat(observation).isNotNull();
      fixture.backend.inject(Fault.FAILS);
      List<Lease> terms = new ArrayList<>();
      Candidacy candidacy = fixture.other.election(NAME).campaign(terms::add);
      assertThat(candidacy.term()).isPresent();
      assertThat(observed).containsExactly(Optional.empty());

      fixture.backend.inject(Fault.NONE);
      fixture.runtime.advance(Duration.ofSeconds(2));

      Leader leader = new Leader("memory", terms.get(0).fencingToken());
      assertThat(observed).containsExactly(Optional.empty(), Optional.of(leader));
    }
  }

  @Test
  void waiter_thatIsCancelled_leavesTheOthersWaiting() {
    CompletableFuture<Boolean> cancelled = waiter(MINUTE);
    CompletableFuture<Boolean> waiter = waiter(MINUTE);

    cancelled.cancel(false);
    latchOfOtherClient.countDown("a");

    assertThat(waiter).isCompletedWithValue(true);
  }

  @Test
  void waiter_whoseBackendThrows_failsImmediately() {
    fixture.backend.inject(Fault.THROWS);

    CompletableFuture<Boolean> waiter = waiter(MINUTE);

    assertThatThrownBy(waiter::join)
        .hasCauseInstanceOf(LockUnavailableException.class)
        .hasMessageContaining("thrown by the backend");
  }
}
