package io.holdfast.lock.spring.coroutines

import io.holdfast.lock.spring.DistributedLock
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.async
import kotlinx.coroutines.awaitAll
import kotlinx.coroutines.coroutineScope
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.first
import kotlinx.coroutines.flow.flow
import kotlinx.coroutines.reactive.asFlow
import kotlinx.coroutines.reactor.asFlux
import kotlinx.coroutines.reactor.awaitSingleOrNull
import kotlinx.coroutines.reactor.mono
import org.springframework.transaction.annotation.Transactional
import reactor.core.publisher.Flux
import reactor.core.publisher.Mono

/** Runs the work that it is given under the lock of an account, and never waits for that lock. */
open class SuspendingAccounts {

    @Transactional
    @DistributedLock(name = "account", key = ["#{#id}"], waitTime = "0s", allowInTransaction = true)
    open suspend fun single(id: Int, work: Mono<Int>): Int? = work.awaitSingleOrNull()

    @Transactional
    @DistributedLock(name = "account", key = ["#{#id}"], waitTime = "0s", allowInTransaction = true)
    open fun many(id: Int, work: Flux<Int>): Flow<Int> = flow { work.asFlow().collect { emit(it) } }

    @DistributedLock(name = "account", key = ["#{#id}"], waitTime = "0s", allowInTransaction = true)
    open suspend fun undeclared(id: Int, work: Mono<Int>): Int? = work.awaitSingleOrNull()

    @Transactional
    @DistributedLock(name = "account", key = ["#{#id}"], waitTime = "0s")
    open suspend fun strict(id: Int, work: Mono<Int>): Int? = work.awaitSingleOrNull()

    @Transactional
    @DistributedLock(name = "account", key = ["#{#id}"], waitTime = "0s")
    open suspend fun concurrentlyUnderLock(id: Int, calls: List<Mono<Int>>): Int =
        concurrently(calls)

    @Transactional
    open suspend fun concurrently(calls: List<Mono<Int>>): Int = coroutineScope {
        calls.map { async(Dispatchers.Default) { it.awaitSingleOrNull() } }.awaitAll().size
    }
}

/** Calls [SuspendingAccounts] through its proxy, for a test in Java. */
class AccountCalls(private val bean: SuspendingAccounts) {

    fun single(id: Int, work: Mono<Int>) = call { bean.single(id, work) }

    fun many(id: Int, work: Flux<Int>): Flux<Int> = bean.many(id, work).asFlux()

    fun first(id: Int, work: Flux<Int>) = call { bean.many(id, work).first() }

    fun undeclared(id: Int, work: Mono<Int>) = call { bean.undeclared(id, work) }

    fun strict(id: Int, work: Mono<Int>) = call { bean.strict(id, work) }

    fun concurrentlyUnderLock(id: Int, calls: List<Mono<Int>>) = call {
        bean.concurrentlyUnderLock(id, calls)
    }

    fun concurrently(calls: List<Mono<Int>>) = call { bean.concurrently(calls) }

    private fun call(block: suspend () -> Int?): Mono<Int> =
        mono(Dispatchers.Unconfined) { block() }
}
