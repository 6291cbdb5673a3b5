package io.holdfast.lock.spring.internal.reactive;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.lock.engine.runtime.Stages;
import io.holdfast.lock.spring.internal.call.CallLease;
import io.holdfast.lock.spring.internal.call.SharedLease;
import io.holdfast.lock.spring.internal.method.LockOperation;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;
import reactor.util.context.ContextView;

/**
 * The work of one reactive call, which can outlast the subscription. A cancellation only asks the
 * work to stop, and Reactor does not report when it has. So the lease is closed in three steps:
 *
 * <ol>
 *   <li>The subscription ends.
 *   <li>The tasks of a cancelled body end: the thread that is still in the method or subscribes to
 *       its result, and its coroutines. Or the limit passes, because a source may block for ever.
 *   <li>The transactions of the body end, or the limit passes once more. A body that has completed
 *       can have a transaction too, if one of its operators has cancelled that transaction.
 * </ol>
 *
 * <p>Without the third step, a cancellation would lose an update:
 *
 * <pre>
 * this call   reads 100, writes 110, sends COMMIT, is cancelled ............. the commit ends
 * next call                                          gets the lock, reads 100 ... writes 110
 * </pre>
 *
 * <p>Thread-safe.
 */
final class ReactiveWork {

  private static final Logger LOG = LoggerFactory.getLogger(ReactiveWork.class);

  /** A short lease time is no reason to give up on a slow commit. */
  private static final Duration MIN_LIMIT = Duration.ofSeconds(30);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  /** For this many polls, a transaction that Spring may have dropped keeps the lease. */
  private static final int UNUSED_POLLS = 10;

  /** The lease of the call. A cancellation of the call cancels this future. */
  final CompletableFuture<CallLease> opened = new CompletableFuture<>();

  /** Completes when the call has left its leases, or has got none. */
  final CompletableFuture<@Nullable Void> ended = new CompletableFuture<>();

  /** The work of the enclosing call. */
  final @Nullable ReactiveWork outer;

  /** Null without spring-tx. */
  final @Nullable ReactiveTransactionWatch transactions;

  /** Whether the call has left its subscriber's thread in a {@link ReactiveQueue}. */
  volatile boolean wasQueued;

  private final CompletableFuture<@Nullable Void> tasksEnded = new CompletableFuture<>();

  /** The tasks, each with the test whether it keeps the lease. */
  @GuardedBy("this")
  private final Map<Object, BooleanSupplier> tasks = new HashMap<>();

  @GuardedBy("this")
  private boolean hasBodyEnded;

  @GuardedBy("this")
  private boolean isClosing;

  private volatile boolean acceptsTasks = true;

  /** Creates the work of a subscription that has this context. */
  ReactiveWork(ContextView context, LockOperation operation) {
    this.outer = of(context);
    this.transactions =
        ReactiveCall.HAS_TRANSACTIONS
            ? new ReactiveTransactionWatch(operation.transaction())
            : null;
  }

  /** Returns the work of the innermost locked call in a context; null if there is none. */
  static @Nullable ReactiveWork of(ContextView context) {
    return context.getOrDefault(ReactiveWork.class, null);
  }

  /** Returns the context of the body, in which calls and transactions find this work. */
  Context addTo(Context context) {
    return watch(context.put(ReactiveWork.class, this));
  }

  /** Returns a context with the same content, which reports the transactions that begin in it. */
  static Context watch(Context context) {
    return ReactiveCall.HAS_TRANSACTIONS ? ReactiveTransactionWatch.watch(context) : context;
  }

  /** Returns {@link #opened}. Leaves the leases that arrive after a cancellation. */
  CompletableFuture<CallLease> open(CompletionStage<CallLease> acquisition) {
    acquisition.whenComplete((lease, failure) -> {
      if (failure != null) {
        ended.complete(null);
        opened.completeExceptionally(Stages.unwrap(failure));
      } else if (!opened.complete(lease)) {
        lease.stop();
        SharedLease.leaveAll(lease.leases()).thenRun(() -> ended.complete(null));
      }
    });
    return opened;
  }

  /** Lets a known loss of the lease roll back the transactions that commit during the call. */
  void guardCommits(CallLease lease) {
    if (transactions != null && lease.operation().rollsBackOnLoss()) {
      transactions.guard(lease);
    }
  }

  /**
   * Adds a task, which can keep the lease until {@link #end}.
   *
   * @param task a thread, or the job of a coroutine
   * @param keepsLease evaluated after the cancellation; must not block
   * @return false if the task has been added before, or it is too late to keep the lease
   */
  synchronized boolean begin(Object task, BooleanSupplier keepsLease) {
    return acceptsTasks && tasks.putIfAbsent(task, keepsLease) == null;
  }

  /** Removes a task. */
  void end(Object task) {
    synchronized (this) {
      tasks.remove(task);
      if (!isClosing || tasks.values().stream().anyMatch(BooleanSupplier::getAsBoolean)) {
        return;
      }
      acceptsTasks = false;
    }
    tasksEnded.complete(null);
  }

  /** Notes that the publisher of the method has completed or failed by itself. */
  synchronized void onBodyEnded() {
    hasBodyEnded = true;
  }

  /**
   * Notes a cancellation before the subscriber moves on. That can be before {@link #close}, if
   * another thread is ending the subscription at this moment.
   */
  void onCancel() {
    if (transactions != null) {
      transactions.onCancel();
    }
    var _ = opened.thenAccept(this::beginClosing);
  }

  private void beginClosing(CallLease lease) {
    lease.beginClosing(ended);
    ReactiveClosing.onSubscriptionEnd(lease);
  }

  /**
   * Closes the lease as soon as the work has ended. Called once, at the end of the subscription.
   *
   * @return the release if it begins now. Otherwise a completed stage, because a timeout or a loss
   *     must reach the subscriber in time
   */
  CompletionStage<?> close(CallLease lease) {
    beginClosing(lease);
    if (transactions != null) {
      transactions.onClose(lease.acquired(), limit(lease));
    }
    synchronized (this) {
      isClosing = true;
      if (hasBodyEnded) {
        tasks.clear();
      }
    }
    // This thread has left the body for an operator of the subscriber, such as take().
    end(Thread.currentThread());
    if (tasksEnded.isDone() && !hasOpenTransaction(0)) {
      return closeNow(lease);
    }
    // Polls, because Spring does not call the callbacks of every cancelled transaction.
    Mono<Boolean> closed =
        Flux.interval(POLL_INTERVAL).startWith(0L).any(n -> !hasOpenTransaction(n));
    Mono.fromFuture(tasksEnded, /* suppressCancel= */ true)
        .timeout(limit(lease), Mono.fromRunnable(() -> abandonTasks(lease)))
        .doOnSuccess(any -> ReactiveClosing.onMethodEnd(lease))
        .then(closed.timeout(limit(lease), Mono.fromRunnable(() -> warnOfOpenTransaction(lease))))
        .doFinally(signal -> closeNow(lease))
        .subscribe();
    return CompletableFuture.completedStage(null);
  }

  private CompletionStage<?> closeNow(CallLease lease) {
    if (transactions != null) {
      transactions.guard(null);
    }
    return lease.closeAsync().thenRun(() -> ended.complete(null));
  }

  private boolean hasOpenTransaction(long polls) {
    return transactions != null && transactions.hasOpen(polls < UNUSED_POLLS);
  }

  private static Duration limit(CallLease lease) {
    Duration leaseTime = lease.operation().options().leaseTime();
    return leaseTime.compareTo(MIN_LIMIT) > 0 ? leaseTime : MIN_LIMIT;
  }

  private void abandonTasks(CallLease lease) {
    acceptsTasks = false;
    LOG.warn(
        "{} still runs {} s after its cancellation, so the call no longer holds lock '{}'. End the"
            + " work when it is cancelled, or set a longer leaseTime",
        lease.operation().method(),
        limit(lease).toSeconds(),
        lease.names().get(0));
  }

  private static void warnOfOpenTransaction(CallLease lease) {
    LOG.warn(
        "A transaction of {} is still open {} s after its cancellation, so the call no longer holds"
            + " lock '{}'. If the transaction still commits, the next holder may overwrite its"
            + " changes. Set a shorter timeout in the database, or a longer leaseTime",
        lease.operation().method(),
        limit(lease).toSeconds(),
        lease.names().get(0));
  }
}
