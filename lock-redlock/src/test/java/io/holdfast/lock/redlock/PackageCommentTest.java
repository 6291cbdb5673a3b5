package io.holdfast.lock.redlock;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** An audit relies on the package comment, which says which classes matter for safety. */
class PackageCommentTest {

  private static final Path SOURCES = Path.of("src/main/java/io/holdfast/lock/redlock");
  private static final Pattern GROUP = Pattern.compile("<pre>.*?</pre>", Pattern.DOTALL);
  private static final Pattern CLASS_NAME = Pattern.compile("\\b[A-Z]\\w+");

  @Test
  void groups_nameEachClassOnce() throws IOException {
    List<String> named =
        GROUP
            .matcher(Files.readString(SOURCES.resolve("package-info.java")))
            .results()
            .flatMap(group -> CLASS_NAME.matcher(group.group()).results())
            .map(MatchResult::group)
            .toList();

    assertThat(named).containsExactlyInAnyOrderElementsOf(classes());
  }

  private static List<String> classes() throws IOException {
    try (Stream<Path> files = Files.list(SOURCES)) {
      return files
          .map(file -> file.getFileName().toString().replace(".java", ""))
          .filter(name -> !name.equals("package-info"))
          .toList();
    }
  }
}
