package io.holdfast.lock.kotlin

import io.holdfast.lock.LeaseLostException
import io.holdfast.lock.LockOptions
import io.holdfast.lock.LockTimeoutException
import io.holdfast.lock.LockUnavailableException
import io.holdfast.lock.redis.RedisLocks
import io.holdfast.server.embedded.InMemoryRedis
import java.time.Duration
import kotlinx.coroutines.flow.flow
import kotlinx.coroutines.flow.toList
import kotlinx.coroutines.runBlocking
import org.assertj.core.api.Assertions.assertThat
import org.assertj.core.api.Assertions.assertThatThrownBy
import org.awaitility.Awaitility.await
import org.junit.jupiter.api.AfterEach
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import org.junit.jupiter.params.ParameterizedTest
import org.junit.jupiter.params.provider.ValueSource

/** Takes the code of docs/async.md through the ways in which a lock can fail. */
@Tag("ci")
class SamplesIT {

    private val redis = InMemoryRedis.start()
    private var locks = connect()
    private val done = mutableListOf<String>()

    private fun connect() =
        RedisLocks.builder()
            .uri(redis.uri())
            .requestTimeout(Duration.ofSeconds(20)) // A busy machine replies late.
            .connectTimeout(Duration.ofMinutes(2))
            .defaultOptions(LockOptions.builder().leaseTime(Duration.ofHours(1)).waitTime(Duration.ZERO).build())
            .connect()

    @AfterEach
    fun stop() {
        locks.close()
        redis.close()
    }

    /** Runs the sample, and passes each completed step to [after]. */
    private fun runSample(after: (String) -> Unit = {}) = runBlocking<Unit> {
        fun step(name: String) = name.also { done.add(it) }.also(after)
        val shop = object : Samples.Shop {
            override suspend fun save(order: String, fencingToken: Long) = step("save")

            override suspend fun clean() {
                step("clean")
            }

            override fun rows() = flow { emit(step("rows")) }
        }
        Samples(locks, shop).kotlin("42").second.toList()
    }

    @Test
    fun busyOrder_isNotSaved() {
        locks.lock("order:42").acquire().use {
            assertThatThrownBy { runSample() }.isInstanceOf(LockTimeoutException::class.java)
        }
        assertThat(done).isEmpty()
    }

    @Test
    fun busyCleanup_isSkipped() {
        locks.lock("cleanup").acquire().use { runSample() }

        assertThat(done).containsExactly("save", "rows")
    }

    @Test
    fun outage_beforeTheCleanup_throwsInsteadOfReturningNull() {
        redis.close()

        assertThatThrownBy { runBlocking { locks.lock("cleanup").withLockOrNull { done.add("clean") } } }
            .isInstanceOf(LockUnavailableException::class.java)
        assertThat(done).isEmpty()
    }

    @Test
    fun outage_beforeTheOrder_savesNothing() {
        redis.close()

        assertThatThrownBy { runSample() }.isInstanceOf(LockUnavailableException::class.java)
        assertThat(done).isEmpty()
    }

    @ParameterizedTest
    @ValueSource(strings = ["save", "clean", "rows"])
    fun loss_atTheEndOfAStep_throwsAlthoughTheStepIsDone(step: String) {
        assertThatThrownBy { runSample { if (it == step) redis.reset() } }
            .isInstanceOf(LeaseLostException::class.java)
        assertThat(done).endsWith(step)
    }

    @Test
    fun shutdown_duringAStep_keepsItsLockAndRefusesTheNextStep() {
        val hook = Thread { locks.shutdown(Duration.ofMinutes(5)) }

        assertThatThrownBy {
            runSample {
                hook.start()
                await().atMost(Duration.ofMinutes(1)).until { hook.state == Thread.State.TIMED_WAITING }
                assertThat(locks.admin().inspect("order:42").owner()).isNotNull()
            }
        }.isInstanceOf(LockUnavailableException::class.java)

        hook.join()
        assertThat(done).containsExactly("save")
    }

    @ParameterizedTest
    @ValueSource(strings = ["save", "clean", "rows"])
    fun crash_duringAStep_blocksThatStepUntilItsLeaseExpires(step: String) {
        // To Redis, this is a crash: the connections end, and no lock is released.
        assertThatThrownBy { runSample { if (it == step) locks.shutdown(Duration.ZERO) } }
            .isInstanceOf(LeaseLostException::class.java)
        locks = connect()

        runCatching { runSample() }.onFailure { assertThat(it).isInstanceOf(LockTimeoutException::class.java) }
        assertThat(done).containsOnlyOnce(step)

        redis.advance(Duration.ofHours(2))
        done.clear()
        runSample()
        assertThat(done).containsExactly("save", "clean", "rows")
    }

    @Test
    fun stepThatThrows_canBeRepeatedAtOnce() {
        assertThatThrownBy { runSample { error("The step fails") } }.hasMessage("The step fails")

        runSample()

        assertThat(done).containsExactly("save", "save", "clean", "rows")
    }
}
