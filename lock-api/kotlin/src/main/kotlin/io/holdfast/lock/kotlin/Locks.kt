package io.holdfast.lock.kotlin

import io.holdfast.lock.DistributedLock
import io.holdfast.lock.Lease
import io.holdfast.lock.LeaseLostException
import io.holdfast.lock.LockOptions
import io.holdfast.lock.LockTimeoutException
import io.holdfast.lock.LockUnavailableException
import io.holdfast.lock.ReleaseResult
import io.holdfast.lock.engine.locks.DirectStages
import java.util.concurrent.CompletionStage
import kotlin.contracts.ExperimentalContracts
import kotlin.contracts.InvocationKind
import kotlin.contracts.contract
import kotlin.coroutines.ContinuationInterceptor
import kotlin.jvm.optionals.getOrNull
import kotlin.time.Duration
import kotlin.time.toJavaDuration
import kotlinx.coroutines.CancellationException
import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.Job
import kotlinx.coroutines.NonCancellable
import kotlinx.coroutines.coroutineScope
import kotlinx.coroutines.currentCoroutineContext
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.emitAll
import kotlinx.coroutines.flow.flow
import kotlinx.coroutines.future.await
import kotlinx.coroutines.job
import kotlinx.coroutines.withContext

/**
 * Acquires the lock, runs [block], and releases the lock when the block and all child coroutines
 * have ended. Suspends instead of blocking a thread; the block may use any dispatcher.
 *
 * - If the lease is lost or the client is closed, the block is cancelled, and this function throws a
 *   [LeaseLostException].
 * - If the caller is cancelled while waiting, the caller leaves the queue. If the caller is
 *   cancelled later, the block is cancelled too, and this function returns after the release.
 * - The lock is not reentrant. A block that calls this function again for the same lock gets an
 *   [IllegalStateException] instead of a deadlock.
 *
 * @param block receives the lease; code that must not be cancelled can call [Lease.ensureHeld]
 * @throws LockTimeoutException if another client still held the lock when the wait time ended
 * @throws LockUnavailableException if the backend could not be reached or rejected the request
 * @throws LeaseLostException if the lease was lost before the block ended
 */
@OptIn(ExperimentalContracts::class)
public suspend fun <T> DistributedLock.withLock(block: suspend CoroutineScope.(Lease) -> T): T {
    contract { callsInPlace(block, InvocationKind.EXACTLY_ONCE) }
    val lease =
        if (Holders.include(this)) {
            // A read lock or a permit may be available a second time, but must not be waited for.
            tryAcquireLease(java.time.Duration.ZERO)
                ?: throw IllegalStateException(
                    "Lock '${name()}' is already held by this coroutine or one that has started it," +
                        " so it would wait for itself. Pass the lease on instead.")
        } else {
            (if (alwaysDispatches()) DirectStages.acquire(this) else acquireAsync())
                .awaitLease { it }!!
        }
    return hold(lease, block)
}

/**
 * Runs [block] as [withLock] does, or returns null without running the block if another client
 * still holds the lock after [waitTime]. A block that calls this function again for the same lock
 * does not wait.
 *
 * @param waitTime 0 to 365 days; zero means a single attempt
 * @throws LockUnavailableException if the backend could not be reached
 * @throws LeaseLostException if the lease was lost before the block ended
 */
@OptIn(ExperimentalContracts::class)
public suspend fun <T> DistributedLock.withLockOrNull(
    waitTime: Duration = Duration.ZERO,
    block: suspend CoroutineScope.(Lease) -> T,
): T? {
    contract { callsInPlace(block, InvocationKind.AT_MOST_ONCE) }
    val requested = LockOptions.requireWaitTime(waitTime.toJavaDuration())
    val wait = if (Holders.include(this)) java.time.Duration.ZERO else requested
    val lease = tryAcquireLease(wait)
    return if (lease == null) null else hold(lease, block)
}

/**
 * Returns this flow with the [lock] held during collection. Each collection acquires the lock as
 * [withLock] does. A flow that needs the lease calls [withLock] inside `flow { }`.
 */
public fun <T> Flow<T>.withLock(lock: DistributedLock): Flow<T> {
    val values = this
    return flow { lock.withLock { emitAll(values) } }
}

/**
 * Returns whether this coroutine's dispatcher moves it to a thread of its own, so that a reply can
 * resume it without a callback thread in between. Any other dispatcher might run it on the I/O
 * thread, as `Dispatchers.Unconfined` and an executor with `CallerRunsPolicy` do.
 */
private suspend fun alwaysDispatches(): Boolean {
    val dispatcher = currentCoroutineContext()[ContinuationInterceptor]
    return dispatcher === Dispatchers.Default ||
        dispatcher === Dispatchers.IO ||
        dispatcher?.javaClass?.name == "kotlinx.coroutines.BlockingEventLoop" // Of runBlocking.
}

private suspend fun DistributedLock.tryAcquireLease(waitTime: java.time.Duration): Lease? =
    (if (alwaysDispatches()) DirectStages.tryAcquire(this, waitTime) else tryAcquireAsync(waitTime))
        .awaitLease { it.getOrNull() }

/** Awaits an acquisition, and releases the lease if the caller was cancelled when it was granted. */
private suspend fun <A> CompletionStage<A>.awaitLease(leaseOf: (A) -> Lease?): Lease? {
    val acquisition = toCompletableFuture()
    try {
        return leaseOf(acquisition.await())
    } catch (cancelled: CancellationException) {
        if (!acquisition.cancel(false) && !acquisition.isCompletedExceptionally) {
            leaseOf(acquisition.join())?.releaseAndAwait()
        }
        throw cancelled
    }
}

private suspend fun Lease.releaseAndAwait(): ReleaseResult =
    withContext(NonCancellable) {
        val lease = this@releaseAndAwait
        (if (alwaysDispatches()) DirectStages.release(lease) else releaseAsync()).await()
    }

private suspend fun <T> DistributedLock.hold(
    lease: Lease,
    block: suspend CoroutineScope.(Lease) -> T,
): T {
    val result =
        try {
            coroutineScope {
                // Its failure cancels this scope, which then throws the same exception.
                val loss = Job(coroutineContext.job)
                lease.ended().thenRun { lease.lossOrNull()?.let(loss::completeExceptionally) }
                try {
                    Holders.during(this@hold) { coroutineScope { block(lease) } }
                } finally {
                    loss.complete()
                }
            }
        } catch (failure: Throwable) {
            lease.releaseAndAwait()
            throw failure
        }
    lease.releaseAndAwait()
    lease.lossOrNull()?.let { throw it }
    return result
}

/**
 * Returns the loss of the lease, also if only its release has detected it, or if closing the client
 * has released it.
 */
private fun Lease.lossOrNull(): LeaseLostException? =
    try {
        ensureHeld()
        null
    } catch (loss: LeaseLostException) {
        loss
    } catch (released: IllegalStateException) {
        released.cause as? LeaseLostException
    }
