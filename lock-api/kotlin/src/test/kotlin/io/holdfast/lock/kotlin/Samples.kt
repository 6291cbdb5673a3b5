package io.holdfast.lock.kotlin

import io.holdfast.lock.LockClient
import kotlinx.coroutines.flow.Flow

/** The code of docs/async.md: it must compile unchanged. [WithLockContract] and [SamplesIT] run it. */
internal class Samples(private val locks: LockClient, private val shop: Shop) {

    interface Shop {
        suspend fun save(order: String, fencingToken: Long): String

        suspend fun clean()

        fun rows(): Flow<String>
    }

    suspend fun kotlin(order: String): Pair<String, Flow<String>> {
        val receipt =
            locks.lock("order:42").withLock { lease -> shop.save(order, lease.fencingToken()) }
        locks.lock("cleanup").withLockOrNull { shop.clean() } // null if another client holds it
        val rows = shop.rows().withLock(locks.lock("report")) // locked while it is collected
        return receipt to rows
    }
}
