package io.holdfast.examples.kotlin

import io.holdfast.lock.LockClient
import io.holdfast.lock.fencing.FencingGuard
import io.holdfast.lock.spring.DistributedLock
import java.sql.Connection
import javax.sql.DataSource
import org.springframework.boot.autoconfigure.SpringBootApplication
import org.springframework.jdbc.core.simple.JdbcClient
import org.springframework.stereotype.Component
import org.springframework.stereotype.Service
import org.springframework.transaction.annotation.Transactional

// The code of docs/kotlin.md: it must compile unchanged.

@SpringBootApplication
class Application

@Service
class Bank(private val balances: Balances) {

    @Transactional
    @DistributedLock(name = "account", key = ["#{#id}"], fenced = [true])
    fun deposit(id: Long, amount: Long) {
        balances.write(id, balances.read(id) + amount)
    }
}

@Component
class Balances(private val jdbc: JdbcClient) {

    fun read(id: Long): Long =
        jdbc.sql("SELECT balance FROM account WHERE id = ?").param(id).query(Long::class.java).single()

    fun write(id: Long, balance: Long) {
        jdbc.sql("MERGE INTO account VALUES (?, ?)").params(id, balance).update()
    }
}

interface Shop {
    fun ship(order: Long, fencingToken: Long)

    fun nextInvoiceNumber(): Long
}

fun interface Wallets {
    fun close(connection: Connection, id: Long)
}

fun lockInCode(locks: LockClient, shop: Shop): Long {
    locks.lock("order:42").withLease<Exception> { lease -> shop.ship(42, lease.fencingToken()) }
    val number = locks.lock("invoices").callWithLease<Long, Exception> { shop.nextInvoiceNumber() }
    return number
}

fun fenceInCode(locks: LockClient, dataSource: DataSource, wallets: Wallets) {
    val guard = FencingGuard.create()
    locks.lock("wallet:42").acquire().use { lease ->
        guard.inTransaction<Exception>(dataSource, lease) { connection -> wallets.close(connection, 42) }
    }
}
