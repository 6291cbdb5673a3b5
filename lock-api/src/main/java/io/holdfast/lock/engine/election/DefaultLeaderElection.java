package io.holdfast.lock.engine.election;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.DistributedLock.LeaseAction;
import io.holdfast.lock.Leader;
import io.holdfast.lock.LeaderElection;
import io.holdfast.lock.LeaderElection.Candidacy;
import io.holdfast.lock.LeaderElection.Candidate;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockType;
import io.holdfast.lock.engine.runtime.Engine;
import io.holdfast.lock.spi.LockKind;
import io.holdfast.lock.spi.SynchronizerBackend;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The default implementation. The leader holds a lock of the election. If the backend has no such
 * locks, this is the mutex with the same name, and its holder cannot be read.
 */
public final class DefaultLeaderElection implements LeaderElection {

  static final Duration MAX_WAIT_PER_ATTEMPT = Duration.ofHours(1);

  final Engine engine;
  final Leaders leaders;
  final Supplier<DistributedLock> lockForWork;
  private final String name;
  private final Supplier<CompletionStage<Lease>> acquireTerm;

  /**
   * Creates an election whose lock has the {@link #kindOfLock}.
   *
   * @param acquireTerm starts an acquisition with the options {@link #forCampaign}
   * @param lockForWork returns the lock with the options {@link #forWork}
   */
  public DefaultLeaderElection(
      Engine engine,
      Leaders leaders,
      String name,
      Supplier<CompletionStage<Lease>> acquireTerm,
      Supplier<DistributedLock> lockForWork) {
    this.engine = engine;
    this.leaders = leaders;
    this.name = name;
    this.acquireTerm = acquireTerm;
    this.lockForWork = lockForWork;
  }

  public static LockKind kindOfLock(Engine engine) {
    boolean hasElections =
        engine.backend.synchronizers().filter(all -> all.supports(LockType.ELECTION)).isPresent();
    return hasElections ? LockKind.LEADERSHIP : LockKind.MUTEX;
  }

  public static LockOptions forCampaign(LockOptions options) {
    return options.toBuilder().waitTime(MAX_WAIT_PER_ATTEMPT).build();
  }

  /** Omits the other options: a maximum hold time or a fixed lease would end a term in mid-work. */
  public static LockOptions forWork(LockOptions options) {
    return LockOptions.builder().leaseTime(options.leaseTime()).group("election").build();
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public Candidacy lead(LeaseAction<?> work) {
    return Leadership.start(this, work);
  }

  @Override
  public Candidacy campaign(Candidate candidate) {
    return new Campaign(engine, name, acquireTerm, candidate, newMonitor()).start();
  }

  CandidateMonitor newMonitor() {
    return CandidateMonitor.start(engine, leaders, name());
  }

  private SynchronizerBackend synchronizers() {
    return engine.requireSynchronizers(
        LockType.ELECTION, "reading the leader of an election", "admin().inspect(name)");
  }

  @Override
  public Optional<Leader> leader() {
    SynchronizerBackend backend = synchronizers();
    return engine.invokeAndWait(name(), () -> backend.leader(name(), Duration.ZERO));
  }

  @Override
  public Observation observe(Consumer<Optional<Leader>> observer) {
    return new LeaderObservation(engine, synchronizers(), name(), observer).start();
  }
}
