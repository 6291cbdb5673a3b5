package io.holdfast.lock.redis.blocking;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.holdfast.lock.DistributedLatch;
import io.holdfast.lock.DistributedLock;
import io.holdfast.lock.DistributedReadWriteLock;
import io.holdfast.lock.DistributedSemaphore;
import io.holdfast.lock.LeaderElection.Candidacy;
import io.holdfast.lock.Lease;
import io.holdfast.lock.LockClient;
import io.holdfast.lock.LockOptions;
import io.holdfast.lock.LockQuery;
import io.holdfast.lock.LockType;
import io.holdfast.lock.ReentrantDistributedLock;
import io.holdfast.lock.engine.EngineFixture;
import java.lang.ref.Reference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.Lock;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * A call of the API that can block.
 *
 * @param method its name, as in {@link PublicMethods}
 * @param on the kind of lock; empty if there is only one
 * @param preparation prepares the call for a client and a lock name. The call returns whether it
 *     got the lock, and releases it; or null if it acquires nothing
 */
record BlockingCall(String method, String on, Preparation preparation) {

  @FunctionalInterface
  interface Preparation {
    Callable<Boolean> prepare(Clients clients, String name) throws Exception;
  }

  /**
   * The clients of a call.
   *
   * @param shared the client that most calls use
   * @param another opens a client that the call may close
   */
  record Clients(LockClient shared, Supplier<LockClient> another) {}

  /** For what a call needs before Redis fails. */
  private static final LockOptions PATIENT =
      LockOptions.builder().waitTime(Duration.ofMinutes(1)).build();

  private static final Duration BRIEFLY = Duration.ofMillis(50);

  /** Returns whether the call ends only when it gets the lock. */
  boolean isUnlimited() {
    return Set.of(
            "Lock.lock()",
            "Lock.lockInterruptibly()",
            "ReentrantDistributedLock.lock(long, TimeUnit)")
        .contains(method);
  }

  /** Returns whether an interrupt ends the call. */
  boolean isInterruptible() {
    return List.of(PublicMethods.ALL.get(method).getExceptionTypes())
        .contains(InterruptedException.class);
  }

  /** Returns whether the call promises to throw nothing. */
  boolean neverThrows() {
    return method.matches(".*\\.(release|close|resign|unlock|raiseFencingTokensAbove)\\(\\w*\\)");
  }

  @Override
  public String toString() {
    return on.isEmpty() ? method : method + " of " + on;
  }

  /** Returns all of them. */
  static List<BlockingCall> all() {
    List<BlockingCall> calls = new ArrayList<>();
    addLock(calls, "a mutex", LockClient::lock);
    addLock(calls, "a multi-lock", (client, name) -> client.multiLock(List.of(name, name + ":2")));
    addLock(calls, "a permit", (client, name) -> client.semaphore(name, 1).permit());
    addLock(calls, "a write lock", (client, name) -> client.readWriteLock(name).writeLock());
    addReentrant(calls, "lock(long, TimeUnit)", view -> locked(() -> view.lock(20, SECONDS)));
    addReentrant(
        calls, "tryLock(long, long, TimeUnit)", view -> view.tryLock(50, 20_000, MILLISECONDS));
    add(
        calls,
        "ReentrantDistributedLock.isLocked()",
        (clients, name) -> ending(clients.shared().reentrantLock(name)::isLocked));
    addLockCall(
        calls, "tryHoldFor(Duration)", "", LockClient::lock, one -> one.tryHoldFor(BRIEFLY));
    addLeases(calls);
    addReservations(calls);
    addSynchronizers(calls);
    return calls;
  }

  private static void addLock(
      List<BlockingCall> calls, String kind, BiFunction<LockClient, String, DistributedLock> lock) {
    addLockCall(calls, "acquire()", kind, lock, one -> released(Optional.of(one.acquire())));
    addLockCall(calls, "tryAcquire()", kind, lock, one -> released(one.tryAcquire()));
    addLockCall(
        calls, "tryAcquire(Duration)", kind, lock, one -> released(one.tryAcquire(BRIEFLY)));
    addLockCall(
        calls,
        "withLease(LeaseAction)",
        kind,
        lock,
        one -> {
          one.withLease(Lease::ensureHeld);
          return true;
        });
    addLockCall(
        calls, "callWithLease(LeaseFunction)", kind, lock, one -> one.callWithLease(Lease::isHeld));
    addView(calls, "lock()", kind, lock, view -> locked(view::lock));
    addView(calls, "lockInterruptibly()", kind, lock, view -> locked(view::lockInterruptibly));
    addView(calls, "tryLock()", kind, lock, Lock::tryLock);
    addView(calls, "tryLock(long, TimeUnit)", kind, lock, view -> view.tryLock(50, MILLISECONDS));
  }

  @FunctionalInterface
  private interface Use<L> {
    boolean run(L lock) throws Exception;
  }

  @FunctionalInterface
  private interface Locking {
    void run() throws InterruptedException;
  }

  private static boolean locked(Locking locking) throws InterruptedException {
    locking.run();
    return true;
  }

  private static boolean released(Optional<Lease> lease) {
    lease.ifPresent(Lease::close);
    return lease.isPresent();
  }

  private static void addLockCall(
      List<BlockingCall> calls,
      String method,
      String kind,
      BiFunction<LockClient, String, DistributedLock> lock,
      Use<DistributedLock> use) {
    calls.add(
        new BlockingCall(
            "DistributedLock." + method,
            kind,
            (clients, name) -> () -> use.run(lock.apply(clients.shared(), name))));
  }

  private static void addView(
      List<BlockingCall> calls,
      String method,
      String kind,
      BiFunction<LockClient, String, DistributedLock> lock,
      Use<Lock> use) {
    calls.add(
        new BlockingCall(
            "Lock." + method,
            kind,
            (clients, name) -> () -> unlocked(lock.apply(clients.shared(), name).asLock(), use)));
  }

  private static void addReentrant(
      List<BlockingCall> calls, String method, Use<ReentrantDistributedLock> use) {
    add(
        calls,
        "ReentrantDistributedLock." + method,
        (clients, name) -> () -> unlocked(clients.shared().reentrantLock(name), use));
  }

  private static <L extends Lock> boolean unlocked(L view, Use<L> use) throws Exception {
    boolean isHeld = use.run(view);
    if (isHeld) {
      view.unlock();
    }
    return isHeld;
  }

  private static void add(List<BlockingCall> calls, String method, Preparation preparation) {
    calls.add(new BlockingCall(method, "", preparation));
  }

  /** The calls that need a lease. Its lock is not the one that another client may hold. */
  private static void addLeases(List<BlockingCall> calls) {
    add(
        calls,
        "Lease.release()",
        (clients, name) ->
            ending(clients.shared().lock(name + ":own", PATIENT).acquire()::release));
    add(
        calls,
        "Lease.close()",
        (clients, name) ->
            ending(
                clients
                        .shared()
                        .multiLock(List.of(name + ":own", name + ":own:2"), PATIENT)
                        .acquire()
                    ::close));
    add(
        calls,
        "Lease.raiseFencingTokensAbove(long)",
        (clients, name) -> {
          Lease lease = clients.shared().lock(name + ":own", PATIENT).acquire();
          return () -> {
            try (lease) {
              lease.raiseFencingTokensAbove(lease.fencingToken() + 1);
            }
            return null;
          };
        });
    add(
        calls,
        "Lease.renew(Duration)",
        (clients, name) -> {
          Lease lease = clients.shared().lock(name + ":own", PATIENT).acquire();
          return () -> {
            try (lease) {
              lease.renew(Duration.ofSeconds(20));
            }
            return null;
          };
        });
    add(
        calls,
        "LockClient.close()",
        (clients, name) -> {
          LockClient client = clients.another().get();
          Lease held = client.lock(name + ":closed", PATIENT).acquire();
          return ending(() -> {
            try {
              EngineFixture.acquiredBy(Thread.currentThread(), held);
              client.close();
            } finally {
              Reference.reachabilityFence(held); // Otherwise it would be reported as leaked.
            }
          });
        });
    add(
        calls,
        "LockClient.shutdown(Duration)",
        (clients, name) -> {
          LockClient client = clients.another().get();
          return () -> {
            try (client) { // A thread that must not block leaves the client open.
              client.shutdown(BRIEFLY);
            }
            return null;
          };
        });
    add(
        calls,
        "DistributedReadWriteLock.downgrade(Lease)",
        (clients, name) -> {
          DistributedReadWriteLock lock = clients.shared().readWriteLock(name + ":own", PATIENT);
          Lease write = lock.writeLock().acquire();
          return () -> {
            try (write) { // A thread that must not block keeps the write lease.
              lock.downgrade(write).close();
            }
            return null;
          };
        });
    for (String method : List.of("Candidacy.resign()", "Candidacy.close()")) {
      add(
          calls,
          method,
          (clients, name) -> {
            Candidacy candidacy = clients.shared().election(name).campaign(term -> {});
            return ending(method.contains("close") ? candidacy::close : candidacy::resign);
          });
    }
  }

  /** No reservation outlasts the test, also if its call has put it back. */
  private static void addReservations(List<BlockingCall> calls) {
    addLockCall(
        calls,
        "tryReserve(String, Duration)",
        "",
        LockClient::lock,
        one -> one.tryReserve("owner", BRIEFLY));
    add(
        calls,
        "DistributedLock.tryExtendReservation(String, Duration)",
        (clients, name) ->
            ending(() -> {
              var _ = clients.shared().lock(name).tryExtendReservation("owner", BRIEFLY);
            }));
    add(
        calls,
        "DistributedLock.reservationStatus(String)",
        (clients, name) ->
            ending(() -> {
              var _ = clients.shared().lock(name).reservationStatus("owner");
            }));
    add(
        calls,
        "DistributedLock.cancelReservation(String)",
        (clients, name) -> ending(() -> clients.shared().lock(name).cancelReservation("owner")));
    add(
        calls,
        "DistributedLock.tryResume(String)",
        (clients, name) -> ending(() -> released(clients.shared().lock(name).tryResume("owner"))));
    add(
        calls,
        "Lease.reserve(String, Duration)",
        (clients, name) -> {
          Lease lease = clients.shared().lock(name + ":own", PATIENT).acquire();
          return () -> {
            try (lease) {
              lease.reserve("owner", BRIEFLY);
            }
            return null;
          };
        });
  }

  private static Callable<Boolean> ending(Runnable call) {
    return () -> {
      call.run();
      return null;
    };
  }

  private static void addSynchronizers(List<BlockingCall> calls) {
    addSemaphore(calls, "capacity()", DistributedSemaphore::capacity);
    addSemaphore(calls, "available()", DistributedSemaphore::available);
    addSemaphore(
        calls,
        "changeCapacity(int)",
        semaphore -> {
          semaphore.changeCapacity(1);
          return 1;
        });
    addLatch(calls, "countDown(String)", latch -> latch.countDown("party"));
    addLatch(calls, "remaining()", DistributedLatch::remaining);
    addLatch(calls, "await(Duration)", latch -> latch.await(BRIEFLY));
    add(
        calls,
        "LeaderElection.leader()",
        (clients, name) -> ending(() -> clients.shared().election(name).leader()));
    add(
        calls,
        "LockAdmin.inspect(String)",
        (clients, name) -> ending(() -> clients.shared().admin().inspect(name)));
    add(
        calls,
        "LockAdmin.forceRelease(String)",
        (clients, name) -> ending(() -> clients.shared().admin().forceRelease(name + ":none")));
    add(
        calls,
        "LockAdmin.list(String, int)",
        (clients, name) -> ending(() -> clients.shared().admin().list(name, 1)));
    add(
        calls,
        "LockAdmin.list(LockQuery)",
        (clients, name) -> ending(() -> clients.shared().admin().list(LockQuery.of(name, 1))));
    add(
        calls,
        "LockAdmin.inspect(LockType, String)",
        (clients, name) ->
            ending(() -> clients.shared().admin().inspect(LockType.SEMAPHORE, name)));
    add(
        calls,
        "LockAdmin.forceRelease(LockType, String, String)",
        (clients, name) ->
            ending(
                () -> clients.shared().admin().forceRelease(LockType.SEMAPHORE, name, "nobody")));
  }

  @FunctionalInterface
  private interface Request<S> {
    Object send(S synchronizer) throws Exception;
  }

  private static void addSemaphore(
      List<BlockingCall> calls, String method, Request<DistributedSemaphore> request) {
    add(
        calls,
        "DistributedSemaphore." + method,
        (clients, name) -> answered(clients.shared().semaphore(name, 1), request));
  }

  private static void addLatch(
      List<BlockingCall> calls, String method, Request<DistributedLatch> request) {
    add(
        calls,
        "DistributedLatch." + method,
        (clients, name) -> answered(clients.shared().latch(name, 2), request));
  }

  private static <S> Callable<Boolean> answered(S synchronizer, Request<S> request) {
    return () -> {
      request.send(synchronizer);
      return null;
    };
  }
}
