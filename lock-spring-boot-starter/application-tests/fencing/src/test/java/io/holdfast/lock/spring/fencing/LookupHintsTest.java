package io.holdfast.lock.spring.fencing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.aot.hint.TypeHint;
import org.springframework.aot.hint.TypeReference;
import org.springframework.beans.factory.aot.AotServices;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/**
 * Compares the lookups in the starter's sources with its hints for native images. This module has
 * the drivers, Hibernate and MyBatis, whose members the starter looks up.
 */
@Tag("ci")
class LookupHintsTest {

  private static final Path SOURCES = Path.of("lock-spring-boot-starter", "src", "main", "java");
  private static final RuntimeHints HINTS = new RuntimeHints();

  /** The arguments of a call, which may contain other calls. */
  private static final String ARGUMENTS = "\\(((?:[^()]++|\\([^()]*+\\))*+)\\)";

  private static String code;

  @BeforeAll
  static void readHintsAndSources() throws IOException {
    AotServices.factories().load(RuntimeHintsRegistrar.class).stream()
        .filter(registrar -> registrar.getClass().getName().startsWith("io.holdfast."))
        .forEach(registrar -> registrar.registerHints(HINTS, ClassUtils.getDefaultClassLoader()));
    Path root = Path.of("").toAbsolutePath();
    while (!Files.exists(root.resolve(SOURCES))) {
      root = root.getParent();
    }
    StringBuilder text = new StringBuilder();
    try (Stream<Path> files = Files.walk(root.resolve(SOURCES))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        text.append(Files.readString(file));
      }
    }
    // AOT processing evaluates annotations at build time.
    code = text.toString().replaceAll("@\\w+" + ARGUMENTS, "");
  }

  private static Stream<String> find(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1));
  }

  private static Stream<String> namesPassedTo(String methods) {
    return find("(?:" + methods + ")" + ARGUMENTS, code)
        .flatMap(arguments -> find("\"(\\w+)\"", arguments));
  }

  private static Set<String> hintedMembers() {
    Set<String> names = new HashSet<>();
    for (TypeHint type : HINTS.reflection().typeHints().toList()) {
      type.methods().forEach(method -> names.add(method.getName()));
      type.fields().forEach(field -> names.add(field.getName()));
    }
    return names;
  }

  @Test
  void classes_haveHints() {
    assertThat(find("\"((?:\\w+\\.)+[A-Z][\\w$]*)\"", code))
        .filteredOn(name -> ClassUtils.isPresent(name, null))
        .contains("org.springframework.transaction.support.TransactionSynchronizationManager")
        .allMatch(name -> HINTS.reflection().getTypeHint(TypeReference.of(name)) != null);
  }

  @Test
  void namesOfOptionalClasses_areConstants() {
    assertThat(find("OptionalClasses\\.(?:isPresent|find|findAll)" + ARGUMENTS, code))
        .isNotEmpty()
        .allMatch(arguments -> arguments.replaceAll("\"[^\"]*\"", "").matches("[A-Z_,\\s]*"));
  }

  @Test
  void methodsAndFields_haveHints() {
    // The first two exist only in new versions. The third is read only for a proxy class that is
    // generated at run time, which a native image cannot do. The fourth is not looked up in a
    // native image, where conditions are evaluated on the scheduler.
    Set<String> exempt =
        Set.of("adapt", "writeAsynchronously", "finalize", "determineTargetScheduler");
    // This module has no Jetty.
    Set<String> absent = Set.of("getThreadPool");

    assertThat(
            namesPassedTo(
                "Getters\\.\\w+|OptionalClasses\\.method|findMethod|findField|getMethodIfAvailable|getDeclared\\w+"))
        .filteredOn(name -> !exempt.contains(name) && !absent.contains(name))
        .contains("lockedFor", "getEntityKeys", "clearCache")
        .allMatch(hintedMembers()::contains);
  }

  @Test
  void properties_haveHints() {
    Stream<String> ofConstants =
        find("getPropertyValue\\(([A-Z_]+)\\)", code)
            .flatMap(constant -> find("String " + constant + " = \"(\\w+)\"", code));
    Set<String> hinted = hintedMembers();

    assertThat(Stream.concat(namesPassedTo("getPropertyValue"), ofConstants))
        .contains("cacheRegionNames", "entityManagerInitializer")
        .allMatch(
            name -> hinted.contains("get" + StringUtils.capitalize(name)) || hinted.contains(name));
  }
}
