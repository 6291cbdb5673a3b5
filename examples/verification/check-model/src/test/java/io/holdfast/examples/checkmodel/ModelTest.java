package io.holdfast.examples.checkmodel;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that the Java model is the same as the TLA+ model. */
class ModelTest {

  private static final Path SPEC = Path.of("..", "..", "..", "docs", "spec", "RedLock.tla");
  private static final Path SOURCES =
      Path.of("src", "main", "java", "io", "holdfast", "examples", "checkmodel");
  // From a name at the start of a line to the next empty line.
  private static final Pattern DEFINITION =
      Pattern.compile("^(\\w+)(\\([^)\n]*\\))? ==.*?(?=\n\n)", Pattern.DOTALL | Pattern.MULTILINE);

  static Stream<String> definitions() throws IOException {
    String spec = Files.readString(SPEC);
    String body = spec.substring(spec.indexOf("Init =="));
    return DEFINITION
        .matcher(body)
        .results()
        .map(MatchResult::group)
        .filter(definition -> !definition.matches("(?s)(Init|Spec|Symmetry) ==.*"));
  }

  @ParameterizedTest
  @MethodSource("definitions")
  void definition_ofTheModel_isQuotedAboveItsJavaCode(String definition) throws IOException {
    int unchanged = definition.lastIndexOf("\n  /\\ UNCHANGED");
    String text = unchanged < 0 ? definition : definition.substring(0, unchanged);

    assertThat(comments("Model.java") + comments("Invariant.java")).contains(text + "\n\n");
  }

  /** The text of the line comments, with an empty line for all other lines. */
  private static String comments(String source) throws IOException {
    StringBuilder comments = new StringBuilder();
    for (String line : Files.readAllLines(SOURCES.resolve(source))) {
      String comment = line.strip();
      comments.append(comment.startsWith("// ") ? comment.substring(3) : "").append('\n');
    }
    return comments.toString();
  }
}
