package io.holdfast.lock.spring.coroutines

import io.holdfast.lock.spring.DistributedLock
import io.holdfast.lock.spring.FencingToken
import io.holdfast.lock.spring.OnFailure
import java.util.concurrent.CompletableFuture
import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.async
import kotlinx.coroutines.awaitAll
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.flow
import kotlinx.coroutines.flow.toList
import kotlinx.coroutines.future.future
import kotlinx.coroutines.withTimeoutOrNull

/** A Kotlin bean whose functions suspend until the test completes them. */
open class Suspending {

    @DistributedLock(name = "suspend", key = ["#{#id}"])
    open suspend fun work(id: String, end: CompletableDeferred<String>): String = end.await()

    @DistributedLock("suspend:token")
    open suspend fun token(token: FencingToken?): Long = token!!.value

    @DistributedLock("suspend:token") open suspend fun execute(action: Runnable) = action.run()

    @DistributedLock("suspend:skip", waitTime = "0s", onFailure = OnFailure.SKIP)
    open suspend fun skipped(): String? = "ran"

    @DistributedLock("suspend:nested", waitTime = "500ms")
    open suspend fun outer(proxy: Suspending): String = "outer " + proxy.inner()

    @DistributedLock("suspend:nested", waitTime = "500ms")
    open suspend fun inner(): String = "inner"

    @DistributedLock(name = "suspend:storm", key = ["#{#id}"])
    open suspend fun brief(id: Int): String = "ran"

    @DistributedLock(name = "suspend:arguments", key = ["#{#root.args.length}"])
    open suspend fun countArguments(end: CompletableDeferred<String>): String = end.await()

    @DistributedLock("flow")
    open fun flow(end: CompletableDeferred<String>): Flow<String> = flow { emit(end.await()) }
}

/** Calls [Suspending] through its proxy, as other Kotlin code does, for a test in Java. */
class Calls(private val bean: Suspending) {

    private val scope = CoroutineScope(Dispatchers.Default)
    private val end = CompletableDeferred<String>()

    fun work(id: String): CompletableFuture<String> = scope.future { bean.work(id, end) }

    fun countArguments(): CompletableFuture<String> = scope.future { bean.countArguments(end) }

    fun token(): CompletableFuture<Long> = scope.future { bean.token(null) }

    fun execute(action: Runnable): CompletableFuture<Unit> = scope.future { bean.execute(action) }

    fun skipped(): CompletableFuture<String?> = scope.future { bean.skipped() }

    fun nested(): CompletableFuture<String> = scope.future { bean.outer(bean) }

    /** Calls with timeouts close to the duration of a call. Returns how many completed in time. */
    fun storm(calls: Int): CompletableFuture<Int> = scope.future {
        (1..calls)
            .map { id -> async { withTimeoutOrNull(1L + id % 4) { bean.brief(id) } } }
            .awaitAll()
            .count { it != null }
    }

    fun flow(): CompletableFuture<List<String>> = scope.future { bean.flow(end).toList() }

    fun finish(result: String) = end.complete(result)

    fun fail(failure: Throwable) = end.completeExceptionally(failure)
}
