package io.holdfast.lock.kotlin

import com.tngtech.archunit.core.importer.ClassFileImporter
import io.holdfast.lock.architecture.ArchitectureRules
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test

@Tag("lint")
class KotlinArchitectureTest {

    @Test
    fun publicSignatures_nameNoInternalType() {
        val module = ClassFileImporter().importPackages("io.holdfast.lock.kotlin")

        ArchitectureRules.NO_INTERNAL_TYPE_IN_API.check(module)
    }
}
