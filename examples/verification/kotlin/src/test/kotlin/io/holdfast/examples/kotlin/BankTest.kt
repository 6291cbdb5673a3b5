package io.holdfast.examples.kotlin

import io.holdfast.lock.spring.test.AutoConfigureInMemoryLocks
import java.util.stream.IntStream
import org.assertj.core.api.Assertions.assertThat
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import org.springframework.beans.factory.annotation.Autowired
import org.springframework.boot.test.context.SpringBootTest

/** The test of docs/kotlin.md: it must compile unchanged. */
@Tag("ci")
@SpringBootTest
@AutoConfigureInMemoryLocks
class BankTest @Autowired constructor(val bank: Bank, val balances: Balances) {

    @Test
    fun parallelDeposits_allCount() {
        balances.write(42, 0)

        IntStream.range(0, 20).parallel().forEach { bank.deposit(42, 1) }

        assertThat(balances.read(42)).isEqualTo(20)
    }
}
