/**
 * What is parsed once for each annotated method. Acquires no lock, and uses no other internal
 * package except {@code classpath}.
 *
 * <p>Begin with {@code LockOperation}, the immutable result. {@code LockOperationSource} caches it,
 * {@code LockAnnotations} finds the annotations that apply, and {@code LockAnnotationParser}
 * validates them. Three parts of an operation have code of their own: {@code LockNameResolver}
 * computes the lock names from the arguments, {@code ExecutionModel} says when the method's work
 * ends, and {@code FailureAction} supplies the result of a call that did not get its lock.
 *
 * <p>A new attribute of the annotation changes these files:
 *
 * <ol>
 *   <li>{@code DistributedLock} declares it. {@code DistributedJob} gets an alias if jobs need it.
 *   <li>{@code LockAnnotationParser} reads it. That is all for an option of the lock client, which
 *       travels in {@code LockOptions}.
 *   <li>Any other value becomes a component of {@code LockOperation}, and the package {@code call}
 *       acts on it. Its comment says which class does what.
 *   <li>A default for the whole application is a component of {@code LockProperties}, which reaches
 *       the parser through {@code LockSettings} and {@code ApplicationLockSettings}.
 *   <li>{@code docs/reference/spring.md} describes it.
 * </ol>
 */
@NullMarked
package io.holdfast.lock.spring.internal.method;

import org.jspecify.annotations.NullMarked;
