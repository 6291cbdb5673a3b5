package io.holdfast.lock.spring.internal.lifecycle;

import io.holdfast.lock.BackendException;
import io.holdfast.lock.LockClient;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects one lock client on a separate thread, and retries while Redis cannot be reached. A
 * permanent failure, such as a wrong password, ends the attempts, unless they have no time limit.
 */
final class ClientConnector {

  private static final Logger LOG = LoggerFactory.getLogger(ClientConnector.class);
  private static final Duration INITIAL_BACKOFF = Duration.ofMillis(100);
  private static final Duration MAX_BACKOFF = Duration.ofSeconds(2);

  private final ClientSource<?> source;
  private final @Nullable Duration limit;
  private final Consumer<LockClient> onConnected;
  private final CompletableFuture<LockClient> client = new CompletableFuture<>();
  private final CountDownLatch firstAttempt = new CountDownLatch(1);
  private volatile CompletableFuture<Void> lastAttempt = CompletableFuture.completedFuture(null);
  private volatile @Nullable BackendException lastFailure;

  private ClientConnector(
      ClientSource<?> source, @Nullable Duration limit, Consumer<LockClient> onConnected) {
    this.source = source;
    this.limit = limit;
    this.onConnected = onConnected;
  }

  /**
   * Starts to connect.
   *
   * @param limit how long to retry; zero for a single attempt, null for no limit
   * @param loader the context class loader, which the client passes on to its threads
   * @param onConnected receives the client when it is connected
   */
  static ClientConnector start(
      ClientSource<?> source,
      @Nullable Duration limit,
      @Nullable ClassLoader loader,
      Consumer<LockClient> onConnected) {
    ClientConnector connector = new ClientConnector(source, limit, onConnected);
    Thread thread = new Thread(connector::run, "lock-connect");
    thread.setDaemon(true);
    thread.setContextClassLoader(loader);
    thread.start();
    return connector;
  }

  private void run() {
    long since = System.nanoTime();
    int failures = 0;
    do {
      // Set before the check, so that close() either prevents this attempt or cleans up after it.
      lastAttempt = new CompletableFuture<>();
      try {
        if (!client.isDone()) {
          connected(source.connect().get());
        }
      } catch (BackendException e) {
        failed(e, Duration.ofNanos(System.nanoTime() - since));
      } catch (Throwable e) { // Every failure must reach the callers of await().
        client.completeExceptionally(e);
      }
      lastAttempt.complete(null);
      firstAttempt.countDown();
    } while (!endsWithin(backoff(failures++)));
  }

  /** Returns the pause after a failed attempt, which doubles with each failure before it. */
  static Duration backoff(int failures) {
    Duration doubled = INITIAL_BACKOFF.multipliedBy(1L << Math.min(failures, 30));
    return doubled.compareTo(MAX_BACKOFF) < 0 ? doubled : MAX_BACKOFF;
  }

  private void connected(LockClient opened) {
    if (!client.complete(opened)) {
      source.close().accept(opened); // The application was stopped in the meantime.
      return;
    }
    if (lastFailure != null) {
      LOG.info("The lock client is connected to Redis");
    }
    onConnected.accept(opened);
  }

  private void failed(BackendException failure, Duration elapsed) {
    boolean isFirst = lastFailure == null;
    lastFailure = failure;
    if (limit != null && (!isTransient(failure) || elapsed.compareTo(limit) >= 0)) {
      client.completeExceptionally(failure);
    } else if (isFirst && !client.isDone()) {
      LOG.warn("The lock client cannot connect to Redis yet; retrying: {}", failure.getMessage());
    }
  }

  /** A failed connect is always reported as permanent, so its cause decides. */
  private static boolean isTransient(BackendException failure) {
    Throwable cause = failure.getCause();
    Throwable reason = cause instanceof PreviousSideException ? cause.getCause() : cause;
    return failure.isRetryable()
        || (reason instanceof BackendException inner && isTransient(inner));
  }

  /** Waits until the next attempt is due. Returns true if there will be none. */
  private boolean endsWithin(Duration backoff) {
    try {
      client.get(backoff.toMillis(), TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException e) {
      return false;
    } catch (InterruptedException | ExecutionException | RuntimeException e) {
      return true;
    }
  }

  boolean hasFailed() {
    return client.isCompletedExceptionally();
  }

  /** Returns the client if it is connected now; null otherwise. */
  @Nullable LockClient clientNow() {
    return client.isDone() && !client.isCompletedExceptionally() ? client.join() : null;
  }

  /**
   * Waits for the client, or only for the first attempt if there is no time limit. Throws the
   * failure of the last attempt.
   */
  LockClient await() {
    try {
      if (limit == null) {
        firstAttempt.await();
      }
      BackendException failure = lastFailure;
      if (limit == null && failure != null && !client.isDone()) {
        throw BackendException.transientFailure(
            "not connected yet: " + failure.getMessage(), failure);
      }
      return client.get();
    } catch (ExecutionException e) {
      throw failure(e.getCause());
    } catch (CancellationException e) {
      throw BackendException.permanentFailure("the application was stopped while connecting", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw BackendException.transientFailure("interrupted while connecting", e);
    }
  }

  private static RuntimeException failure(@Nullable Throwable cause) {
    return cause instanceof RuntimeException failure ? failure : new IllegalStateException(cause);
  }

  /**
   * Closes the client, or stops connecting. Does not wait for a pending attempt: it ends with its
   * own timeout, and closes the client if it has connected.
   *
   * @param beforeClose receives the client if it is connected now
   */
  void close(Consumer<LockClient> beforeClose) {
    client.cancel(false);
    LockClient connected = clientNow();
    if (connected != null) {
      beforeClose.accept(connected);
      source.close().accept(connected);
    } else {
      var unused = lastAttempt.thenRun(source.cleanUp());
    }
  }
}
