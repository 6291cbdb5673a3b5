package io.holdfast.lock.spring.internal.reactive;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.holdfast.lock.spring.internal.call.CallLease;
import io.holdfast.lock.spring.internal.call.SharedLease;
import io.holdfast.lock.spring.internal.method.DeclaredTransaction;
import io.holdfast.lock.spring.internal.reactive.ReactiveTransactions.Start;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.reactive.TransactionContext;
import reactor.util.context.Context;
import reactor.util.context.ContextView;

/**
 * The reactive transactions that begin within one locked call, with any transaction manager: by
 * {@code @Transactional} on the method or on a method that it calls, or by a {@code
 * TransactionalOperator}. Thread-safe. Cannot be loaded without spring-tx.
 *
 * <p>Each of these puts a {@link TransactionContext} into the Reactor context, which only upstream
 * operators can read. So the body gets a context that reports each read of this entry. Supplying
 * the entry instead would make the concurrent transactions of one body share a connection.
 */
final class ReactiveTransactionWatch {

  /**
   * What the call knows about one record.
   *
   * @param mayBeDropped whether the cancellation of the call can cross the reply to its {@code
   *     BEGIN}. Spring never completes such a transaction. Any other transaction may go on, for
   *     example behind {@code cache()}
   */
  private record Watched(Start start, boolean mayBeDropped) {}

  /** Weak, because a long {@code Flux} can run any number of transactions. */
  @GuardedBy("this")
  private final Map<ReactiveTransactions, Watched> records = new WeakHashMap<>(2);

  /** Whether the next record is that of the method's {@code @Transactional}. */
  @GuardedBy("this")
  private boolean expectsDeclared;

  /** The lease whose loss rolls back these transactions. */
  @GuardedBy("this")
  private @Nullable CallLease guarded;

  ReactiveTransactionWatch(DeclaredTransaction declared) {
    this.expectsDeclared = declared.joins() || declared.suspends();
  }

  /** Returns a context with the same content that reports to the locked calls in it. */
  static Context watch(Context context) {
    return context instanceof WatchedContext ? context : new WatchedContext(context);
  }

  /** Called whenever Spring reads the context, as it does before each begin and commit. */
  private synchronized void add(ReactiveTransactions record) {
    records.computeIfAbsent(record, any -> new Watched(record.start(), expectsDeclared));
    expectsDeclared = false;
    if (guarded != null) {
      record.guards.add(guarded);
    }
  }

  /**
   * Sets the lease that the transactions need for their commit.
   *
   * @param lease null at the end of the call, after which a caller's transaction may go on
   */
  synchronized void guard(@Nullable CallLease lease) {
    CallLease before = guarded;
    if (before != null) {
      records.keySet().forEach(record -> record.guards.remove(before));
    }
    guarded = lease;
  }

  /** Called before a cancellation reaches the body. */
  synchronized void onCancel() {
    records.replaceAll(
        (record, watched) -> record.isActive() ? watched : new Watched(watched.start(), true));
  }

  /**
   * Returns whether a transaction of the call has begun, and has not completed yet.
   *
   * @param countsUnused whether a transaction counts that Spring may have dropped, and that has not
   *     executed anything
   */
  synchronized boolean hasOpen(boolean countsUnused) {
    return records.entrySet().stream()
        .anyMatch(each ->
            each.getKey()
                .isOpenSince(
                    each.getValue().start(), countsUnused || !each.getValue().mayBeDropped()));
  }

  /**
   * Notes the end of the subscription. The transactions of the call are about to end too, but a
   * flow passes a cancellation on to them only later.
   *
   * <p>Also limits the time for which the caller's transaction keeps the lease, if the call is
   * cancelled while its own transaction suspends the caller's. Spring then rolls back both
   * concurrently, and may never run the callbacks of the suspended transaction.
   */
  synchronized void onClose(@Nullable SharedLease acquired, Duration limit) {
    records.forEach((record, watched) -> {
      Start start = watched.start();
      if (!start.isOfCaller()) {
        record.markClosing();
      } else if (acquired != null && record.depth() > start.depth()) {
        record.releaseAfter(limit, acquired);
      }
    });
  }

  /** Reports each {@link TransactionContext} that is read from it, or from a derived context. */
  private record WatchedContext(Context content) implements Context {

    @Override
    @SuppressWarnings("TypeParameterUnusedInFormals") // The signature is Reactor's.
    public <T> T get(Object key) {
      T value = content.get(key);
      if (value instanceof TransactionContext transaction) {
        for (ReactiveWork work = ReactiveWork.of(content); work != null; work = work.outer) {
          Objects.requireNonNull(work.transactions).add(ReactiveTransactions.of(transaction));
        }
      }
      return value;
    }

    @Override
    public Context put(Object key, Object value) {
      return new WatchedContext(content.put(key, value));
    }

    @Override
    public Context putAll(ContextView other) {
      return new WatchedContext(content.putAll(other));
    }

    @Override
    public Context putAllMap(Map<?, ?> other) {
      return new WatchedContext(content.putAllMap(other));
    }

    @Override
    public Context delete(Object key) {
      return new WatchedContext(content.delete(key));
    }

    @Override
    public boolean hasKey(Object key) {
      return content.hasKey(key);
    }

    @Override
    public int size() {
      return content.size();
    }

    @Override
    public Stream<Map.Entry<Object, Object>> stream() {
      return content.stream();
    }
  }
}
