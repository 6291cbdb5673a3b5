package io.holdfast.examples.kotlin

import io.holdfast.lock.LockClient
import io.holdfast.lock.fencing.StaleFencingTokenException
import io.holdfast.lock.spring.DistributedLock
import io.holdfast.lock.spring.autoconfigure.LockAnnotationAutoConfiguration
import io.holdfast.lock.spring.autoconfigure.LockAutoConfiguration
import io.holdfast.lock.spring.test.AutoConfigureInMemoryLocks
import javax.sql.DataSource
import org.assertj.core.api.Assertions.assertThat
import org.assertj.core.api.Assertions.assertThatThrownBy
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import org.junit.jupiter.params.ParameterizedTest
import org.junit.jupiter.params.provider.ValueSource
import org.springframework.beans.factory.annotation.Autowired
import org.springframework.boot.autoconfigure.AutoConfigurations
import org.springframework.boot.test.context.SpringBootTest
import org.springframework.boot.test.context.runner.ApplicationContextRunner
import org.springframework.jdbc.core.simple.JdbcClient

private fun LockClient.isHeld(name: String) = admin().inspect(name).owner() != null

/** Runs the other samples of docs/kotlin.md, and checks what that page says about them. */
@Tag("ci")
@SpringBootTest(properties = ["holdfast.lock.mistakes=fail"])
@AutoConfigureInMemoryLocks
class SamplesTest @Autowired constructor(
    val bank: Bank,
    val balances: Balances,
    val locks: LockClient,
    val dataSource: DataSource,
) {

    /** The compiler plugin does not open this class, because it has none of Spring's annotations. */
    class FinalClass {
        @DistributedLock("final")
        fun run() {}
    }

    open class FinalFunction {
        @DistributedLock("final")
        fun run() {}
    }

    open class Opened(private val locks: LockClient) {
        @DistributedLock(name = "opened", waitTime = "\${bank.wait-time}")
        open fun isLocked() = locks.isHeld("opened")
    }

    private val application = ApplicationContextRunner()
        .withConfiguration(
            AutoConfigurations.of(LockAutoConfiguration::class.java, LockAnnotationAutoConfiguration::class.java),
        )
        .withPropertyValues("holdfast.lock.embedded=true", "holdfast.lock.redis.request-timeout=30s")

    private fun imitateALaterHolder(lock: String) {
        JdbcClient.create(dataSource)
            .sql("UPDATE holdfast_fence SET token = token + 3600000000 WHERE resource = ?")
            .param(lock)
            .update()
    }

    @Test
    fun deposit_afterALaterHolder_isRejected() {
        balances.write(7, 0)
        bank.deposit(7, 1)
        imitateALaterHolder("account:7")

        assertThatThrownBy { bank.deposit(7, 1) }.isInstanceOf(StaleFencingTokenException::class.java)
    }

    @Test
    fun lockInCode_holdsEachLockDuringItsStep() {
        val held = mutableListOf<Boolean>()
        val shop = object : Shop {
            override fun ship(order: Long, fencingToken: Long) {
                held.add(locks.isHeld("order:42"))
            }

            override fun nextInvoiceNumber() = 7L.also { held.add(locks.isHeld("invoices")) }
        }

        assertThat(lockInCode(locks, shop)).isEqualTo(7)
        assertThat(held).containsExactly(true, true)
    }

    @Test
    fun fenceInCode_afterALaterHolder_isRejected() {
        val wallets = Wallets { _, _ -> }
        fenceInCode(locks, dataSource, wallets)
        imitateALaterHolder("wallet:42")

        assertThatThrownBy { fenceInCode(locks, dataSource, wallets) }
            .isInstanceOf(StaleFencingTokenException::class.java)
    }

    @ParameterizedTest
    @ValueSource(classes = [FinalClass::class, FinalFunction::class])
    fun bean_thatIsNotOpen_failsTheStartup(bean: Class<Any>) {
        application.withBean(bean).run { context ->
            assertThat(context.startupFailure).hasStackTraceContaining("it is final, so a proxy cannot intercept it")
        }
    }

    @Test
    fun bean_thatIsOpenedByHand_isLocked() {
        application.withBean(Opened::class.java).withPropertyValues("bank.wait-time=1m").run { context ->
            assertThat(context.getBean(Opened::class.java).isLocked()).isTrue()
        }
    }
}
