/**
 * What the starter knows about the transaction of the current thread.
 *
 * <p>{@code TransactionRecord} follows its suspensions and its end, and keeps the state of the
 * packages above. {@code OpenConnections} finds its JDBC connections without opening any, and
 * {@code DriverConnection} reads their state.
 */
@NullMarked
package io.holdfast.lock.spring.internal.transaction;

import org.jspecify.annotations.NullMarked;
