package io.holdfast.lock.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.alwaysTrue;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;

import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.junit.ArchTests;
import com.tngtech.archunit.lang.ArchRule;

@ArchTag("lint")
@AnalyzeClasses(packages = "io.holdfast.lock")
class LockApiArchitectureTest {

  @ArchTest static final ArchTests COMMON_RULES = ArchTests.in(ArchitectureRules.class);

  @ArchTest
  static final ArchRule API_DEPENDS_ON_NEITHER_SPI_NOR_ENGINE =
      noClasses()
          .that()
          .resideInAPackage("io.holdfast.lock")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("io.holdfast.lock.spi", "io.holdfast.lock.engine..")
          .because("callers compile against the API, not against its implementation");

  @ArchTest
  static final ArchRule SPI_DOES_NOT_DEPEND_ON_ENGINE =
      noClasses()
          .that()
          .resideInAPackage("io.holdfast.lock.spi")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.holdfast.lock.engine..")
          .because("a backend must not depend on the engine that uses it");

  @ArchTest
  static final ArchRule ONLY_METRICS_DEPEND_ON_MICROMETER =
      noClasses()
          .that()
          .resideOutsideOfPackage("io.holdfast.lock.metrics")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.micrometer..")
          .because("Micrometer is optional: without it, only the metrics are missing");

  @ArchTest
  static final ArchRule ONLY_SYSTEM_RUNTIME_USES_TIME_AND_THREADS =
      noClasses()
          .that()
          .resideInAPackage("io.holdfast.lock.engine..")
          .and()
          .haveNameNotMatching(".*\\.SystemRuntime.*")
          .and()
          .haveSimpleNameNotEndingWith("Test")
          .should()
          .callMethod(System.class, "nanoTime")
          .orShould()
          .callConstructor(Thread.class)
          .because("the same code runs in virtual time, from one seed");

  @ArchTest
  static final ArchRule ENGINE_HAS_LAYERS =
      layeredArchitecture()
          .consideringOnlyDependenciesInLayers()
          .layer("client")
          .definedBy("io.holdfast.lock.engine")
          .layer("moving")
          .definedBy("..engine.moving")
          .layer("locks")
          .definedBy("..engine.locks")
          .layer("election")
          .definedBy("..engine.election")
          .layer("admin")
          .definedBy("..engine.admin")
          .layer("latch")
          .definedBy("..engine.latch")
          .layer("reentrant")
          .definedBy("..engine.reentrant")
          .layer("reservation")
          .definedBy("..engine.reservation")
          .layer("multi")
          .definedBy("..engine.multi")
          .layer("lease")
          .definedBy("..engine.lease")
          .layer("runtime")
          .definedBy("..engine.runtime")
          .whereLayer("moving")
          .mayNotBeAccessedByAnyLayer()
          .whereLayer("locks")
          .mayOnlyAccessLayers(
              "election", "admin", "latch", "reentrant", "reservation", "multi", "lease", "runtime")
          .whereLayer("election")
          .mayOnlyAccessLayers("lease", "runtime")
          .whereLayer("admin")
          .mayOnlyAccessLayers("latch", "lease", "runtime")
          .whereLayer("latch")
          .mayOnlyAccessLayers("runtime")
          .whereLayer("reentrant")
          .mayOnlyAccessLayers("multi", "lease", "runtime")
          .whereLayer("reservation")
          .mayOnlyAccessLayers("multi", "lease", "runtime")
          .whereLayer("multi")
          .mayOnlyAccessLayers("lease", "runtime")
          .whereLayer("lease")
          .mayOnlyAccessLayers("runtime")
          .whereLayer("runtime")
          .mayNotAccessAnyLayer()
          .ignoreDependency(ArchitectureRules.isTest(), alwaysTrue());
}
