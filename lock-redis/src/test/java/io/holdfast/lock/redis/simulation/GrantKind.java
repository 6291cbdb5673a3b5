package io.holdfast.lock.redis.simulation;

import static io.holdfast.lock.redis.simulation.VirtualServerFixture.NAME;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.LeaderElection;
import io.holdfast.lock.LeaderElection.Candidacy;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.redis.internal.script.RedisKeys;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.LockKind;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The kinds of locks that have a lease. {@link GrantCasesTest} keeps the list complete. */
enum GrantKind {
  MUTEX("lock", LockKind.MUTEX),
  MULTI_LOCK("multiLock", LockKind.MUTEX),
  READ("readWriteLock", LockKind.READ),
  WRITE("readWriteLock", LockKind.WRITE),
  PERMIT("semaphore", LockKind.permits(1, 1)),
  LEADERSHIP("election", LockKind.LEADERSHIP);

  /**
   * One request for a lock.
   *
   * @param end cancels the request, or releases its lease
   */
  record Request(CompletableFuture<Lease> lease, Runnable end) {

    static Request of(DistributedLock lock) {
      CompletableFuture<Lease> lease = lock.acquireAsync().toCompletableFuture();
      return new Request(
          lease,
          () -> {
            if (!lease.cancel(false)) {
              lease.join().releaseAsync();
            }
          });
    }

    static Request ofResume(DistributedLock lock, String owner) {
      CompletableFuture<Optional<Lease>> call = lock.tryResumeAsync(owner).toCompletableFuture();
      CompletableFuture<Lease> lease = call.thenApply(Optional::orElseThrow);
      return new Request(
          lease,
          () -> {
            if (!call.cancel(false)) {
              lease.join().releaseAsync();
            }
          });
    }

    /** Campaigns for a single term. */
    static Request of(LeaderElection election) {
      CompletableFuture<Lease> term = new CompletableFuture<>();
      Candidacy candidacy = election.campaign(term::complete);
      var _ = term.thenCompose(Lease::ended).thenRun(candidacy::resign);
      return new Request(term, candidacy::resign);
    }
  }

  private final String factory;

  @SuppressWarnings("ImmutableEnumChecker") // A record of numbers and an enum.
  private final LockKind stored;

  GrantKind(String factory, LockKind stored) {
    this.factory = factory;
    this.stored = stored;
  }

  /** Returns the method of {@link LockClient} that creates such a lock. */
  String factory() {
    return factory;
  }

  /** Returns the kind that the backend stores. */
  LockKind stored() {
    return stored;
  }

  /** Returns the key of the lock in Redis. */
  String key() {
    return new RedisKeys("holdfast")
        .lock(new LeaseKey(NAME, stored, "any", Duration.ZERO, Duration.ZERO));
  }

  /** Returns a kind that cannot be held at the same time. */
  GrantKind conflicting() {
    return switch (this) {
      case MUTEX, MULTI_LOCK -> MUTEX;
      case READ, WRITE -> WRITE;
      case PERMIT, LEADERSHIP -> this;
    };
  }

  Request request(LockClient client) {
    return this == LEADERSHIP ? Request.of(client.election(NAME)) : Request.of(lock(client));
  }

  DistributedLock lock(LockClient client) {
    return switch (this) {
      case MUTEX -> client.lock(NAME);
      case MULTI_LOCK -> client.multiLock(List.of(NAME, "second"));
      case READ -> client.readWriteLock(NAME).readLock();
      case WRITE -> client.readWriteLock(NAME).writeLock();
      case PERMIT -> client.semaphore(NAME, 1).permit();
      case LEADERSHIP -> throw new IllegalStateException("An election has no lock object");
    };
  }
}
