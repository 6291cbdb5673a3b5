package io.holdfast.examples.documents;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Checks that the code and messages in the documents exist in compiled sources. */
class SamplesTest {

  private static final Path MODULE = Repository.ROOT.resolve("examples/verification/documents");

  /** The fault recipes in the manual of the test server, which need the tests of lock-redis. */
  private static final Path RECIPES =
      Repository.ROOT.resolve(
          "lock-redis/src/test/java/io/holdfast/lock/redis/FaultRecipesIT.java");

  /** The recipe of docs/frameworks.md, which needs a web server. */
  private static final Path DUPLICATES =
      Repository.ROOT.resolve(
          "lock-spring-boot-starter/application-tests/core/src/test/java/io/holdfast/lock/spring/core/key");

  /** The samples that need Spring Batch, Modulith or the Redis cache. */
  private static final Path FRAMEWORKS =
      Repository.ROOT.resolve(
          "lock-spring-boot-starter/application-tests/libraries/src/test/java/io/holdfast/lock/spring/libraries");

  /** The samples that need a message broker. */
  private static final Path LISTENERS = Repository.ROOT.resolve("examples/verification/frameworks");

  /** The recipe of docs/leaders.md for a standby, which runs in an executable jar. */
  private static final Path LEADERS =
      Repository.ROOT.resolve("examples/verification/executable-jar");

  /** A project that .ci/run --all builds and tests with Maven and with Gradle. */
  private static final Path SERVICE = Repository.ROOT.resolve("examples/small-service");

  /** The samples that a test takes from their pages. */
  private static final List<String> PROGRAMS =
      List.of(SampleProgramsIT.QUORUM, SampleProgramsIT.TLS);

  /** A table row whose first cell is code: a log message. */
  private static final Pattern MESSAGE = Pattern.compile("(?m)^\\| `([^`]+ [^`]+)` \\|");

  private static String withoutSpaces(String code) {
    return code.replaceAll("\\s+", "");
  }

  @Test
  void codeOfThePages_isCompiled() {
    String sources =
        withoutSpaces(
            Repository.text(MODULE, ".java")
                + Repository.read(RECIPES)
                + Repository.text(FRAMEWORKS, ".java")
                + Repository.text(LISTENERS, ".java")
                + Repository.text(LEADERS, ".java")
                + Repository.text(DUPLICATES, ".java"));
    List<String> missing = new ArrayList<>();
    for (Document document : pages()) {
      List<String> samples = new ArrayList<>(document.code("java"));
      if (document.toString().equals("README.md")) {
        // ReadmeIT runs them.
        samples.removeIf(code -> code.contains("public class") || code.contains("void main("));
      }
      samples.removeAll(PROGRAMS);
      if (document.path().startsWith("docs/migration")) {
        document.spans().stream().filter(SamplesTest::isCall).forEach(samples::add);
      }
      for (String sample : samples) {
        if (!sources.contains(withoutSpaces(sample))) {
          missing.add(document + ": " + sample);
        }
      }
    }
    assertThat(missing).isEmpty();
  }

  @Test
  void kotlinCodeOfThePages_isCompiled() {
    String sources =
        withoutSpaces(
            Repository.text(Repository.ROOT.resolve("lock-api/kotlin"), ".kt")
                + Repository.text(Repository.ROOT.resolve("examples/verification/kotlin"), ".kt"));
    assertThat(Document.all())
        .flatMap(document -> document.code("kotlin"))
        .isNotEmpty()
        .allSatisfy(sample -> assertThat(sources).contains(withoutSpaces(sample)));
  }

  @Test
  void gradleLinesOfThePages_areBuilt() {
    List<String> build = statements(Repository.read(SERVICE.resolve("build.gradle.kts")));
    assertThat(Document.all())
        .flatMap(document -> document.code("gradle"))
        .isNotEmpty()
        .allSatisfy(sample -> assertThat(build).containsSubsequence(statements(sample)));
  }

  /** Returns the lines without comments and indentation. */
  private static List<String> statements(String gradle) {
    return gradle
        .lines()
        .map(line -> line.replaceFirst("//.*", "").strip())
        .filter(line -> !line.isEmpty())
        .toList();
  }

  @Test
  void mavenDependenciesOfThePages_areBuilt() {
    String pom = withoutSpaces(Repository.read(SERVICE.resolve("pom.xml")));
    String version = pom.replaceFirst(".*<holdfast.version>([^<]*).*", "$1");
    String resolved = pom.replace("${holdfast.version}", version);
    assertThat(Document.all())
        .flatMap(document -> document.code("xml"))
        .filteredOn(sample -> sample.strip().startsWith("<dependency>"))
        .isNotEmpty()
        .allSatisfy(sample -> assertThat(resolved).contains(withoutSpaces(sample)));
  }

  /** Returns all documents with Java code. */
  private static List<Document> pages() {
    List<Document> pages =
        Document.all().stream().filter(document -> !document.code("java").isEmpty()).toList();
    assertThat(pages).hasSizeGreaterThan(10);
    return pages;
  }

  private static boolean isCall(String span) {
    return span.contains("(") && !span.contains("...");
  }

  @Test
  void messagesOfTroubleshooting_areLogged() {
    String sources =
        Repository.files(Repository.ROOT, ".java").stream()
            .filter(file -> file.toString().contains("/src/main/"))
            .map(Repository::read)
            .collect(Collectors.joining())
            .replaceAll("\"\\s*\\+\\s*\"", "");
    assertThat(Document.named("docs/troubleshooting.md").find(MESSAGE))
        .isNotEmpty()
        .allSatisfy(message -> assertThat(sources).contains(message));
  }
}
