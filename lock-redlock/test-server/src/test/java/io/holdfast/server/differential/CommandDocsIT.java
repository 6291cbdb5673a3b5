package io.holdfast.server.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.server.embedded.InMemoryRedis;
import io.holdfast.server.testing.RealRedis;
import io.holdfast.server.testing.RespClient;
import java.util.List;
import java.util.Set;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;

/** COMMAND DOCS returns the same as on a real server. */
@EnabledIf("io.holdfast.server.testing.RealRedis#isVersion70")
@Tag("slow")
class CommandDocsIT {

  private static final Comparison IN_ANY_ORDER = Comparison.marked("~");

  @Test
  void docs_ofEachCommand_matchARealServer() {
    try (InMemoryRedis embedded = InMemoryRedis.start();
        RealRedis real = RealRedis.start();
        RespClient embeddedClient = RespClient.connect(embedded.port());
        RespClient realClient = real.client()) {
      embeddedClient.command("HELLO", "3");
      realClient.command("HELLO", "3");
      Set<String> embeddedNames = Set.copyOf(names(embeddedClient));
      List<String> names = names(realClient).stream().filter(embeddedNames::contains).toList();

      assertThat(names).hasSizeGreaterThan(200);
      SoftAssertions softly = new SoftAssertions();
      for (String name : names) {
        softly.assertThat(docs(embeddedClient, name)).isEqualTo(docs(realClient, name));
      }
      softly.assertAll();
    }
  }

  @Test
  void docs_withoutNames_describeAllCommands() {
    try (InMemoryRedis embedded = InMemoryRedis.start();
        RespClient client = RespClient.connect(embedded.port())) {
      client.command("HELLO", "3");

      int all = RawReply.parse(client.command("COMMAND", "DOCS")).elements().size() / 2;

      assertThat(all).isGreaterThan(200).isLessThanOrEqualTo(names(client).size());
    }
  }

  private static String docs(RespClient client, String name) {
    return IN_ANY_ORDER.of(client.command("COMMAND", "DOCS", name));
  }

  private static List<String> names(RespClient client) {
    return RawReply.parse(client.command("COMMAND", "LIST")).elements().stream()
        .map(RawReply::body)
        .toList();
  }
}
