package io.holdfast.lock.spring.internal.lifecycle;

import io.holdfast.lock.LeaderElection;
import io.holdfast.lock.LeaderElection.Candidacy;
import io.holdfast.lock.LeaderElection.Candidate;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LossReason;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A candidate that campaigns with each lock client of the application in turn. If it leads when the
 * application context is stopped, it is notified of the loss before another candidate can be
 * elected.
 */
final class RestartableCandidacy implements Candidacy {

  private static final Logger LOG = LoggerFactory.getLogger(RestartableCandidacy.class);

  private final RestartableLockClient client;
  private final Function<LockClient, LeaderElection> election;
  private final Candidate candidate;
  private final ClientRegistration<Campaign> registration =
      new ClientRegistration<>(this::campaignWith, Campaign::stop);
  private final Queue<Runnable> callbacks = new ConcurrentLinkedQueue<>();
  private final AtomicInteger pendingCallbacks = new AtomicInteger();
  private volatile boolean resigned;
  private volatile @Nullable Lease term;

  private RestartableCandidacy(
      RestartableLockClient client,
      Function<LockClient, LeaderElection> election,
      Candidate candidate) {
    this.client = client;
    this.election = election;
    this.candidate = candidate;
  }

  static Candidacy start(
      RestartableLockClient client,
      Function<LockClient, LeaderElection> election,
      Candidate candidate) {
    RestartableCandidacy candidacy = new RestartableCandidacy(client, election, candidate);
    client.register(candidacy.registration);
    return candidacy;
  }

  private Campaign campaignWith(LockClient current) {
    Campaign campaign = new Campaign();
    campaign.candidacy = election.apply(current).campaign(campaign);
    return campaign;
  }

  @Override
  public Optional<Lease> term() {
    return Optional.ofNullable(term).filter(Lease::isHeld);
  }

  @Override
  public void stepDown() {
    registration.current().map(campaign -> campaign.candidacy).ifPresent(Candidacy::stepDown);
  }

  @Override
  public void resign() {
    resigned = true;
    client.unregister(registration);
  }

  /**
   * Runs a callback of the candidate, after the last one if that still runs: those of a stopped
   * context and of each client are on different threads.
   */
  private void notifyCandidate(Runnable callback) {
    callbacks.add(callback);
    if (pendingCallbacks.getAndIncrement() == 0) {
      do {
        run(callbacks.remove());
      } while (pendingCallbacks.decrementAndGet() > 0);
    }
  }

  private static void run(Runnable callback) {
    try {
      callback.run();
    } catch (Throwable e) { // Also errors, because the next callback must still run.
      LOG.error("A callback of a candidate in an election threw an exception", e);
    }
  }

  /** The campaign with one client. */
  private final class Campaign implements Candidate {

    private volatile @Nullable Candidacy candidacy;
    private boolean stopped; // Used by callbacks only.

    /** Waits for the callback, so that its exception reaches the client, which ends the term. */
    @Override
    public void elected(Lease lease) {
      CompletableFuture.runAsync(() -> beginTerm(lease), RestartableCandidacy.this::notifyCandidate)
          .join();
    }

    private void beginTerm(Lease lease) {
      if (stopped) {
        return;
      }
      term = lease;
      try {
        candidate.elected(lease);
      } catch (Throwable e) {
        term = null;
        throw e;
      }
    }

    @Override
    public void lost(LeaseLostException loss) {
      notifyCandidate(
          () -> {
            if (term != null) {
              term = null;
              candidate.lost(loss);
            }
          });
    }

    /**
     * If a callback still runs, the leader cannot be notified yet, and so must not resign yet. The
     * client then abandons the lease, which ends the term but keeps other candidates out.
     */
    void stop() {
      notifyCandidate(this::endTerm);
      if (resigned) {
        resign();
      } else {
        notifyCandidate(this::resign);
      }
    }

    private void resign() {
      Candidacy current = candidacy;
      if (current != null) {
        current.resign();
      }
    }

    private void endTerm() {
      stopped = true;
      Lease last = term;
      term = null;
      if (last != null && !resigned) {
        lossOf(last).ifPresent(candidate::lost);
      }
    }

    /** Returns empty if the candidate has released the lease itself. */
    private static Optional<LeaseLostException> lossOf(Lease lease) {
      try {
        lease.ensureHeld();
        return Optional.of(
            new LeaseLostException(
                lease.lockName(),
                LossReason.GONE,
                lease.fencingToken(),
                "the lock client of an application that was stopped"));
      } catch (LeaseLostException loss) {
        return Optional.of(loss);
      } catch (IllegalStateException released) {
        return Optional.empty();
      }
    }
  }
}
