package io.holdfast.examples.documents;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The compiler rejects a deprecated API without a suppression. The version in its comment says when
 * the suppression can go. Tests and examples may use such an API on purpose, as applications do.
 */
class DeprecationsTest {

  /** The annotation, and the rest of its last line. */
  private static final Pattern SUPPRESSION =
      Pattern.compile("@SuppressWarnings\\([^)]*\"(deprecation|removal)\"[^)]*\\).*");

  private static final Pattern SUPPORTED_VERSION =
      Pattern.compile("Lettuce (6\\.8|7)|Spring Boot 4|Spring 7|Hibernate 7|JUnit 5");

  @Test
  void suppressionInALibrary_namesTheSupportedVersionThatNeedsIt() {
    assertThat(
            Repository.files(Repository.ROOT, ".java").stream()
                .filter(DeprecationsTest::isPublished)
                .flatMap(DeprecationsTest::suppressionsIn))
        .isNotEmpty()
        .allMatch(SUPPORTED_VERSION.asPredicate());
  }

  private static boolean isPublished(Path file) {
    return Repository.ROOT.relativize(file).toString().matches("lock-.*/src/main/.*");
  }

  private static Stream<String> suppressionsIn(Path file) {
    return SUPPRESSION
        .matcher(Repository.read(file))
        .results()
        .map(MatchResult::group)
        .map(text -> file.getFileName() + ": " + text);
  }
}
