package io.holdfast.lock.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.LeaderElection.Candidacy;
import io.holdfast.lock.LeaderElection.Candidate;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LossReason;
import io.holdfast.lock.testkit.ExpectedErrors;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/**
 * At most one candidate leads at a time, and every term has a greater number than the previous one.
 */
public abstract class CampaignContract extends ContractKit {

  /** Records its notifications. */
  static final class Recorder implements Candidate {
    final List<Lease> terms = new CopyOnWriteArrayList<>();
    final List<LeaseLostException> losses = new CopyOnWriteArrayList<>();

    @Override
    public void elected(Lease term) {
      terms.add(term);
    }

    @Override
    public void lost(LeaseLostException loss) {
      losses.add(loss);
    }
  }

  static Lease awaitTerm(Recorder candidate, int term) {
    await().until(() -> candidate.terms.size() >= term);
    return candidate.terms.get(term - 1);
  }

  @Test
  void campaign_withTwoCandidates_electsOneAtATime() {
    Recorder first = new Recorder();
    Recorder second = new Recorder();

    try (Candidacy leader = election(client()).campaign(first)) {
      Lease term = awaitTerm(first, 1);
      Candidacy waiter = election(client()).campaign(second);

      assertThat(leader.term()).contains(term);
      assertThat(waiter.term()).isEmpty();
      assertThat(second.terms).isEmpty();
    }

    // The second candidate is elected only after the first one has been notified.
    assertThat(awaitTerm(second, 1).fencingToken())
        .isGreaterThan(first.terms.get(0).fencingToken());
    assertThat(first.losses).hasSize(1);
  }

  @Test
  void resign_whileAnotherLeads_endsTheCandidacy() {
    Recorder first = new Recorder();
    Recorder second = new Recorder();
    Candidacy leader = election(client()).campaign(first);
    awaitTerm(first, 1);
    Candidacy waiter = election(client()).campaign(second);

    waiter.resign();
    waiter.resign();
    leader.resign();

    Recorder third = new Recorder();
    election(client()).campaign(third);
    awaitTerm(third, 1);
    assertThat(second.terms).isEmpty();
  }

  @Test
  void leader_losesItsLease_isNotifiedAndCampaignsAgain() {
    LockOptions renewed = options().leaseTime(RENEWED).build();
    Recorder candidate = new Recorder();
    client().election(name, renewed).campaign(candidate);
    Lease lost = awaitTerm(candidate, 1);

    deleteLock(name);

    Lease again = awaitTerm(candidate, 2);
    assertThat(candidate.losses).extracting(LeaseLostException::reason).contains(LossReason.GONE);
    assertThat(again.fencingToken()).isGreaterThan(lost.fencingToken());
  }

  @Test
  void releasedTerm_isFollowedByATermOfAnotherCandidate() {
    Recorder first = new Recorder();
    Recorder second = new Recorder();
    election(client()).campaign(first);
    Lease term = awaitTerm(first, 1);
    election(client()).campaign(second);

    await()
        .until(() -> {
          // The first candidate may be elected again before the second one is queued.
          first.terms.forEach(Lease::release);
          return !second.terms.isEmpty();
        });

    assertThat(awaitTerm(second, 1).fencingToken()).isGreaterThan(term.fencingToken());
  }

  @Test
  void stepDown_notifiesTheLeaderBeforeItReleasesTheTerm() {
    CompletableFuture<Lease> term = new CompletableFuture<>();
    CompletableFuture<Boolean> wasStillHeld = new CompletableFuture<>();
    Candidate first =
        new Candidate() {
          @Override
          public void elected(Lease lease) {
            term.complete(lease);
          }

          @Override
          public void lost(LeaseLostException loss) {
            wasStillHeld.complete(term.join().isHeld());
          }
        };
    Recorder second = new Recorder();
    try (Candidacy leader = election(client()).campaign(first)) {
      term.join();
      election(client()).campaign(second);

      await()
          .until(() -> {
            // The first candidate may be elected again before the second one is queued.
            stepDown(leader);
            return !second.terms.isEmpty();
          });

      assertThat(wasStillHeld).isCompletedWithValue(true);
    }
  }

  @Test
  void close_ofTheLeadersClient_leavesTheTermToExpire() {
    Recorder first = new Recorder();
    LockClient client = clientToClose();
    election(client).campaign(first);
    Lease term = awaitTerm(first, 1);

    client.close();
    Recorder second = new Recorder();
    LockClient other = client();
    election(other).campaign(second);
    await().until(() -> !other.admin().localWaiters().isEmpty());

    assertThat(term.state()).isEqualTo(LeaseState.LOST);
    assertThat(second.terms).isEmpty();
  }

  @Test
  void candidate_throwsWhenElected_endsItsTermAndCampaignsAgain() {
    Recorder recorder = new Recorder();
    try (ExpectedErrors errors = ExpectedErrors.with(name)) {
      Candidacy candidacy =
          election(client())
              .campaign(term -> {
                recorder.elected(term);
                throw new AssertionError("thrown by the candidate");
              });

      errors.await(2, "A callback of a candidate");
      assertThat(recorder.terms.get(0).isHeld()).isFalse();
      candidacy.resign();
    }
  }
}
