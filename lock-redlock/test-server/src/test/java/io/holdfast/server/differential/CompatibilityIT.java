package io.holdfast.server.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.testing.RespClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks the list of commands in the documentation. {@code -Dcompatibility.write=true} updates it.
 */
@Tag("ci")
class CompatibilityIT {

  private static final Path PAGE = Path.of("docs", "compatibility.md");
  private static final String NEWEST = "8.4";
  private static final String CLUSTER = "cluster-enabled";
  private static final String MARK = "<!-- What follows is printed by CompatibilityIT. -->\n";

  @Test
  void page_listsOnlySupportedCommands() throws IOException {
    String page = Files.readString(PAGE);
    String head = page.substring(0, page.indexOf(MARK) + MARK.length());
    String printed = commands();
    if (Boolean.getBoolean("compatibility.write")) {
      Files.writeString(PAGE, head + printed);
    }

    assertThat(printed.lines()).containsAll(page.substring(head.length()).lines().toList());
  }

  private static String commands() {
    Map<String, List<String>> byGroup = new TreeMap<>();
    try (InMemoryRedis redis =
            InMemoryRedis.builder()
                .config("server-version", NEWEST)
                .config(CLUSTER, "yes")
                .start();
        RespClient client = RespClient.connect(redis.port())) {
      List<RawReply> docs = RawReply.parse(client.command("COMMAND", "DOCS")).elements();
      for (int i = 0; i < docs.size(); i += 2) {
        List<RawReply> facts = docs.get(i + 1).elements();
        byGroup
            .computeIfAbsent(fact(facts, "group").body(), any -> new ArrayList<>())
            .add(described(shown(docs.get(i)), facts));
      }
    }
    StringBuilder text = new StringBuilder("\n| group | commands |\n|---|---|\n");
    byGroup.forEach((group, commands) -> {
      commands.sort(null);
      text.append("| %s | %s |\n".formatted(group, String.join(" ", commands)));
    });
    return text.toString();
  }

  /** Returns the name with its subcommands, and the versions of what was added after 7.0. */
  private static String described(String name, List<RawReply> facts) {
    String details =
        Stream.of(isLater(facts) ? since(facts) : "", laterOptions(facts), subcommands(facts))
            .filter(detail -> !detail.isEmpty())
            .collect(Collectors.joining("; "));
    return "`" + name + "`" + (details.isEmpty() ? "" : " (" + details + ")");
  }

  private static String shown(RawReply name) {
    return name.body().toUpperCase(Locale.ROOT);
  }

  /** Returns the version without its last part, in the format of {@code server-version}. */
  private static String since(List<RawReply> facts) {
    String version = fact(facts, "since").body();
    return version.substring(0, version.lastIndexOf('.'));
  }

  private static boolean isLater(List<RawReply> facts) {
    return fact(facts, "since") != null && since(facts).compareTo("7.0") > 0;
  }

  private static String subcommands(List<RawReply> facts) {
    List<String> names = new ArrayList<>();
    RawReply subcommands = fact(facts, "subcommands");
    for (int i = 0; subcommands != null && i < subcommands.elements().size(); i += 2) {
      String name = shown(subcommands.elements().get(i));
      names.add(
          described(
              name.substring(name.indexOf('|') + 1), subcommands.elements().get(i + 1).elements()));
    }
    names.sort(null);
    return String.join(" ", names);
  }

  /** Returns the options, at any depth, that were added after 7.0, with their versions. */
  private static String laterOptions(List<RawReply> facts) {
    List<String> found = new ArrayList<>();
    RawReply arguments = fact(facts, "arguments");
    if (arguments != null) {
      for (RawReply argument : arguments.elements()) {
        List<RawReply> of = argument.elements();
        if (isLater(of) && fact(of, "token") != null) {
          found.add("`%s` %s".formatted(fact(of, "token").body(), since(of)));
        }
        String inside = laterOptions(of);
        if (!inside.isEmpty()) {
          found.add(inside);
        }
      }
    }
    return String.join(", ", found);
  }

  private static RawReply fact(List<RawReply> facts, String name) {
    for (int i = 0; i < facts.size(); i += 2) {
      if (facts.get(i).body().equals(name)) {
        return facts.get(i + 1);
      }
    }
    return null;
  }
}
