package io.holdfast.lock.kotlin

import io.holdfast.server.testing.RealRedis
import org.junit.jupiter.api.AfterAll
import org.junit.jupiter.api.DisplayName
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.condition.EnabledIf

@DisplayName("[real]")
@EnabledIf("io.holdfast.server.testing.RealRedis#isAvailable")
@Tag("slow")
class RealWithLockIT : WithLockContract() {

    private val redis = RealRedis.start()
    override val uri: String = "redis://127.0.0.1:${redis.port()}"

    @AfterAll
    fun stop() = redis.close()
}
