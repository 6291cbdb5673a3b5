/**
 * Locks the methods that return a publisher or are coroutines. Loaded only with Reactor. {@code
 * ExecutionModel} and {@code DeferredWork} of the package {@code method} decide which methods those
 * are. Spring turns a coroutine into a publisher, and {@code ReactiveCoroutines} adds what that
 * publisher lacks.
 *
 * <p>Begin with {@code ReactiveCall}. Before it acquires its lock, it can wait for the other
 * acquisitions of its transaction ({@code ReactiveQueue}), and for a release that is near ({@code
 * ReactiveClosing}). {@code ReactiveLocker} acquires without blocking, and {@code ReactiveWork}
 * closes the lease when the method and its transactions have ended.
 *
 * <p>{@code ReactiveTransactions} applies the rules of the package {@code transaction} to a
 * reactive transaction.
 */
@NullMarked
package io.holdfast.lock.spring.internal.reactive;

import org.jspecify.annotations.NullMarked;
