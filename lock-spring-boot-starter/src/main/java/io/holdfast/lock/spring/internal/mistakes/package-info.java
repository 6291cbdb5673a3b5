/**
 * Finds the mistakes of an application that make a lock useless. Each check passes a {@code
 * Finding} to {@code Mistakes}, which logs it, lists it, and applies the application's policy.
 *
 * <ul>
 *   <li>At startup, {@code StartupChecks} looks for calls on {@code this}, and {@code
 *       NameConflicts} compares their annotations. {@code LifecycleCallbacks} only logs a warning
 *       for locked methods that Spring calls without their proxy.
 *   <li>{@code UnlockedWork} checks the results of {@code @Bean} methods and the values of keys,
 *       and {@code CacheCheck} the cache managers. Their findings only warn.
 *   <li>Within a transaction, {@code SnapshotCheck} sees each annotated call, and {@code
 *       ReleaseCheck} each release in code. {@code PendingFindings} keeps their findings until the
 *       commit. These classes are loaded only if the application has spring-tx.
 * </ul>
 *
 * <p>A check opens no connection, disturbs no statement in progress, and takes a bounded time for
 * each call. Where that is not possible, it gives up silently. A check that fails warns once.
 */
@NullMarked
package io.holdfast.lock.spring.internal.mistakes;

import org.jspecify.annotations.NullMarked;
