package io.holdfast.lock.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.DistributedLock.LeaseAction;
import io.holdfast.lock.LeaderElection;
import io.holdfast.lock.LeaderElection.Candidacy;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.testkit.ExpectedErrors;
import io.holdfast.lock.testkit.LeaderWork;
import io.holdfast.lock.testkit.RealTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A term of {@code lead} lasts for as long as its work runs. */
@Tag("ci")
public abstract class LeadContract extends ContractKit {

  private final LeaderWork slow = new LeaderWork();
  private final LeaderWork next = LeaderWork.prompt();
  private final List<Candidacy> candidates = new ArrayList<>();

  @AfterEach
  void resign() {
    slow.finish();
    candidates.forEach(Candidacy::resign);
  }

  private Candidacy lead(LeaderElection election, LeaseAction<?> work) {
    assumeImplemented(election::lead);
    Candidacy candidacy = election.lead(work);
    candidates.add(candidacy);
    return candidacy;
  }

  private void awaitAnotherCandidate() {
    LockClient other = client();
    lead(election(other), next);
    await().until(() -> !other.admin().localWaiters().isEmpty());
  }

  @Test
  void resign_releasesTheTermOnlyAfterTheWork() {
    Candidacy leader = lead(election(client()), slow);
    Lease term = slow.awaitTerm(1);

    leader.resign();
    slow.awaitInterrupt();
    awaitAnotherCandidate();

    assertThat(leader.term()).contains(term);
    assertThat(next.terms).isEmpty();
    slow.finish();
    assertThat(next.awaitTerm(1).fencingToken()).isGreaterThan(term.fencingToken());
  }

  @Test
  void stepDown_releasesTheTermOnlyAfterTheWork() {
    Candidacy leader = lead(election(client()), slow);
    Lease term = slow.awaitTerm(1);

    stepDown(leader);
    slow.awaitInterrupt();
    awaitAnotherCandidate();

    assertThat(term.isHeld()).isTrue();
    assertThat(next.terms).isEmpty();
    slow.finish();
    assertThat(next.awaitTerm(1).fencingToken()).isGreaterThan(term.fencingToken());
  }

  @Test
  void stepDown_keepsTheCandidacy() {
    Candidacy leader = lead(election(client()), next);
    Lease first = next.awaitTerm(1);

    stepDown(leader);

    assertThat(next.awaitTerm(2).fencingToken()).isGreaterThan(first.fencingToken());
  }

  @Test
  void shutdown_releasesTheTermOnlyAfterTheWork() throws Exception {
    LockClient client = clientToClose();
    assumeImplemented(client::shutdown);
    lead(election(client), slow);
    Lease term = slow.awaitTerm(1);

    Future<?> shutdown = threads.submit(() -> client.shutdown(RealTime.OUTLASTS_WAITS));
    slow.awaitInterrupt();
    awaitAnotherCandidate();

    assertThat(term.isHeld()).isTrue();
    assertThat(next.terms).isEmpty();
    slow.finish();
    shutdown.get();
    next.awaitTerm(1);
  }

  @Test
  void close_whileTheWorkContinues_leavesTheTermToExpire() {
    LockClient client = clientToClose();
    lead(election(client), slow);
    Lease term = slow.awaitTerm(1);

    client.close();
    awaitAnotherCandidate();

    assertThat(term.state()).isEqualTo(LeaseState.LOST);
    assertThat(next.terms).isEmpty();
  }

  @Test
  void loss_interruptsTheWork_whichRunsAgainInALaterTerm() {
    lead(client().election(name, options().leaseTime(RENEWED).build()), next);
    Lease lost = next.awaitTerm(1);

    deleteLock(name);

    assertThat(next.awaitTerm(2).fencingToken()).isGreaterThan(lost.fencingToken());
  }

  @Test
  void workThatThrows_givesAnotherCandidateItsTurn() {
    try (ExpectedErrors errors = ExpectedErrors.with(name)) {
      lead(
          election(client()),
          term -> {
            throw new AssertionError("thrown by the work");
          });
      errors.await(1, "The leader's work");

      lead(election(client()), next);

      assertThat(next.awaitTerm(1).isHeld()).isTrue();
    }
  }

  @Test
  void lead_waitsForTheLeaderOfACampaign() {
    try (Candidacy leader = election(client()).campaign(term -> {})) {
      await().until(() -> leader.term().isPresent());
      awaitAnotherCandidate();

      assertThat(next.terms).isEmpty();
    }
    next.awaitTerm(1);
  }
}
