package io.holdfast.server.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.server.commands.lists.ListCommandGroup;
import io.holdfast.server.testing.VirtualClient;
import io.holdfast.server.testing.VirtualServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class BlockedClientsTest {

  private static final String NO_REPLY = "";
  private static final String TIMED_OUT = "*-1\r\n";
  private static final int MANY = 5_000; // Recursion of this depth would overflow the stack.

  private final VirtualServer server = new VirtualServer(ListCommandGroup.specs());
  private final VirtualClient pusher = server.client();
  private final VirtualClient first = server.client();
  private final VirtualClient second = server.client();

  private static String popped(String element) {
    return "*2\r\n$1\r\nl\r\n$%d\r\n%s\r\n".formatted(element.length(), element);
  }

  @Test
  void timeout_fractionOfASecond_isExactToTheMillisecond() {
    first.line("BLPOP l 0.25");

    server.advance(Duration.ofMillis(249));
    assertThat(first.read()).isEqualTo(NO_REPLY);
    server.advance(Duration.ofMillis(1));
    assertThat(first.read()).isEqualTo(TIMED_OUT);
  }

  @Test
  void timeout_zero_blocksForever() {
    first.line("BLPOP l 0");

    server.advance(Duration.ofDays(1_000));

    assertThat(first.read()).isEqualTo(NO_REPLY);
    assertThat(server.engine().blocked().count()).isEqualTo(1);
  }

  @Test
  void timeout_clientWasServed_doesNotFire() {
    first.line("BLPOP l 1");
    pusher.line("RPUSH l a");
    assertThat(first.read()).isEqualTo(popped("a"));

    server.advance(Duration.ofSeconds(2));

    assertThat(first.read()).isEqualTo(NO_REPLY);
  }

  @Test
  void timeout_clientBlocksAgain_countsFromTheSecondCommand() {
    first.line("BLPOP l 10");
    server.advance(Duration.ofSeconds(9));
    pusher.line("RPUSH l a");
    first.read();
    first.line("BLPOP l 10");

    server.advance(Duration.ofMillis(9_999));
    assertThat(first.read()).isEqualTo(NO_REPLY);
    server.advance(Duration.ofMillis(1));
    assertThat(first.read()).isEqualTo(TIMED_OUT);
  }

  @Test
  void timeout_shorterOneStartsLater_bothFireOnTime() {
    first.line("BLPOP l 10");
    second.line("BLPOP l 1");

    server.advance(Duration.ofSeconds(1));
    assertThat(second.read()).isEqualTo(TIMED_OUT);
    assertThat(first.read()).isEqualTo(NO_REPLY);
    server.advance(Duration.ofSeconds(9));
    assertThat(first.read()).isEqualTo(TIMED_OUT);
  }

  @Test
  void timeout_manyServedClients_leaveFewTimers() {
    for (int i = 0; i < 1_000; i++) {
      first.line("BLPOP l 60");
      pusher.line("RPUSH l a");
    }

    assertThat(server.host().pendingTimers()).isLessThan(10);
  }

  @Test
  void blocked_keyOfAnotherTypeIsWritten_keepsItsTimeout() {
    first.line("BLPOP l 1");
    server.advance(Duration.ofMillis(900));
    pusher.line("SET l x");
    assertThat(first.read()).isEqualTo(NO_REPLY);

    server.advance(Duration.ofMillis(100));

    assertThat(first.read()).isEqualTo(TIMED_OUT);
  }

  @Test
  void serve_severalClients_longestBlockedFirst() {
    first.line("BLPOP l 0");
    second.line("BLPOP l 0");

    pusher.line("RPUSH l a");

    assertThat(first.read()).isEqualTo(popped("a"));
    assertThat(second.read()).isEqualTo(NO_REPLY);
  }

  @Test
  void serve_firstClientDisconnected_servesTheNext() {
    first.line("BLPOP l 0");
    second.line("BLPOP l 0");
    first.disconnect();

    pusher.line("RPUSH l a");

    assertThat(second.read()).isEqualTo(popped("a"));
    assertThat(server.engine().blocked().count()).isZero();
  }

  @Test
  void serve_twoKeysOfOneClient_repliesOnce() {
    first.line("BLPOP l m 0");
    pusher.line("MULTI");
    pusher.line("RPUSH l a");
    pusher.line("RPUSH m b");

    pusher.line("EXEC");

    assertThat(first.read()).isEqualTo(popped("a"));
    assertThat(pusher.line("LLEN m")).isEqualTo(":1\r\n");
  }

  @Test
  void serve_pipelinedCommands_runAfterOtherClientsAreServed() {
    first.line("BLPOP l 0");
    first.line("LLEN l");
    second.line("BLPOP l 0");

    pusher.line("RPUSH l a b c");

    assertThat(first.read()).isEqualTo(popped("a") + ":1\r\n");
    assertThat(second.read()).isEqualTo(popped("b"));
  }

  @Test
  void serve_pipelinedCommands_runAfterThoseOfThePushingClient() {
    first.send("BLPOP l 0\r\nLLEN l\r\n");

    pusher.send("RPUSH l a b c\r\nRPUSH l d\r\n");

    assertThat(first.read()).isEqualTo(popped("a") + ":3\r\n");
  }

  @Test
  void serve_repliesAreOff_sendsNothing() {
    first.line("CLIENT REPLY OFF");
    first.line("BLPOP l 0");

    pusher.line("RPUSH l a");

    assertThat(first.read()).isEqualTo(NO_REPLY);
  }

  @Test
  void timeout_repliesAreOff_sendsNothing() {
    first.line("CLIENT REPLY OFF");
    first.line("BLPOP l 1");

    server.advance(Duration.ofSeconds(1));

    assertThat(first.read()).isEqualTo(NO_REPLY);
  }

  @Test
  void timeout_replyIsSkipped_sendsOnlyTheNextReply() {
    first.send("CLIENT REPLY SKIP\r\nBLPOP l 1\r\nPING\r\n");

    server.advance(Duration.ofSeconds(1));

    assertThat(first.read()).isEqualTo("+PONG\r\n");
  }

  @Test
  void timeout_pipelinedCommands_runAfterwards() {
    first.line("BLPOP l 1");
    first.line("PING");

    server.advance(Duration.ofSeconds(1));

    assertThat(first.read()).isEqualTo(TIMED_OUT + "+PONG\r\n");
  }

  @Test
  void serve_blockedCommand_isCountedOnce() {
    first.line("BLPOP l 0");
    pusher.line("SET l x");
    pusher.line("DEL l");
    pusher.line("RPUSH l a");

    assertThat(pusher.line("INFO commandstats")).contains("cmdstat_blpop:calls=1,");
  }

  @Test
  void push_chainOfClientsThatPushForTheNext_servesAll() {
    List<VirtualClient> chain = new ArrayList<>();
    for (int i = 0; i < MANY; i++) {
      VirtualClient client = server.client();
      client.send("BLPOP q%d 0\r\nRPUSH q%d x\r\n".formatted(i, i + 1));
      chain.add(client);
    }

    pusher.line("RPUSH q0 x");

    assertThat(chain).allMatch(client -> client.read().endsWith("x\r\n:1\r\n"));
    assertThat(pusher.line("LLEN q" + MANY)).isEqualTo(":1\r\n");
  }

  @Test
  @Tag("ci")
  void unblock_chainOfClientsThatUnblockTheNext_unblocksAll() {
    List<VirtualClient> chain = new ArrayList<>();
    for (int i = 0; i < MANY; i++) {
      VirtualClient client = server.client();
      long next = client.session().id() + 1;
      client.send("BLPOP q 0\r\nCLIENT UNBLOCK %d\r\n".formatted(next));
      chain.add(client);
    }

    pusher.line("CLIENT UNBLOCK " + chain.get(0).session().id());

    assertThat(chain).allMatch(client -> client.read().startsWith(TIMED_OUT));
  }
}
