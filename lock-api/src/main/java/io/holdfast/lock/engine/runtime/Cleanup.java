package io.holdfast.lock.engine.runtime;

import io.holdfast.lock.ReleaseResult;
import io.holdfast.lock.spi.GrantListener;
import io.holdfast.lock.spi.LeaseKey;
import io.holdfast.lock.spi.LockBackend;
import io.holdfast.lock.spi.ReleaseAndAcquire;
import io.holdfast.lock.spi.ReleaseReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Releases grants that no lease uses: after a timeout, a cancellation, a lost reply or an
 * unconfirmed release. Each release compares the token, so it cannot affect another holder. It is
 * retried until the backend confirms it or the grant must have expired.
 *
 * <p>A request without a reply may still be unread in the socket buffer of a paused server, on a
 * lost connection, and may run <i>after</i> a release that arrived on the next connection. After
 * such a request, another release therefore follows some time after the first one was confirmed or
 * given up.
 */
public final class Cleanup {

  private static final Logger LOG = LoggerFactory.getLogger(Cleanup.class);
  private static final Duration INITIAL_BACKOFF = Duration.ofMillis(50);
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(1);

  /**
   * Much longer than a resumed server needs to process the requests that arrived while it was
   * paused.
   */
  public static final Duration REPEAT_DELAY = Duration.ofSeconds(1);

  /**
   * A paused server runs an unanswered request when it resumes, and the lease begins only then. So
   * its release is retried at least for as long as a backend keeps a silent connection.
   */
  private static final Duration LONGEST_PAUSE = Duration.ofMinutes(1);

  /** Enough to keep the server busy while the client handles a reply. */
  private static final int BATCHED_RELEASES_IN_FLIGHT = 1_024;

  private final LockBackend backend;
  private final TimerQueue timers;
  private final RequestLimiter limiter;

  /** A limit of their own, so that releases of leases do not wait behind waiters. */
  private final RequestLimiter leaseLimiter;

  /** For the releases of large multi-locks, so that those of other leases do not wait for them. */
  private final RequestLimiter largeLeaseLimiter;

  /**
   * For releases after a failed request, so that a silent master does not delay acquisitions. Other
   * withdrawals share the limit of acquisitions, because two full limits would overload a slow
   * server.
   */
  private final RequestLimiter retryLimiter;

  private final Set<PendingRelease> pendingReleases = ConcurrentHashMap.newKeySet();

  /** The confirmed releases that were sent in a batch or had to wait for their turn. */
  private final LongAdder confirmed = new LongAdder();

  /** The batch that is being collected or sent. A client has one, when it closes. */
  private volatile @Nullable Batch currentBatch;

  Cleanup(LockBackend backend, TimerQueue timers, RequestLimiter limiter) {
    this.limiter = limiter;
    this.leaseLimiter = new RequestLimiter(timers, backend);
    this.largeLeaseLimiter = new RequestLimiter(timers, backend);
    this.retryLimiter = new RequestLimiter(timers, backend);
    this.backend = backend;
    this.timers = timers;
  }

  /**
   * Releases any grant that the acquisition may have left behind, with retries until the release is
   * confirmed or the lease has expired.
   */
  public void release(LeaseKey key) {
    release(key, false);
  }

  /**
   * Releases the grant, and later again if a request got no reply. Closing the client does not wait
   * for the second release; then such a grant expires after its lease time.
   */
  public void release(LeaseKey key, boolean hasLostReply) {
    release(List.of(key), hasLostReply);
  }

  /** Does the same for mutexes of one server and with one lease time, in few requests. */
  public void release(List<LeaseKey> keys, boolean hasLostReply) {
    int most = backend.renewalBatchSize();
    for (int from = 0; from < keys.size(); from += most) {
      List<LeaseKey> some = keys.subList(from, Math.min(keys.size(), from + most));
      new ReleaseRetry(some, hasLostReply).send(hasLostReply ? retryLimiter : limiter);
    }
  }

  /** A request that may free a lock. Closing the client waits for its end. */
  public final class PendingRelease {

    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private PendingRelease() {}

    /** Called after its reply was handled, and after any retry was registered. */
    public void end() {
      pendingReleases.remove(this);
      ended.complete(null);
    }
  }

  /**
   * Registers a release. Call it under the monitor of the lock, in the event that removes the grant
   * or the request from it. Then closing the client finds either these or the pending release.
   */
  public PendingRelease expectRelease() {
    PendingRelease release = new PendingRelease();
    pendingReleases.add(release);
    return release;
  }

  /** Releases the grant after a delay. */
  public void repeatLater(LeaseKey key) {
    timers.schedule(REPEAT_DELAY, () -> release(key));
  }

  /**
   * Waits until no release is pending, or until none was confirmed for one request timeout. A reply
   * can start another release. Returns whether all have ended. If not, the rest of a batch is sent
   * at once, because a paused server still runs the releases when it resumes.
   */
  public boolean awaitPendingReleases() {
    long deadline = timers.nanoTime() + backend.requestTimeout().toNanos();
    long confirmedBefore = confirmed.sum();
    CompletableFuture<?> awaited = CompletableFuture.completedFuture(null);
    while (!pendingReleases.isEmpty()) {
      awaited = awaited.isDone() ? endOfPendingReleases() : awaited;
      // A runtime may close the client on the only thread that can read the replies.
      long nanos = backend.isIoThread() ? 0 : Math.max(0, deadline - timers.nanoTime());
      try {
        ReplyWait.join(backend, awaited, Duration.ofNanos(nanos));
      } catch (TimeoutException e) {
        if (confirmed.sum() == confirmedBefore) {
          Batch batch = currentBatch;
          if (batch != null) {
            batch.sendRest();
          }
          return false;
        }
        confirmedBefore = confirmed.sum();
        deadline = timers.nanoTime() + backend.requestTimeout().toNanos();
      }
    }
    return true;
  }

  private CompletableFuture<?> endOfPendingReleases() {
    return Stages.allOf(pendingReleases.stream().map(release -> release.ended));
  }

  /**
   * Runs the task, and then sends the releases that it has started in a few large requests.
   * Releases of other threads are not affected.
   */
  public void inBatch(Runnable task) {
    Batch batch = new Batch(Thread.currentThread());
    currentBatch = batch;
    try {
      task.run();
    } finally {
      batch.start();
    }
  }

  private @Nullable Batch batchOfThisThread() {
    Batch batch = currentBatch;
    return batch != null && batch.isOfThisThread() ? batch : null;
  }

  /** Sends the release of a lease once, now or when it is its turn. */
  public CompletionStage<ReleaseReply> releaseInTurn(LeaseKey key) {
    return releaseInTurn(key, leaseLimiter);
  }

  private CompletionStage<ReleaseReply> releaseInTurn(LeaseKey key, RequestLimiter limit) {
    if (batchOfThisThread() != null) {
      return releaseOnce(key);
    }
    RequestLimiter.Permit permit = limit.tryAcquire();
    if (permit != null) {
      return releaseOnce(key).whenComplete((reply, failure) -> permit.release(failure == null));
    }
    return limit.send(() ->
        releaseOnce(key)
            .whenComplete((reply, failure) -> {
              confirmed.add(failure == null ? 1 : 0);
              limit.onProgress();
            }));
  }

  /** Starts to collect the releases of a multi-lock with this many mutexes. */
  public Releases releases(int count) {
    return new Releases(count);
  }

  /**
   * The releases of the mutexes of one multi-lock, each of which is sent once. A backend that takes
   * mutexes together also releases them together. Only one thread uses the object, and closes it.
   */
  public final class Releases implements AutoCloseable {

    private final RequestLimiter limit;
    private final boolean areBatched;
    private List<LeaseKey> keys = new ArrayList<>();
    private List<CompletableFuture<ReleaseReply>> replies = new ArrayList<>();

    private Releases(int count) {
      this.limit = count <= Engine.SMALL_CALL ? leaseLimiter : largeLeaseLimiter;
      this.areBatched =
          count > 1 && backend.acquisitionBatchSize() > 0 && batchOfThisThread() == null;
    }

    /** Adds a release, and returns its reply. */
    public CompletionStage<ReleaseReply> add(LeaseKey key) {
      if (!areBatched) {
        return releaseInTurn(key, limit);
      }
      CompletableFuture<ReleaseReply> reply = new CompletableFuture<>();
      replies.add(reply);
      keys.add(key);
      if (keys.size() == backend.renewalBatchSize()) {
        send();
      }
      return reply;
    }

    private void send() {
      List<LeaseKey> some = keys;
      List<CompletableFuture<ReleaseReply>> futures = replies;
      keys = new ArrayList<>();
      replies = new ArrayList<>();
      // The last reply stands for all, because they are those of one request.
      limit
          .send(() -> {
            releaseTogether(some, futures);
            return futures.get(futures.size() - 1);
          })
          .thenRun(limit::onProgress);
    }

    /** Sends the remaining releases. */
    @Override
    public void close() {
      if (!keys.isEmpty()) {
        send();
      }
    }
  }

  /** Sends releases once, and completes the future of each with its reply. */
  private void releaseTogether(List<LeaseKey> keys, List<CompletableFuture<ReleaseReply>> futures) {
    List<CompletionStage<ReleaseReply>> answers;
    try {
      answers = backend.releaseAll(List.copyOf(keys));
    } catch (RuntimeException | Error e) {
      futures.forEach(reply -> reply.completeExceptionally(e));
      return;
    }
    for (int i = 0; i < keys.size(); i++) {
      CompletableFuture<ReleaseReply> reply = futures.get(i);
      answers
          .get(i)
          .whenComplete((answer, failure) -> {
            if (failure == null) {
              confirmed.increment();
            }
            Stages.complete(reply, answer, failure);
          });
    }
  }

  /** Sends one release without retries. Returns a failed stage if the backend throws. */
  CompletionStage<ReleaseReply> releaseOnce(LeaseKey key) {
    Batch batch = batchOfThisThread();
    if (batch != null) {
      return batch.add(key);
    }
    try {
      return backend.release(key);
    } catch (RuntimeException | Error e) {
      return CompletableFuture.failedStage(e);
    }
  }

  /**
   * Waits for at most one request timeout. Keeps the interrupt status. An I/O thread of the backend
   * does not wait, because the reply arrives on it.
   */
  public ReleaseResult await(CompletionStage<ReleaseResult> release) {
    CompletableFuture<ReleaseResult> result = release.toCompletableFuture();
    if (!result.isDone() && backend.isIoThread()) {
      return ReleaseResult.UNCONFIRMED;
    }
    try {
      return ReplyWait.join(backend, result, backend.requestTimeout());
    } catch (TimeoutException | CompletionException e) {
      return ReleaseResult.UNCONFIRMED;
    }
  }

  /** Sends one release together with the request of the next waiter. */
  public ReleaseAndAcquire releaseOnceFor(LeaseKey key, LeaseKey next, GrantListener listener) {
    try {
      return backend.releaseAndAcquire(key, next, listener);
    } catch (RuntimeException | Error e) {
      return new ReleaseAndAcquire(
          CompletableFuture.failedStage(e), CompletableFuture.failedStage(e));
    }
  }

  /**
   * The releases that one thread starts, which are sent together.
   *
   * <p>Only a few requests are in flight. The others would use up their timeout on the connection,
   * and each of their releases would then be retried alone. The first reply for any lock of a
   * request lets the next request go, so that a silent master of a cluster does not delay the other
   * masters.
   *
   * <p>A reply that has hardly waited in a queue lets two requests go. So a far server, or a quorum
   * that waits for a slow master, does not cost a round trip for every few requests.
   */
  private final class Batch {

    /** The thread that adds releases; null when they are being sent. */
    private volatile @Nullable Thread collector;

    // Unchanged after the start.
    private final List<LeaseKey> keys = new ArrayList<>();
    private final List<CompletableFuture<ReleaseReply>> replies = new ArrayList<>();

    private final AtomicInteger firstUnsent = new AtomicInteger();

    /** How many requests may be sent now. The thread that raises it from zero sends them. */
    private final AtomicInteger permits = new AtomicInteger();

    /** The shortest round trip so far, in nanoseconds. */
    private final AtomicLong fastest = new AtomicLong(Long.MAX_VALUE);

    Batch(Thread collector) {
      this.collector = collector;
    }

    boolean isOfThisThread() {
      return collector == Thread.currentThread();
    }

    CompletionStage<ReleaseReply> add(LeaseKey key) {
      CompletableFuture<ReleaseReply> reply = new CompletableFuture<>();
      keys.add(key);
      replies.add(reply);
      return reply;
    }

    void start() {
      collector = null;
      permit(Math.max(2, BATCHED_RELEASES_IN_FLIGHT / backend.renewalBatchSize()));
    }

    void sendRest() {
      while (firstUnsent.get() < keys.size()) {
        sendNext();
      }
    }

    /** One thread sends at a time, so a request that fails at once causes no recursion. */
    private void permit(int requests) {
      if (permits.getAndAdd(requests) == 0) {
        do {
          sendNext();
        } while (permits.decrementAndGet() > 0);
      }
    }

    /**
     * Notes a round trip, and returns how many requests may follow its reply. Twice as many
     * requests can take twice as long, which must stay well below the request timeout.
     */
    private int permitsAfter(long roundTrip) {
      long before = fastest.getAndAccumulate(roundTrip, Math::min);
      boolean hasNoQueue = before != Long.MAX_VALUE && roundTrip - before < before / 2;
      return hasNoQueue && roundTrip < backend.requestTimeout().toNanos() / 3 ? 2 : 1;
    }

    private void sendNext() {
      int most = Math.min(keys.size(), backend.renewalBatchSize());
      int from = firstUnsent.getAndAdd(most);
      if (from < keys.size()) {
        int to = Math.min(keys.size(), from + most);
        send(keys.subList(from, to), replies.subList(from, to));
      }
    }

    private void send(List<LeaseKey> some, List<CompletableFuture<ReleaseReply>> futures) {
      CompletionStage<?> firstReply =
          CompletableFuture.anyOf(futures.toArray(CompletableFuture[]::new));
      long sentAt = timers.nanoTime();
      firstReply.whenComplete((reply, failure) ->
          permit(failure == null ? permitsAfter(timers.nanoTime() - sentAt) : 1));
      releaseTogether(some, futures);
    }
  }

  private final class ReleaseRetry {

    private final List<LeaseKey> keys;
    private final boolean isRepeated;
    private final long expiresAt;
    private final TimerQueue.Timer retryTimer;
    private final PendingRelease pending;
    private Duration backoff = INITIAL_BACKOFF;

    ReleaseRetry(List<LeaseKey> keys, boolean isRepeated) {
      this.keys = keys;
      this.isRepeated = isRepeated;
      long pauseNanos = isRepeated ? LONGEST_PAUSE.toNanos() : 0;
      this.expiresAt = timers.nanoTime() + Math.max(keys.get(0).leaseTime().toNanos(), pauseNanos);
      this.retryTimer = timers.newTimer(() -> send(retryLimiter));
      this.pending = expectRelease(); // Last, because nothing would end it if this throws.
    }

    void send(RequestLimiter limit) {
      CompletionStage<?> sent =
          batchOfThisThread() == null ? limit.send(this::sendOnce) : sendOnce();
      sent.whenComplete((reply, failure) -> onReply(failure));
    }

    private CompletionStage<?> sendOnce() {
      if (keys.size() == 1) {
        return releaseOnce(keys.get(0));
      }
      return Stages.allOf(
          batchOfThisThread() == null
              ? backend.releaseAll(keys).stream()
              : keys.stream().map(Cleanup.this::releaseOnce));
    }

    private void onReply(@Nullable Throwable failure) {
      try {
        if (failure == null) {
          confirmed.increment();
          end();
        } else {
          retryLater(failure);
        }
      } catch (VirtualMachineError e) {
        timers.retry(retryTimer);
      }
    }

    private void end() {
      pending.end();
      if (isRepeated) {
        timers.schedule(REPEAT_DELAY, () -> release(keys, false));
      }
    }

    private void retryLater(Throwable failure) {
      long at = timers.nanoTime() + backoff.toNanos();
      if (at - expiresAt > 0) {
        LOG.debug(
            "No release of lock '{}' was confirmed before its lease expired",
            keys.get(0).lockName(),
            failure);
        end();
        return;
      }
      backoff = backoff.multipliedBy(2);
      if (backoff.compareTo(MAX_BACKOFF) > 0) {
        backoff = MAX_BACKOFF;
      }
      timers.schedule(retryTimer, at);
    }
  }
}
