/**
 * Keeps locks and transactions in the right order: lock, begin, commit, unlock.
 *
 * <ul>
 *   <li>{@code TransactionPolicy} decides whether a call may lock inside a transaction, and {@code
 *       KeptLeases} holds such a lock until the commit.
 *   <li>{@code LockOrder} reports a lock that is requested inside a {@code WritingTransaction}, and
 *       {@code ReleaseCheck} an older lock that is released there.
 *   <li>{@code CommitGuard} refuses a commit after a known loss. {@code ThreadGuards} shows it the
 *       locks that a thread has acquired in code.
 *   <li>{@code EndedTransactionCheck} keeps writers out of a transaction that has ended.
 * </ul>
 *
 * <p>{@code TransactionRecord} follows each transaction of a thread, also one that Spring hides
 * behind that of another manager, and keeps the state of each feature. {@code OpenConnections}
 * finds its JDBC connections without opening any, and {@code DriverConnection} reads their state.
 */
@NullMarked
package io.holdfast.lock.spring.internal.transaction;

import org.jspecify.annotations.NullMarked;
