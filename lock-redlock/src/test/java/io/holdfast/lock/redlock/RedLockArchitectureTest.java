package io.holdfast.lock.redlock;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.simpleName;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.junit.ArchTests;
import com.tngtech.archunit.lang.ArchRule;
import io.holdfast.lock.architecture.ArchitectureRules;

@ArchTag("lint")
@AnalyzeClasses(
    packages = "io.holdfast.lock.redlock",
    importOptions = ImportOption.DoNotIncludeTests.class)
class RedLockArchitectureTest {

  @ArchTest static final ArchTests COMMON_RULES = ArchTests.in(ArchitectureRules.class);

  @ArchTest
  static final ArchRule DOES_NOT_USE_THE_DRIVER =
      noClasses()
          .should()
          .dependOnClassesThat(
              resideInAnyPackage("io.lettuce..", "io.netty..")
                  .and(not(simpleName("SslOptions")))
                  .and(not(simpleName("RedisCredentialsProvider"))))
          .because(
              "lock-redis connects to servers; callers only supply TLS options and credentials");

  @ArchTest
  static final ArchRule ONLY_THE_BUILDER_USES_SYSTEM_TIME_AND_THREADS =
      noClasses()
          .that()
          .haveSimpleNameNotStartingWith("RedLocks")
          .and()
          .doNotHaveSimpleName("Builder")
          .should()
          .callMethod(System.class, "nanoTime")
          .orShould()
          .callConstructor(Thread.class)
          .orShould()
          .dependOnClassesThat()
          .haveSimpleName("SystemRuntime")
          .because("the same code runs in virtual time, from one seed");
}
