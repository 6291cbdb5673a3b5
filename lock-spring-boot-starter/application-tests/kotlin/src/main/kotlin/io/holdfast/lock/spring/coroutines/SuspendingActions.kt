package io.holdfast.lock.spring.coroutines

import io.holdfast.lock.kotlin.withLock
import io.holdfast.lock.spring.DistributedLock
import java.util.concurrent.CompletableFuture
import kotlinx.coroutines.CoroutineDispatcher
import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.future.future

/** A Kotlin bean that runs the action of a test under a lock. */
open class SuspendingActions {

    @DistributedLock("suspend:action")
    open suspend fun run(action: Runnable) = action.run()
}

/** Runs actions in locked coroutines of one dispatcher, for a test in Java. */
class ActionCalls(dispatcher: CoroutineDispatcher) {

    private val scope = CoroutineScope(dispatcher)

    fun annotated(bean: SuspendingActions, action: Runnable): CompletableFuture<Unit> =
        scope.future { bean.run(action) }

    fun withLock(lock: io.holdfast.lock.DistributedLock, action: Runnable): CompletableFuture<Unit> =
        scope.future { lock.withLock { action.run() } }
}
