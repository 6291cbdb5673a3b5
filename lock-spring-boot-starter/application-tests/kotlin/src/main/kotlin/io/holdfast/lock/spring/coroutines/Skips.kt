package io.holdfast.lock.spring.coroutines

import io.holdfast.lock.spring.DistributedLock
import io.holdfast.lock.spring.OnFailure.SKIP
import java.util.Optional
import java.util.concurrent.CompletableFuture
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.flowOf

open class SkipsSuspendingString {
    @DistributedLock("skip", onFailure = SKIP) open suspend fun run(): String = "ran"
}

open class SkipsSuspendingInt {
    @DistributedLock("skip", onUnavailable = SKIP) open suspend fun run(): Int = 1
}

open class SkipsBlockingString {
    @DistributedLock("skip", onFailure = SKIP) open fun run(): String = "ran"
}

/** Each of these return types has a value for a skipped call. */
open class SkipsWithEmptyValues {
    @DistributedLock("skip", onFailure = SKIP) open fun unit() {}

    @DistributedLock("skip", onFailure = SKIP) open fun nullable(): String? = "ran"

    @DistributedLock("skip", onFailure = SKIP) open fun <T> generic(value: T): T = value

    @DistributedLock("skip", onFailure = SKIP)
    open fun optional(): Optional<String> = Optional.of("ran")

    @DistributedLock("skip", onFailure = SKIP)
    open fun future(): CompletableFuture<Void> = CompletableFuture()

    @DistributedLock("skip", onFailure = SKIP) open fun flow(): Flow<String> = flowOf("ran")

    @DistributedLock("skip", onFailure = SKIP) open suspend fun suspendingUnit() {}

    @DistributedLock("skip", onFailure = SKIP) open suspend fun suspendingNullable(): Int? = 1
}
