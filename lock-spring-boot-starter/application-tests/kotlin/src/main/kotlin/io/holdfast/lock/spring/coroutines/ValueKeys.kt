package io.holdfast.lock.spring.coroutines

import io.holdfast.lock.spring.DistributedLock
import io.holdfast.lock.spring.HeldLock

@JvmInline
value class AccountId(val value: Long)

@JvmInline
value class PlainId(private val value: Long) {
    override fun toString() = value.toString()
}

@JvmInline
value class PrefixedId(val value: Long) {
    override fun toString() = "A$value"
}

/** A bean with value classes as keys. Each function returns the name of its lock. */
open class ValueKeys {

    @DistributedLock(name = "account", key = ["#{#id}"])
    open fun one(id: AccountId): String = lockName()

    @DistributedLock(name = "account", key = ["#{#id}"])
    open fun nullable(id: AccountId?): String = lockName()

    @DistributedLock(name = "account", key = ["#{#digest(#id)}"])
    open fun digest(id: AccountId?): String = lockName()

    @DistributedLock(name = "account", key = ["#{#ids}"])
    open fun list(ids: List<Any>): String = lockName()

    @DistributedLock(name = "account", key = ["#{#id.value}"])
    open fun property(id: AccountId?): String = lockName()

    @DistributedLock(name = "account", key = ["#{#ids.![value]}"])
    open fun properties(ids: List<AccountId>): String = lockName()

    private fun lockName() = HeldLock.current().single().name()
}

/** Calls [ValueKeys] with the ID 42, for a test in Java. */
class ValueKeyCalls(private val bean: ValueKeys) {

    fun lockName(shape: String): String =
        when (shape) {
            "one" -> bean.one(AccountId(42))
            "nullable" -> bean.nullable(AccountId(42))
            "digest" -> bean.digest(AccountId(42))
            "list" -> bean.list(listOf(AccountId(42)))
            "plain" -> bean.list(listOf(PlainId(42)))
            "prefixed" -> bean.list(listOf(PrefixedId(42)))
            "property" -> bean.property(AccountId(42))
            "properties" -> bean.properties(listOf(AccountId(42)))
            else -> error(shape)
        }
}
