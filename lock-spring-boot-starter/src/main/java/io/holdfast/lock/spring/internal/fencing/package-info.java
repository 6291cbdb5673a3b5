/**
 * Fences the database work of {@link io.holdfast.lock.spring.DistributedLock#fenced() fenced}
 * methods, with the two steps of {@link io.holdfast.lock.fencing.FencingGuard}: a claim before the
 * first statement, and a comparison before each commit.
 *
 * <p>Both happen in the connections of each {@code DataSource} bean, because JdbcTemplate, JPA,
 * jOOQ, MyBatis and plain JDBC all use these connections, with or without a transaction manager. A
 * {@code TransactionSynchronization} would miss auto-commit mode, and runs before JPA's last flush.
 *
 * <p>{@code FencedCalls} runs a fenced method, and shows its leases to the connections of its
 * thread. {@code InheritedCalls} lets them apply to a caller's transaction afterwards.
 *
 * <p>A statement goes through these classes:
 *
 * <ol>
 *   <li>{@code FencedDataSourceProcessor} has wrapped the data source in a proxy, and {@code
 *       FencingVerification} has made sure of that before the method ran.
 *   <li>{@code FencedConnection} intercepts the statement, and finds the {@code Caller}: the fenced
 *       calls of the thread, with their leases.
 *   <li>{@code Sql} reads the statement, and {@code SqlKind} has the keywords that make it a write.
 *   <li>{@code FencedSession} decides when to claim and to compare. Begin with the state table of
 *       that class.
 *   <li>{@code Claims} claims with the guard, for a replica also on the primary. {@code LateClaims}
 *       does so within a transaction that began before the lock.
 * </ol>
 */
@NullMarked
package io.holdfast.lock.spring.internal.fencing;

import org.jspecify.annotations.NullMarked;
