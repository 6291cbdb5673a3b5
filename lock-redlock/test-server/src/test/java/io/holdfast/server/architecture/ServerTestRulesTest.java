package io.holdfast.server.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Disabled;

/** What the server's tests must not do. */
@ArchTag("lint")
@AnalyzeClasses(packages = ModuleLayers.SERVER, importOptions = ImportOption.OnlyIncludeTests.class)
class ServerTestRulesTest {

  @ArchTest
  static final ArchRule NO_SLEEP =
      noClasses()
          .should()
          .callMethod(Thread.class, "sleep", long.class)
          .orShould()
          .callMethod(TimeUnit.class, "sleep", long.class)
          .because("sleeps are too long or too short; await the condition");

  @ArchTest
  static final ArchRule NO_WALL_CLOCK =
      noClasses()
          .should()
          .callMethod(System.class, "currentTimeMillis")
          .orShould()
          .callMethod(Instant.class, "now")
          .orShould()
          .callMethod(Clock.class, "systemUTC")
          .because("tests must not depend on the time of day or on clock changes");

  @ArchTest
  static final ArchRule NO_UNSEEDED_RANDOM =
      noClasses()
          .should()
          .callConstructor(Random.class)
          .orShould()
          .callMethod(Math.class, "random")
          .orShould()
          .callMethod(ThreadLocalRandom.class, "current")
          .orShould()
          .callConstructor(SecureRandom.class)
          .because("failures must be reproducible");

  @ArchTest
  static final ArchRule NO_DISABLED_TEST =
      noMethods()
          .should()
          .beAnnotatedWith(Disabled.class)
          .because("a disabled test proves nothing");

  @ArchTest
  static final ArchRule NO_ASSUMPTION_BEFORE_ALL =
      noClasses()
          .should()
          .callMethodWhere(
              describe(
                  "it is an assumption made before all tests",
                  call ->
                      call.getOrigin().isAnnotatedWith(BeforeAll.class)
                          && call.getTargetOwner().getSimpleName().equals("Assumptions")))
          .because(
              "reports do not list the tests that such an assumption skips; use @EnabledIf on the"
                  + " class");
}
