package io.holdfast.lock.engine.election;

import static io.holdfast.lock.engine.EngineFixture.NAME;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.LeaderElection.Candidacy;
import io.holdfast.lock.LeaderElection.Candidate;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockType;
import io.holdfast.lock.LossReason;
import io.holdfast.lock.engine.DefaultLockClient;
import io.holdfast.lock.engine.EngineFixture;
import io.holdfast.lock.spi.LockEvents;
import io.holdfast.lock.spi.LockKind;
import io.holdfast.lock.testkit.ExpectedErrors;
import io.holdfast.lock.testkit.MemoryBackend;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** Candidates that resign while their client acquires the leadership again. */
class CampaignTest {

  private final EngineFixture fixture = new EngineFixture();
  private final List<Lease> terms = new ArrayList<>();
  private Candidacy resigning;

  private final LockEvents events =
      new LockEvents() {
        @Override
        public Acquiring acquiring(String group, LockKind kind, String lockName) {
          if (resigning != null) {
            resigning.resign();
          }
          return Acquiring.UNHEARD;
        }
      };

  private final DefaultLockClient client =
      DefaultLockClient.create(
          new MemoryBackend(fixture.store), LockOptions.defaults(), fixture.runtime, events);

  @Test
  void resign_whileTheLeadershipIsAcquired_releasesIt() {
    resigning = client.election(NAME).campaign(terms::add);

    assertThat(terms.get(0).releaseAsync().toCompletableFuture()).isCompleted();

    assertThat(terms).hasSize(1);
    assertThat(resigning.term()).isEmpty();
    assertThat(fixture.store.isAnythingHeld()).isFalse();
  }

  /** The grant of a free lock is there before the acquisition can be cancelled. */
  @Test
  void resign_whileAFreeLeadershipIsAcquired_releasesIt() {
    resigning = client.election(NAME).campaign(terms::add);

    fixture.store.delete(LockType.ELECTION, NAME);
    fixture.runtime.advance(EngineFixture.LEASE_TIME);

    assertThat(terms).hasSize(1);
    assertThat(fixture.store.isAnythingHeld()).isFalse();
  }

  @Test
  void resign_whileTheRequestWaitsForAnotherLeader_leavesTheQueue() {
    resigning = client.election(NAME).campaign(terms::add);
    Candidacy next = fixture.other.election(NAME).campaign(lease -> {});
    assertThat(fixture.store.waiting()).isEqualTo(1);

    assertThat(terms.get(0).releaseAsync().toCompletableFuture()).isCompleted();

    assertThat(next.term()).isPresent();
    assertThat(fixture.store.waiting()).isZero();
  }

  @Test
  void candidateOfAClosedClient_isNotElected_andCanResign() {
    client.close();
    Candidacy late = client.election(NAME).campaign(terms::add);

    late.resign();

    assertThat(terms).isEmpty();
    assertThat(late.term()).isEmpty();
  }

  @Test
  void candidateThatThrowsWhenElected_leavesTheLeadershipToAnother() {
    try (ExpectedErrors errors = ExpectedErrors.with("Its term has ended")) {
      Candidacy failing = client.election(NAME).campaign(this::failToLead);
      Candidacy next = fixture.other.election(NAME).campaign(lease -> {});

      assertThat(failing.term()).isEmpty();
      assertThat(next.term()).isPresent();
      assertThat(errors.messages()).hasSize(1);
    }
  }

  @Test
  void candidateThatThrowsWhenElected_campaignsAgainAfterASecond() {
    try (ExpectedErrors errors = ExpectedErrors.with("Its term has ended")) {
      client.election(NAME).campaign(this::failToLead);

      fixture.runtime.advance(Duration.ofMillis(999));
      assertThat(terms).hasSize(1);
      fixture.runtime.advance(Duration.ofMillis(1));
      assertThat(terms).hasSize(2);
      assertThat(errors.messages()).hasSize(2);
    }
  }

  private void failToLead(Lease term) {
    terms.add(term);
    throw new AssertionError("thrown by the candidate");
  }

  @Test
  void stepDown_campaignsAgainAfterASecond() {
    Candidacy leader = client.election(NAME).campaign(terms::add);

    leader.stepDown();
    fixture.runtime.advance(Duration.ofMillis(999));

    assertThat(fixture.store.isAnythingHeld()).isFalse();
    fixture.runtime.advance(Duration.ofMillis(2));
    assertThat(leader.term()).contains(terms.get(1));
  }

  @Test
  void stepDown_ofAFollower_doesNotEndItsLaterTerm() {
    Candidacy leader = fixture.other.election(NAME).campaign(lease -> {});
    Candidacy follower = client.election(NAME).campaign(terms::add);

    follower.stepDown();
    leader.resign();

    assertThat(follower.term()).contains(terms.get(0));
  }

  @Test
  void stepDown_duringTheCallbackElected_notifiesAfterThatCallback() {
    List<String> events = new ArrayList<>();
    Candidacy first = fixture.other.election(NAME).campaign(lease -> {});
    AtomicReference<Candidacy> own = new AtomicReference<>();
    own.set(
        client
            .election(NAME)
            .campaign(
                new Candidate() {
                  @Override
                  public void elected(Lease term) {
                    own.get().stepDown();
                    events.add("elected");
                  }

                  @Override
                  public void lost(LeaseLostException loss) {
                    events.add(loss.reason() + ", leads: " + own.get().term().isPresent());
                  }
                }));

    first.resign();

    assertThat(events).containsExactly("elected", LossReason.TAKEN_AWAY + ", leads: false");
  }

  @Test
  void close_notifiesTheLeaderBeforeItReleasesTheTerm() {
    List<Boolean> heldWhenNotified = new ArrayList<>();
    Candidacy leader =
        client
            .election(NAME)
            .campaign(
                new Candidate() {
                  @Override
                  public void elected(Lease term) {
                    terms.add(term);
                  }

                  @Override
                  public void lost(LeaseLostException loss) {
                    heldWhenNotified.add(fixture.store.isAnythingHeld());
                  }
                });

    leader.close();
    leader.close();

    assertThat(heldWhenNotified).containsExactly(true);
    assertThat(fixture.store.isAnythingHeld()).isFalse();
    fixture.runtime.advance(Duration.ofMinutes(1));
    assertThat(terms).hasSize(1);
  }

  @Test
  void close_duringTheCallbackElected_notifiesAfterThatCallback() {
    List<String> calls = new ArrayList<>();
    Candidacy first = fixture.other.election(NAME).campaign(lease -> {});
    AtomicReference<Candidacy> own = new AtomicReference<>();
    own.set(
        client
            .election(NAME)
            .campaign(
                new Candidate() {
                  @Override
                  public void elected(Lease term) {
                    own.get().close();
                    calls.add("elected, held: " + term.isHeld());
                  }

                  @Override
                  public void lost(LeaseLostException loss) {
                    calls.add("lost");
                  }
                }));

    first.resign();

    assertThat(calls).containsExactly("elected, held: true", "lost");
    assertThat(fixture.store.isAnythingHeld()).isFalse();
  }

  @Test
  void close_whileLostWaitsForTheEndOfTheTerm_leavesItToExpireAfterTenSeconds() {
    List<Boolean> held = new ArrayList<>();
    Candidate waiting =
        new Candidate() {
          @Override
          public void elected(Lease term) {
            terms.add(term);
          }

          @Override
          public void lost(LeaseLostException loss) {
            fixture.runtime.advance(Duration.ofSeconds(9));
            held.add(terms.get(0).isHeld());
            fixture.runtime.advance(Duration.ofSeconds(2));
            held.add(terms.get(0).isHeld());
            held.add(fixture.store.isAnythingHeld());
          }
        };

    client.election(NAME).campaign(waiting).close();

    assertThat(held).containsExactly(true, false, true);
  }

  @Test
  void close_whileElectedWorksUntilTheEndOfTheTerm_endsItAfterTenSeconds() {
    List<Boolean> held = new ArrayList<>();
    Candidacy first = fixture.other.election(NAME).campaign(lease -> {});
    AtomicReference<Candidacy> own = new AtomicReference<>();
    own.set(
        client
            .election(NAME)
            .campaign(term -> {
              own.get().close();
              fixture.runtime.advance(Duration.ofSeconds(11));
              held.add(term.isHeld());
            }));

    first.resign();

    assertThat(held).containsExactly(false);
  }
}
