package io.holdfast.lock.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.holdfast.lock.Leader;
import io.holdfast.lock.LeaderElection;
import io.holdfast.lock.LeaderElection.Candidacy;
import io.holdfast.lock.LeaderElection.Observation;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.contract.CampaignContract.Recorder;
import io.holdfast.lock.testkit.ExpectedErrors;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** Every client can read the current leader and its term, and observe changes. */
public abstract class ObservationContract extends ContractKit {

  private final List<Optional<Leader>> observed = new CopyOnWriteArrayList<>();

  /** Returns 0 if there was no leader, and -1 before the first notification. */
  private long lastObservedTerm() {
    return observed.isEmpty() ? -1 : observed.get(observed.size() - 1).map(Leader::term).orElse(0L);
  }

  /**
   * Returns false if an observer can see a number that no leader gets. During a move, each half of
   * a leader's lock has a number of its own, and can be seen alone while a term begins or ends. In
   * a failover, a grant can be seen that is not confirmed, and is repeated with a new number.
   */
  protected boolean hasOneNumberPerTerm() {
    return true;
  }

  @Test
  void leader_isEmptyUntilACandidateIsElected() {
    LeaderElection election = election(client());
    assertThat(election.leader()).isEmpty();
    Recorder candidate = new Recorder();

    election(client()).campaign(candidate);

    Lease term = CampaignContract.awaitTerm(candidate, 1);
    assertThat(election.leader())
        .hasValueSatisfying(leader -> {
          assertThat(leader.term()).isEqualTo(term.fencingToken());
          assertThat(leader.owner()).isNotBlank();
        });
  }

  @Test
  void observer_isNotifiedOfEveryTermAndItsEnd() {
    Recorder candidate = new Recorder();
    LeaderElection election = election(client());

    try (Observation observation = election(client()).observe(observed::add)) {
      assertThat(observation).isNotNull();
      await().until(() -> lastObservedTerm() == 0);
      for (int i = 1; i <= 2; i++) {
        try (Candidacy candidacy = election.campaign(candidate)) {
          assertThat(candidacy).isNotNull();
          Lease term = CampaignContract.awaitTerm(candidate, i);
          await().until(() -> lastObservedTerm() == term.fencingToken());
        }
        await().until(() -> lastObservedTerm() == 0);
      }
    }

    assertThat(observed).filteredOn(Optional::isEmpty).hasSize(3);
    if (hasOneNumberPerTerm()) {
      assertThat(observed).hasSize(5);
    }
  }

  @Test
  void observer_isNotifiedWhenTheLeadersLeaseExpires() {
    LockOptions fixed = options().fixedLease(SHORT).build();
    Recorder candidate = new Recorder();
    Candidacy candidacy = client().election(name, fixed).campaign(candidate);
    Lease term = CampaignContract.awaitTerm(candidate, 1);

    try (Observation observation = election(client()).observe(observed::add)) {
      assertThat(observation).isNotNull();
      await().until(() -> lastObservedTerm() >= term.fencingToken());
      await().until(() -> lastObservedTerm() != term.fencingToken());
    }
    candidacy.resign();
  }

  @Test
  void observer_closed_isNotNotified() {
    Recorder candidate = new Recorder();
    LeaderElection election = election(client());
    Observation observation = election.observe(observed::add);
    await().until(() -> lastObservedTerm() == 0);

    observation.close();

    election.campaign(candidate);
    Lease term = CampaignContract.awaitTerm(candidate, 1);
    assertThat(election.leader()).map(Leader::term).contains(term.fencingToken());
    assertThat(observed).hasSize(1);
  }

  @Test
  void observer_throws_isStillNotified() {
    Recorder candidate = new Recorder();

    try (ExpectedErrors errors = ExpectedErrors.with(name);
        Observation observation =
            election(client())
                .observe(leader -> {
                  observed.add(leader);
                  throw new AssertionError("thrown by the observer");
                })) {
      assertThat(observation).isNotNull();
      await().until(() -> lastObservedTerm() == 0);
      election(client()).campaign(candidate);
      await().until(() -> lastObservedTerm() > 0);
      errors.await(2, "An observer of election");
    }
  }
}
