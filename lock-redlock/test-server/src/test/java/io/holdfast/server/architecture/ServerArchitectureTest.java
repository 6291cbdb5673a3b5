package io.holdfast.server.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.core.domain.JavaModifier.PROTECTED;
import static com.tngtech.archunit.core.domain.JavaModifier.PUBLIC;
import static com.tngtech.archunit.lang.SimpleConditionEvent.violated;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.properties.HasName;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.junit.ArchTests;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import java.net.DatagramSocket;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Clock;
import java.util.Collections;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.Timer;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.stream.Stream;

/** The layers of the server, and its dependencies on the outside. */
@ArchTag("lint")
@AnalyzeClasses(
    packages = ModuleLayers.SERVER,
    importOptions = ImportOption.DoNotIncludeTests.class)
class ServerArchitectureTest {

  private static final String TCP = ModuleLayers.SERVER + ".tcp..";
  private static final String EMBEDDED = ModuleLayers.SERVER + ".embedded..";
  private static final String SIMULATION = ModuleLayers.SERVER + ".simulation..";
  private static final String FAULTS = ModuleLayers.SERVER + ".faults..";
  private static final String JUNIT = ModuleLayers.SERVER + ".junit..";

  /** Included here, because importing all classes takes longer than checking them. */
  @ArchTest static final ArchTests ENGINE = ArchTests.in(EngineRules.class);

  /** The types of {@code simulation} are arguments of the API, but implement {@code host}. */
  @ArchTest
  static final ArchRule API_NAMES_NO_INTERNAL_TYPE =
      classes()
          .that()
          .resideInAnyPackage(EMBEDDED, FAULTS, JUNIT)
          .and()
          .arePublic()
          .should(nameOnlyTypesOf(EMBEDDED, FAULTS, JUNIT, SIMULATION))
          .because("programs would depend on a type that can change in any release");

  @ArchTest
  static final ArchRule CLASSES_BELONG_TO_A_KNOWN_MODULE =
      classes()
          .should(ModuleLayers.belongToAKnownModule())
          .because("a new module needs a layer in ModuleLayers");

  @ArchTest
  static final ArchRule MODULES_DEPEND_ON_LOWER_LAYERS_ONLY =
      classes()
          .should(ModuleLayers.dependOnLowerLayersOnly())
          .because("a module can be read, tested and replaced without those above or beside it");

  @ArchTest
  static final ArchRule ONLY_ENTRY_POINTS_DEPEND_ON_HOSTS =
      noClasses()
          .that()
          .resideOutsideOfPackages(TCP, SIMULATION, EMBEDDED, JUNIT)
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(TCP, SIMULATION)
          .allowEmptyShould(true)
          .because("the behavior of a server must not depend on its host");

  @ArchTest
  static final ArchRule NO_CYCLES =
      slices()
          .matching(ModuleLayers.SERVER + ".(**)")
          .should()
          .beFreeOfCycles()
          .allowEmptyShould(true)
          .because("packages in a cycle can only be understood together");

  @ArchTest
  static final ArchRule NO_DEPENDENCY =
      classes()
          .that()
          .resideOutsideOfPackage(JUNIT)
          .should()
          .onlyDependOnClassesThat()
          .resideInAnyPackage(
              "java..", "javax..", "org.jspecify.annotations..", ModuleLayers.SERVER + "..")
          .because("the server must not conflict with dependencies of users' tests");

  @ArchTest
  static final ArchRule NO_THREADS_AND_FILES_OUTSIDE_OF_HOSTS =
      noClasses()
          .that()
          .resideOutsideOfPackages(TCP, EMBEDDED)
          .should()
          .dependOnClassesThat(areThreads().or(areFiles()))
          .allowEmptyShould(true)
          .because("the host provides the engine's thread and disk");

  @ArchTest
  static final ArchRule NO_SOCKETS_AND_CLOCKS_OUTSIDE_OF_TCP =
      noClasses()
          .that()
          .resideOutsideOfPackage(TCP)
          .should()
          .dependOnClassesThat(areSockets().or(assignableTo(Clock.class)))
          .orShould()
          .accessTargetWhere(aClock())
          .allowEmptyShould(true)
          .because("the simulator runs the same engine on its own network and in its own time");

  @ArchTest
  static final ArchRule NO_UNSEEDED_RANDOMNESS_OUTSIDE_OF_HOSTS =
      noClasses()
          .that()
          .resideOutsideOfPackages(TCP, SIMULATION, FAULTS)
          .should()
          .dependOnClassesThat(areRandom().or(assignableTo(SplittableRandom.class)))
          .orShould()
          .callMethod(Math.class, "random")
          .allowEmptyShould(true)
          .because("a seed must reproduce the whole behavior of a server");

  @ArchTest
  static final ArchRule SIMULATION_AND_FAULTS_ARE_SEEDED =
      noClasses()
          .that()
          .resideInAnyPackage(SIMULATION, FAULTS)
          .should()
          .dependOnClassesThat(areRandom())
          .orShould()
          .callConstructor(SplittableRandom.class)
          .allowEmptyShould(true)
          .because("failing schedules must be reproducible");

  private static DescribedPredicate<JavaClass> areThreads() {
    return assignableTo(Thread.class)
        .or(assignableTo(Executor.class))
        .or(assignableTo(Executors.class))
        .or(assignableTo(Timer.class))
        .as("are threads");
  }

  private static DescribedPredicate<JavaClass> areFiles() {
    return resideInAnyPackage("java.nio.file..")
        .or(HasName.Predicates.nameMatching("java\\.io\\.(Random(Access)?)?File.*"))
        .as("are files");
  }

  private static DescribedPredicate<JavaClass> areSockets() {
    return resideInAnyPackage("java.nio.channels..")
        .or(assignableTo(Socket.class))
        .or(assignableTo(ServerSocket.class))
        .or(assignableTo(DatagramSocket.class))
        .as("are sockets");
  }

  private static DescribedPredicate<JavaClass> areRandom() {
    return assignableTo(Random.class)
        .or(assignableTo(UUID.class))
        .as("are random without a reproducible seed");
  }

  private static DescribedPredicate<JavaAccess<?>> aClock() {
    return describe(
        "the target is a clock",
        access -> {
          JavaClass owner = access.getTargetOwner();
          String name = access.getTarget().getName();
          return owner.isEquivalentTo(System.class)
              ? name.equals("nanoTime") || name.equals("currentTimeMillis")
              : owner.getPackageName().equals("java.time") && name.equals("now");
        });
  }

  private static ArchCondition<JavaClass> nameOnlyTypesOf(String... packages) {
    return new ArchCondition<>("name no internal type in a public signature") {
      @Override
      public void check(JavaClass type, ConditionEvents events) {
        Stream<JavaClass> inMembers =
            type.getAllMembers().stream()
                .filter(member ->
                    !Collections.disjoint(member.getModifiers(), Set.of(PUBLIC, PROTECTED)))
                .flatMap(member -> member.getAllInvolvedRawTypes().stream());
        Stream.concat(
                inMembers,
                type.getAllClassesSelfIsAssignableTo().stream()
                    .filter(parent -> parent.getModifiers().contains(PUBLIC)))
            .filter(
                resideInAPackage(ModuleLayers.SERVER + "..").and(resideOutsideOfPackages(packages)))
            .forEach(
                named -> events.add(violated(type, type.getName() + " names " + named.getName())));
      }
    };
  }
}
