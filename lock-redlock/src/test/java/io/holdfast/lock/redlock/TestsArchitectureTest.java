package io.holdfast.lock.redlock;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.holdfast.lock.architecture.ArchitectureRules;

/** Rules that also apply to tests. Their simulated masters use the embedded server's engine. */
@ArchTag("lint")
@AnalyzeClasses(
    packages = "io.holdfast.lock.redlock",
    importOptions = ImportOption.OnlyIncludeTests.class)
class TestsArchitectureTest {

  @ArchTest static final ArchRule NO_SLEEP = ArchitectureRules.NO_SLEEP;
  @ArchTest static final ArchRule NO_WALL_CLOCK = ArchitectureRules.NO_WALL_CLOCK;
  @ArchTest static final ArchRule NO_ASSUMPTION = ArchitectureRules.NO_ASSUMPTION_BEFORE_ALL;
}
