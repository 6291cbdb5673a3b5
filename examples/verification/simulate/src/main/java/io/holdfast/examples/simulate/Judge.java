package io.holdfast.examples.simulate;

import io.holdfast.lock.Lease;
import io.holdfast.lock.LeaseLostException;
import io.holdfast.lock.LockType;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.LossReason;
import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.spi.LockKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

/** Checks the guarantees against true time and the state of all clients, and records violations. */
final class Judge {

  /** More than a message, its reply and a callback take if nothing is slow. */
  private static final long ON_THE_WAY_NANOS = 3_000_000;

  /** A client polls every 50 ms, but each of its two waiters can replace one poll. */
  private static final long POLL_NANOS = 150_000_000;

  private static final long WATCHED_AFTER_NANOS = 700_000_000;
  private static final long NOTICED_WITHIN_NANOS = 150_000_000;

  private final Schedule schedule;
  private final boolean expectsExclusion;
  private final Timeline timeline;
  private final Trace trace;
  private final ReservationJudge reservations;
  private final List<Violation> violations = new ArrayList<>();
  private final Map<LockType, List<Grant>> grants = new EnumMap<>(LockType.class);
  private final Map<LockType, Long> highestWritten = new EnumMap<>(LockType.class);
  private final List<Waiting> waiting = new ArrayList<>();
  private final List<Waiting> justTimedOut = new ArrayList<>();
  private final Set<Integer> jobTimes = new HashSet<>();
  private final List<Grant> downgrading = new ArrayList<>();
  private final List<Grant> current = new ArrayList<>();
  private String jobRecord = "";
  private long mutexFreeSinceNanos;
  private int granted;
  private int refusedWrites;
  private int expectedOverlaps;

  /** A lease and the machine of its holder. */
  record Grant(
      Lease lease, Want want, boolean isFixed, Machine machine, String client, long atNanos) {

    /** Returns its fencing token; for a multi-lock, that of the lock that all clients use. */
    long token() {
      return lease.fencingToken(Worker.LOCK);
    }

    /** Returns whether the two leases exclude each other. */
    boolean excludes(Grant other) {
      LockKind kind = want.kind();
      return (long) kind.permits() + other.want().kind().permits() > kind.capacity();
    }

    /** Returns whether the holder currently considers the lease valid. */
    boolean isBelieved() {
      return !machine.isCrashed() && lease.isHeld();
    }
  }

  Judge(Schedule schedule, Timeline timeline, Trace trace) {
    this.schedule = schedule;
    this.expectsExclusion = schedule.isWithinBounds();
    this.timeline = timeline;
    this.trace = trace;
    this.reservations = new ReservationJudge(this, timeline, schedule.requestTimeout());
  }

  ReservationJudge reservations() {
    return reservations;
  }

  /** Returns whether the faults of this schedule must not lead to two holders. */
  boolean expectsExclusion() {
    return expectsExclusion;
  }

  List<Violation> violations() {
    return violations;
  }

  int granted() {
    return granted;
  }

  /** Returns how many writes the resource rejected because of their fencing token. */
  int refusedWrites() {
    return refusedWrites;
  }

  void granted(Grant grant) {
    granted++;
    Lease lease = grant.lease();
    trace.event(grant.client(), "is granted " + grant.want() + " with token", grant.token());
    if (!lease.isHeld()) {
      // The client was paused until the lease had expired, so it never uses the lease.
      return;
    }
    List<Grant> earlier =
        grants.computeIfAbsent(grant.want().kind().type(), any -> new ArrayList<>());
    earlier.stream().filter(grant::excludes).forEach(other -> compare(grant, other));
    judgePermits(grant, earlier);
    reservations
        .holder()
        .ifPresent(booking ->
            overlap(
                "%s was granted %s while it is reserved as %s"
                    .formatted(grant.client(), grant.want(), booking)));
    earlier.add(grant);
    current.add(grant);
    if (grant.isFixed()) {
      timeline.after(grant.machine().trueNanos(schedule.leaseTime()), () -> fixedLeaseEnds(grant));
    }
  }

  private void compare(Grant grant, Grant other) {
    if (other.isBelieved() && !(grant.want() == Want.READER && downgrading.contains(other))) {
      overlap(
          "%s was granted %s while %s holds %s for another %.3f ms"
              .formatted(
                  grant.client(),
                  grant.want(),
                  other.client(),
                  other.want(),
                  other.lease().validity().toNanos() / 1e6));
    }
    if (expectsExclusion && grant.token() <= other.token()) {
      violate(
          Violation.Invariant.TOKENS_RISE,
          "%s was granted %s with token %d, %s had %d before"
              .formatted(
                  grant.client(), grant.want(), grant.token(), other.client(), other.token()));
    }
  }

  /** Returns a lease of the mutex that its holder considers valid. */
  Optional<Grant> mutexHolder() {
    return grants.getOrDefault(LockType.MUTEX, List.of()).stream()
        .filter(Grant::isBelieved)
        .findFirst();
  }

  /** Called when a writer admits readers, which one server grants before the writer has a reply. */
  void admitsReaders(Grant writer) {
    downgrading.add(writer);
  }

  /** Checks that compatible leases do not take more permits than exist. */
  private void judgePermits(Grant grant, List<Grant> earlier) {
    LockKind kind = grant.want().kind();
    long held =
        earlier.stream()
            .filter(other -> !grant.excludes(other) && other.isBelieved())
            .mapToLong(other -> other.want().kind().permits())
            .sum();
    if (held + kind.permits() > kind.capacity()) {
      overlap("%s was granted more permits than were available".formatted(grant.client()));
    }
  }

  private void fixedLeaseEnds(Grant grant) {
    if (grant.isBelieved()) {
      violate(
          Violation.Invariant.FIXED_LEASE_ENDS,
          "%s holds a fixed lease beyond its lease time".formatted(grant.client()));
    }
  }

  /** Work under a lease ended normally, although the lease had been lost. */
  void unreported(String client) {
    violate(
        Violation.Invariant.LOSS_IS_REPORTED,
        "%s was not notified that its lease was lost while it worked".formatted(client));
  }

  /** Work under a lease ended with a loss, although the server had the lock until then. */
  void reportedInVain(String client, Throwable failure) {
    violate(
        Violation.Invariant.LOSS_IS_REPORTED,
        "%s was notified of a loss that did not happen: %s"
            .formatted(client, failure.getMessage()));
  }

  void overlap(String detail) {
    if (expectsExclusion) {
      violate(Violation.Invariant.MUTUAL_EXCLUSION, detail);
    } else {
      expectedOverlaps++;
      trace.event("judge", "expects this: " + detail, 0);
    }
  }

  /** Returns how often two clients held the lock because of a fault that no lease can survive. */
  int expectedOverlaps() {
    return expectedOverlaps;
  }

  /** Called when a write arrives at the protected resource, which checks only fencing tokens. */
  @SuppressWarnings("ReferenceEquality") // It has to be the same instance.
  void written(Grant grant) {
    if (!grant.want().kind().isExclusive()) {
      return; // Holders of shared locks only read.
    }
    LockType lock = grant.want().kind().type();
    long highest = highestWritten.getOrDefault(lock, 0L);
    if (grant.token() >= highest) {
      highestWritten.put(lock, grant.token());
      trace.event("resource", "accepts token", grant.token());
      return;
    }
    refusedWrites++;
    trace.event("resource", "refuses token", grant.token());
    List<Grant> all = grants.getOrDefault(lock, List.of());
    if (expectsExclusion && all.get(all.size() - 1).lease() == grant.lease()) {
      violate(
          Violation.Invariant.NEWEST_HOLDER_WRITES,
          "%s was granted %s last, with token %d, but the resource has seen %d"
              .formatted(grant.client(), grant.want(), grant.token(), highest));
    }
  }

  /** Called when a lease was lost before its release. */
  void lost(Grant grant, LeaseLostException loss) {
    ending(grant);
    trace.event(grant.client(), "loses the lease: " + loss.reason(), 0);
    boolean renewed = loss.reason() != LossReason.EXPIRED || !grant.isFixed();
    if (schedule.kind() == Schedule.Kind.MINORITY && renewed) {
      violate(
          Violation.Invariant.MINORITY_COSTS_NOTHING,
          "%s lost its lease: %s".formatted(grant.client(), loss.reason()));
    }
    if (schedule.kind() == Schedule.Kind.SLOW && renewed) {
      violate(
          Violation.Invariant.MAJORITY_SUFFICES,
          "%s lost its lease: %s".formatted(grant.client(), loss.reason()));
    }
    if (schedule.isOverload() && renewed) {
      violate(
          Violation.Invariant.OVERLOAD_ONLY_DELAYS,
          "%s lost its lease: %s".formatted(grant.client(), loss.reason()));
    }

    boolean isWell = schedule.losesNothing() && timeline.nowNanos() > schedule.renewedByNanos();
    boolean isDeleted = schedule.kind() == Schedule.Kind.ONE_SERVER_DELETED;
    if (isWell && !grant.isFixed() && !isDeleted) {
      violate(
          Violation.Invariant.NO_LEASE_GIVEN_UP,
          "%s lost its lease after all faults had ended: %s"
              .formatted(grant.client(), loss.reason()));
    }
  }

  /** Called when an acquisition has ended without a lease. */
  void refused(String client, Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (schedule.kind() == Schedule.Kind.SLOW && cause instanceof LockUnavailableException) {
      violate(
          Violation.Invariant.MAJORITY_SUFFICES,
          "%s failed with: %s".formatted(client, cause.getMessage()));
    }
    if (schedule.isOverload() && cause instanceof LockUnavailableException) {
      violate(
          Violation.Invariant.OVERLOAD_ONLY_DELAYS,
          "%s failed with: %s".formatted(client, cause.getMessage()));
    }
    if (schedule.kind() == Schedule.Kind.MINORITY && failure instanceof LockUnavailableException) {
      violate(
          Violation.Invariant.MINORITY_COSTS_NOTHING,
          "%s failed with: %s".formatted(client, failure.getMessage()));
    }
  }

  /** Called with the result of the release of a free lock, or with why it was not granted. */
  void triedFreeLock(String client, String result) {
    if (!result.equals(ReleaseResult.RELEASED.name())) {
      violate(
          Violation.Invariant.MAJORITY_SUFFICES,
          "%s tried a free lock: %s".formatted(client, result));
    }
  }

  // ---- progress

  /** Returns whether any client that is running has a valid lease. */
  boolean isLockInUse() {
    current.removeIf(grant -> grant.machine().isRunning() && !grant.isBelieved());
    return current.stream().anyMatch(grant -> grant.machine().isRunning());
  }

  /** Called with the time for which a client in trouble has delayed the healthy clients. */
  void delayed(long nanos, long limitNanos) {
    if (nanos > limitNanos) {
      violate(
          Violation.Invariant.HEALTHY_CLIENTS_GO_ON,
          "healthy clients waited %d ms for a lock that no client could use, the limit is %d ms"
              .formatted(nanos / 1_000_000, limitNanos / 1_000_000));
    }
  }

  // ---- jobs

  /** Returns the longest record that any client has received. Runs are only ever appended. */
  String jobRecord() {
    return jobRecord;
  }

  /**
   * Checks that a reply is linearizable.
   *
   * @param before the result of {@link #jobRecord} when the request began
   */
  void jobReplied(String client, String before, String reply) {
    if (reply.startsWith(jobRecord)) {
      jobRecord = reply;
    } else if (!reply.startsWith(before) || !jobRecord.startsWith(reply)) {
      violate(
          Violation.Invariant.RECORD_KEEPS_RUNS,
          "%s got the record '%s' after '%s'".formatted(client, reply, jobRecord));
    }
  }

  /** Counts a run as a grant. */
  void jobRuns(String client, int time) {
    granted++;
    trace.event(client, "runs the job for time", time);
    if (!jobTimes.add(time)) {
      violate(Violation.Invariant.RECORD_KEEPS_RUNS, client + " repeats the run for time " + time);
    }
  }

  // ---- one server

  /** A pending request for a lock. */
  record Waiting(String client, Want want, long sinceNanos, long untilNanos) {

    boolean isForSameLock(Waiting other) {
      return want.kind().type() == other.want().kind().type();
    }

    /** The judge does not see when a multi-lock gets each part, so it cannot check its turn. */
    boolean isForOneLock() {
      return want != Want.MULTI_LOCK;
    }

    boolean fitsBeside(Waiting other) {
      return (long) want.kind().permits() + other.want.kind().permits() <= want.kind().capacity();
    }

    /** Returns whether the wait time may have ended by the faster clock of the server. */
    boolean mayHaveEnded(long now) {
      return untilNanos < now + driftNanos(untilNanos - sinceNanos) + ON_THE_WAY_NANOS;
    }

    /** Returns whether the next request of the same client waits for the end of this one. */
    boolean isEndingBefore(Waiting next, long now) {
      return client.equals(next.client)
          && isForSameLock(next)
          && sinceNanos < next.sinceNanos
          && mayHaveEnded(now);
    }
  }

  /** Returns for how long a waiter may not know of its grant, in a schedule without faults. */
  private long pollNanos() {
    return schedule.isServerless() ? POLL_NANOS : 0;
  }

  /** Returns how far two clocks may have drifted apart after the given time. */
  static long driftNanos(long elapsedNanos) {
    return elapsedNanos / 100;
  }

  Waiting waits(String client, Want want, Duration waitTime) {
    long now = timeline.nowNanos();
    Waiting request = new Waiting(client, want, now, now + waitTime.toNanos());
    if (schedule.kind() == Schedule.Kind.ONE_SERVER_CALM) {
      waiting.add(request);
    }
    return request;
  }

  /**
   * Called when a request was granted or has failed. After a grant, all earlier requests must have
   * been granted too.
   */
  void waitsNoLonger(Waiting request, boolean isGranted) {
    if (!waiting.remove(request)) {
      return;
    }
    if (!isGranted) {
      justTimedOut.add(request);
      timeline.after(ON_THE_WAY_NANOS + pollNanos(), () -> justTimedOut.remove(request));
      refusedInTime(request);
      return;
    }
    long now = timeline.nowNanos();
    for (Waiting earlier : List.copyOf(waiting)) {
      if (earlier.isForSameLock(request)
          && earlier.isForOneLock()
          && request.isForOneLock()
          && earlier.sinceNanos() + driftNanos(now - earlier.sinceNanos()) + ON_THE_WAY_NANOS
              < request.sinceNanos()
          && !earlier.mayHaveEnded(now)
          && Stream.of(waiting, justTimedOut)
              .flatMap(List::stream)
              .noneMatch(head -> head.isEndingBefore(earlier, now))) {
        // Requests that are granted together can learn of that in any order.
        long lateNanos = earlier.fitsBeside(request) ? pollNanos() : 0;
        timeline.after(ON_THE_WAY_NANOS + lateNanos, () -> overtaken(earlier, request));
      }
    }
  }

  /**
   * Checks a request that has timed out: another client must hold the lock, or have held it very
   * recently. By the faster clock of the server the request may have ended earlier, so that a lock
   * released since then was not handed to it.
   */
  private void refusedInTime(Waiting request) {
    boolean isHeld = mutexHolder().isPresent();
    if (request.want() == Want.MUTEX && !isHeld) {
      long servedUntil =
          Math.min(timeline.nowNanos(), request.untilNanos())
              - driftNanos(request.untilNanos() - request.sinceNanos());
      // The lease may have expired just now, and its loss is reported a moment later.
      timeline.after(ON_THE_WAY_NANOS, () -> refusedAlthoughFree(request, servedUntil));
    }
  }

  private void refusedAlthoughFree(Waiting request, long servedUntil) {
    long freeSince = Math.max(request.sinceNanos(), mutexFreeSinceNanos);
    if (servedUntil - freeSince > 2 * ON_THE_WAY_NANOS + pollNanos()) {
      violate(
          Violation.Invariant.NO_LOCK_STUCK,
          "%s was not granted a mutex that is free".formatted(request.client()));
    }
  }

  /** Called when a lease was lost or is being released. */
  void ending(Grant grant) {
    if (grant.want().kind().type() == LockType.MUTEX) {
      mutexFreeSinceNanos = timeline.nowNanos();
    }
  }

  private void overtaken(Waiting earlier, Waiting later) {
    if (waiting.contains(earlier)) {
      violate(
          Violation.Invariant.FIRST_COME_FIRST_SERVED,
          "%s waits for %s, and %s got %s although it came %.3f ms later"
              .formatted(
                  earlier.client(),
                  earlier.want(),
                  later.client(),
                  later.want(),
                  (later.sinceNanos() - earlier.sinceNanos()) / 1e6));
    }
  }

  /** Called before an operator deletes a lock. */
  void deleted(Want lock) {
    for (Grant grant : grants.getOrDefault(lock.kind().type(), List.of())) {
      // By this time a grant that arrived as a message has been verified once.
      boolean isWatched = grant.machine().nanoTime() - grant.atNanos() > WATCHED_AFTER_NANOS;
      if (grant.want().kind().isExclusive() && isWatched && grant.isBelieved()) {
        timeline.after(NOTICED_WITHIN_NANOS, () -> noticed(grant));
      }
    }
  }

  /** Called when an operator has released the lease on a quorum. */
  void forceReleased(Grant grant) {
    trace.event("operator", "releases token", grant.token());
    timeline.after(
        grant.machine().trueNanos(schedule.leaseTime()),
        () -> {
          if (grant.isBelieved()) {
            violate(
                Violation.Invariant.FORCED_RELEASE_LASTS,
                "%s holds its lease a lease time after a forced release".formatted(grant.client()));
          }
        });
  }

  private void noticed(Grant grant) {
    if (grant.isBelieved()) {
      violate(
          Violation.Invariant.LOSS_IS_NOTICED_EARLY,
          "%s still has a valid lease of %s, which was deleted %d ms ago"
              .formatted(grant.client(), grant.want(), NOTICED_WITHIN_NANOS / 1_000_000));
    }
  }

  void violate(Violation.Invariant invariant, String detail) {
    violations.add(new Violation(invariant, timeline.nowNanos(), detail));
    trace.event("JUDGE", invariant + ": " + detail, 0);
  }
}
