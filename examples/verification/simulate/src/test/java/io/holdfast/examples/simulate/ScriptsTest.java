package io.holdfast.examples.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.lock.redis.RedisScript;
import io.holdfast.lock.redlock.RedLocks;
import io.holdfast.server.commands.generic.GenericCommandGroup;
import io.holdfast.server.commands.pubsub.PubSubCommandGroup;
import io.holdfast.server.commands.server.ServerCommandGroup;
import io.holdfast.server.commands.sortedsets.SortedSetCommandGroup;
import io.holdfast.server.commands.strings.StringCommandGroup;
import io.holdfast.server.engine.Engine;
import io.holdfast.server.engine.command.CommandTable;
import io.holdfast.server.engine.command.Session;
import io.holdfast.server.engine.config.ServerConfig;
import io.holdfast.server.scripting.ScriptCommandGroup;
import io.holdfast.server.simulation.VirtualHost;
import io.holdfast.server.simulation.VirtualPeer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that the model of the scripts returns the same replies as the scripts on the embedded
 * server's engine.
 */
@Tag("ci")
class ScriptsTest {

  private static final RedisScript VOTE = RedisScript.of(RedLocks.class, "vote.lua");
  private static final RedisScript WITHDRAW = RedisScript.of(RedLocks.class, "withdraw.lua");
  private static final RedisScript RAISE = RedisScript.of(RedLocks.class, "raise.lua");
  private static final RedisScript RENEW = RedisScript.renewal();
  private static final String[] KEYS = {"p:{n}", "p:{n}:waiters", "p:fence"};
  private static final int STEPS = 400;

  private final VirtualHost host = new VirtualHost(1);
  private final Engine engine = engine();
  private final Session session = engine.connect(new VirtualPeer("127.0.0.1:1"));
  private final QuorumScripts model = new QuorumScripts();
  private int subscribers;

  private Engine engine() {
    CommandTable commands =
        new CommandTable()
            .add(StringCommandGroup.specs())
            .add(SortedSetCommandGroup.specs())
            .add(GenericCommandGroup.specs());
    ServerConfig config = new ServerConfig();
    Engine created = new Engine(host, config, commands);
    commands
        .add(new PubSubCommandGroup(created.pubSub(), created.events()))
        .add(new ServerCommandGroup(created, () -> {}));
    commands.add(new ScriptCommandGroup(created));
    return created;
  }

  private void subscribe() {
    send(engine.connect(new VirtualPeer("127.0.0.1:2")), "SUBSCRIBE", "inbox");
    subscribers++;
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void model_afterRandomRequests_repliesLikeScripts(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    if (seed % 2 == 0) {
      subscribe();
    }

    for (int step = 0; step < STEPS; step++) {
      host.advance(Duration.ofNanos(random.nextLong(40_000_000)));
      String token = "token" + random.nextInt(3);
      String attempt = Integer.toString(random.nextInt(1, 4));
      String wait = random.nextBoolean() ? "0" : Integer.toString(random.nextInt(1, 200));
      switch (random.nextInt(5)) {
        case 0 ->
            assertSameReply(
                VOTE,
                KEYS,
                token,
                attempt,
                "owner",
                Integer.toString(random.nextInt(1, 100)),
                wait,
                "inbox",
                random.nextBoolean()
                    ? ""
                    : Long.toString(host.wallMicros() + random.nextInt(-50_000, 99_000)));
        case 1 ->
            assertSameReply(
                WITHDRAW,
                new String[] {KEYS[0], KEYS[1]},
                token,
                random.nextBoolean() ? attempt : Integer.toString(Integer.MAX_VALUE),
                wait,
                "inbox",
                random.nextBoolean() ? "1" : "0");
        case 2 ->
            assertSameReply(
                RAISE,
                new String[] {KEYS[0], KEYS[2]},
                token + "." + attempt + "@owner",
                Long.toString(host.wallMicros() + random.nextInt(9)));
        case 3 -> {
          String args =
              "other 1 0 inbox 0 %s %s %s inbox 0".formatted(token, Integer.MAX_VALUE, wait);
          assertSameReply(
              WITHDRAW,
              new String[] {"p:{m}", "p:{m}:waiters", KEYS[0], KEYS[1]},
              args.split(" ", -1));
        }
        default ->
            assertSameReply(
                RENEW,
                new String[] {KEYS[0]},
                token + "." + attempt + "@owner",
                step % 4 == 0 ? "0" : (random.nextBoolean() ? ">" : "") + random.nextInt(1, 100));
      }
    }
  }

  private void assertSameReply(RedisScript script, String[] keys, String... args) {
    List<Long> expected = runOnServer(script, keys, args);

    List<Long> reply =
        model.run(script, keys, args, host.wallMicros(), (channel, message) -> subscribers);

    // The number of the holder is a digest that differs between the two.
    List<Long> comparable = new ArrayList<>(reply);
    if (script == VOTE && reply.size() > 3 && expected.size() > 3) {
      comparable.set(3, expected.get(3));
    }
    assertThat(comparable).as("%s %s", script, List.of(args)).isEqualTo(expected);
  }

  private List<Long> runOnServer(RedisScript script, String[] keys, String... args) {
    String[] words =
        Stream.of(
                Stream.of("EVAL", script.text(), Integer.toString(keys.length)),
                Arrays.stream(keys),
                Arrays.stream(args))
            .flatMap(each -> each)
            .toArray(String[]::new);
    String reply = send(session, words);
    assertThat(reply).startsWith("*");
    return reply
        .lines()
        .filter(line -> line.startsWith(":"))
        .map(line -> Long.parseLong(line.substring(1)))
        .toList();
  }

  private static String send(Session session, String... words) {
    StringBuilder request = new StringBuilder("*" + words.length + "\r\n");
    for (String word : words) {
      request.append('$').append(word.length()).append("\r\n").append(word).append("\r\n");
    }
    byte[] raw = request.toString().getBytes(StandardCharsets.ISO_8859_1);
    session.receive(raw, 0, raw.length);
    var output = session.output();
    int length = output.remaining();
    String reply = StandardCharsets.ISO_8859_1.decode(output).toString();
    session.sent(length);
    return reply;
  }
}
