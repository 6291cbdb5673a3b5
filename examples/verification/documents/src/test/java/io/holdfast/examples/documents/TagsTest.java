package io.holdfast.examples.documents;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * A build leaves out the tests with certain tags, so tests that nothing runs would not be missed.
 */
class TagsTest {

  /** The tags that the profiles {@code ci} and {@code all} run. Each other tag has its profile. */
  private static final Set<String> OF_BOTH_LEVELS = Set.of("ci", "lint", "slow");

  /** Measurements, which need an idle machine, and the search of a million schedules. */
  private static final Set<String> MANUAL = Set.of("figures", "simulation");

  @Test
  void everyTag_isRunByCiOrIsManual() {
    String script = Repository.read(Repository.ROOT.resolve(".ci/run"));
    Set<String> tags = new TreeSet<>(matches("(?m)^ *@Tag\\(\"(.+)\"\\)", javaSources()));

    tags.removeAll(OF_BOTH_LEVELS);
    tags.removeAll(matches(" -P([a-z]+) ", script));

    assertThat(tags).isEqualTo(MANUAL);
  }

  private static String javaSources() {
    return Repository.text(Repository.ROOT, ".java");
  }

  private static List<String> matches(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList();
  }
}
