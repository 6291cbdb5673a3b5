package io.holdfast.lock.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.alwaysTrue;
import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.holdfast.lock.engine.runtime.Engine;
import java.time.Clock;
import java.time.Instant;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;

/** Architecture rules for every lock module; include them with {@code ArchTests.in}. */
public final class ArchitectureRules {

  /** The fluent API, the stacks of the MDC, and the packages for providers. */
  private static final Pattern SLF4J_2 =
      Pattern.compile(
          "org\\.slf4j\\.(spi\\.|event\\.|helpers\\.|MDC\\.\\w+ByKey"
              + "|Logger\\.(at[A-Z]|isEnabledForLevel|makeLoggingEventBuilder))");

  private static final String GET_LOGGER = "org.slf4j.LoggerFactory.getLogger(java.lang.Class)";

  /**
   * Packages of the main sources do not depend on each other in cycles. A public package has both
   * the entry points above its internals and the types that these use, and none of them may move.
   * So each module with internals has a rule that names the public types that they may use.
   */
  @ArchTest
  public static final ArchRule NO_CIRCLES =
      slices()
          .matching("io.holdfast.(**)")
          .should()
          .beFreeOfCycles()
          .ignoreDependency(isTest(), alwaysTrue())
          .ignoreDependency(
              resideInAPackage("..internal.."),
              resideInAnyPackage(
                  "io.holdfast.lock.redis",
                  "io.holdfast.lock.spring",
                  "io.holdfast.lock.spring.autoconfigure"))
          .because("packages that depend on each other can only be understood together");

  /**
   * Code does not read the wall clock, except to say in the log why two clocks differ, and to issue
   * fencing tokens in place of Redis.
   */
  @ArchTest
  public static final ArchRule NO_WALL_CLOCK =
      noClasses()
          .that()
          .doNotHaveSimpleName("ClockStepDetector")
          .and()
          .doNotHaveSimpleName("NoOpLockBackend")
          .should()
          .callMethod(System.class, "currentTimeMillis")
          .orShould()
          .callMethod(Instant.class, "now")
          .orShould()
          .callMethod(Clock.class, "systemUTC")
          .because("a wall clock can jump, and a lease must not jump with it");

  /** Code awaits conditions instead of sleeping. */
  @ArchTest
  public static final ArchRule NO_SLEEP =
      noClasses()
          .should()
          .callMethod(Thread.class, "sleep", long.class)
          .orShould()
          .callMethod(java.util.concurrent.TimeUnit.class, "sleep", long.class)
          .because("a sleep is too long or too short; await the condition");

  /** Code logs only with the parts of SLF4J that version 1.7 has. */
  @ArchTest
  public static final ArchRule NO_API_OF_SLF4J_2 =
      noClasses()
          .should()
          .accessTargetWhere(
              describe(
                  "it came with SLF4J 2",
                  access ->
                      !isTest().test(access.getOriginOwner())
                          && SLF4J_2.matcher(access.getTarget().getFullName()).lookingAt()))
          .because("without a BOM, a library such as HikariCP may bring SLF4J 1.7");

  /** A class that logs under the name of another class passes that name as a string. */
  @ArchTest
  public static final ArchRule NO_LOGGER_OF_OTHER_CLASS =
      noClasses()
          .should()
          .callMethodWhere(
              describe(
                  "it gets the logger of another class",
                  call ->
                      !isTest().test(call.getOriginOwner())
                          && call.getTarget().getFullName().equals(GET_LOGGER)
                          && call.getOrigin().getReferencedClassObjects().stream()
                              .noneMatch(type -> type.getValue().equals(call.getOriginOwner()))))
          .because("SLF4J warns of that if slf4j.detectLoggerNameMismatch is set");

  /** A test class that cannot run is reported as skipped. */
  @ArchTest
  public static final ArchRule NO_ASSUMPTION_BEFORE_ALL =
      noClasses()
          .should()
          .callMethodWhere(
              describe(
                  "it is an assumption made before all tests",
                  call ->
                      call.getOrigin().isAnnotatedWith(BeforeAll.class)
                          && call.getTargetOwner().getSimpleName().equals("Assumptions")))
          .because(
              "the reports do not name what such an assumption skips; use @EnabledIf on the class");

  /** Other modules use the engine through its client, and through helpers without state. */
  @ArchTest
  public static final ArchRule NO_ENGINE =
      noClasses()
          .that()
          .resideOutsideOfPackage("io.holdfast.lock.engine..")
          .and(not(isTest()))
          .should()
          .dependOnClassesThat()
          .belongToAnyOf(Engine.class)
          .because("it has the state of a whole client, which only the engine may change");

  /** No public signature of the API names an internal type. */
  @ArchTest
  public static final ArchRule NO_INTERNAL_TYPE_IN_API =
      classes()
          .that(not(NoInternalTypes.INTERNAL))
          .and(not(isTest()))
          .should(new NoInternalTypes())
          .because("programs would depend on a type that can change in any release");

  /** Only tests depend on the test server. */
  @ArchTest
  public static final ArchRule NO_SERVER =
      noClasses()
          .that()
          .resideInAPackage("io.holdfast.lock..")
          .and()
          .haveSimpleNameNotEndingWith("Test")
          .and()
          .haveSimpleNameNotEndingWith("IT")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.holdfast.server..")
          .because("the server is a test harness and no part of a service");

  private ArchitectureRules() {}

  /** Matches tests and their fixtures, which may use any package. */
  public static DescribedPredicate<JavaClass> isTest() {
    return describe(
        "is a test",
        type ->
            type.getSource()
                .map(source -> source.getUri().toString())
                .filter(uri -> uri.contains("/test-classes/") || uri.contains("-tests.jar"))
                .isPresent());
  }
}
