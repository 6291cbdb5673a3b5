package io.holdfast.examples.documents;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * Checks the tables of the page on other libraries' internals. {@link LinksTest} checks that their
 * test methods exist.
 */
class ReliancesTest {

  /** The names in the first and in the last column of a table. */
  private record Row(List<String> classes, List<String> tests) {}

  private static final Pattern NAME = Pattern.compile("`([\\w.]+)`");
  private static final List<Path> SOURCES = Repository.files(Repository.ROOT, ".java");
  private static final List<Row> ROWS =
      Document.named("docs/contributing/reliances.md")
          .text()
          .lines()
          .filter(line -> line.startsWith("| ") && !line.startsWith("| Class |"))
          .map(line -> line.split("\\|", -1))
          .map(cells -> new Row(names(cells[1]), names(cells[cells.length - 2])))
          .toList();

  private static List<String> names(String cell) {
    return NAME.matcher(cell).results().map(name -> name.group(1)).toList();
  }

  private static List<String> tests() {
    return ROWS.stream().flatMap(row -> row.tests().stream()).toList();
  }

  /** Returns the files of a class, which may be followed by a method, in "main" or "test". */
  private static List<Path> sourcesOf(String name, String kind) {
    return SOURCES.stream()
        .filter(source -> source.endsWith(name.replaceFirst("\\..*", "") + ".java"))
        .filter(source -> pathOf(source).contains("/src/" + kind + "/java/io/holdfast/lock/"))
        .toList();
  }

  private static String pathOf(Path source) {
    return Repository.ROOT.relativize(source).toString().replace('\\', '/');
  }

  @Test
  void eachRow_namesClassesAndTestsThatExist() {
    assertThat(ROWS)
        .isNotEmpty()
        .allSatisfy(row -> {
          assertThat(row.classes())
              .isNotEmpty()
              .noneMatch(name -> sourcesOf(name, "main").isEmpty());
          assertThat(row.tests())
              .isNotEmpty()
              .allMatch(name -> sourcesOf(name, "test").size() == 1);
        });
  }

  @Test
  void eachTest_isInAModuleOfTheRunWithTheNewestLibraries() {
    String script = Repository.read(Repository.ROOT.resolve(".ci/newest-libraries"));
    Matcher list = Pattern.compile("(?m)^modules=\\(([^)]*)\\)").matcher(script);
    assertThat(list.find()).isTrue();

    assertThat(list.group(1).strip().split("\\s+", -1))
        .containsAll(
            tests().stream()
                .flatMap(test -> sourcesOf(test, "test").stream())
                .map(source -> pathOf(source).replaceFirst("/src/test/.*", ""))
                .distinct()
                .toList());
  }

  /** That run omits the tests with any other tag. */
  @Test
  void eachTest_hasNoOtherTagThanCi() {
    for (String test : tests()) {
      String[] parts = test.split("\\.", 2);
      String ofClass = "(?m)^@Tag\\(\"(?!ci\")";
      // Only annotations, without a blank line, lie between the tag and its method.
      String ofMethod = "@Tag\\(\"(?!ci\")(.+\\n)+? *void " + parts[parts.length - 1];
      for (Path source : sourcesOf(test, "test")) {
        assertThat(
                Pattern.compile(ofClass + "|" + ofMethod).matcher(Repository.read(source)).find())
            .as("%s has a tag that excludes it", test)
            .isFalse();
      }
    }
  }
}
