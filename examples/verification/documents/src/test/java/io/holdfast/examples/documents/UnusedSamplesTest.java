package io.holdfast.examples.documents;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.Bean;

/**
 * Finds samples that are compiled but never run. {@link SamplesTest} requires each sample in a
 * source file, and this test requires a caller for each method outside the test classes.
 */
@Tag("lint")
class UnusedSamplesTest {

  /** The application refuses to start with them, which {@link MistakesIT} checks. */
  private static final List<Class<?>> REFUSED =
      List.of(MistakesCode.OnThis.class, MistakesCode.TwoKinds.class);

  @Test
  void methods_outsideTheTests_haveACaller() {
    Stream<String> unused =
        new ClassFileImporter()
            .importPackagesOf(UnusedSamplesTest.class).stream()
                .filter(type -> !type.getName().matches("[^$]*(Test|IT|Contract|Fixture)(\\$.*)?"))
                .filter(type -> !type.isAnnotation())
                .filter(type -> REFUSED.stream().noneMatch(type::isEquivalentTo))
                .flatMap(type -> type.getMethods().stream())
                .filter(
                    method -> !(method.getOwner().isEnum() && method.getName().equals("values")))
                .filter(method -> !isUsed(method))
                .map(JavaMethod::getFullName);

    assertThat(unused).as("methods that no test runs").isEmpty();
  }

  private static boolean isUsed(JavaMethod method) {
    JavaClass owner = method.getOwner();
    if (method.isAnnotatedWith(Bean.class)) {
      return !owner.getDirectDependenciesToSelf().isEmpty();
    }
    boolean isAccessor = owner.isRecord() && owner.tryGetField(method.getName()).isPresent();
    return isAccessor || !method.getAccessesToSelf().isEmpty() || overrides(method);
  }

  /** Returns whether a supertype has a method of that name, through which it can be called. */
  private static boolean overrides(JavaMethod method) {
    JavaClass owner = method.getOwner();
    return Stream.concat(
            owner.getAllRawSuperclasses().stream(), owner.getAllRawInterfaces().stream())
        .flatMap(type -> type.getMethods().stream())
        .anyMatch(inherited -> inherited.getName().equals(method.getName()));
  }
}
