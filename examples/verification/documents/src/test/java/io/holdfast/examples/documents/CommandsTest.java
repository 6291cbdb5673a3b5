package io.holdfast.examples.documents;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the documents' commands can be pasted into a shell, and name things that exist. */
class CommandsTest {

  private static final Path EXAMPLES = Repository.ROOT.resolve("examples");

  /** A command ends at a comment (two spaces before it), or at the end of its line. */
  private static final Pattern COMMAND =
      Pattern.compile("((?:examples/run|\\./mvnw) (?:(?!  | #)[^`\\n|])+)");

  private static final Pattern EXAMPLE = Pattern.compile("^examples/run ([a-z][a-z-]*)");
  private static final Pattern OPTION = Pattern.compile("(--[a-z][a-z-]*)");
  private static final Pattern PROFILE = Pattern.compile(" -P([\\w-]+)");
  private static final Pattern MODULE = Pattern.compile(" -pl ([\\w/,-]+)");
  private static final Pattern TEST = Pattern.compile(" \"?-D(?:it\\.)?test=(\\w+)");

  /** A line or a code span that begins with a program. */
  private static final Pattern SHELL_COMMAND =
      Pattern.compile(
          "(?m)(?:^ {4,}|^RUN |`)((?:\\w+=\\S+"
              + " )*(?:\\.[/\\\\]|\\.ci/|examples/|(?:mvn|gradle|git|cd|java|jdeps|jlink|curl|docker|install|holdfast|redis-cli|verify)"
              + " )[^`\\n"
              + "]*)");

  private static final Pattern QUOTED = Pattern.compile("\"[^\"]*\"|'[^']*'");

  /** An interactive zsh passes a comment to the program. */
  private static final Pattern COMMENT = Pattern.compile(" #|  \\S");

  /** PowerShell splits such an argument at its first dot. */
  private static final Pattern OPTION_WITH_DOT = Pattern.compile(" -D\\S*\\.");

  private static List<String> commands(String program) {
    List<String> commands = new ArrayList<>();
    for (Document document : Document.all()) {
      for (String command : find(COMMAND, withJoinedLines(document))) {
        if (command.startsWith(program)) {
          commands.add(command.trim());
        }
      }
    }
    assertThat(commands).hasSizeGreaterThan(5);
    return commands;
  }

  private static List<String> find(Pattern pattern, String command) {
    return pattern.matcher(command).results().map((MatchResult match) -> match.group(1)).toList();
  }

  @Test
  void examples_existWithTheirOptions() {
    String sources = Repository.text(EXAMPLES, ".java");
    assertThat(commands("examples/run"))
        .allSatisfy(command -> {
          assertThat(find(EXAMPLE, command))
              .allSatisfy(name ->
                  assertThat(List.of(EXAMPLES, EXAMPLES.resolve("verification")))
                      .anySatisfy(
                          folder -> assertThat(folder.resolve(name).resolve("pom.xml")).exists()));
          assertThat(find(OPTION, command))
              .allSatisfy(option -> assertThat(sources).contains('"' + option + '"'));
        });
  }

  @Test
  void builds_nameProfilesModulesAndTestsThatExist() {
    String poms = Repository.text(Repository.ROOT, "pom.xml");
    List<String> tests =
        Repository.files(Repository.ROOT, ".java").stream()
            .map(file -> file.getFileName().toString())
            .toList();
    assertThat(commands("./mvnw"))
        .allSatisfy(command -> {
          assertThat(find(PROFILE, command))
              .allSatisfy(profile -> assertThat(poms).contains("<id>" + profile + "</id>"));
          for (String modules : find(MODULE, command)) {
            for (String module : modules.split(",", -1)) {
              assertThat(Files.exists(Repository.ROOT.resolve(module).resolve("pom.xml")))
                  .as(module)
                  .isTrue();
            }
          }
          assertThat(find(TEST, command))
              .allSatisfy(test ->
                  assertThat(test.equals("none") || tests.contains(test + ".java"))
                      .as(test)
                      .isTrue());
        });
  }

  @Test
  void commands_canBePastedIntoZshAndPowerShell() {
    assertThat(Document.all()).flatMap(CommandsTest::unportableCommands).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "    ./mvnw verify # all tests",
        "    examples/run benchmarks    twenty minutes",
        "    ./mvnw install \\\n      -Dmaven.test.skip",
        "    CI=true .ci/publish-dry-run -Drevision=1.0.0",
        "Run `./mvnw verify -Dit.test='MainIT'`."
      })
  void commandThatAShellMisreads_isFound(String text) {
    assertThat(unportableCommands(new Document(Path.of("page.md"), text))).hasSize(1);
  }

  private static List<String> unportableCommands(Document document) {
    List<String> found = new ArrayList<>();
    for (String command : find(SHELL_COMMAND, withJoinedLines(document))) {
      String unquoted = QUOTED.matcher(command).replaceAll("_");
      if (COMMENT.matcher(unquoted).find() || OPTION_WITH_DOT.matcher(unquoted).find()) {
        found.add(document + ": " + command);
      }
    }
    return found;
  }

  private static String withJoinedLines(Document document) {
    return document.text().replaceAll(" *\\\\\\n *", " ");
  }
}
