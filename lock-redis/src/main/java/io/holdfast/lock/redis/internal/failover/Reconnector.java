package io.holdfast.lock.redis.internal.failover;

import io.holdfast.lock.redis.internal.connection.FailureListener.Reason;
import io.holdfast.lock.spi.TimeSource;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one connection open, and replaces it when it fails.
 *
 * <p>Attempts overlap. An attempt that hangs, because the server accepts connections but does not
 * reply or because packets are dropped, must not delay the next one, which may reach another
 * server. The first attempt that succeeds wins; the connections of the others are closed.
 *
 * @param <C> the connection
 */
public final class Reconnector<C extends Reconnector.Connection> {

  private static final Logger LOG = LoggerFactory.getLogger(Reconnector.class);
  private static final Duration INITIAL_BACKOFF = Duration.ofMillis(50);

  /** A connection that is silent for longer is closed, because its unanswered pings use memory. */
  static final Duration MAX_SILENCE = Duration.ofMinutes(1);

  private static final CompletionStage<Void> DONE = CompletableFuture.completedStage(null);

  /** A connection that can be replaced. */
  public interface Connection {

    /** Returns whether a reply has arrived since that time of the monotonic clock. */
    boolean hasAnsweredSince(long nanoTime);

    /** Closes the connection without blocking. Pending requests fail immediately. */
    CompletionStage<Void> end();

    /** Called before {@link #end} if the connection is replaced, and must deliver nothing later. */
    default void abandon() {}
  }

  /** Adds connections to a search. */
  public interface Attempt<C> {

    /**
     * Opens a connection, unless the search is over. The connection is used if it is the first one,
     * and closed otherwise.
     *
     * @param opener may fail only when all that it has opened is closed again
     */
    CompletionStage<Void> open(Supplier<CompletionStage<C>> opener);
  }

  /** Opens connections and is notified of their state. No method may block. */
  public interface Owner<C> {

    /** Makes one attempt, which may open several connections. A failure starts the backoff. */
    CompletionStage<Void> attempt(Attempt<C> attempt);

    /** Called when the connection is in use. */
    void opened(C connection);

    /** Called when an unresponsive connection has replied again and stays in use. */
    void kept(C connection);

    /** Called when an attempt has failed; another one follows. */
    void failed(Throwable cause);
  }

  private final Owner<C> owner;
  private final TimeSource time;
  private final Duration maxBackoff;
  private final Duration attemptInterval;
  // All written while holding the lock of this object. Neither the owner nor end() is called while
  // holding it.
  private volatile @Nullable C current;
  private @Nullable Search search;
  private @Nullable C silent;
  private long silentSince;
  private int disconnects;
  private boolean closed;

  /** Completes when all attempts so far have ended and all retired connections are closed. */
  private CompletableFuture<Void> ending = CompletableFuture.completedFuture(null);

  /**
   * Creates a reconnector that has not opened a connection yet.
   *
   * @param maxBackoff the longest delay between failed attempts; the first delays are shorter
   * @param attemptInterval the time after which the next attempt starts although the last one has
   *     no result yet
   */
  public Reconnector(
      Owner<C> owner, TimeSource time, Duration maxBackoff, Duration attemptInterval) {
    this.owner = owner;
    this.time = time;
    this.maxBackoff = maxBackoff;
    this.attemptInterval = attemptInterval;
  }

  /**
   * Returns the result of a step of an opener, but a failure only when {@code end} has completed.
   * Otherwise {@link #close} would not wait for it.
   */
  static <T> CompletionStage<T> endIfFailed(
      CompletionStage<T> step, Supplier<CompletionStage<Void>> end) {
    // Not exceptionallyCompose, which never completes on Lettuce's future for a connection.
    return step.handle((result, failure) ->
            failure == null
                ? CompletableFuture.completedStage(result)
                : end.get().thenCompose(ended -> CompletableFuture.<T>failedStage(failure)))
        .thenCompose(stage -> stage);
  }

  /** Returns the connection in use, or null if there is none. */
  public @Nullable C current() {
    return current;
  }

  /** Returns how many connections in use have been closed or replaced so far. */
  public synchronized int disconnects() {
    return disconnects;
  }

  /** Opens the first connection in the background, with retries until it succeeds. */
  public void start() {
    start(attemptInterval);
  }

  /** Does the same with another interval between overlapping attempts, for this search only. */
  void start(Duration interval) {
    Search begun;
    synchronized (this) {
      if (closed || current != null || search != null) {
        return;
      }
      begun = new Search(Reason.LOST, interval);
      search = begun;
    }
    begun.attempt();
  }

  /** Uses the given connection as the first one. */
  void start(C first) {
    use(null, first);
  }

  /** Makes a single attempt to open the first connection. After a failure, call {@link #close}. */
  CompletionStage<Void> startOnce() {
    Search only = new Search(Reason.LOST, attemptInterval);
    synchronized (this) {
      search = closed ? null : only;
    }
    return only.run();
  }

  /**
   * Starts to replace the connection, unless another one is already in use. Returns whether this
   * call started the search.
   */
  @SuppressWarnings("ReferenceEquality") // It has to be the same instance.
  public boolean replace(C connection, Reason reason) {
    Search begun = null;
    Retired retired = null;
    synchronized (this) {
      if (closed || current != connection) {
        return false;
      }
      if (reason == Reason.LOST || (reason == Reason.UNRESPONSIVE && hasStayedSilent(connection))) {
        retired = new Retired(connection);
        current = null;
        silent = null;
        disconnects++;
      }
      if (search == null) {
        begun = new Search(reason, attemptInterval);
        search = begun;
      } else if (reason != Reason.UNRESPONSIVE) {
        search.reason = reason;
      }
    }
    if (retired != null) {
      retired.abandon();
    }
    if (begun != null) {
      begun.attempt();
    }
    return begun != null;
  }

  /** Notes that a reply is overdue. Called while holding the lock. */
  @SuppressWarnings("ReferenceEquality") // It has to be the same instance.
  private boolean hasStayedSilent(C connection) {
    long now = time.nanoTime();
    if (silent != connection || connection.hasAnsweredSince(silentSince)) {
      silent = connection;
      silentSince = now;
    }
    return now - silentSince > MAX_SILENCE.toNanos();
  }

  /** Starts an attempt now if a search is in progress. */
  void retryNow() {
    Search current;
    synchronized (this) {
      current = search;
    }
    if (current != null) {
      current.attempt();
    }
  }

  /** Uses a new connection, or closes it if it is no longer needed. */
  private CompletionStage<Void> use(@Nullable Search by, C opened) {
    C before;
    boolean isLate;
    Retired retired;
    synchronized (this) {
      before = current;
      isLate = closed || search != by;
      if (!isLate) {
        current = opened;
        silent = null;
        search = null;
        disconnects += before == null ? 0 : 1;
      }
      C last = isLate ? opened : before;
      retired = last == null ? null : new Retired(last);
    }
    CompletionStage<Void> ended = retired == null ? DONE : retired.abandon();
    if (!isLate) {
      owner.opened(opened);
    }
    return ended;
  }

  /**
   * Closes the connection and starts no further attempt. Completes when no attempt is in flight,
   * because the threads that serve the attempts must run until then.
   */
  public CompletionStage<Void> close() {
    Retired last;
    CompletionStage<Void> ended;
    synchronized (this) {
      closed = true;
      last = current == null ? null : new Retired(current);
      current = null;
      search = null;
      ended = ending;
    }
    if (last != null) {
      last.end();
    }
    return ended;
  }

  /**
   * Returns a future that must complete before a close completes. Called while holding the lock.
   */
  private CompletableFuture<Void> awaitedByClose() {
    CompletableFuture<Void> stage = new CompletableFuture<>();
    ending = CompletableFuture.allOf(ending, stage);
    return stage;
  }

  /**
   * A connection that is no longer in use. Created while holding the lock and closed without it.
   */
  private final class Retired {

    private final C connection;
    private final CompletableFuture<Void> ended = awaitedByClose();

    Retired(C connection) {
      this.connection = connection;
    }

    CompletionStage<Void> abandon() {
      // In a stage, so that the connection is closed even if this step throws.
      CompletableFuture.completedStage(connection).thenAccept(Connection::abandon);
      return end();
    }

    CompletionStage<Void> end() {
      // In a stage, so that the connection is replaced even if closing it throws.
      CompletableFuture.completedStage(connection)
          .thenCompose(Connection::end)
          .whenComplete((done, failure) -> {
            if (failure != null) {
              LOG.debug("A connection did not close properly", failure);
            }
            ended.complete(null);
          });
      return ended;
    }
  }

  /** A series of attempts, which may overlap, until one succeeds. */
  private final class Search implements Attempt<C> {

    private final long beganAt = time.nanoTime();
    private final Duration interval;
    private Reason reason; // Guarded by the reconnector.
    private int attempts; // Guarded by the reconnector.
    private volatile Duration backoff = INITIAL_BACKOFF;

    Search(Reason reason, Duration interval) {
      this.reason = reason;
      this.interval = interval;
    }

    void attempt() {
      if (isOver()) {
        return;
      }
      CompletableFuture<Void> ended;
      Runnable next;
      synchronized (Reconnector.this) {
        if (search != this) {
          return;
        }
        int number = attempts + 1;
        next =
            () -> {
              if (isLatest(number)) { // Otherwise the next one has already started.
                attempt();
              }
            };
        // Before this attempt counts, so that the search goes on whatever fails.
        time.schedule(interval, next);
        attempts = number;
        ended = awaitedByClose();
      }

      run()
          .whenComplete((used, failure) -> {
            if (failure != null && !isOver()) {
              owner.failed(failure);
              time.schedule(nextBackoff(), next);
            }
            ended.complete(null);
          });
    }

    /** In a stage, so that the search goes on whatever the owner throws. */
    private CompletionStage<Void> run() {
      return CompletableFuture.<Attempt<C>>completedStage(this).thenCompose(owner::attempt);
    }

    @Override
    public CompletionStage<Void> open(Supplier<CompletionStage<C>> opener) {
      CompletableFuture<Void> ended;
      synchronized (Reconnector.this) {
        if (search != this) {
          return DONE;
        }
        ended = awaitedByClose();
      }
      return CompletableFuture.completedStage(opener)
          .thenCompose(Supplier::get)
          .thenCompose(opened -> use(this, opened))
          .whenComplete((used, failure) -> ended.complete(null));
    }

    /** Returns whether this search has ended. Also ends it if the connection has recovered. */
    private boolean isOver() {
      C recovered;
      synchronized (Reconnector.this) {
        recovered = current;
        if (search != this) {
          return true;
        }
        if (recovered == null
            || reason != Reason.UNRESPONSIVE
            || !recovered.hasAnsweredSince(beganAt)) {
          return false;
        }
        search = null;
      }
      owner.kept(recovered);
      return true;
    }

    private boolean isLatest(int number) {
      synchronized (Reconnector.this) {
        return attempts == number;
      }
    }

    /** Doubles, with jitter, so that many clients do not reconnect at the same time. */
    private Duration nextBackoff() {
      Duration now = backoff;
      Duration twice = now.multipliedBy(2);
      backoff = twice.compareTo(maxBackoff) > 0 ? maxBackoff : twice;
      double factor = 0.75 + ThreadLocalRandom.current().nextDouble() / 2;
      return Duration.ofNanos((long) (now.toNanos() * factor));
    }
  }
}
