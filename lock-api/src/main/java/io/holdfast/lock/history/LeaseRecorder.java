package io.holdfast.lock.history;

import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.Guarantee;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseEnd;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LeaseState;
import io.holdfast.lock.ReentrantDistributedLock;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.ReservationStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Records when leases of exclusive locks were valid, so that {@link LeaseHistory} can check the
 * record. Writes a line when an acquisition ends, at each check of a lease, and before each
 * release, so the record is complete even if the process is killed.
 *
 * <p>Times are {@link System#nanoTime()}, which on Linux all processes of a machine share.
 * Thread-safe.
 */
public final class LeaseRecorder {

  private final String holder;
  private final Consumer<String> lines;

  /**
   * Creates a recorder for one process.
   *
   * @param holder the unique name of the process
   * @param lines receives each line including the line separator, and must write the line
   *     immediately
   */
  public LeaseRecorder(String holder, Consumer<String> lines) {
    this.holder = holder;
    this.lines = lines;
  }

  /** Returns a lock whose leases are recorded. Leases of reentrant views are not recorded. */
  public DistributedLock record(DistributedLock lock) {
    return new RecordedLock(lock);
  }

  private final class RecordedLock implements DistributedLock {

    private final DistributedLock lock;

    RecordedLock(DistributedLock lock) {
      this.lock = lock;
    }

    @Override
    public String name() {
      return lock.name();
    }

    @Override
    @SuppressWarnings("MustBeClosedChecker") // The caller closes it.
    public Lease acquire() throws InterruptedException {
      RecordedAcquisition acquisition = new RecordedAcquisition(name());
      try {
        return acquisition.served(lock.acquire());
      } catch (RuntimeException | InterruptedException e) {
        acquisition.gaveUp();
        throw e;
      }
    }

    @Override
    public Optional<Lease> tryAcquire(Duration waitTime) throws InterruptedException {
      RecordedAcquisition acquisition = new RecordedAcquisition(name());
      try {
        return acquisition.ended(lock.tryAcquire(waitTime));
      } catch (RuntimeException | InterruptedException e) {
        acquisition.gaveUp();
        throw e;
      }
    }

    @Override
    public CompletionStage<Lease> acquireAsync() {
      RecordedAcquisition acquisition = new RecordedAcquisition(name());
      return lock.acquireAsync().whenComplete(acquisition::failed).thenApply(acquisition::served);
    }

    @Override
    public CompletionStage<Optional<Lease>> tryAcquireAsync(Duration waitTime) {
      RecordedAcquisition acquisition = new RecordedAcquisition(name());
      return lock.tryAcquireAsync(waitTime)
          .whenComplete(acquisition::failed)
          .thenApply(acquisition::ended);
    }

    @Override
    public boolean tryHoldFor(Duration time) {
      return lock.tryHoldFor(time);
    }

    @Override
    public boolean tryReserve(String owner, Duration time) {
      return lock.tryReserve(owner, time);
    }

    @Override
    public CompletionStage<Boolean> tryReserveAsync(String owner, Duration time) {
      return lock.tryReserveAsync(owner, time);
    }

    @Override
    public boolean tryExtendReservation(String owner, Duration time) {
      return lock.tryExtendReservation(owner, time);
    }

    @Override
    public CompletionStage<Boolean> tryExtendReservationAsync(String owner, Duration time) {
      return lock.tryExtendReservationAsync(owner, time);
    }

    @Override
    public void cancelReservation(String owner) {
      lock.cancelReservation(owner);
    }

    @Override
    public CompletionStage<Void> cancelReservationAsync(String owner) {
      return lock.cancelReservationAsync(owner);
    }

    @Override
    public ReservationStatus reservationStatus(String owner) {
      return lock.reservationStatus(owner);
    }

    @Override
    public CompletionStage<ReservationStatus> reservationStatusAsync(String owner) {
      return lock.reservationStatusAsync(owner);
    }

    @Override
    public Optional<Lease> tryResume(String owner) {
      return lock.tryResume(owner).map(LeaseRecorder.this::resumed);
    }

    @Override
    public CompletionStage<Optional<Lease>> tryResumeAsync(String owner) {
      return lock.tryResumeAsync(owner).thenApply(lease -> lease.map(LeaseRecorder.this::resumed));
    }

    @Override
    public Lock asLock() {
      return lock.asLock();
    }

    @Override
    public ReentrantDistributedLock asReentrantLock() {
      return lock.asReentrantLock();
    }
  }

  /** Records no wait, because a reservation has had the lock before all present waiters. */
  private Lease resumed(Lease lease) {
    RecordedLease recorded = new RecordedLease(lease);
    recorded.recordIfHeld();
    return recorded;
  }

  /** A pending acquisition. */
  private final class RecordedAcquisition {

    private final String lockName;
    private final long since = System.nanoTime();

    RecordedAcquisition(String lockName) {
      this.lockName = lockName;
    }

    Lease served(Lease lease) {
      long now = System.nanoTime();
      lines.accept(
          LeaseHistory.servedLine(lease.lockName(), lease.fencingToken(), holder, since, now));
      RecordedLease recorded = new RecordedLease(lease);
      recorded.recordIfHeld();
      return recorded;
    }

    void gaveUp() {
      lines.accept(LeaseHistory.gaveUpLine(lockName, holder, since, System.nanoTime()));
    }

    Optional<Lease> ended(Optional<Lease> lease) {
      if (lease.isEmpty()) {
        gaveUp();
      }
      return lease.map(this::served);
    }

    void failed(@Nullable Object lease, @Nullable Throwable failure) {
      if (failure != null) {
        gaveUp();
      }
    }
  }

  private final class RecordedLease implements Lease {

    private final Lease lease;

    RecordedLease(Lease lease) {
      this.lease = lease;
    }

    /** Reads the clock first: a lease that is still valid afterwards was valid at that time. */
    private LeaseState recordIfHeld() {
      long now = System.nanoTime();
      LeaseState state = lease.state();
      if (lease.isHeld()) {
        lines.accept(LeaseHistory.line(lease.lockName(), lease.fencingToken(), holder, now));
      }
      return state;
    }

    @Override
    public String lockName() {
      return lease.lockName();
    }

    @Override
    public long fencingToken() {
      return lease.fencingToken();
    }

    @Override
    public List<Lease> parts() {
      return lease.parts();
    }

    @Override
    public boolean raiseFencingTokensAbove(long stored) {
      return lease.raiseFencingTokensAbove(stored);
    }

    @Override
    public Guarantee guarantee() {
      return lease.guarantee();
    }

    @Override
    public LeaseState state() {
      return recordIfHeld();
    }

    @Override
    public void ensureHeld() {
      recordIfHeld();
      lease.ensureHeld();
    }

    @Override
    public Duration validity() {
      return lease.validity();
    }

    @Override
    public Lease onLost(Consumer<? super LeaseLostException> action) {
      lease.onLost(action);
      return this;
    }

    @Override
    public CompletionStage<LeaseEnd> ended() {
      return lease.ended();
    }

    @Override
    public void renew(Duration leaseTime) {
      lease.renew(leaseTime);
    }

    @Override
    public CompletionStage<Void> renewAsync(Duration leaseTime) {
      return lease.renewAsync(leaseTime);
    }

    @Override
    public ReleaseResult release() {
      recordIfHeld();
      return lease.release();
    }

    @Override
    public CompletionStage<ReleaseResult> releaseAsync() {
      recordIfHeld();
      return lease.releaseAsync();
    }

    @Override
    public CompletionStage<ReleaseResult> releaseAfter(Duration delay) {
      recordIfHeld();
      return lease.releaseAfter(delay);
    }

    @Override
    public void reserve(String owner, Duration time) {
      recordIfHeld();
      lease.reserve(owner, time);
    }

    @Override
    public CompletionStage<Void> reserveAsync(String owner, Duration time) {
      recordIfHeld();
      return lease.reserveAsync(owner, time);
    }
  }
}
