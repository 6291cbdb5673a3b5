package io.holdfast.lock.spring.coroutines

import io.holdfast.lock.LockException
import io.holdfast.lock.spring.DistributedLock
import io.holdfast.lock.spring.OnFailure.FALLBACK
import java.io.IOException
import java.util.concurrent.CompletableFuture
import kotlinx.coroutines.CoroutineName
import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.awaitCancellation
import kotlinx.coroutines.currentCoroutineContext
import kotlinx.coroutines.delay
import kotlinx.coroutines.future.future
import org.springframework.beans.factory.BeanFactory

/** Returns the value after a suspension. */
internal suspend fun <T> later(value: T): T {
    delay(1)
    return value
}

/** A Kotlin bean with each shape of a fallback. */
open class Fallbacks {

    @DistributedLock("busy", onFailure = FALLBACK, fallback = "openFallback")
    open suspend fun withOpen(id: Int): String = "ran"

    open suspend fun openFallback(id: Int): String = later("open $id")

    @DistributedLock("busy", onFailure = FALLBACK, fallback = "privateFallback")
    open suspend fun withPrivate(id: Int): String = "ran"

    private suspend fun privateFallback(id: Int): String = later("private $id")

    @DistributedLock("busy", onFailure = FALLBACK, fallback = "internalFallback")
    open suspend fun withInternal(id: Int): String = "ran"

    internal open suspend fun internalFallback(id: Int): String = later("internal $id")

    @DistributedLock("busy", onFailure = FALLBACK, fallback = "causeFallback")
    open suspend fun withCause(id: Int): String = "ran"

    open suspend fun causeFallback(id: Int, cause: LockException): String =
        later("${cause.javaClass.simpleName} $id")

    @DistributedLock("busy", onFailure = FALLBACK, fallback = "valueFallback")
    open suspend fun withValue(id: AccountId): String = "ran"

    open suspend fun valueFallback(id: AccountId, cause: LockException): String = later("$id")

    @DistributedLock("busy", onFailure = FALLBACK, fallback = "blockingFallback")
    open fun blocking(id: AccountId): AccountId = id

    open fun blockingFallback(id: AccountId): AccountId = AccountId(-id.value)

    @DistributedLock("busy", onFailure = FALLBACK, fallback = "resultFallback")
    open suspend fun withResult(): Result<String> = Result.success("ran")

    open suspend fun resultFallback(): Result<String> = later(Result.success("fallback"))

    @DistributedLock("busy", onFailure = FALLBACK, fallback = "contextFallback")
    open suspend fun withContext(): String? = "ran"

    open suspend fun contextFallback(): String? = later(currentCoroutineContext()[CoroutineName]?.name)

    @DistributedLock("busy", onFailure = FALLBACK, fallback = "failingFallback")
    open suspend fun withFailing(): String = "ran"

    open suspend fun failingFallback(): String = throw IOException(later("of the fallback"))

    @DistributedLock("busy", onFailure = FALLBACK, fallback = "endlessFallback")
    open suspend fun withEndless(events: MutableList<String>) {}

    open suspend fun endlessFallback(events: MutableList<String>) {
        try {
            events.add("started")
            awaitCancellation()
        } finally {
            events.add("cancelled")
        }
    }

    @DistributedLock("busy", onFailure = FALLBACK, fallback = "nothingFallback")
    open suspend fun withNothing(): String = "ran"

    private suspend fun nothingFallback(): Nothing = throw IOException("of the fallback")

    @DistributedLock("busy", onFailure = FALLBACK, fallback = "defaultFallback")
    open suspend fun withDefault(id: Int?): String = "ran"

    private suspend fun defaultFallback(id: Int? = 7): String = later("id $id")

    @DistributedLock("busy", onFailure = FALLBACK, fallback = "staticFallback")
    open suspend fun withStatic(id: Int): String = "ran"

    companion object {
        @JvmStatic
        suspend fun staticFallback(id: Int): String = later("static $id")
    }
}

interface Quotes {
    suspend fun fresh(): String

    suspend fun cached(cause: LockException): String
}

/** Its lock applies to all functions but the fallback. */
@DistributedLock("busy", onFailure = FALLBACK, fallback = "cached")
open class LockedQuotes : Quotes {

    override suspend fun fresh(): String = "ran"

    override suspend fun cached(cause: LockException): String = later("cached")
}

open class FallbackWithoutSuspend {

    @DistributedLock("busy", onFailure = FALLBACK, fallback = "otherwise")
    open suspend fun work(): String = "ran"

    open fun otherwise(): String = "fallback"
}

/** Both fallbacks have a `long` parameter on the JVM. */
open class OverloadedFallbacks {

    @DistributedLock("busy", onFailure = FALLBACK, fallback = "otherwise")
    open fun work(id: AccountId): String = "ran"

    open fun otherwise(id: AccountId): String = "account"

    open fun otherwise(id: PlainId): String = "plain"
}

/** Calls these beans through their proxies, for a test in Java. */
class FallbackCalls(private val beans: BeanFactory) {

    private val scope = CoroutineScope(Dispatchers.Default + CoroutineName("caller"))
    private val bean get() = beans.getBean(Fallbacks::class.java)

    fun call(shape: String): CompletableFuture<String?> = scope.future {
        when (shape) {
            "open" -> bean.withOpen(7)
            "private" -> bean.withPrivate(7)
            "internal" -> bean.withInternal(7)
            "cause" -> bean.withCause(7)
            "value" -> bean.withValue(AccountId(7))
            "blocking" -> bean.blocking(AccountId(7)).toString()
            "result" -> bean.withResult().toString()
            "context" -> bean.withContext()
            "failing" -> bean.withFailing()
            "nothing" -> bean.withNothing()
            "default" -> bean.withDefault(null)
            "static" -> bean.withStatic(7)
            else -> error(shape)
        }
    }

    fun endless(events: MutableList<String>): CompletableFuture<Unit> = scope.future { bean.withEndless(events) }

    fun quote(): CompletableFuture<String> = scope.future { beans.getBean(Quotes::class.java).fresh() }
}
