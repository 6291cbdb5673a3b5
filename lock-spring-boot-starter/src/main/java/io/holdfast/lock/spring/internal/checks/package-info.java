/**
 * Finds the mistakes of an application that make a lock useless. Each check, also of another
 * package, passes a {@code Finding} to {@code Mistakes}, which applies the application's policy.
 *
 * <ul>
 *   <li>At startup, {@code StartupChecks} looks for calls on {@code this}, and {@code
 *       NameConflicts} compares the annotations for one lock. {@code LifecycleCallbacks} finds
 *       locked methods that Spring calls without their proxy.
 *   <li>{@code SelfCalls} reads the class files for that search. {@code ClassFiles} loads the
 *       classes, {@code CallGraph} selects the methods that are worth reading, and {@code
 *       ThisTracker} follows {@code this} through one method.
 *   <li>{@code UnlockedWork} checks the results of {@code @Bean} methods and the values of keys,
 *       and {@code CacheCheck} the cache managers.
 *   <li>{@code Overlap} reports calls that use one lease at the same time.
 * </ul>
 *
 * <p>A check opens no connection, disturbs no statement in progress, and takes a bounded time for
 * each call. Where that is not possible, it gives up silently. A check that fails warns once.
 */
@NullMarked
package io.holdfast.lock.spring.internal.checks;

import org.jspecify.annotations.NullMarked;
