package io.holdfast.lock.spring.coroutines

import io.holdfast.lock.spring.DistributedJob
import java.util.concurrent.CompletableFuture
import java.util.function.Supplier
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.flow
import kotlinx.coroutines.future.await
import org.springframework.scheduling.annotation.Scheduled
import org.springframework.transaction.annotation.Transactional

/** A Kotlin job whose flow emits the result of its work. */
open class FlowJob(private val work: Supplier<CompletableFuture<*>>) {

    @Scheduled(cron = "0 0 * * * *")
    @DistributedJob("job")
    @Transactional
    open fun run(): Flow<Any> {
        val started = work.get()
        return flow { emit(started.await()) }
    }
}

/** A Kotlin job that begins its work when its flow is collected. */
open class LazyFlowJob(private val work: Supplier<CompletableFuture<*>>) {

    @Scheduled(cron = "0 0 * * * *")
    @DistributedJob("job")
    open fun run(): Flow<Any> = flow { emit(work.get().await()) }
}
