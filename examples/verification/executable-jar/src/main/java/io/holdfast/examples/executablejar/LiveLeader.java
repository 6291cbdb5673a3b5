package io.holdfast.examples.executablejar;

import io.holdfast.lock.LeaderElection.Candidacy;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import org.jspecify.annotations.Nullable;
import org.springframework.context.annotation.Profile;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** A leader that runs only on the live instance, with the recipe of docs/leaders.md. */
@Component
@Profile("live-leader")
class LiveLeader {

  static final String BEGINS = "polling begins";
  static final String ENDS = "polling ends";

  private final LockClient locks;
  private final Deployment deployment;
  private final Journal journal;

  LiveLeader(LockClient locks, Deployment deployment, Journal journal) {
    this.locks = locks;
    this.deployment = deployment;
    this.journal = journal;
  }

  private @Nullable Candidacy candidacy;

  @Scheduled(fixedDelay = 1000)
  void leadOnlyWhileLive() {
    boolean isLive = deployment.isLive();
    if (isLive && candidacy == null) {
      candidacy = locks.election("poller").lead(this::poll);
    } else if (!isLive && candidacy != null) {
      candidacy.resign();
      candidacy = null;
    }
  }

  private void poll(Lease term) throws InterruptedException {
    journal.add(BEGINS, term.fencingToken());
    try {
      Thread.sleep(Long.MAX_VALUE);
    } finally {
      journal.add(ENDS, term.fencingToken());
    }
  }
}
