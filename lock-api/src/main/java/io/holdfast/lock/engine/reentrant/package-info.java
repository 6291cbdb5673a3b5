/**
 * The locks that threads hold. A lease belongs to no thread, so this is only a local view. Uses
 * {@code multi}, {@code lease} and {@code runtime}.
 *
 * <p>Begin with {@code ReentrantView}, which makes a {@code java.util.concurrent} lock of an {@code
 * OwnableLock}. {@code HoldCounts} has the {@code ThreadHolds} of each thread, with a {@code Hold}
 * for each lock. After a loss, {@code LossAwareness} decides whether the thread may lock again, and
 * {@code LeaseGuard} whether it may commit.
 */
@NullMarked
package io.holdfast.lock.engine.reentrant;

import org.jspecify.annotations.NullMarked;
