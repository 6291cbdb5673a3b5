package io.holdfast.lock.spring.coroutines

import kotlinx.coroutines.reactor.awaitSingle
import kotlinx.coroutines.reactor.mono
import reactor.core.publisher.Mono

/** Gives a Java class with a lock annotation a suspending function and its fallback. */
abstract class SuspendingResult {

    protected abstract fun fallbackResult(): Mono<String>

    open suspend fun suspending(result: Mono<String>): String? = result.awaitSingle()

    private suspend fun fallback(result: Mono<String>): String? = later(fallbackResult().awaitSingle())

    companion object {
        @JvmStatic
        fun callSuspending(bean: SuspendingResult, result: Mono<String>): Mono<String> =
            mono { bean.suspending(result) }
    }
}
