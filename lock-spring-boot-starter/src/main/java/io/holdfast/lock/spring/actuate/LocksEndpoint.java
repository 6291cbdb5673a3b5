package io.holdfast.lock.spring.actuate;

import io.holdfast.lock.LeaseState;
import io.holdfast.lock.LocalLease;
import io.holdfast.lock.LocalWaiters;
import io.holdfast.lock.LockAdmin;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockReport;
import io.holdfast.lock.LockUnavailableException;
import io.holdfast.lock.spring.internal.checks.Finding;
import io.holdfast.lock.spring.internal.checks.Mistakes;
import io.holdfast.lock.spring.internal.job.JobReport;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;

/**
 * The actuator endpoint {@code locks}: the leases and waiters of this process, and the state of a
 * mutex in Redis. It shows owners and fencing tokens, but never the secret tokens that allow a
 * release. Read-only, unless {@code management.endpoint.locks.access} is {@code unrestricted}.
 *
 * <p>The state of this process is read without a request to Redis. The responses for all locks, for
 * jobs and for a forced release use the actuator's JSON settings, not {@code spring.jackson.*}. A
 * forced release is not available over JMX.
 */
@Endpoint(id = "locks", defaultAccess = Access.READ_ONLY)
final class LocksEndpoint {

  static final EndpointId ID = EndpointId.of("locks");

  private final LockClient client;
  private final IntSupplier lockedMethods;
  private final Supplier<List<JobReport>> jobs;
  private final Mistakes mistakes;

  /**
   * Creates the endpoint.
   *
   * @param lockedMethods returns the number of annotated methods in this application
   * @param jobs reads the state of its scheduled jobs
   */
  LocksEndpoint(
      LockClient client,
      IntSupplier lockedMethods,
      Supplier<List<JobReport>> jobs,
      Mistakes mistakes) {
    this.mistakes = mistakes;
    this.jobs = jobs;
    this.client = client;
    this.lockedMethods = lockedMethods;
  }

  /** Returns the leases and waiters of this process. Makes no network call. */
  @ReadOperation
  LocksDescriptor locks() {
    LockAdmin admin = client.admin();
    List<MistakeDescriptor> found =
        mistakes.findings().stream().map(MistakeDescriptor::of).toList();
    try {
      return new LocksDescriptor(
          admin.localLeases().stream()
              .map(LeaseDescriptor::of)
              .sorted(Comparator.comparing(LeaseDescriptor::lock))
              .toList(),
          admin.localWaiters().stream()
              .map(WaitersDescriptor::of)
              .sorted(Comparator.comparing(WaitersDescriptor::lock))
              .toList(),
          admin.retainedLocks().stream().sorted().toList(),
          lockedMethods.getAsInt(),
          found);
    } catch (LockUnavailableException notConnectedYet) {
      return new LocksDescriptor(List.of(), List.of(), List.of(), lockedMethods.getAsInt(), found);
    }
  }

  /**
   * Returns the state of one mutex. Sends one request to Redis.
   *
   * @param name the name of the lock; slashes in it are slashes in the path
   */
  @ReadOperation
  MutexDescriptor lock(@Selector(match = Selector.Match.ALL_REMAINING) String... name) {
    String lockName = nameIn(name);
    LocksDescriptor here = locks();
    List<LeaseDescriptor> held =
        here.held().stream().filter(lease -> lease.lock().equals(lockName)).toList();
    List<WaitersDescriptor> waiting =
        here.waiting().stream().filter(one -> one.lock().equals(lockName)).toList();
    try {
      RedisDescriptor found = RedisDescriptor.of(inspect(lockName));
      return new MutexDescriptor(lockName, held, waiting, found, null);
    } catch (LockUnavailableException e) {
      return new MutexDescriptor(lockName, held, waiting, null, e.getMessage());
    }
  }

  /** Returns the scheduled jobs. Sends one request to Redis for each. */
  JobsDescriptor jobs() {
    return new JobsDescriptor(jobs.get());
  }

  private LockReport inspect(String lockName) {
    try {
      return client.admin().inspect(lockName);
    } catch (IllegalArgumentException e) {
      throw invalidName(e);
    }
  }

  static String nameIn(String... path) {
    return String.join("/", path);
  }

  /** Creates the response to an invalid lock name, with status 400. */
  static InvalidEndpointRequestException invalidName(IllegalArgumentException why) {
    String message = String.valueOf(why.getMessage());
    return new InvalidEndpointRequestException(message, message);
  }

  /**
   * The locks of this process.
   *
   * @param held its leases, sorted by lock
   * @param waiting its waiters, sorted by lock
   * @param retained the mutexes that it retains without a lease
   * @param lockedMethods the number of its methods with {@code @DistributedLock}
   * @param mistakes the mistakes that have been found in it and are not accepted
   */
  record LocksDescriptor(
      List<LeaseDescriptor> held,
      List<WaitersDescriptor> waiting,
      List<String> retained,
      int lockedMethods,
      List<MistakeDescriptor> mistakes) {}

  /**
   * A mistake that makes a lock useless.
   *
   * @param id the value for {@code holdfast.lock.accepted-mistakes}
   * @param problem where it is, and what can go wrong
   * @param cure how to correct it
   */
  record MistakeDescriptor(String id, String problem, String cure) {
    static MistakeDescriptor of(Finding finding) {
      return new MistakeDescriptor(finding.id(), finding.problem(), finding.cure());
    }
  }

  /**
   * A lease of this process.
   *
   * @param lock its name
   * @param fencingToken the fencing token of the lease
   * @param state the state of the lease
   * @param heldFor the time since its grant
   * @param validity how long it is still valid without another renewal
   */
  record LeaseDescriptor(
      String lock, long fencingToken, LeaseState state, Duration heldFor, Duration validity) {

    static LeaseDescriptor of(LocalLease lease) {
      return new LeaseDescriptor(
          lease.lockName(), lease.fencingToken(), lease.state(), lease.heldFor(), lease.validity());
    }
  }

  /**
   * The waiters of this process for one lock.
   *
   * @param lock its name
   * @param count the number of waiters
   * @param longest how long the first of them has waited
   */
  record WaitersDescriptor(String lock, int count, Duration longest) {

    static WaitersDescriptor of(LocalWaiters waiting) {
      return new WaitersDescriptor(waiting.lockName(), waiting.count(), waiting.longestWait());
    }
  }

  /**
   * A mutex.
   *
   * @param lock its name
   * @param held the leases of this process
   * @param waiting the waiters of this process
   * @param inRedis its state in Redis; null if unavailable
   * @param unavailable why the state in Redis is unavailable
   */
  record MutexDescriptor(
      String lock,
      List<LeaseDescriptor> held,
      List<WaitersDescriptor> waiting,
      @Nullable RedisDescriptor inRedis,
      @Nullable String unavailable) {}

  /**
   * The state of a mutex in Redis.
   *
   * @param owner the owner name of its holder; null if it is free
   * @param retained whether no lease uses the mutex, and the owner only retains it until another
   *     client requests it
   * @param heldFor the time since its grant, as reported by the holder; null if the holder did not
   *     reply
   * @param fencingToken the holder's fencing token; null if the holder did not reply
   * @param remaining the time until the lock expires unless it is renewed; null if it is free
   * @param highestFencingToken the highest fencing token granted so far
   * @param waiters the queued clients, the longest waiting first
   */
  record RedisDescriptor(
      @Nullable String owner,
      boolean retained,
      @Nullable Duration heldFor,
      @Nullable Long fencingToken,
      @Nullable Duration remaining,
      long highestFencingToken,
      List<LockReport.Waiter> waiters) {

    static RedisDescriptor of(LockReport report) {
      LockReport.Holding holding = report.holding();
      return new RedisDescriptor(
          report.owner(),
          report.retained(),
          holding == null ? null : holding.heldFor(),
          holding == null ? null : holding.fencingToken(),
          report.owner() == null ? null : report.remaining(),
          report.highestFencingToken(),
          report.waiters());
    }
  }
}
