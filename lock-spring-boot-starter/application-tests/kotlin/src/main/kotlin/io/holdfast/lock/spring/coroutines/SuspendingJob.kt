package io.holdfast.lock.spring.coroutines

import io.holdfast.lock.spring.DistributedJob
import java.util.concurrent.CompletableFuture
import java.util.function.Supplier
import kotlinx.coroutines.future.await
import org.springframework.scheduling.annotation.Scheduled
import org.springframework.transaction.annotation.Transactional

/** A Kotlin job that suspends until its work has completed. */
open class SuspendingJob(private val work: Supplier<CompletableFuture<*>>) {

    @Scheduled(cron = "0 0 * * * *")
    @DistributedJob("job")
    @Transactional // Has an effect only in tests that enable transactions.
    open suspend fun run() {
        work.get().await()
    }
}
