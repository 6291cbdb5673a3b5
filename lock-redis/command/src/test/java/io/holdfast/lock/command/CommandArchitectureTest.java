package io.holdfast.lock.command;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.holdfast.lock.architecture.ArchitectureRules;

@ArchTag("lint")
@AnalyzeClasses(
    packages = "io.holdfast.lock.command",
    importOptions = ImportOption.DoNotIncludeTests.class)
class CommandArchitectureTest {

  @ArchTest static final ArchRule NO_ENGINE = ArchitectureRules.NO_ENGINE;
  @ArchTest static final ArchRule NO_INTERNAL_TYPE = ArchitectureRules.NO_INTERNAL_TYPE_IN_API;
}
